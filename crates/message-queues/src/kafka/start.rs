//! Fixes where a group starts if `auto_offset_reset` is `latest`.
//!
//! Kafka remembers only committed offsets. In a partition without one, each new owner would start
//! at the current end, and skip whatever its predecessor had not finished.

use rdkafka::consumer::{CommitMode, Consumer, ConsumerContext};
use rdkafka::error::{KafkaError, KafkaResult, RDKafkaErrorCode};
use rdkafka::{Offset, TopicPartitionList};

use crate::settings::TIMEOUT;

/// Commits the present end of each partition of `topic` in which the group has no offset. It
/// blocks, and must be called before `consumer` joins its group.
pub(super) fn commit_ends<C: ConsumerContext>(
    consumer: &impl Consumer<C>,
    topic: &str,
) -> KafkaResult<()> {
    // Fetch the ends before the committed offsets. If we then overwrite a commit that another
    // member has just made, we can only move the offset back, and so skip nothing.
    let metadata = consumer.fetch_metadata(Some(topic), TIMEOUT)?;
    let mut ends = TopicPartitionList::new();
    for partition in metadata.topics().iter().flat_map(|it| it.partitions()) {
        let (_, end) = consumer.fetch_watermarks(topic, partition.id(), TIMEOUT)?;
        ends.add_partition_offset(topic, partition.id(), Offset::Offset(end))?;
    }
    if ends.count() == 0 {
        return Ok(());
    }

    let committed = consumer.committed_offsets(ends.clone(), TIMEOUT)?;
    let mut missing = TopicPartitionList::new();
    for (end, committed) in ends.elements().iter().zip(committed.elements()) {
        committed.error()?;
        if committed.offset() == Offset::Invalid {
            missing.add_partition_offset(topic, end.partition(), end.offset())?;
        }
    }

    match consumer.commit(&missing, CommitMode::Sync) {
        // Nothing is missing, or the group has members, and so has started already.
        Err(KafkaError::ConsumerCommit(
            RDKafkaErrorCode::NoOffset | RDKafkaErrorCode::UnknownMemberId,
        )) => Ok(()),
        answer => answer,
    }
}
