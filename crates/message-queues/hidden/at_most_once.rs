//! Handout 1.10: a message is never returned twice.

use std::cell::Cell;

use mock_brokers::{MockBroker, Redis};
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use tokio::time::sleep;

use super::brokers::{
    Broker, ack, cluster, kafka_queue, numbers, payload_of, publish, rabbit_queue, text, worker,
};
use super::report::check_ok;
use super::waits::{LIMIT, MOMENT, publish_until_taken, soon, take, try_take, until};
use super::{check, check_eq};
use crate::{Guarantee, Message, MessageQueue, QueueError, Subscription};

const NEVER_TWICE: &str =
    "With `AtMostOnce`, `next` must never return the same message twice. (1.10)";

#[tokio::test]
async fn the_message_of_a_failed_worker_does_not_come_again() {
    for broker in Broker::all() {
        let queue = broker.queue().await;
        let mut first = worker(&queue, "a", Guarantee::AtMostOnce).await;
        publish(&queue, &["old"]).await;
        take(&mut first, "the message").await;

        drop(first);
        broker.expire_deliveries();
        let mut second = worker(&queue, "b", Guarantee::AtMostOnce).await;
        let message = publish_until_taken(&queue, "new", &mut second).await;
        check_eq(
            "`next` of the worker that replaces a failed one",
            text(&message).as_str(),
            "new",
            NEVER_TWICE,
        );
    }
}

#[tokio::test]
async fn next_acknowledges_and_a_further_ack_does_nothing() {
    for broker in [Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", Guarantee::AtMostOnce).await;
        publish(&queue, &numbers(20)).await;

        for (position, payload) in numbers(20).into_iter().enumerate() {
            let message = take(&mut worker, "each of 20 messages, without an ack for most").await;
            check_eq(
                "the next payload",
                text(&message),
                payload,
                "As long as nothing fails, `AtMostOnce` must deliver every message in order, \
                 whether or not the subscriber calls `ack`. (1.10)",
            );
            if position % 10 == 0 {
                ack(&mut worker, &message).await;
            }
        }

        let unacked = || match &broker {
            Broker::Rabbit(rabbit) => rabbit.unacked(),
            Broker::Redis(redis) => redis.pending("jobs"),
            _ => unreachable!("only RabbitMQ and Redis are tested"),
        };
        until(
            "the broker to have an ack for each of 20 messages that `next` has returned (1.10)",
            || unacked() == 0,
        )
        .await;
    }
}

/// Fails if two calls of `next` have both returned "old". `between` says what happened in between.
fn check_not_twice(first: &Result<Option<Message>, QueueError>, second: &Message, between: &str) {
    let first_is_old = matches!(first, Ok(Some(message)) if text(message) == "old");
    let is_repeated = first_is_old && text(second) == "old";
    check(
        !is_repeated,
        &format!("`next` after an earlier `next` has returned \"old\", and {between}"),
        &text(second),
        &format!("a different message. {NEVER_TWICE}"),
    );
}

#[tokio::test]
async fn a_message_whose_ack_rabbitmq_has_lost_is_not_returned_again() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let mut worker = worker(&queue, "a", Guarantee::AtMostOnce).await;
    publish(&queue, &["old"]).await;

    broker.freeze();
    // A client may wait for a sign that its ack has arrived, and then returns the error of the
    // crash.
    let has_returned = Cell::new(false);
    let next = async {
        let next = worker.next(LIMIT / 5).await;
        has_returned.set(true);
        next
    };
    let crash = async {
        until("`next` to return or to send its ack", || {
            has_returned.get() || broker.has_waiting_request()
        })
        .await;
        broker.crash();
        broker.restart();
    };
    let (first, ()) = tokio::join!(next, crash);

    let second = publish_until_taken(&queue, "new", &mut worker).await;
    check_not_twice(&first, &second, "a crash of RabbitMQ has lost the ack");
}

