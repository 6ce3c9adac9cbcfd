//! Handout 1.9: a message is redelivered until it is acknowledged.

use std::pin::pin;
use std::time::Duration;

use mock_brokers::MockBroker;
use tokio::time::{sleep, timeout};

use super::brokers::{
    Broker, IDLE_LIMIT, LONG_IDLE, ack, numbers, pad_stream, payload_of, publish, rabbit_queue,
    redis_queue, text, worker,
};
use super::report::check_ok;
use super::waits::{LIMIT, MOMENT, hold_at, skip, soon, take, take_all_of, take_another, until};
use super::{check, check_eq};
use crate::{DeliveryPattern, Guarantee, MessageQueue, Subscription};

/// How soon a waiting `next` must claim an entry: one second, plus a margin for a busy machine.
const CLAIM_LIMIT: Duration = Duration::from_secs(4);

/// Lets a worker take the messages "0" to "3" and acknowledge those in `acked`. Then drops that
/// worker, and returns its successor.
async fn replace_worker_after_acks(
    broker: &Broker,
    queue: &MessageQueue,
    acked: &[usize],
) -> Subscription {
    let mut first = worker(queue, "a", Guarantee::AtLeastOnce).await;
    publish(queue, &numbers(4)).await;
    let mut taken = vec![take(&mut first, "the first of four messages").await];
    while taken.len() < 4
        && let Some(message) = take_another(&mut first).await
    {
        taken.push(message);
    }
    for message in acked.iter().filter_map(|&position| taken.get(position)) {
        ack(&mut first, message).await;
        // A repeated ack must not acknowledge another message.
        let _ = first.ack(message).await;
    }

    drop(first);
    broker.expire_deliveries();
    worker(queue, "b", Guarantee::AtLeastOnce).await
}

async fn unacknowledged_messages_come_again(broker: Broker) {
    let queue = broker.queue().await;
    let mut successor = replace_worker_after_acks(&broker, &queue, &[3, 0]).await;

    // Redeliveries have no limit. We try fewer where replacing a worker is slow.
    let failures = match broker {
        Broker::Kafka(_) => 1,
        Broker::Rabbit(_) => 3,
        _ => 12,
    };
    for count in 1..=failures {
        let expected = format!("a message that {count} workers took and did not acknowledge (1.9)");
        take(&mut successor, &expected).await;
        drop(successor);
        broker.expire_deliveries();
        successor = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    }

    take_all_of(
        &mut successor,
        &["1", "2"],
        "A worker took messages 0 to 3, acknowledged only 0 and 3, and was dropped. The messages \
         that it did not acknowledge must be delivered again. (1.9)",
    )
    .await;
}

#[tokio::test]
async fn on_kafka_unacknowledged_messages_come_again() {
    unacknowledged_messages_come_again(Broker::kafka()).await;
}

#[tokio::test]
async fn on_rabbitmq_unacknowledged_messages_come_again() {
    unacknowledged_messages_come_again(Broker::rabbit()).await;
}

#[tokio::test]
async fn on_redis_unacknowledged_messages_come_again() {
    unacknowledged_messages_come_again(Broker::redis()).await;
    new_messages_do_not_starve_redeliveries().await;
}

async fn new_messages_do_not_starve_redeliveries() {
    let broker = Broker::redis();
    let queue = broker.queue().await;
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &[""]).await;
    take(&mut worker, "an empty message").await;

    for _ in 0..2 {
        broker.expire_deliveries();
        let work_until_redelivery = async {
            loop {
                publish(&queue, &["new"]).await;
                let message = take(&mut worker, "a message").await;
                if message.payload.is_empty() {
                    break;
                }
                ack(&mut worker, &message).await;
                skip(MOMENT).await;
                sleep(MOMENT / 10).await;
            }
        };
        soon(
            "a worker's own unacknowledged message to be redelivered after CLAIM_AFTER, while new \
             messages keep arriving (1.9)",
            work_until_redelivery,
        )
        .await;
    }
}

#[tokio::test]
async fn acknowledged_messages_do_not_come_again() {
    for broker in [Broker::rabbit(), Broker::redis(), Broker::kafka()] {
        let queue = broker.queue().await;
        let mut successor = replace_worker_after_acks(&broker, &queue, &[2, 1, 1, 0]).await;
        let expected = "message \"3\", which a dropped worker took and did not acknowledge (1.9)";
        let message = text(&take(&mut successor, expected).await);
        check_eq(
            "`next` after a failed worker has acknowledged 2, 1, 1 again and 0",
            message.as_str(),
            "3",
            "A message that was acknowledged must not be delivered again. (1.9)",
        );
    }
}

