use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::HashMap;

/// The name of a node, unique in the system.
pub type NodeId = String;

/// How many events of each node are known.
#[derive(Debug, Clone, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct VectorClock { /* private */ }

/// The causal order of `self` and `other`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalOrder {
    Before,
    After,
    Concurrent,
    Equal,
}

/// An event, stamped with its node's clock.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TimestampedEvent<T> {
    pub clock: VectorClock,
    pub origin: NodeId,
    pub payload: T,
}

impl VectorClock {
    pub fn new() -> Self;

    /// Counts a local event of the node.
    pub fn tick(&mut self, node_id: &NodeId);

    /// Receives a message: takes the maximum of each count, and then ticks the local node.
    pub fn merge(&mut self, other: &VectorClock, local_node: &NodeId);

    /// Returns the node's count, or 0 if the node is not known.
    pub fn get(&self, node_id: &NodeId) -> u64;

    pub fn compare(&self, other: &VectorClock) -> CausalOrder;

    pub fn happened_before(&self, other: &VectorClock) -> bool;

    pub fn is_concurrent_with(&self, other: &VectorClock) -> bool;

    /// The nodes with a count above 0, in ascending order.
    pub fn known_nodes(&self) -> Vec<NodeId>;

    /// The clock as a JSON object.
    pub fn to_bytes(&self) -> Vec<u8>;

    /// Reads a clock from untrusted bytes.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, ClockError>;
}

/// "<" is happened-before; concurrent clocks are not ordered.
impl PartialOrd for VectorClock {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering>;
}

impl<T: Clone> TimestampedEvent<T> {
    /// Counts the event in the clock, then stamps it.
    pub fn new(clock: &mut VectorClock, origin: NodeId, payload: T) -> Self;

    /// Whether this event happened before the other.
    pub fn caused(&self, other: &TimestampedEvent<T>) -> bool;
}

#[derive(Debug, thiserror::Error)]
pub enum ClockError {
    #[error("Failed to serialize clock: {0}")]
    SerializationError(String),
    #[error("Failed to deserialize clock: {0}")]
    DeserializationError(String),
}

/// The Lamport time of an event.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LamportTimestamp {
    pub time: u64,
    pub node: NodeId,
}

/// Orders timestamps by time, and by node if the times are equal.
impl Ord for LamportTimestamp {
    fn cmp(&self, other: &Self) -> Ordering;
}

impl PartialOrd for LamportTimestamp {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering>;
}

/// The Lamport clock of one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LamportClock { /* private */ }

impl LamportClock {
    pub fn new(node: NodeId) -> Self;

    /// Returns the time of the last event, or 0 if there has been none.
    pub fn now(&self) -> u64;

    /// Counts a local event.
    pub fn tick(&mut self) -> LamportTimestamp;

    /// Counts the sending of a message, which carries the result.
    pub fn send(&mut self) -> LamportTimestamp;

    /// Counts the receipt of a message stamped `sent`.
    pub fn receive(&mut self, sent: &LamportTimestamp) -> LamportTimestamp;
}
