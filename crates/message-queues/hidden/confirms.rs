//! Handout 1.7: a publish that returns `Ok` is stored.

use std::pin::pin;

use futures_util::future::join_all;
use mock_brokers::{MockBroker, Protocol, Redis};
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use tokio::time::{sleep, timeout};

use super::brokers::{
    BROKER_ID, LONG_STREAM, cluster, config, job, kafka_queue, pad_stream, publish,
    publish_message, rabbit_queue, redis_queue, worker,
};
use super::waits::{LIMIT, MOMENT, freeze_during, soon, while_frozen};
use super::{check, check_eq};
use crate::{FutureProducer, Guarantee, Message, MessageQueue};

const ERROR_UNLESS_CONFIRMED: &str =
    "an error. `publish` may return `Ok` only after the broker has confirmed the message. (1.7)";

async fn check_refused(queue: &MessageQueue, message: &Message, action: &str) {
    let published = soon("publish to return", queue.publish(message)).await;
    check(
        published.is_err(),
        action,
        &published,
        "an error. `publish` may return `Ok` only if the broker has stored the message. (1.7)",
    );
}

async fn a_crash_before_the_answer_is_an_error<P: Protocol>(
    broker: &MockBroker<P>,
    queue: &MessageQueue,
) {
    publish(queue, &["answered"]).await;
    let message = job("unanswered");
    let mut call = pin!(queue.publish(&message));
    freeze_during(broker, "`publish`", &mut call).await;

    broker.crash();
    let published = soon("publish to return", call).await;
    check(
        published.is_err(),
        "publish to a broker that crashes before it answers",
        &published,
        ERROR_UNLESS_CONFIRMED,
    );
}

async fn an_unanswered_publish_is_not_ok<P: Protocol>(
    broker: &MockBroker<P>,
    queue: &MessageQueue,
) {
    publish(queue, &["answered"]).await;
    let message = job("late");
    let call = Box::pin(queue.publish(&message));
    let published = while_frozen(broker, "`publish`", 3 * LIMIT, call).await;

    // A call that never returns is left to the tests of outages.
    check(
        !matches!(published, Some(Ok(()))),
        "publish that the broker never answers",
        &published,
        ERROR_UNLESS_CONFIRMED,
    );
}

#[tokio::test]
async fn a_record_that_kafka_refuses_is_an_error() {
    let cluster = cluster(1);
    let queue = kafka_queue(&cluster);
    publish(&queue, &["accepted"]).await;

    cluster.request_errors(
        RDKafkaApiKey::Produce,
        &[RDKafkaRespErr::RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE],
    );
    let action = "publish of a record that Kafka refuses";
    check_refused(&queue, &job("refused"), action).await;

    let oversized = Message::new("jobs", vec![0; 2 * 1024 * 1024]);
    let action = "publish of 2 MiB, which librdkafka refuses";
    check_refused(&queue, &oversized, action).await;

    cluster.broker_down(BROKER_ID).unwrap();
    let queue = MessageQueue::Kafka(FutureProducer::new(
        config(&cluster).option("message.timeout.ms", "100"),
    ));
    check_refused(&queue, &job("lost"), "publish while Kafka is down").await;
}

#[tokio::test]
async fn a_message_that_rabbitmq_refuses_or_cannot_route_is_an_error() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let action = "publish to a topic that has never had a subscriber";
    check_refused(&queue, &job("early"), action).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["accepted"]).await;

    broker.refuse_publishes(true);
    let action = "publish that RabbitMQ answers with a nack";
    check_refused(&queue, &job("refused"), action).await;
}

#[tokio::test]
async fn among_simultaneous_publishes_none_without_a_queue_is_ok() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    let topics = ["jobs", "jobs", "unbound"].repeat(30);
    let messages: Vec<_> = topics
        .iter()
        .map(|topic| Message::new(topic, Vec::new()))
        .collect();
    let publishes = messages.iter().map(|message| queue.publish(message));
    let results = soon("all publishes to return", join_all(publishes)).await;

    let confirmed = |topic| {
        messages
            .iter()
            .zip(&results)
            .filter(|(message, result)| message.topic == topic && result.is_ok())
            .count()
    };
    check_eq(
        "the number of publishes that returned Ok although they reached no queue, out of 90 \
         simultaneous ones",
        confirmed("unbound"),
        0,
        "A message that reaches no queue is not stored, so its publish must return an error, even \
         while other publishes are in flight. (1.7)",
    );
    check(
        confirmed("jobs") > 0,
        "the number of publishes that reached a queue and returned Ok, out of 90 simultaneous ones",
        &confirmed("jobs"),
        "at least one",
    );
}

