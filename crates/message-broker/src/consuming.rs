//! Polls: which messages a consumer gets.

use std::time::{Duration, Instant};

use crate::cursor::Cursor;
use crate::group::{find_group, find_group_mut};
use crate::topic::{TopicPartition, Topics, log_of};
use crate::{BrokerError, ConsumedMessage, ConsumerGroupId, ConsumerId, MessageBroker};

impl MessageBroker {
    /// Delivers the next messages of the partitions that are assigned to the consumer, at most
    /// `max_messages`, and no more than its limit of unacknowledged messages allows. Never waits:
    /// no producer could publish in the meantime, so `timeout` has no effect.
    ///
    /// Overdue messages are taken back first, and delivered again.
    ///
    /// # Errors
    ///
    /// [`GroupNotFound`](BrokerError::GroupNotFound),
    /// [`ConsumerNotRegistered`](BrokerError::ConsumerNotRegistered) or
    /// [`TooManyUnacked`](BrokerError::TooManyUnacked).
    ///
    /// ```
    /// use message_broker::{BrokerConfig, DeliverySemantics, MessageBroker};
    /// use std::time::Duration;
    ///
    /// let mut broker = MessageBroker::new(BrokerConfig::default());
    /// let (group, consumer) = ("billing".to_string(), "worker-1".to_string());
    /// broker.join_group(group.clone(), consumer.clone(), vec![], DeliverySemantics::AtLeastOnce)?;
    /// assert!(broker.poll(&group, &consumer, 10, Duration::from_secs(3_600))?.is_empty());
    /// # Ok::<(), message_broker::BrokerError>(())
    /// ```
    pub fn poll(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        max_messages: usize,
        timeout: Duration,
    ) -> Result<Vec<ConsumedMessage>, BrokerError> {
        let _ = timeout;
        let now = self.clock.now();
        self.heartbeat(group_id, consumer_id, now)?;
        self.fail_overdue(group_id, consumer_id, now)?;
        let limit = self.poll_limit(group_id, consumer_id, max_messages)?;
        self.fetch(group_id, consumer_id, limit, now)
    }

    /// Flow control: how many messages this poll may deliver.
    fn poll_limit(
        &self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        max_messages: usize,
    ) -> Result<usize, BrokerError> {
        let group = find_group(&self.groups, group_id)?;
        if group.commits_at_delivery() {
            return Ok(max_messages);
        }
        let mut in_flight = 0;
        for partition in &group.member(consumer_id)?.assignment {
            in_flight += group.cursors[partition].in_flight_count();
        }
        match self.config.max_unacked_messages.saturating_sub(in_flight) {
            0 => Err(BrokerError::TooManyUnacked),
            room => Ok(max_messages.min(room)),
        }
    }

    /// Delivers up to `limit` messages from the consumer's partitions, one partition after the
    /// other.
    fn fetch(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        limit: usize,
        now: Instant,
    ) -> Result<Vec<ConsumedMessage>, BrokerError> {
        let group = find_group_mut(&mut self.groups, group_id)?;
        let commits_at_delivery = group.commits_at_delivery();
        let assignment = group.member(consumer_id)?.assignment.clone();
        let mut messages = Vec::new();
        let mut next_start = 0;
        for (index, partition) in assignment.iter().enumerate() {
            let cursor = group.cursor_mut(partition);
            let batch = read_batch(&self.topics, partition, cursor, limit - messages.len(), now);
            if batch.is_empty() {
                continue;
            }
            if commits_at_delivery {
                cursor.commit(cursor.position);
            }
            messages.extend(batch);
            next_start = index + 1;
        }
        // The next poll begins after the last partition that was served, so a busy one cannot
        // starve the others.
        let member = group.member_mut(consumer_id)?;
        member.assignment.rotate_left(next_start);
        Ok(messages)
    }
}

/// Delivers up to `limit` messages of one partition, from the cursor's position on.
fn read_batch(
    topics: &Topics,
    partition: &TopicPartition,
    cursor: &mut Cursor,
    limit: usize,
    now: Instant,
) -> Vec<ConsumedMessage> {
    let log = log_of(topics, partition);
    let (topic, number) = partition;
    let mut batch = Vec::new();
    while batch.len() < limit
        && let Some(message) = log.get(cursor.position)
    {
        batch.push(ConsumedMessage {
            message: message.clone(),
            topic: topic.clone(),
            partition: *number,
            offset: cursor.position,
        });
        cursor.deliver(now);
    }
    batch
}
