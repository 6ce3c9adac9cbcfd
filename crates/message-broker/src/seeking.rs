//! Seeks: moving to another offset of a partition.

use crate::group::find_group_mut;
use crate::topic::log_of;
use crate::{
    BrokerError, ConsumerGroupId, ConsumerId, MessageBroker, Offset, PartitionId, TopicId,
};

enum Target {
    Offset(Offset),
    Beginning,
    End,
}

impl MessageBroker {
    /// Makes `offset` the next one to be delivered. Nothing of the partition is in flight after
    /// that, and the committed offset stays.
    ///
    /// # Errors
    ///
    /// [`GroupNotFound`](BrokerError::GroupNotFound),
    /// [`ConsumerNotRegistered`](BrokerError::ConsumerNotRegistered),
    /// [`TopicNotFound`](BrokerError::TopicNotFound),
    /// [`PartitionNotFound`](BrokerError::PartitionNotFound), `ConsumerNotRegistered` if the
    /// partition is not assigned to this consumer, and
    /// [`InvalidOffset`](BrokerError::InvalidOffset) outside of the log, whose end is a valid
    /// offset.
    ///
    /// ```
    /// # use message_broker::*;
    /// # use std::{collections::HashMap, time::{Duration, Instant}};
    /// # let [orders, group, ann] = ["orders", "billing", "ann"].map(String::from);
    /// # let mut broker = MessageBroker::new(BrokerConfig::default());
    /// # broker.create_topic(TopicConfig {
    /// #     name: orders.clone(), partitions: 1, retention_ms: None, max_message_size: None,
    /// # })?;
    /// # for id in ["a", "b", "c"].map(String::from) {
    /// #     broker.publish(&orders, Message {
    /// #         id, key: None, payload: vec![], headers: HashMap::new(),
    /// #         timestamp: Instant::now(),
    /// #     })?;
    /// # }
    /// # let semantics = DeliverySemantics::AtLeastOnce;
    /// # broker.join_group(group.clone(), ann.clone(), vec![orders.clone()], semantics)?;
    /// // Ann owns a partition with the offsets 0, 1 and 2.
    /// broker.seek(&group, &ann, &orders, 0, 2)?;
    /// assert_eq!(broker.poll(&group, &ann, 10, Duration::ZERO)?[0].offset, 2);
    /// # Ok::<(), BrokerError>(())
    /// ```
    pub fn seek(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
        offset: Offset,
    ) -> Result<(), BrokerError> {
        let target = Target::Offset(offset);
        self.seek_to(group_id, consumer_id, topic, partition, target)
    }

    /// Makes the oldest message that is kept the next one to be delivered.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`seek`](Self::seek).
    pub fn seek_to_beginning(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError> {
        self.seek_to(group_id, consumer_id, topic, partition, Target::Beginning)
    }

    /// Skips to the end, where the next message will be published.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`seek`](Self::seek).
    pub fn seek_to_end(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError> {
        self.seek_to(group_id, consumer_id, topic, partition, Target::End)
    }

    fn seek_to(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
        target: Target,
    ) -> Result<(), BrokerError> {
        let partition = (topic.clone(), partition);
        self.heartbeat(group_id, consumer_id, self.clock.now())?;
        self.check_owner(group_id, consumer_id, &partition)?;
        let log = log_of(&self.topics, &partition);
        let (start, end) = (log.start_offset(), log.end_offset());
        let offset = match target {
            Target::Offset(offset) => offset,
            Target::Beginning => start,
            Target::End => end,
        };
        if !(start..=end).contains(&offset) {
            return Err(BrokerError::InvalidOffset {
                requested: offset,
                min: start,
                max: end,
            });
        }
        let group = find_group_mut(&mut self.groups, group_id)?;
        group.cursor_mut(&partition).seek(offset);
        Ok(())
    }
}
