use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use thiserror::Error;

pub type TopicId = String;
pub type PartitionId = u32;
pub type ConsumerGroupId = String;
pub type ConsumerId = String;
pub type Offset = u64;
pub type MessageId = String;

pub trait Clock: Send + Sync {
    fn now(&self) -> Instant;
}

/// A clock that moves only by `advance`.
pub struct ManualClock { /* private */ }

impl ManualClock {
    pub fn new() -> Self;

    pub fn advance(&self, by: Duration);
}

impl Clock for ManualClock {
    fn now(&self) -> Instant;
}

/// The settings of a broker.
#[derive(Debug, Clone)]
pub struct BrokerConfig {
    /// The number of partitions of a topic that asks for 0. The default is 4.
    pub default_partitions: u32,
    /// How long messages are kept. The default is 86,400,000, which is one day.
    pub retention_ms: u64,
    /// The size limit in bytes for key, payload and headers together. The default is 1,048,576.
    pub max_message_size: usize,
    /// How long a consumer has to acknowledge a message. The default is 30,000.
    pub ack_timeout_ms: u64,
    /// How many messages one consumer may have in flight. The default is 1,000.
    pub max_unacked_messages: usize,
    /// How long a member may go without a call before it is dead. The default is 45,000.
    pub session_timeout_ms: u64,
    /// How many failures make a message a dead letter. The default is 5, and 0 means no limit.
    pub max_delivery_attempts: u32,
    /// The suffix in the name of a dead letter topic. The default is ".dlq".
    pub dead_letter_suffix: String,
}

impl Default for BrokerConfig {
    fn default() -> Self;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliverySemantics {
    /// A message may be lost, but is never repeated.
    AtMostOnce,
    /// A message may be repeated, but is never lost.
    AtLeastOnce,
    /// A message is delivered as with `AtLeastOnce`, but its effects happen once.
    ExactlyOnce,
}

#[derive(Debug, Clone)]
pub struct Message {
    pub id: MessageId,
    pub key: Option<Vec<u8>>,
    pub payload: Vec<u8>,
    pub headers: HashMap<String, String>,
    /// The producer's time; the broker ignores it.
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
    /// The number of partitions, or 0 for the broker's default.
    pub partitions: u32,
    /// How long messages are kept, or `None` for the broker's setting.
    pub retention_ms: Option<u64>,
    /// The size limit of a message, or `None` for the broker's setting.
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
    /// The consumer is not a member of the group, or does not own the partition.
    #[error("Consumer not registered: {0}")]
    ConsumerNotRegistered(ConsumerId),
    #[error("Message too large: {size} > {max}")]
    MessageTooLarge { size: usize, max: usize },
    #[error("Invalid offset: {requested}, valid range: [{min}, {max}]")]
    InvalidOffset { requested: Offset, min: Offset, max: Offset },
    #[error("Too many unacked messages")]
    TooManyUnacked,
}

pub struct MessageBroker { /* private */ }

impl MessageBroker {
    pub fn new(config: BrokerConfig) -> Self;

    /// Creates a broker that reads the time from `clock` only.
    pub fn with_clock(config: BrokerConfig, clock: Arc<dyn Clock>) -> Self;

    pub fn create_topic(&mut self, config: TopicConfig) -> Result<(), BrokerError>;

    pub fn delete_topic(&mut self, topic: &TopicId) -> Result<(), BrokerError>;

    pub fn list_topics(&self) -> Vec<TopicId>;

    pub fn get_topic_config(&self, topic: &TopicId) -> Option<TopicConfig>;

    pub fn publish(&mut self, topic: &TopicId, message: Message) -> Result<PublishResult, BrokerError>;

    /// Stores either all of the messages or none of them.
    pub fn publish_batch(
        &mut self,
        topic: &TopicId,
        messages: Vec<Message>,
    ) -> Result<Vec<PublishResult>, BrokerError>;

    pub fn join_group(
        &mut self,
        group_id: ConsumerGroupId,
        consumer_id: ConsumerId,
        topics: Vec<TopicId>,
        semantics: DeliverySemantics,
    ) -> Result<(), BrokerError>;

    pub fn leave_group(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
    ) -> Result<(), BrokerError>;

    /// Delivers the next messages of the consumer's partitions, without ever waiting.
    pub fn poll(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        max_messages: usize,
        timeout: Duration,
    ) -> Result<Vec<ConsumedMessage>, BrokerError>;

    /// Marks all messages up to and including these offsets as done.
    pub fn acknowledge(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// Reports that the messages at these offsets have failed.
    pub fn nack(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// Marks all messages before these offsets as done.
    pub fn commit_offsets(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError>;

    /// The next offset to read, per partition.
    pub fn get_committed_offsets(
        &self,
        group_id: &ConsumerGroupId,
    ) -> HashMap<(TopicId, PartitionId), Offset>;

    pub fn seek(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
        offset: Offset,
    ) -> Result<(), BrokerError>;

    pub fn seek_to_beginning(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError>;

    pub fn seek_to_end(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError>;

    /// Returns how many messages were dropped.
    pub fn cleanup_expired(&mut self) -> usize;

    pub fn rebalance_group(&mut self, group_id: &ConsumerGroupId) -> Result<(), BrokerError>;

    /// The partitions that the consumer owns.
    pub fn assignment(
        &self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
    ) -> Result<Vec<(TopicId, PartitionId)>, BrokerError>;

    /// Returns the group's generation, a number that grows with every rebalance.
    pub fn generation(&self, group_id: &ConsumerGroupId) -> Result<u64, BrokerError>;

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
