//! The four mock brokers behind one type, and shorthands for the calls that must succeed on them.

use std::time::Duration;

use mock_brokers::{MockBroker, Nats, Rabbit, Redis};
use rdkafka::mocking::MockCluster;
use rdkafka::producer::DefaultProducerContext;

use super::report::{ExpectOk, turn_to};
use crate::{
    DeliveryPattern, FutureProducer, Guarantee, KafkaConfig, Message, MessageQueue, NatsClient,
    RabbitConnection, RedisStreams, Subscription, nats_connect,
};

pub(super) type Cluster = MockCluster<'static, DefaultProducerContext>;

/// The handout's `CLAIM_AFTER`.
pub(super) const IDLE_LIMIT: Duration = Duration::from_secs(30);
/// How long an entry is pending in the tests of essential rules, which a late claim does not break.
pub(super) const LONG_IDLE: Duration = IDLE_LIMIT.saturating_mul(10);

/// The id of the only broker in a Kafka [`cluster`].
pub(super) const BROKER_ID: i32 = 1;

/// Enough entries to expose a client that trims its Redis streams to a length such as 10,000.
pub(super) const LONG_STREAM: usize = 12_000;

/// Starts one Kafka broker with the topics `jobs` and `mail`.
pub(super) fn cluster(partitions: i32) -> Cluster {
    let cluster = MockCluster::new(1).unwrap();
    for topic in ["jobs", "mail"] {
        cluster.create_topic(topic, partitions, 1).unwrap();
    }
    cluster
}

/// Returns settings that keep the tests fast. With the classic group protocol, for example, joining
/// a new group would take seconds.
pub(super) fn config(cluster: &Cluster) -> KafkaConfig {
    KafkaConfig::new(&cluster.bootstrap_servers())
        .option("group.protocol", "consumer")
        .option("fetch.wait.max.ms", "20")
        .option("linger.ms", "0")
        .option("reconnect.backoff.max.ms", "100")
}

pub(super) fn kafka_queue(cluster: &Cluster) -> MessageQueue {
    MessageQueue::Kafka(FutureProducer::new(config(cluster)))
}

pub(super) async fn nats_client(broker: &MockBroker<Nats>) -> NatsClient {
    nats_connect(&broker.url())
        .await
        .expect_ok("connect to a running NATS")
}

pub(super) async fn rabbit_queue(broker: &MockBroker<Rabbit>) -> MessageQueue {
    MessageQueue::Rabbit(
        RabbitConnection::connect(&broker.url())
            .await
            .expect_ok("connect to a running RabbitMQ"),
    )
}

pub(super) fn redis_client(broker: &MockBroker<Redis>) -> RedisStreams {
    RedisStreams::new(&broker.url()).expect_ok("RedisStreams::new with a valid URL")
}

pub(super) fn redis_queue(broker: &MockBroker<Redis>) -> MessageQueue {
    MessageQueue::Redis(redis_client(broker))
}

/// Appends `count` entries to `stream` without a client. They count as just delivered.
pub(super) fn pad_stream(broker: &MockBroker<Redis>, stream: &str, count: usize) {
    for _ in 0..count {
        broker.add_pending(stream, "payload", "padding", Duration::ZERO);
    }
}

pub(super) enum Broker {
    Kafka(Cluster),
    Nats(MockBroker<Nats>),
    Rabbit(MockBroker<Rabbit>),
    Redis(MockBroker<Redis>),
}

impl Broker {
    pub(super) fn all() -> [Self; 4] {
        [Self::nats(), Self::rabbit(), Self::redis(), Self::kafka()]
    }

    pub(super) fn kafka() -> Self {
        Self::Kafka(cluster(1))
    }

    pub(super) fn nats() -> Self {
        Self::Nats(MockBroker::start())
    }

    pub(super) fn rabbit() -> Self {
        Self::Rabbit(MockBroker::start())
    }

    pub(super) fn redis() -> Self {
        Self::Redis(MockBroker::start())
    }

