//! Handout 1.7: a publish that returns `Ok` is stored.

use futures_util::future::join_all;
use mock_brokers::{MockBroker, Protocol};
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use tokio::time::{sleep, timeout};

use super::brokers::{cluster, config, job, publish, rabbit_queue, redis_client, worker};
use super::report::ExpectOk;
use super::waits::{LIMIT, MOMENT, drive_until, soon, while_frozen};
use super::{check, check_eq};
use crate::{FutureProducer, Guarantee, Message, MessageQueue};

async fn is_refused(queue: &MessageQueue, message: &Message, action: &str) {
    let published = soon("publish to return", queue.publish(message)).await;
    check(
        published.is_err(),
        action,
        &published,
        "an error. `publish` may return `Ok` only if the broker has stored the message. (1.7)",
    );
}

async fn crash_before_the_answer<P: Protocol>(broker: &MockBroker<P>, queue: &MessageQueue) {
    publish(queue, &["answered"]).await;
    broker.freeze();
    let message = job("unanswered");
    let mut call = std::pin::pin!(queue.publish(&message));
    drive_until("`publish`", &mut call, "the message at the broker", || {
        broker.has_waiting_request()
    })
    .await;
    broker.crash();
    let published = soon("publish to return", call).await;
    check(
        published.is_err(),
        "publish to a broker that crashes before it answers",
        &published,
        "an error. `publish` may return `Ok` only after the broker has confirmed the message. (1.7)",
    );
}

async fn never_answer<P: Protocol>(broker: &MockBroker<P>, queue: &MessageQueue) {
    publish(queue, &["answered"]).await;
    let published = while_frozen(
        broker,
        "`publish`",
        3 * LIMIT,
        Box::pin(queue.publish(&job("late"))),
    )
    .await;
    check(
        !matches!(published, Some(Ok(()))),
        "publish that the broker never answers",
        &published,
        "an error. `publish` may return `Ok` only after the broker has confirmed the message. (1.7)",
    );
}

#[tokio::test]
async fn a_record_that_kafka_refuses_is_an_error() {
    let cluster = cluster(1);
    let queue = MessageQueue::Kafka(FutureProducer::new(config(&cluster)));
    publish(&queue, &["accepted"]).await;
    cluster.request_errors(
        RDKafkaApiKey::Produce,
        &[RDKafkaRespErr::RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE],
    );
    is_refused(
        &queue,
        &job("refused"),
        "publish of a record that Kafka refuses",
    )
    .await;
    is_refused(
        &queue,
        &Message::new("jobs", vec![0; 2 << 20]),
        "publish of 2 MiB, which librdkafka refuses",
    )
    .await;
    cluster.broker_down(1).unwrap();
    let queue = MessageQueue::Kafka(FutureProducer::new(
        config(&cluster).option("message.timeout.ms", "100"),
    ));
    is_refused(&queue, &job("lost"), "publish while Kafka is down").await;
}

#[tokio::test]
async fn a_message_that_rabbitmq_refuses_or_cannot_route_is_an_error() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    is_refused(
        &queue,
        &job("early"),
        "publish to a topic that has never had a subscriber",
    )
    .await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["accepted"]).await;
    broker.refuse_publishes(true);
    is_refused(
        &queue,
        &job("refused"),
        "publish that RabbitMQ answers with a nack",
    )
    .await;
}

#[tokio::test]
async fn among_simultaneous_publishes_none_without_a_queue_is_ok() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    let messages: Vec<_> = (0..90)
        .map(|number| Message::new(["jobs", "jobs", "unbound"][number % 3], Vec::new()))
        .collect();
    let results = soon(
        "all publishes to return",
        join_all(messages.iter().map(|message| queue.publish(message))),
    )
    .await;
    let confirmed = |topic| {
        messages
            .iter()
            .zip(&results)
            .filter(|(message, result)| message.topic == topic && result.is_ok())
            .count()
    };
    check_eq(
        "the number of publishes that returned Ok although they reached no queue, out of 90 simultaneous ones",
        confirmed("unbound"),
        0,
        "A message that reaches no queue is not stored, so its publish must return an error, even while other \
         publishes are in flight. (1.7)",
    );
    check(
        confirmed("jobs") > 0,
        "the number of publishes that reached a queue and returned Ok, out of 90 simultaneous ones",
        &0,
        "some",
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
        "Queues must be durable and messages persistent, so that a confirmed message survives a crash until it \
         is acknowledged. (1.5, 1.7)",
    );
}

#[tokio::test]
async fn a_publish_that_rabbitmq_does_not_answer_is_an_error() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    crash_before_the_answer(&broker, &queue).await;

    // On a shared channel, lapin attaches the returned message to any of the eight confirmations.
    for _ in 0..4 {
        let broker = MockBroker::start();
        let queue = rabbit_queue(&broker).await;
        let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
        never_answer(&broker, &queue).await;
        tokio::time::pause();
        for _ in 0..6 {
            let _ = timeout(3 * LIMIT, queue.publish(&job("late"))).await;
        }
        tokio::time::resume();
        let unbound = Message::new("unbound", Vec::new());
        let action = "publish to a topic without a queue, while the confirmations of seven timed-out publishes arrive late";
        tokio::join!(is_refused(&queue, &unbound, action), async {
            sleep(MOMENT).await;
            broker.restart();
        });
    }
}

#[tokio::test]
async fn a_publish_that_redis_refuses_or_does_not_answer_is_an_error() {
    let broker = MockBroker::start();
    let queue = MessageQueue::Redis(redis_client(&broker));
    broker.set("mail", "no stream");
    is_refused(
        &queue,
        &Message::new("mail", Vec::new()),
        "publish to a key that holds a string",
    )
    .await;
    crash_before_the_answer(&broker, &queue).await;
    check_eq(
        "the entries of the stream",
        broker.values("jobs"),
        vec!["answered".into()],
        "If `publish` returns `Ok`, the message must be stored in the stream. (1.7)",
    );

    let broker = MockBroker::start();
    let queue = MessageQueue::Redis(redis_client(&broker));
    publish(&queue, &["oldest"]).await;
    for _ in 0..12_000 {
        broker.add_pending("jobs", "payload", "", std::time::Duration::ZERO);
    }
    broker.advance(testbed::LONG);
    let twice = job("twice");
    for _ in 0..2 {
        queue
            .publish(&twice)
            .await
            .expect_ok("publish on a running broker");
    }
    check_eq(
        "the length of a stream of 12,001 entries after one message was published twice",
        broker.values("jobs").len(),
        12_003,
        "Every publish that returns `Ok` must add an entry, and must not remove older entries from the stream. (1.7)",
    );
    never_answer(&broker, &queue).await;
}

#[tokio::test]
async fn rabbitmq_confirms_after_a_restart_too() {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["before"]).await;
    broker.crash();
    // The client sees that its channel has closed, and so replaces it before a publish fails on it.
    sleep(6 * MOMENT).await;
    broker.restart();
    let recover = async {
        while queue.publish(&job("after")).await.is_err() {
            sleep(MOMENT).await;
        }
    };
    soon("a publish to succeed after the restart", recover).await;
    let unbound = Message::new("unbound", Vec::new());
    is_refused(&queue, &unbound, "publish without a queue, after a restart").await;
    broker.refuse_publishes(true);
    is_refused(
        &queue,
        &job("refused"),
        "publish with a nack, after a restart",
    )
    .await;
}
