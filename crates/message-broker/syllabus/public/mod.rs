//! The syllabus's scenarios, the essential rules, and the helpers that they share.

use std::collections::HashMap;
use std::time::Duration;

use crate::{BrokerConfig, ConsumedMessage, DeliverySemantics};
use crate::{MessageBroker, Offset, PartitionId, PublishResult, TopicConfig, TopicId};

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod histories;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) use scenarios::make_message as message;

pub const POLL_TIMEOUT: Duration = Duration::from_millis(10);

pub fn id(name: &str) -> String {
    name.to_owned()
}

pub fn sleep_ms(millis: u64) {
    std::thread::sleep(Duration::from_millis(millis));
}

pub fn topic(name: &str, partitions: u32) -> TopicConfig {
    TopicConfig {
        name: id(name),
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

/// Returns the number that [`Bench::publish`] gave a message.
pub fn number(consumed: &ConsumedMessage) -> usize {
    let payload = String::from_utf8_lossy(&consumed.message.payload);
    payload[3..].parse().expect("an unchanged payload (1.4)")
}

/// A broker with one topic, and a group that reads it.
pub struct Bench {
    pub broker: MessageBroker,
    pub topic: TopicId,
    pub group: String,
    pub semantics: DeliverySemantics,
    pub published: usize,
}

impl Bench {
    pub fn new(topic: TopicConfig, configure: impl FnOnce(&mut BrokerConfig)) -> Self {
        let mut config = BrokerConfig::default();
        configure(&mut config);
        let mut bench = Self {
            broker: MessageBroker::new(config),
            topic: topic.name.clone(),
            group: id("group"),
            semantics: DeliverySemantics::AtLeastOnce,
            published: 0,
        };
        let result = bench.broker.create_topic(topic);
        result.expect("creating the first topic should succeed (1.1)");
        bench
    }

    pub fn join(&mut self, consumer: &str) {
        let topics = vec![self.topic.clone()];
        self.broker
            .join_group(self.group.clone(), id(consumer), topics, self.semantics)
            .expect("a consumer should be able to join (1.3)");
    }

    pub fn leave(&mut self, consumer: &str) {
        let result = self.broker.leave_group(&self.group, &id(consumer));
        result.expect("a member should be able to leave (1.3)");
    }

    /// Publishes the next `count` of the messages `msg0`, `msg1`, …, each with its own key.
    pub fn publish(&mut self, count: usize) -> Vec<PublishResult> {
        let publish_one = |_| {
            let mut message = message(&format!("msg{}", self.published));
            message.key = Some(format!("key{}", self.published).into());
            self.published += 1;
            let result = self.broker.publish(&self.topic, message);
            result.expect("a small message should be accepted (1.2)")
        };
        (0..count).map(publish_one).collect()
    }

    pub fn poll(&mut self, consumer: &str, max: usize) -> Vec<ConsumedMessage> {
        self.broker
            .poll(&self.group, &id(consumer), max, POLL_TIMEOUT)
            .expect("a member should be able to poll (1.4)")
    }

    pub fn numbers(&mut self, consumer: &str, max: usize) -> Vec<usize> {
        self.poll(consumer, max).iter().map(number).collect()
    }

    pub fn acknowledge(&mut self, consumer: &str, messages: &[ConsumedMessage]) {
        let offsets = last_offsets(messages);
        let _ = self.broker.acknowledge(&self.group, &id(consumer), offsets);
    }
}

/// Returns the offset of the last of the `messages` in each partition.
pub fn last_offsets(messages: &[ConsumedMessage]) -> HashMap<(TopicId, PartitionId), Offset> {
    let entry = |it: &ConsumedMessage| ((it.topic.clone(), it.partition), it.offset);
    messages.iter().map(entry).collect()
}
