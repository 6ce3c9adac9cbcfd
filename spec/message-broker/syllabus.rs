//! A message broker with consumer groups. `README.md` describes the task.

// starter: #[allow(unused_imports)]
use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant};
use thiserror::Error;

pub type TopicId = String;
pub type PartitionId = u32;
pub type ConsumerGroupId = String;
pub type ConsumerId = String;
pub type Offset = u64;
pub type MessageId = String;

#[derive(Debug, Clone)]
pub struct BrokerConfig {
    pub default_partitions: u32,
    pub retention_ms: u64,
    /// The limit in bytes.
    pub max_message_size: usize,
    pub ack_timeout_ms: u64,
    /// The limit for each consumer.
    pub max_unacked_messages: usize,
    /* private fields are allowed too, but these five settings are all that you need */
}

// given
impl Default for BrokerConfig {
    /// Returns the settings that the syllabus gives.
    fn default() -> Self {
        Self {
            default_partitions: 4,
            retention_ms: 86400000,
            max_message_size: 1048576,
            ack_timeout_ms: 30000,
            max_unacked_messages: 1000,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliverySemantics {
    AtMostOnce,
    AtLeastOnce,
    ExactlyOnce,
}

#[derive(Debug, Clone)]
pub struct Message {
    pub id: MessageId,
    /// Decides the partition.
    pub key: Option<Vec<u8>>,
    pub payload: Vec<u8>,
    pub headers: HashMap<String, String>,
    pub timestamp: Instant,
}

#[derive(Debug, Clone)]
pub struct ConsumedMessage {
    pub message: Message,
    pub topic: TopicId,
    pub partition: PartitionId,
    pub offset: Offset,
}

#[derive(Debug, Clone)]
pub struct TopicConfig {
    pub name: TopicId,
    pub partitions: u32,
    pub retention_ms: Option<u64>,
    pub max_message_size: Option<usize>,
}

#[derive(Debug, Clone)]
pub struct PublishResult {
    pub topic: TopicId,
    pub partition: PartitionId,
    pub offset: Offset,
    pub message_id: MessageId,
}

#[derive(Debug, Error)]
pub enum BrokerError {
    #[error("Topic not found: {0}")]
    TopicNotFound(TopicId),
    #[error("Topic already exists: {0}")]
    TopicAlreadyExists(TopicId),
    #[error("Partition not found: {0}:{1}")]
    PartitionNotFound(TopicId, PartitionId),
    #[error("Consumer group not found: {0}")]
    GroupNotFound(ConsumerGroupId),
    #[error("Consumer not registered: {0}")]
    ConsumerNotRegistered(ConsumerId),
    #[error("Message too large: {size} > {max}")]
    MessageTooLarge { size: usize, max: usize },
    #[error("Invalid offset: {requested}, valid range: [{min}, {max}]")]
    InvalidOffset { requested: Offset, min: Offset, max: Offset },
    #[error("Too many unacked messages")]
    TooManyUnacked,
}

pub struct MessageBroker {/* private fields of your choice */}

impl MessageBroker {
    /// Creates a broker without topics or groups.
    pub fn new(config: BrokerConfig) -> Self;

    /// Creates an empty topic, unless its name is taken.
    pub fn create_topic(&mut self, config: TopicConfig) -> Result<(), BrokerError>;

    /// Removes a topic with its messages.
    pub fn delete_topic(&mut self, topic: &TopicId) -> Result<(), BrokerError>;

    /// Names all topics, in any order.
    pub fn list_topics(&self) -> Vec<TopicId>;

    /// Returns a topic's settings, or `None` if it does not exist.
    pub fn get_topic_config(&self, topic: &TopicId) -> Option<TopicConfig>;

    /// Appends a message to the partition that its key picks, and says where it went.
    pub fn publish(&mut self, topic: &TopicId, message: Message) -> Result<PublishResult, BrokerError>;

    /// Publishes the messages in order.
    pub fn publish_batch(
        &mut self,
        topic: &TopicId,
        messages: Vec<Message>,
    ) -> Result<Vec<PublishResult>, BrokerError>;

    /// Adds a consumer to a group, which it creates if necessary, and assigns the partitions again.
    pub fn join_group(
        &mut self,
        group_id: ConsumerGroupId,
        consumer_id: ConsumerId,
        topics: Vec<TopicId>,
        semantics: DeliverySemantics,
    ) -> Result<(), BrokerError>;

    /// Removes a consumer from its group, and gives its partitions to the other members.
    pub fn leave_group(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
    ) -> Result<(), BrokerError>;

    /// Returns up to `max_messages` of the next messages in the consumer's partitions.
    pub fn poll(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        max_messages: usize,
        timeout: Duration,
    ) -> Result<Vec<ConsumedMessage>, BrokerError>;

    /// Marks the message at each offset as done, with all earlier ones of its partition.
    pub fn acknowledge(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// Asks for the message at each offset to be delivered again.
    pub fn nack(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// Records how far the group has got, so that a partition's next owner continues there.
    pub fn commit_offsets(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// Returns how far the group has got in each partition.
    pub fn get_committed_offsets(
        &self,
        group_id: &ConsumerGroupId,
    ) -> HashMap<(TopicId, PartitionId), Offset>;

    /// Makes the message at `offset` the next one that this partition delivers.
    pub fn seek(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
        offset: Offset,
    ) -> Result<(), BrokerError>;

    /// Goes back to the partition's oldest message, even if it was acknowledged.
    pub fn seek_to_beginning(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError>;

    /// Skips all messages that the partition holds so far.
    pub fn seek_to_end(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError>;

    /// Removes the messages that are older than their retention, and returns their number.
    pub fn cleanup_expired(&mut self) -> usize;

    /// Assigns the partitions to the group's members again.
    pub fn rebalance_group(&mut self, group_id: &ConsumerGroupId) -> Result<(), BrokerError>;

    /// Counts the topics, partitions, groups and messages.
    pub fn stats(&self) -> BrokerStats;
}

#[derive(Debug, Clone)]
pub struct BrokerStats {
    pub total_messages: u64,
    pub total_topics: usize,
    pub total_partitions: usize,
    pub total_consumer_groups: usize,
    pub messages_per_topic: HashMap<TopicId, u64>,
}