    /// Connects a new client, and makes the test's later failure messages name this broker.
    pub(super) async fn queue(&self) -> MessageQueue {
        turn_to(match self {
            Self::Kafka(_) => "Kafka",
            Self::Nats(_) => "NATS",
            Self::Rabbit(_) => "RabbitMQ",
            Self::Redis(_) => "Redis",
        });
        match self {
            Self::Kafka(cluster) => kafka_queue(cluster),
            Self::Nats(broker) => MessageQueue::Nats(nats_client(broker).await),
            Self::Rabbit(broker) => rabbit_queue(broker).await,
            Self::Redis(broker) => redis_queue(broker),
        }
    }

    /// Returns `AtLeastOnce` if the broker offers it, and otherwise `AtMostOnce`.
    pub(super) fn guarantee(&self) -> Guarantee {
        match self {
            Self::Nats(_) => Guarantee::AtMostOnce,
            _ => Guarantee::AtLeastOnce,
        }
    }

    /// Makes Redis's pending entries old enough to be claimed. The other brokers need no such wait.
    pub(super) fn expire_deliveries(&self) {
        if let Self::Redis(broker) = self {
            broker.advance(LONG_IDLE);
        }
    }

    /// Stops answering requests, except on Kafka, whose mock cluster cannot freeze.
    pub(super) fn freeze(&self) {
        match self {
            Self::Kafka(_) => {}
            Self::Nats(broker) => broker.freeze(),
            Self::Rabbit(broker) => broker.freeze(),
            Self::Redis(broker) => broker.freeze(),
        }
    }

    pub(super) fn crash(&self) {
        match self {
            Self::Kafka(cluster) => cluster.broker_down(BROKER_ID).unwrap(),
            Self::Nats(broker) => broker.crash(),
            Self::Rabbit(broker) => broker.crash(),
            Self::Redis(broker) => broker.crash(),
        }
    }

    pub(super) fn restart(&self) {
        match self {
            Self::Kafka(cluster) => cluster.broker_up(BROKER_ID).unwrap(),
            Self::Nats(broker) => broker.restart(),
            Self::Rabbit(broker) => broker.restart(),
            Self::Redis(broker) => broker.restart(),
        }
    }
}

pub(super) async fn subscribe(
    queue: &MessageQueue,
    topic: &str,
    name: &str,
    pattern: DeliveryPattern,
    guarantee: Guarantee,
) -> Subscription {
    let subscribed = queue.subscribe(topic, name, pattern, guarantee).await;
    subscribed.expect_ok("subscribe on a running broker")
}

/// Subscribes to `jobs` with `PointToPoint`.
pub(super) async fn worker(queue: &MessageQueue, name: &str, guarantee: Guarantee) -> Subscription {
    subscribe(
        queue,
        "jobs",
        name,
        DeliveryPattern::PointToPoint,
        guarantee,
    )
    .await
}

pub(super) fn job(text: &str) -> Message {
    Message::new("jobs", text.into())
}

/// Publishes each of `texts` to `jobs`.
pub(super) async fn publish(queue: &MessageQueue, texts: &[impl AsRef<str>]) {
    for text in texts {
        publish_message(queue, &job(text.as_ref())).await;
    }
}

pub(super) async fn publish_message(queue: &MessageQueue, message: &Message) {
    let published = queue.publish(message).await;
    published.expect_ok("publish on a running broker");
}

pub(super) async fn ack(subscription: &mut Subscription, message: &Message) {
    subscription
        .ack(message)
        .await
        .expect_ok("ack on a running broker");
}

pub(super) fn text(message: &Message) -> String {
    String::from_utf8_lossy(&message.payload).into()
}

/// Replaces the message in a result of `next` with its payload.
pub(super) fn payload_of<E>(next: Result<Option<Message>, E>) -> Result<Option<String>, E> {
    next.map(|message| message.as_ref().map(text))
}

/// Returns `count` payloads: "0", "1", and so on.
pub(super) fn numbers(count: usize) -> Vec<String> {
    (0..count).map(|number| number.to_string()).collect()
}
