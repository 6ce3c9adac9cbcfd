//! The scenarios of the syllabus, with mock brokers in place of servers on fixed ports.

use std::time::Duration;

use mock_brokers::{MockBroker, Nats, Rabbit, Redis};
use rdkafka::mocking::MockCluster;
use tokio::time::timeout;

use crate::{
    DeliveryPattern, FutureProducer, KafkaConfig, Message, RabbitConnection, RedisStreams,
    StreamConsumer, nats_connect,
};

const WAIT: Duration = Duration::from_secs(10);

/// The payloads of the first `count` records that a new consumer polls from `topic`.
async fn first_records(config: KafkaConfig, topic: &str, count: usize) -> Vec<String> {
    // With this group protocol a member joins at once.
    let mut consumer = StreamConsumer::new(config.option("group.protocol", "consumer"));
    consumer
        .subscribe(&[topic])
        .expect("expected subscribe to succeed");
    let mut payloads = Vec::new();
    for _ in 0..count {
        let record = consumer.poll(WAIT).await.expect("expected a record");
        payloads.push(String::from_utf8_lossy(&record.payload).into());
    }
    payloads
}

async fn xadd(redis: &RedisStreams, stream: &str, fields: &[(&str, &str)]) -> String {
    let fields = fields
        .iter()
        .map(|&(name, value)| (name.into(), value.into()));
    redis
        .xadd(stream, fields.collect())
        .await
        .expect("expected xadd to return an id")
}

/// Section 1.3, no hint.
/// The first record of a topic has offset 0, and a member of a group polls it.
#[test_kit::test]
async fn a_kafka_consumer_polls_what_a_producer_has_sent() {
    let cluster = MockCluster::new(1).unwrap();
    cluster.create_topic("test-topic", 1, 1).unwrap();
    let config = KafkaConfig::new(&cluster.bootstrap_servers()).group_id("test-group");
    let producer = FutureProducer::new(config.clone());
    let sent = producer.send("test-topic", Some("key1"), b"hello").await;
    assert_eq!(sent.ok(), Some((0, 0)), "expected partition 0, offset 0");

    let polled = first_records(config, "test-topic", 1).await;
    assert_eq!(polled, ["hello"], "expected the record that was sent");
}

/// Section 1.3, no hint. One partition keeps its records in order, even without a key.
#[test_kit::test]
async fn a_kafka_partition_keeps_the_order() {
    let cluster = MockCluster::new(1).unwrap();
    cluster.create_topic("ordered", 1, 1).unwrap();
    let config = KafkaConfig::new(&cluster.bootstrap_servers());
    let producer = FutureProducer::new(config.clone());
    let payloads = ["msg1", "msg2", "msg3"];
    for payload in payloads {
        let sent = producer.send("ordered", None, payload.as_bytes()).await;
        sent.expect("expected send to succeed");
    }

    let polled = first_records(config, "ordered", payloads.len()).await;
    assert_eq!(
        polled, payloads,
        "expected the records in the order in which they were sent"
    );
}

/// Section 1.4. A client gets its own message.
#[test_kit::test]
async fn a_nats_subscription_gets_an_event() {
    let broker = MockBroker::<Nats>::start();
    let client = nats_connect(&broker.url())
        .await
        .expect("expected a connection");
    let subscribed = client.subscribe("events").await;
    let mut events = subscribed.expect("expected a subscription");

    let published = client.publish("events", b"test event").await;
    published.expect("expected publish to succeed");
    let event = timeout(WAIT, events.next()).await.ok().flatten();
    let event = event.expect("expected a message");
    assert_eq!(event.payload, b"test event", "expected the published event");
}

/// Section 1.5. A queue keeps tasks until a consumer comes, and delivers the oldest first.
#[test_kit::test]
async fn a_rabbitmq_consumer_starts_with_the_oldest_task() {
    let broker = MockBroker::<Rabbit>::start();
    let connection = RabbitConnection::connect(&broker.url())
        .await
        .expect("expected a connection");
    let channel = connection.create_channel();
    let declared = channel.queue_declare("tasks").await;
    declared.expect("expected a queue");
    for task in [b"task1", b"task2"] {
        let published = channel.basic_publish("", "tasks", task).await;
        published.expect("expected a confirmation");
    }

    let started = channel.basic_consume("tasks", "worker-1").await;
    let worker = started.expect("expected a consumer");
    let first = timeout(WAIT, worker.next()).await.ok().flatten();
    let first = first.expect("expected a message");
    assert_eq!(first.payload, b"task1", "expected the older task");
}

/// Section 1.6. `xread` after the id 0 returns the whole stream.
#[test_kit::test]
async fn xread_returns_what_xadd_has_appended() {
    let broker = MockBroker::<Redis>::start();
    let redis = RedisStreams::new(&broker.url()).expect("expected a client");
    for value in ["25.5", "26.0"] {
        xadd(&redis, "sensors", &[("sensor", "temp1"), ("value", value)]).await;
    }

    let read = redis.xread(&["sensors"], &["0"], Some(10)).await;
    let sizes: Vec<_> = read
        .expect("expected a reply")
        .into_iter()
        .map(|(stream, entries)| (stream, entries.len()))
        .collect();
    assert_eq!(
        sizes,
        [("sensors".to_owned(), 2)],
        "expected one stream with both entries"
    );
}

/// Section 1.6. A group that starts at 0 gets older entries, and one `xack` acknowledges them all.
#[test_kit::test]
async fn a_redis_group_reads_and_acknowledges_older_entries() {
    let broker = MockBroker::<Redis>::start();
    let redis = RedisStreams::new(&broker.url()).expect("expected a client");
    let first = xadd(&redis, "stream1", &[("data", "value1")]).await;
    let second = xadd(&redis, "stream1", &[("data", "value2")]).await;
    let created = redis.xgroup_create("stream1", "mygroup", "0").await;
    created.expect("expected a group");

    let entries = redis
        .xreadgroup("mygroup", "consumer1", "stream1", Some(10))
        .await
        .expect("expected a reply");
    let ids: Vec<&str> = entries.iter().map(|entry| entry.id.as_str()).collect();
    assert_eq!(ids, [first, second], "expected both entries");

    let acked = redis.xack("stream1", "mygroup", &ids).await;
    assert_eq!(
        acked.ok(),
        Some(2),
        "expected xack to return 2, because both entries were pending"
    );
}

/// Section 1.8. There are two patterns.
#[test_kit::test]
fn the_two_patterns_differ() {
    assert_ne!(
        DeliveryPattern::PointToPoint,
        DeliveryPattern::PubSub,
        "expected two different patterns"
    );
}

/// Section 1.3, no hint. A message carries its topic and its key.
#[test_kit::test]
fn a_message_keeps_its_topic_and_key() {
    let message = Message::new("topic1", b"payload".into()).with_key("partition-key");
    assert_eq!(
        (message.topic.as_str(), message.key.as_deref()),
        ("topic1", Some("partition-key")),
        "expected the topic and the key that were given"
    );
}

/// Section 1.3, no hint. The settings carry the servers and the group.
#[test_kit::test]
fn kafka_settings_keep_the_servers_and_the_group() {
    let config = KafkaConfig::new("localhost:9092").group_id("my-consumer-group");
    assert_eq!(
        (
            config.bootstrap_servers.as_str(),
            config.group_id.as_deref()
        ),
        ("localhost:9092", Some("my-consumer-group")),
        "expected the servers and the group that were given"
    );
}
