//! Failed messages: they are delivered again, until they have failed too often and become dead
//! letters.

use std::time::{Duration, Instant};

use crate::group::{Member, find_group, find_group_mut};
use crate::topic::{TopicPartition, find_topic_mut, log_of};
use crate::{
    BrokerConfig, BrokerError, ConsumerGroupId, ConsumerId, Message, MessageBroker, Offset,
    TopicConfig, TopicId,
};

/// The values of the header `dead-letter-reason`. The crash of a member counts as a timeout.
pub(crate) const NACK: &str = "nack";
const TIMEOUT: &str = "timeout";

impl MessageBroker {
    /// In each partition of the consumer, fails the first message in flight if its acknowledgement
    /// is overdue.
    pub(crate) fn fail_overdue(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        now: Instant,
    ) -> Result<(), BrokerError> {
        let timeout = Duration::from_millis(self.config.ack_timeout_ms);
        let group = find_group(&self.groups, group_id)?;
        let mut overdue = Vec::new();
        for partition in &group.member(consumer_id)?.assignment {
            if let Some(offset) = group.cursors[partition].overdue(now, timeout) {
                overdue.push((partition.clone(), offset));
            }
        }
        self.fail_messages(group_id, overdue, TIMEOUT, now)
    }

    /// Fails the messages that may have made these former members crash. The caller must rebalance
    /// afterwards.
    pub(crate) fn fail_suspects(
        &mut self,
        group_id: &ConsumerGroupId,
        crashed: impl IntoIterator<Item = Member>,
        now: Instant,
    ) -> Result<(), BrokerError> {
        let group = find_group_mut(&mut self.groups, group_id)?;
        // A failure takes the message back from its current owner, who may have crashed on it too.
        group.remember_suspects();
        let mut suspects = Vec::new();
        for member in crashed {
            suspects.extend(member.suspects(&group.cursors));
        }
        for (partition, offset) in suspects {
            // Since the crash, another member may have finished the message, or retention may have
            // dropped it.
            let cursor = &find_group(&self.groups, group_id)?.cursors[&partition];
            let is_kept = log_of(&self.topics, &partition).get(offset).is_some();
            if is_kept && !cursor.is_settled(offset) {
                self.fail_messages(group_id, vec![(partition, offset)], TIMEOUT, now)?;
            }
        }
        Ok(())
    }

    /// Rewinds each partition to its failed message, which must be in its log, and counts the
    /// failure. The later messages are delivered again too, but have not failed.
    pub(crate) fn fail_messages(
        &mut self,
        group_id: &ConsumerGroupId,
        failed: Vec<(TopicPartition, Offset)>,
        reason: &str,
        now: Instant,
    ) -> Result<(), BrokerError> {
        let mut dead_letters = Vec::new();
        for (partition, offset) in failed {
            let (topic, number) = &partition;
            let cursor = find_group_mut(&mut self.groups, group_id)?.cursor_mut(&partition);
            cursor.rewind(offset);
            let failures = cursor.count_failure(offset);
            if !is_last_attempt(&self.config, failures) {
                continue;
            }
            cursor.mark_dead_letter(offset);

            let message = log_of(&self.topics, &partition).get(offset);
            let mut message = message.expect("a message in flight is in its log").clone();
            for (name, value) in [
                ("dead-letter-topic", topic.clone()),
                ("dead-letter-partition", number.to_string()),
                ("dead-letter-offset", offset.to_string()),
                ("dead-letter-group", group_id.clone()),
                ("dead-letter-reason", reason.to_string()),
                ("dead-letter-attempts", failures.to_string()),
            ] {
                message.headers.insert(name.to_string(), value);
            }
            dead_letters.push((topic.clone(), message));
        }
        // This comes last, because creating a topic can rebalance the group, and then nothing is in
        // flight.
        for (topic, message) in dead_letters {
            self.store_dead_letter(&topic, message, now)?;
        }
        Ok(())
    }

    /// Appends a message of `topic` to its dead letter topic, which is created if needed. Neither
    /// size nor id is checked, because a refused dead letter would be lost.
    fn store_dead_letter(
        &mut self,
        topic: &TopicId,
        message: Message,
        now: Instant,
    ) -> Result<(), BrokerError> {
        let name = format!("{topic}{}", self.config.dead_letter_suffix);
        if !self.topics.contains_key(&name) {
            self.create_topic(TopicConfig {
                name: name.clone(),
                partitions: 1,
                retention_ms: None,
                max_message_size: None,
            })?;
        }
        find_topic_mut(&mut self.topics, &name)?.append(message, now);
        Ok(())
    }
}

/// Whether a message becomes a dead letter with this many failures.
fn is_last_attempt(config: &BrokerConfig, failures: u32) -> bool {
    let limit = config.max_delivery_attempts;
    limit != 0 && failures >= limit
}