#[tokio::test]
async fn an_ack_from_before_a_restart_removes_no_other_message() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["1", "2"]).await;
    let first = take(&mut worker, "message 1").await;
    let Some(second) = take_another(&mut worker).await else {
        return;
    };
    ack(&mut worker, &first).await;
    publish(&queue, &["3"]).await;
    take(&mut worker, "message 3").await;
    until("the ack of message 1 at the broker", || {
        broker.unacked() == 2
    })
    .await;

    broker.crash();
    broker.restart();
    // On the new channel, message 3 has the delivery tag that message 2 had on the old one.
    let again = take(&mut worker, "message 2 again after the restart").await;
    take(&mut worker, "message 3 again after the restart").await;
    // This ack may fail, because its channel is gone.
    let _ = worker.ack(&second).await;
    ack(&mut worker, &again).await;

    drop(worker);
    until("the dropped subscription to hold no message", || {
        broker.unacked() == 0
    })
    .await;
    check(
        broker.ready() >= 1,
        "the number of messages in the queue, after 1 was acknowledged, 2 was acknowledged for its \
         deliveries before and after a restart, and 3 was not",
        &broker.ready(),
        "at least 1. Message 3 must stay in the queue until it is acknowledged. An `ack` from \
         before a reconnection must not acknowledge a different message. (1.9)",
    );
}

#[tokio::test]
async fn an_entry_is_claimed_when_it_is_idle_for_long_enough_and_not_before() {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let mut slow = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["1"]).await;
    check_eq(
        "`redelivered` of a new entry",
        take(&mut slow, "the entry").await.redelivered,
        false,
        "A message that is delivered for the first time must not be marked as `redelivered`. (1.9)",
    );

    broker.advance(IDLE_LIMIT - Duration::from_millis(1));
    let mut other = worker(&queue, "b", Guarantee::AtLeastOnce).await;
    let early = payload_of(other.next(MOMENT).await);
    check(
        matches!(early, Ok(None)),
        "`next` of another worker just before CLAIM_AFTER",
        &early,
        "Ok(None). A worker may claim an entry only after it has been pending for \
         `CLAIM_AFTER`. (1.9)",
    );

    // The entry becomes due while a long `next` is already waiting.
    let mut next = pin!(other.next(LIMIT));
    hold_at(&broker, "XREADGROUP", "`next`", &mut next).await;
    broker.advance(Duration::from_millis(1));
    broker.release();
    let next = timeout(CLAIM_LIMIT, next).await.unwrap_or(Ok(None));
    let claimed = next.map(|next| next.map(|message| (text(&message), message.redelivered)));
    check_ok(
        "the payload and `redelivered` from a `next` that is already waiting when the entry has \
         been pending for CLAIM_AFTER",
        claimed,
        Some(("1".into(), true)),
        "While `next` waits, the subscriber must look at least once a second for entries that have \
         been pending for `CLAIM_AFTER`. `next` must return such an entry with `redelivered` \
         set. (1.9)",
    );
}

#[tokio::test]
async fn idle_entries_behind_thousands_of_others_are_claimed() {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    broker.advance(LONG_IDLE);
    pad_stream(&broker, "jobs", testbed::MANY);
    let idle = numbers(20);
    for payload in &idle {
        broker.add_pending("jobs", "payload", payload, LONG_IDLE);
    }

    take_all_of(
        &mut worker,
        &idle,
        "It has been pending for `CLAIM_AFTER`, so `next` must claim it, even though 4,200 younger \
         pending entries come before it. (1.9)",
    )
    .await;
}

#[tokio::test]
async fn nats_does_not_promise_at_least_once() {
    let broker = Broker::nats();
    let queue = broker.queue().await;
    let mut worker = worker(&queue, "a", Guarantee::AtMostOnce).await;
    publish(&queue, &["job"]).await;
    take(&mut worker, "the message").await;

    let subscribed = queue.subscribe("jobs", "b", DeliveryPattern::PubSub, Guarantee::AtLeastOnce);
    let subscribed = subscribed.await.map(drop);
    check(
        subscribed.is_err(),
        "subscribe with AtLeastOnce",
        &subscribed,
        "an error. NATS stores nothing, so it cannot deliver a message again. (1.8, 1.9)",
    );
}
