//! Each client with a mock broker that speaks the real protocol.

use std::collections::HashMap;
use std::time::Duration;

use mock_brokers::{MockBroker, Nats, Rabbit, Redis};
use rdkafka::mocking::MockCluster;
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use tokio::time::timeout;

use crate::{
    FutureProducer, KafkaConfig, RabbitConnection, RedisStreams, StreamConsumer, nats_connect,
};

const WAIT: Duration = Duration::from_secs(10);

/// Section 1.3. The next member of a group starts at the first record that is not acknowledged.
#[test_kit::test]
async fn kafka_commits_up_to_the_first_open_record() {
    let cluster = MockCluster::new(1).unwrap();
    cluster.create_topic("jobs", 1, 1).unwrap();
    // With this group protocol a member joins at once.
    let config = KafkaConfig::new(&cluster.bootstrap_servers())
        .group_id("workers")
        .option("group.protocol", "consumer");
    let producer = FutureProducer::new(config.clone());
    let mut first = StreamConsumer::new(config.clone());
    first
        .subscribe(&["jobs"])
        .expect("expected subscribe to succeed");

    for offset in 0..3 {
        let position = producer
            .send("jobs", Some("key"), b"job")
            .await
            .expect("expected send to succeed");
        assert_eq!(
            position,
            (0, offset),
            "expected the partition and the offset of the record"
        );
        let record = first
            .poll(WAIT)
            .await
            .expect("expected poll to wait for the record");
        if offset != 1 {
            first.ack(&record).await.expect("expected ack to succeed");
        }
    }

    drop(first);
    let mut second = StreamConsumer::new(config);
    second
        .subscribe(&["jobs"])
        .expect("expected subscribe to succeed");
    let offset = second.poll(WAIT).await.map(|record| record.offset);
    assert_eq!(
        offset,
        Some(1),
        "expected the record that was not acknowledged"
    );
}

/// Section 1.4. Two subscriptions are active when `subscribe` returns, and both get a message.
#[test_kit::test]
async fn nats_reaches_each_subscription() {
    let broker = MockBroker::<Nats>::start();
    let client = nats_connect(&broker.url())
        .await
        .expect("expected a connection");
    let exact = client
        .subscribe("shop.paid")
        .await
        .expect("expected a subscription");
    let wildcard = client
        .subscribe("shop.*")
        .await
        .expect("expected a subscription");
    assert_eq!(
        broker.subscribers("shop.paid"),
        2,
        "expected the server to know both subscriptions"
    );

    client
        .publish("shop.paid", b"order 7")
        .await
        .expect("expected publish to succeed");
    for mut subscription in [exact, wildcard] {
        let message = timeout(WAIT, subscription.next())
            .await
            .ok()
            .flatten()
            .expect("expected a message");
        assert_eq!(
            message.payload, b"order 7",
            "expected the payload that was published"
        );
        assert_eq!(subscription.dropped(), 0, "expected no loss");
    }
}

/// Section 1.5. A message that is not acknowledged goes to the next consumer.
#[test_kit::test]
async fn rabbitmq_redelivers_what_a_consumer_leaves() {
    let broker = MockBroker::<Rabbit>::start();
    let connection = RabbitConnection::connect(&broker.url())
        .await
        .expect("expected a connection");
    let channel = connection.create_channel();
    channel
        .queue_declare("jobs")
        .await
        .expect("expected a queue");
    channel
        .basic_publish("", "jobs", b"job")
        .await
        .expect("expected a confirmation");

    for redelivered in [false, true] {
        let consumer = channel
            .basic_consume("jobs", "worker")
            .await
            .expect("expected a consumer");
        let message = timeout(WAIT, consumer.next())
            .await
            .ok()
            .flatten()
            .expect("expected the message");
        assert_eq!(
            message.redelivered, redelivered,
            "expected only the second delivery to be marked as redelivered"
        );
    }
}

/// Section 1.6. A group gets an entry once, and it is pending until `xack`.
#[test_kit::test]
async fn redis_gives_an_entry_to_one_member() {
    let broker = MockBroker::<Redis>::start();
    let redis = RedisStreams::new(&broker.url()).expect("expected a client");
    redis
        .xgroup_create("jobs", "workers", "0")
        .await
        .expect("expected a group and its stream");
    let fields = HashMap::from([("task".to_owned(), "pack".to_owned())]);
    let id = redis.xadd("jobs", fields).await.expect("expected an id");

    for (consumer, expected) in [("a", 1), ("b", 0)] {
        let entries = redis
            .xreadgroup("workers", consumer, "jobs", None)
            .await
            .expect("expected a reply");
        assert_eq!(
            entries.len(),
            expected,
            "expected only the first member to get the entry"
        );
    }
    assert_eq!(
        redis.xack("jobs", "workers", &[&id]).await.ok(),
        Some(1),
        "expected xack to return 1, because one entry was pending"
    );
}

/// Section 1.7, no hint. The broker refuses a record, and the caller has to learn of it.
#[test_kit::test]
async fn kafka_reports_a_refused_record() {
    let cluster = MockCluster::new(1).unwrap();
    cluster.create_topic("jobs", 1, 1).unwrap();
    let refusal = RDKafkaRespErr::RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    cluster.request_errors(RDKafkaApiKey::Produce, &[refusal]);
    let producer = FutureProducer::new(KafkaConfig::new(&cluster.bootstrap_servers()));

    let sent = timeout(WAIT, producer.send("jobs", None, b"job")).await;
    assert!(
        matches!(sent, Ok(Err(_))),
        "expected send to return the broker's refusal within 10 s, got {sent:?}"
    );
}

/// Section 1.6. An order waits in the stream, although no packer is running.
#[test_kit::test]
async fn an_order_waits_in_a_stream() {
    let broker = MockBroker::<Redis>::start();
    let redis = RedisStreams::new(&broker.url()).expect("expected a client");
    let order = HashMap::from([("order".to_owned(), "green tea".to_owned())]);

    let added = timeout(WAIT, redis.xadd("jobs", order)).await;
    assert!(
        matches!(added, Ok(Ok(_))),
        "expected an id within 10 s, got {added:?}"
    );
    assert_eq!(
        broker.values("jobs"),
        ["green tea"],
        "expected Redis to hold the order when xadd returns"
    );
}
