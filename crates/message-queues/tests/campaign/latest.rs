//! Faults that hit the commit which a Kafka consumer with `latest` makes before its first record.
//! Random outages are unlikely to strike in that short moment.

use std::sync::Arc;
use std::time::{Duration, Instant};

use message_queues::{FutureProducer, KafkaConfig, StreamConsumer};
use rdkafka::consumer::{BaseConsumer, CommitMode, Consumer};
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use rdkafka::{Offset, TopicPartitionList};
use testbed::ms;

use crate::brokers::{Cluster, cluster, config, job};
use crate::deadline::PATIENCE;
use crate::first_record::FirstRecord;

const GROUP: &str = "workers";

fn client<C: rdkafka::config::FromClientConfig>(cluster: &Cluster) -> C {
    let mut config = config(cluster).client_config();
    config.set("group.id", GROUP).create().unwrap()
}

/// Returns a consumer with `latest` that will read the records 0 and 1 of `jobs`.
async fn consumer_of_two_records(cluster: &Cluster, mut config: KafkaConfig) -> StreamConsumer {
    let producer = FutureProducer::new(config.clone());
    for _ in 0..2 {
        producer.send("jobs", None, b"job").await.unwrap();
    }

    // Without a committed offset, `latest` would skip both records.
    let mut start = TopicPartitionList::new();
    let added = start.add_partition_offset("jobs", 0, Offset::Offset(0));
    added.unwrap();
    let committer: BaseConsumer = client(cluster);
    committer.commit(&start, CommitMode::Sync).unwrap();

    config.group_id = Some(GROUP.into());
    config.auto_offset_reset = "latest".into();
    let mut consumer = StreamConsumer::new(config);
    consumer.subscribe(&["jobs"]).unwrap();
    consumer
}

fn refuse_commits(cluster: &Cluster, count: usize) {
    let error = RDKafkaRespErr::RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE;
    cluster.request_errors(RDKafkaApiKey::OffsetCommit, &vec![error; count]);
}

#[tokio::test]
async fn a_slow_commit_neither_delays_poll_nor_loses_the_record() {
    const BACKOFF: Duration = Duration::from_secs(3);
    let cluster = cluster(1);
    let backoff = BACKOFF.as_millis().to_string();
    let config = config(&cluster)
        .option("retry.backoff.ms", &backoff)
        .option("retry.backoff.max.ms", &backoff);
    let mut consumer = consumer_of_two_records(&cluster, config).await;
    // After this error, librdkafka waits for the backoff and repeats the commit.
    let error = RDKafkaRespErr::RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT;
    cluster.request_errors(RDKafkaApiKey::OffsetCommit, &[error]);

    let started = Instant::now();
    let mut offsets = Vec::new();
    while offsets.len() < 2 && started.elapsed() < PATIENCE {
        let polled = Instant::now();
        let message = consumer.poll(ms(20)).await;
        let waited = polled.elapsed();
        assert!(waited < BACKOFF * 2 / 3, "a poll of 20 ms took {waited:?}");
        offsets.extend(message.map(|message| message.offset));
    }
    assert_eq!(offsets, [0, 1]);
    let waited = started.elapsed();
    assert!(waited > BACKOFF * 2 / 3, "a record came before its commit");
}

#[tokio::test]
async fn a_record_whose_commit_is_refused_is_fetched_again() {
    let cluster = cluster(1);
    let mut consumer = consumer_of_two_records(&cluster, config(&cluster)).await;
    refuse_commits(&cluster, 2);
    for offset in 0..2 {
        let message = consumer.poll(PATIENCE).await.expect("a record");
        assert_eq!(message.offset, offset);
    }
}

#[tokio::test]
async fn a_record_that_cannot_be_fetched_again_is_delivered() {
    let cluster = cluster(1);
    refuse_commits(&cluster, 1);
    // The topic has only partition 0, so a seek in another one always fails.
    let mut record = job("first");
    record.partition = 7;
    let consumer: Arc<rdkafka::consumer::StreamConsumer> = Arc::new(client(&cluster));
    let mut first = FirstRecord::hold(Arc::clone(&consumer), record);
    let released = first.release(&consumer).await;
    assert_eq!(released.map(|it| it.payload), Some(b"first".to_vec()));
}
