//! Handout 1.5: the RabbitMQ client.

use futures_util::future::join_all;
use mock_brokers::{MockBroker, Rabbit};

use super::brokers::{numbers, text};
use super::report::{ExpectOk, check_err};
use super::waits::{soon, until};
use super::{check, check_eq};
use crate::{Message, RabbitChannel, RabbitConnection, RabbitConsumer};

/// The handout's `PREFETCH`.
const MAX_UNACKED: usize = 16;

/// Connects to `broker`, declares the queue `jobs`, and fills it with `count` messages.
pub(super) async fn filled(
    broker: &MockBroker<Rabbit>,
    count: usize,
) -> (RabbitConnection, RabbitChannel) {
    let connection = RabbitConnection::connect(&broker.url())
        .await
        .expect_ok("connect to a running broker");
    let channel = connection.create_channel();
    channel
        .queue_declare("jobs")
        .await
        .expect_ok("queue_declare on a running broker");
    for payload in numbers(count) {
        channel
            .basic_publish("", "jobs", payload.as_bytes())
            .await
            .expect_ok("basic_publish to a declared queue");
    }
    (connection, channel)
}

async fn consume(channel: &RabbitChannel, tag: &str) -> RabbitConsumer {
    channel
        .basic_consume("jobs", tag)
        .await
        .expect_ok("basic_consume of a declared queue")
}

async fn next(consumer: &RabbitConsumer) -> Message {
    soon("a message of the queue", consumer.next())
        .await
        .expect("next returned None, expected a message")
}

fn check_prefetch(broker: &MockBroker<Rabbit>, situation: &str) {
    let held = broker.unacked();
    check(
        (1..=MAX_UNACKED).contains(&held),
        &format!("the number of unacknowledged messages held by a consumer {situation}"),
        &held,
        &format!(
            "1 to {MAX_UNACKED}. A consumer may hold at most `PREFETCH` unacknowledged \
             messages. (1.5)"
        ),
    );
}

#[tokio::test]
async fn a_consumer_holds_no_more_than_the_prefetch() {
    const MESSAGES: usize = 70;
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, MESSAGES).await;
    let consumer = consume(&channel, "slow").await;
    let mut message = next(&consumer).await;
    check_prefetch(&broker, &format!("of a queue with {MESSAGES} messages"));

    for payload in &numbers(MESSAGES)[1..] {
        consumer
            .basic_ack(&message)
            .await
            .expect_ok("basic_ack on a running broker");
        message = next(&consumer).await;
        check_eq(
            "the next payload",
            &text(&message),
            payload,
            "A consumer must return the messages of a queue in the order in which they were \
             published. (1.5)",
        );
    }
}

#[tokio::test]
async fn a_dropped_consumer_returns_its_messages_marked_as_redelivered() {
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 1).await;
    let first = consume(&channel, "first").await;
    check_eq(
        "`redelivered` of a new message",
        next(&first).await.redelivered,
        false,
        "A message that is delivered for the first time must not be marked as `redelivered`. (1.5)",
    );

    drop(first);
    until(
        "the dropped consumer's message to return to its queue, although the RabbitChannel is \
         still open",
        || broker.ready() == 1,
    )
    .await;

    let second = consume(&channel, "second").await;
    check_eq(
        "`redelivered` at the second consumer",
        next(&second).await.redelivered,
        true,
        "The broker marks a message that it delivers again, and the consumer must pass that mark \
         on as `redelivered`. (1.5)",
    );
}

#[tokio::test]
async fn an_error_harms_neither_the_channel_nor_its_consumers() {
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 1).await;
    let consumer = consume(&channel, "worker").await;
    let first = next(&consumer).await;

    missing_exchanges_and_queues_are_errors(&channel).await;
    overlong_names_are_errors(&channel).await;
    fail_many_publishes(&channel).await;

    let published = soon(
        "basic_publish after these errors",
        channel.basic_publish("", "jobs", b"after"),
    )
    .await;
    check(
        published.is_ok(),
        "basic_publish after these errors",
        &published,
        "Ok. An error affects only the call that caused it, so the `RabbitChannel` must stay \
         usable. (1.5)",
    );

    consumer
        .basic_ack(&first)
        .await
        .expect_ok("basic_ack after errors of other calls");
    check_eq(
        "the consumer's next payload",
        text(&next(&consumer).await).as_str(),
        "after",
        "An error in another call must not affect a consumer, which needs an AMQP channel of its \
         own. (1.5)",
    );
}

async fn missing_exchanges_and_queues_are_errors(channel: &RabbitChannel) {
    let result = channel.basic_publish("missing", "jobs", b"").await;
    check_err("basic_publish to a missing exchange", &result);
    let result = channel.queue_bind("missing", "amq.direct", "jobs").await;
    check_err("queue_bind of a missing queue", &result);
    let result = channel.basic_consume("missing", "other").await.map(drop);
    check_err("basic_consume of a missing queue", &result);
}

async fn overlong_names_are_errors(channel: &RabbitChannel) {
    // The limit of 255 counts bytes, and each of these characters has two.
    let long = "é".repeat(128);
    let result = channel.queue_bind("jobs", "amq.direct", &long).await;
    check_err("queue_bind with a key of 256 bytes", &result);
    let result = channel.basic_consume("jobs", &long).await.map(drop);
    check_err("basic_consume with a tag of 256 bytes", &result);
    let result = channel.basic_publish(&long, "jobs", b"").await;
    check_err("basic_publish to an exchange of 256 bytes", &result);
    let result = channel.queue_declare(&long).await;
    check_err("queue_declare with a name of 256 bytes", &result);
    let result = channel.basic_publish("", &long, b"").await;
    check_err("basic_publish with a key of 256 bytes", &result);
}

/// Makes enough publishes fail to exhaust a pool of 64 channels, if each of them leaks one.
async fn fail_many_publishes(channel: &RabbitChannel) {
    for _ in 0..5 {
        let publishes = join_all((0..14).map(|_| channel.basic_publish("missing", "jobs", b"")));
        soon("publishes to a missing exchange to return", publishes).await;
    }
}

#[tokio::test]
async fn simultaneous_publishes_each_get_their_own_result() {
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 0).await;
    let keys = ["jobs", "jobs", "unbound"].repeat(30);

    // The second round reuses the channels of the first.
    let mut confirmed = 0;
    for _ in 0..2 {
        let results = join_all(keys.iter().map(|key| channel.basic_publish("", key, b""))).await;
        confirmed += results.iter().filter(|result| result.is_ok()).count();
        for (&key, result) in keys.iter().zip(results) {
            let action = format!("basic_publish to {key:?}, one of {} at once", keys.len());
            let is_routable = key == "jobs";
            let expected = if is_routable { "Ok" } else { "an error" };
            check(
                result.is_ok() == is_routable,
                &action,
                &result,
                &format!(
                    "{expected}. Only \"jobs\" is a queue, and each simultaneous publish must get \
                     its own result. (1.7)"
                ),
            );
        }
    }

    check_eq(
        "the number of messages in the queue",
        broker.ready(),
        confirmed,
        "Each publish that returns `Ok` must add exactly one message to the queue. (1.7)",
    );
}

#[tokio::test]
async fn the_prefetch_holds_after_a_restart() {
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 40).await;
    let consumer = consume(&channel, "slow").await;
    next(&consumer).await;

    broker.crash();
    broker.restart();
    // Drain the deliveries from before the crash, until the consumer has reconnected.
    while broker.unacked() == 0 {
        next(&consumer).await;
    }
    check_prefetch(&broker, "after a restart of the broker");
}
