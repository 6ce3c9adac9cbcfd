//! With `latest`, a consumer commits the offset of its first record in a partition before it
//! delivers that record.
//!
//! The group may have no offset there yet. A successor would then start at the end, and skip the
//! record although it is not acknowledged.

use std::sync::Arc;
use std::time::Duration;

use rdkafka::consumer::{CommitMode, Consumer, ConsumerContext, StreamConsumer};
use rdkafka::error::KafkaResult;
use rdkafka::{Offset, TopicPartitionList};
use tokio::task::{JoinHandle, spawn_blocking};

use crate::Message;

/// A record that is held back while its offset is being committed.
pub(super) struct FirstRecord {
    message: Message,
    commit: JoinHandle<KafkaResult<()>>,
}

impl FirstRecord {
    /// Starts to commit the offset of `message`.
    pub(super) fn hold<C: ConsumerContext + 'static>(
        consumer: Arc<StreamConsumer<C>>,
        message: Message,
    ) -> Self {
        let topic = message.topic.clone();
        let (partition, offset) = position(&message);
        let commit = spawn_blocking(move || {
            let mut offsets = TopicPartitionList::new();
            offsets.add_partition_offset(&topic, partition, offset)?;
            consumer.commit(&offsets, CommitMode::Sync)
        });
        Self { message, commit }
    }

    /// Waits for the commit, and returns the record unless it will be fetched again. If the wait
    /// is cancelled, the next call continues it.
    pub(super) async fn release<C: ConsumerContext>(
        &mut self,
        consumer: &StreamConsumer<C>,
    ) -> Option<Message> {
        if let Ok(Ok(())) = (&mut self.commit).await {
            return Some(self.message.clone());
        }

        // The commit may have failed because of a rebalance, which only proceeds during `recv`.
        // So we rewind, and try again when the record comes back.
        let (partition, offset) = position(&self.message);
        match consumer.seek(&self.message.topic, partition, offset, Duration::ZERO) {
            Ok(()) => None,
            // The record will not come back, so dropping it would let the next commit skip it.
            Err(_) => Some(self.message.clone()),
        }
    }
}

fn position(message: &Message) -> (i32, Offset) {
    let offset = Offset::Offset(message.offset as i64);
    (message.partition as i32, offset)
}