#[tokio::test]
async fn confirmed_messages_survive_a_crash_of_rabbitmq() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["1", "", &"x".repeat(200_000)]).await;

    broker.crash();
    check_eq(
        "the number of messages on the broker's disk after three publishes and a crash",
        broker.ready(),
        3,
        "Queues must be durable and messages persistent, so that a confirmed message survives a \
         crash until it is acknowledged. (1.5, 1.7)",
    );
}

#[tokio::test]
async fn a_publish_that_rabbitmq_does_not_answer_is_an_error() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;

    a_crash_before_the_answer_is_an_error(&broker, &queue).await;

    // On a shared channel, lapin attaches the returned message to any of the eight confirmations,
    // so a wrong client can pass one round by luck.
    for _ in 0..4 {
        late_confirmations_do_not_hide_a_returned_message().await;
    }
}

async fn late_confirmations_do_not_hide_a_returned_message() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    an_unanswered_publish_is_not_ok(&broker, &queue).await;

    // The broker is still frozen, so six more publishes time out.
    tokio::time::pause();
    for _ in 0..6 {
        let _ = timeout(3 * LIMIT, queue.publish(&job("late"))).await;
    }
    tokio::time::resume();

    let unbound = Message::new("unbound", Vec::new());
    let action = "publish to a topic without a queue, while the confirmations of seven timed-out \
                  publishes arrive late";
    let answer_later = async {
        sleep(MOMENT).await;
        broker.restart();
    };
    tokio::join!(check_refused(&queue, &unbound, action), answer_later);
}

#[tokio::test]
async fn a_publish_that_redis_refuses_or_does_not_answer_is_an_error() {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    broker.set("mail", "no stream");
    let action = "publish to a key that holds a string";
    check_refused(&queue, &Message::new("mail", Vec::new()), action).await;

    a_crash_before_the_answer_is_an_error(&broker, &queue).await;
    check_eq(
        "the entries of the stream",
        broker.values("jobs"),
        vec!["answered".into()],
        "If `publish` returns `Ok`, the message must be stored in the stream. (1.7)",
    );

    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    publishing_neither_trims_nor_deduplicates(&broker, &queue).await;
    an_unanswered_publish_is_not_ok(&broker, &queue).await;
}

async fn publishing_neither_trims_nor_deduplicates(
    broker: &MockBroker<Redis>,
    queue: &MessageQueue,
) {
    publish(queue, &["oldest"]).await;
    pad_stream(broker, "jobs", LONG_STREAM);
    broker.advance(testbed::LONG);
    let length = 1 + LONG_STREAM;

    let message = job("twice");
    publish_message(queue, &message).await;
    publish_message(queue, &message).await;
    check_eq(
        &format!("the length of a stream of {length} entries after two publishes of one message"),
        broker.values("jobs").len(),
        length + 2,
        "Every publish that returns `Ok` must add an entry, and must not remove older entries from \
         the stream. (1.7)",
    );
}

#[tokio::test]
async fn rabbitmq_confirms_after_a_restart_too() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["before"]).await;

    broker.crash();
    // Let the client notice the closed channel, so that it replaces it before a publish fails.
    sleep(6 * MOMENT).await;
    broker.restart();
    let recover = async {
        while queue.publish(&job("after")).await.is_err() {
            sleep(MOMENT).await;
        }
    };
    soon("a publish to succeed after the restart", recover).await;

    let unbound = Message::new("unbound", Vec::new());
    check_refused(&queue, &unbound, "publish without a queue, after a restart").await;

    broker.refuse_publishes(true);
    let action = "publish with a nack, after a restart";
    check_refused(&queue, &job("refused"), action).await;
}
