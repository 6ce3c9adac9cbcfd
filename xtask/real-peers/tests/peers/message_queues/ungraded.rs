//! Tests ungraded behaviour of the reference: lost data, alarms, refusals and rebalances.

use std::assert_matches;
use std::time::Duration;

use libtest_mimic::Failed;
use message_queues::DeliveryPattern::PointToPoint;
use message_queues::Guarantee::AtLeastOnce;
use message_queues::{
    FutureProducer, KafkaConfig, Message, MessageQueue, PREFETCH, QueueError, RabbitConnection,
    RedisStreams, StreamConsumer, Subscription,
};
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::mocking::MockCluster;
use rdkafka::types::RDKafkaApiKey::{Fetch, FindCoordinator};
use rdkafka::types::RDKafkaRespErr;
use rdkafka::{Offset, TopicPartitionList};
use real_peers::brokers::Broker;
use tokio::time::sleep;

use super::load::{PAUSE, job, number};

/// A generous time limit for effects that normally take seconds.
const WAIT: Duration = Duration::from_secs(90);

async fn worker(queue: &MessageQueue) -> Result<Subscription, QueueError> {
    queue
        .subscribe("jobs", "a", PointToPoint, AtLeastOnce)
        .await
}

/// Retries a publish, since the first ones after a broker's restart may fail.
async fn publish_until_confirmed(queue: &MessageQueue, message: &Message) {
    while queue.publish(message).await.is_err() {
        sleep(PAUSE).await;
    }
}

pub async fn default_redis() -> Result<(), Failed> {
    let mut broker = Broker::redis_with_defaults()?;
    let queue = MessageQueue::Redis(RedisStreams::new(&broker.url())?);
    let mut worker = worker(&queue).await?;
    queue.publish(&job(1)).await?;
    broker.kill_and_restart()?;
    publish_until_confirmed(&queue, &job(2)).await;

    let mut errors = Vec::new();
    let first = loop {
        match worker.next(WAIT).await {
            Ok(message) => break message,
            Err(error) => errors.push(error.to_string()),
        }
        assert!(errors.len() < 10, "expected a recovery, got {errors:?}");
    };
    assert_eq!(
        first.as_ref().map(number),
        Some(2),
        "the first job after a crash that has lost job 1"
    );
    assert!(
        errors.iter().any(|error| error.contains("appendonly yes")),
        "expected an error that reports the loss and names the setting, got {errors:?}"
    );
    Ok(())
}

pub async fn rabbitmq_alarm() -> Result<(), Failed> {
    let backlog = 3 * u64::from(PREFETCH);
    let mut broker = Broker::rabbitmq()?;
    let queue = MessageQueue::Rabbit(RabbitConnection::connect(&broker.url()).await?);
    drop(worker(&queue).await?);
    for number in 0..backlog {
        publish_until_confirmed(&queue, &job(number)).await;
    }

    broker.restart_rabbitmq_with_memory_alarm()?;
    let queue = MessageQueue::Rabbit(RabbitConnection::connect(&broker.url()).await?);
    // During the alarm, the broker stops reading from a connection as soon as it publishes.
    while queue.publish(&job(backlog)).await.is_ok() {}
    let mut worker = worker(&queue).await?;
    let mut missing: Vec<u64> = (0..backlog).collect();
    while !missing.is_empty() {
        let message = worker.next(WAIT).await?;
        let message = message.ok_or(format!("expected the jobs {missing:?} during the alarm"))?;
        missing.retain(|&job| job != number(&message));
        worker.ack(&message).await?;
    }
    Ok(())
}

pub async fn kafka_refusals() -> Result<(), Failed> {
    use RDKafkaRespErr::{
        RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED as GROUP_DENIED,
        RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED as TOPIC_DENIED,
        RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE as UNKNOWN_CODEC,
    };
    for (request, refusal, name) in [
        (Fetch, TOPIC_DENIED, "TopicAuthorizationFailed"),
        (Fetch, UNKNOWN_CODEC, "UnsupportedCompressionType"),
        (FindCoordinator, GROUP_DENIED, "GroupAuthorizationFailed"),
    ] {
        let cluster = MockCluster::new(1)?;
        cluster.create_topic("jobs", 1, 1)?;
        let config = KafkaConfig::new(&cluster.bootstrap_servers())
            .option("group.protocol", "consumer")
            .option("fetch.error.backoff.ms", "10");
        let queue = MessageQueue::Kafka(FutureProducer::new(config));
        publish_until_confirmed(&queue, &job(1)).await;

        cluster.request_errors(request, &[refusal; 10_000]);
        let mut worker = worker(&queue).await?;
        for wait in [WAIT, Duration::ZERO] {
            let next = worker.next(wait).await;
            assert_matches!(&next, Err(QueueError::Broker(reason)) if reason.contains(name),
                "next({wait:?}) returned {next:?}, expected the error {name}"
            );
        }

        cluster.clear_request_errors(request);
        while !matches!(worker.next(PAUSE).await, Ok(Some(_))) {}
        let next = worker.next(Duration::ZERO).await;
        assert_matches!(
            next,
            Ok(None),
            "next returned {next:?} after a record, expected Ok(None): {name} has ended"
        );
    }
    Ok(())
}

pub async fn kafka_new_topic() -> Result<(), Failed> {
    let cluster = MockCluster::new(1)?;
    let config = KafkaConfig::new(&cluster.bootstrap_servers());
    let queue = MessageQueue::Kafka(FutureProducer::new(config));
    let mut worker = worker(&queue).await?;
    let early = worker.next(Duration::from_secs(2)).await?;
    assert_eq!(early.as_ref().map(number), None, "before the topic exists");
    publish_until_confirmed(&queue, &job(1)).await;
    let first = worker.next(WAIT).await?;
    assert_eq!(first.as_ref().map(number), Some(1), "in the new topic");
    Ok(())
}

pub async fn kafka_revocation() -> Result<(), Failed> {
    let cluster = MockCluster::new(1)?;
    let config = KafkaConfig::new(&cluster.bootstrap_servers()).group_id("workers");
    let producer = FutureProducer::new(config.clone());
    let mut consumer = StreamConsumer::new(config.clone().option("group.protocol", "consumer"));
    let mut polled = Vec::new();
    let mut partitions = TopicPartitionList::new();
    // The second subscription revokes the first one's partition.
    for topic in ["jobs", "mail"] {
        cluster.create_topic(topic, 1, 1)?;
        partitions.add_partition(topic, 0);
        producer.send(topic, None, b"").await?;
        consumer.subscribe(&[topic])?;
        polled.push(consumer.poll(WAIT).await.ok_or("expected a record")?);
    }
    for record in &polled {
        consumer.ack(record).await?;
    }

    let observer: BaseConsumer = config.client_config().set("group.id", "workers").create()?;
    let committed = observer.committed_offsets(partitions, WAIT)?;
    let offsets =
        ["jobs", "mail"].map(|topic| committed.find_partition(topic, 0).map(|it| it.offset()));
    assert_eq!(
        offsets,
        [Some(Offset::Invalid), Some(Offset::Offset(1))],
        "the commits of the revoked partition and of the assigned one"
    );
    Ok(())
}
