//! Which records of a consumer's partitions are polled and not acknowledged.

use std::collections::{BTreeSet, HashMap};
use std::sync::Mutex;

use rdkafka::ClientContext;
use rdkafka::consumer::{BaseConsumer, ConsumerContext, Rebalance};

use crate::message::Message;

#[derive(Default)]
struct Partition {
    /// The offsets that were polled and not acknowledged. No commit may pass the first of them.
    unacked: BTreeSet<u64>,
    /// The offset after the record that was polled last.
    next: u64,
}

impl Partition {
    /// Returns the offset at which a successor has to start. After an offset reset, `next` may be
    /// lower than the offsets that were polled earlier.
    fn restart_offset(&self) -> u64 {
        self.unacked
            .first()
            .map_or(self.next, |&first| first.min(self.next))
    }
}

/// A consumer's progress, by topic and partition. It serves as the consumer's context, so that
/// rdkafka notifies it of rebalances.
#[derive(Default)]
pub(super) struct Progress(Mutex<HashMap<(String, u32), Partition>>);

impl Progress {
    /// Whether a record has been polled from the partition of `message` since it was assigned.
    pub(super) fn has_started(&self, message: &Message) -> bool {
        let partitions = self.0.lock().unwrap();
        partitions.contains_key(&(message.topic.clone(), message.partition))
    }

    pub(super) fn record_poll(&self, message: &Message) {
        let mut partitions = self.0.lock().unwrap();
        let partition = partitions
            .entry((message.topic.clone(), message.partition))
            .or_default();
        partition.unacked.insert(message.offset);
        partition.next = message.offset + 1;
    }

    /// Returns the offset to commit, or `None` if the consumer no longer owns the partition.
    pub(super) fn record_ack(&self, message: &Message) -> Option<u64> {
        let mut partitions = self.0.lock().unwrap();
        let partition = partitions.get_mut(&(message.topic.clone(), message.partition))?;
        partition.unacked.remove(&message.offset);
        Some(partition.restart_offset())
    }
}

impl ClientContext for Progress {}

impl ConsumerContext for Progress {
    /// Forgets the revoked partitions. Kafka accepts a member's commit for any partition, so a late
    /// `ack` would otherwise move the next owner's offset back.
    fn post_rebalance(&self, _: &BaseConsumer<Self>, rebalance: &Rebalance<'_>) {
        if let Rebalance::Revoke(revoked) = rebalance {
            self.0.lock().unwrap().retain(|(topic, partition), _| {
                revoked.find_partition(topic, *partition as i32).is_none()
            });
        }
    }
}