#[tokio::test]
async fn a_record_whose_commit_fails_is_not_returned_twice() {
    let cluster = cluster(1);
    let queue = kafka_queue(&cluster);
    let mut first = worker(&queue, "a", Guarantee::AtMostOnce).await;
    publish(&queue, &["old"]).await;

    let refusal = RDKafkaRespErr::RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED;
    cluster.request_errors(RDKafkaApiKey::OffsetCommit, &[refusal]);
    let returned = first.next(LIMIT).await;
    drop(first);

    cluster.clear_request_errors(RDKafkaApiKey::OffsetCommit);
    let mut second = worker(&queue, "b", Guarantee::AtMostOnce).await;
    let message = publish_until_taken(&queue, "new", &mut second).await;
    check_not_twice(&returned, &message, "Kafka has refused the first commit");
}

#[tokio::test]
async fn a_skipped_message_does_not_end_the_wait() {
    const BACKLOG: usize = 140;
    let broker = Broker::redis();
    let queue = broker.queue().await;
    let mut first = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    for _ in 0..BACKLOG {
        publish(&queue, &["old"]).await;
        take(&mut first, "the message").await;
    }
    drop(first);
    broker.expire_deliveries();

    let mut second = worker(&queue, "b", Guarantee::AtMostOnce).await;
    let publish_later = async {
        sleep(MOMENT).await;
        publish(&queue, &["new"]).await;
    };
    let (next, ()) = tokio::join!(second.next(LIMIT), publish_later);
    check_ok(
        "`next` while \"old\" is redelivered and \"new\" is published",
        payload_of(next),
        Some("new".into()),
        "With `AtMostOnce`, `next` must acknowledge and skip a redelivered message, and then keep \
         waiting for a new one. (1.10)",
    );

    let Broker::Redis(redis) = &broker else {
        unreachable!()
    };
    let drain = async {
        while redis.pending("jobs") > 0 {
            let _ = try_take(&mut second).await;
        }
    };
    let expected = format!("an ack for each of {BACKLOG} skipped entries (1.10)");
    soon(&expected, drain).await;

    for command in ["XREADGROUP", "XACK"] {
        a_slow_command_loses_no_entry(redis, &queue, &mut second, command).await;
    }
    a_crash_before_the_ack_is_an_error(redis, &queue, &mut second).await;
}

async fn a_slow_command_loses_no_entry(
    redis: &MockBroker<Redis>,
    queue: &MessageQueue,
    worker: &mut Subscription,
    command: &'static str,
) {
    publish(queue, &["slow"]).await;
    redis.hold(command);
    let release_later = async {
        sleep(2 * MOMENT).await;
        redis.release();
    };
    let (next, ()) = tokio::join!(worker.next(MOMENT), release_later);

    if !matches!(next, Ok(Some(_))) {
        take_delayed_entry(worker, command).await;
    }
}

async fn a_crash_before_the_ack_is_an_error(
    redis: &MockBroker<Redis>,
    queue: &MessageQueue,
    worker: &mut Subscription,
) {
    publish(queue, &["slow"]).await;
    redis.hold("XACK");
    let mut has_crashed = false;
    let crash_later = async {
        sleep(2 * MOMENT).await;
        // On a busy machine, the ack may not have arrived yet.
        if redis.is_holding() {
            redis.crash();
            has_crashed = true;
        }
        redis.release();
    };
    let (next, ()) = tokio::join!(worker.next(MOMENT), crash_later);

    let next = payload_of(next);
    if has_crashed {
        check(
            next.is_err(),
            "`next` when Redis crashes before its XACK",
            &next,
            "an error. With `AtMostOnce`, `next` may return a message only after it has \
             acknowledged it. (1.10)",
        );
    } else if !matches!(next, Ok(Some(_))) {
        take_delayed_entry(worker, "XACK").await;
    }
}

async fn take_delayed_entry(worker: &mut Subscription, command: &str) {
    let expected = format!(
        "the entry whose {command} took longer than `wait`. Nothing has failed, so the entry must \
         not be lost. (1.8)"
    );
    take(worker, &expected).await;
}
