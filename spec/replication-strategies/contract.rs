use chrono::DateTime;
use chrono::Utc;
use std::collections::BTreeMap;
use std::collections::HashMap;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationError {
    NoLeader,
    QuorumNotReached,
    ConflictDetected,
}

/// Maps each node to the number of its latest known write.
pub type VersionVector = BTreeMap<String, u64>;

/// A written value. `origin` and `version` identify the write: no two writes of a key share both.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConflictableValue {
    pub value: String,
    /// The number that `origin` gave to the write.
    pub version: u64,
    pub timestamp: DateTime<Utc>,
    pub origin: String,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Record {
    /// All values that no known write has replaced, in any order.
    pub values: Vec<ConflictableValue>,
    /// All writes that this record has seen, including those whose values were replaced.
    pub seen: VersionVector,
}

impl Record {
    /// Merges another node's record of the same key into this one.
    pub fn merge(&mut self, other: &Self);
}

/// A write that is kept for a node that did not answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HintedWrite {
    pub target_node: String,
    pub key: String,
    pub value: Record,
}

#[derive(Debug, Clone)]
pub struct QuorumNode {
    pub id: String,
    pub available: bool,
    pub hints: Vec<HintedWrite>,
    /* private */
}

impl QuorumNode {
    pub fn new(id: &str) -> Self;

    /// The record that this node has under `key`, or an empty record if it has none.
    pub fn record(&self, key: &str) -> Record;

    /// Accepts a write, and returns the new record. A `value` of `None` deletes.
    pub fn put(
        &mut self,
        key: &str,
        value: Option<&str>,
        context: &VersionVector,
        now: DateTime<Utc>,
    ) -> Record;

    pub fn merge(&mut self, key: &str, other: &Record);

    /// The hash at `index` in this node's hash tree. The root has the index 1.
    pub fn hash(&self, index: usize) -> u64;

    /// The leaves, numbered from 0 to 16,383, in which this node differs from another one. `ask`
    /// returns the other node's hash at an index.
    pub fn differing_leaves(&self, ask: impl FnMut(usize) -> u64) -> Vec<usize>;

    pub fn leaf(&self, leaf: usize) -> Vec<(String, Record)>;
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionedValue {
    pub value: String,
    /// The number of the write.
    pub version: u64,
    pub timestamp: DateTime<Utc>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationMode {
    Synchronous,
    Asynchronous,
    SemiSynchronous { min_acks: usize },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicaNode {
    pub id: String,
    pub data: HashMap<String, VersionedValue>,
    pub is_leader: bool,
    /// How far this node is behind the leader, in milliseconds.
    pub replication_lag: u64,
}

#[derive(Debug)]
pub struct SingleLeaderCluster { /* private */ }

impl SingleLeaderCluster {
    pub fn new(mode: ReplicationMode) -> Self;

    pub fn add_node(&self, id: &str);

    /// Sets whether a node answers. It keeps its data either way.
    pub fn set_available(&self, id: &str, available: bool);

    pub async fn elect_leader(&self) -> Option<String>;

    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError>;

    /// Brings all followers that answer up to date.
    pub async fn replicate(&self);

    pub async fn read_from_leader(&self, key: &str) -> Option<String>;

    /// All nodes in the order in which they were added, with their lag at the time `now`.
    pub fn nodes(&self, now: DateTime<Utc>) -> Vec<ReplicaNode>;
}

pub enum ConflictResolver {
    LastWriteWins,
    /// Combines two values with a function, which is commutative and associative.
    Merge(Box<dyn Fn(&str, &str) -> String + Send + Sync>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaderNode {
    pub id: String,
    pub data: HashMap<String, ConflictableValue>,
    pub region: String,
}

pub struct MultiLeaderCluster { /* private */ }

impl MultiLeaderCluster {
    pub fn new(resolver: ConflictResolver) -> Self;

    pub fn add_leader(&self, id: &str, region: &str);

    pub async fn write(
        &self,
        leader: &str,
        key: &str,
        value: &str,
        now: DateTime<Utc>,
    ) -> Result<(), ReplicationError>;

    pub async fn exchange(&self, one: &str, other: &str) -> Result<(), ReplicationError>;

    /// All leaders, in the order in which they were added.
    pub fn leaders(&self) -> Vec<LeaderNode>;

    pub fn resolve_conflict(
        &self,
        v1: &ConflictableValue,
        v2: &ConflictableValue,
    ) -> ConflictableValue;
}

#[derive(Debug)]
pub struct LeaderlessCluster {
    read_quorum: usize,
    write_quorum: usize,
    /* private */
}

impl LeaderlessCluster {
    /// A cluster with `n` home nodes, of which a read needs `r` and a write `w`.
    pub fn new(n: usize, r: usize, w: usize) -> Self;

    /// Lets the nodes that keep a hint count towards W.
    pub fn with_sloppy_quorum(self) -> Self;

    pub fn add_node(&self, id: &str);

    pub fn set_available(&self, id: &str, available: bool);

    /// Reads a node directly, whether it answers or not. Returns `None` if there is no such node.
    pub fn inspect<T>(&self, id: &str, look: impl FnOnce(&QuorumNode) -> T) -> Option<T>;

    /// Reads all values of a key. The record's `seen` is the context for the client's next write.
    pub async fn get(&self, key: &str) -> Result<Record, ReplicationError>;

    /// Writes a value that replaces those that the client has seen. `context` is the `seen` of the
    /// client's last `get`. A `value` of `None` deletes.
    pub async fn put(
        &self,
        key: &str,
        value: Option<&str>,
        context: &VersionVector,
        now: DateTime<Utc>,
    ) -> Result<(), ReplicationError>;

    /// Replaces the value that the answering home nodes have. Fails if they have siblings.
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError>;

    pub async fn read(&self, key: &str) -> Option<String>;

    pub async fn deliver_hints(&self);

    pub async fn anti_entropy(&self);

    /// Forgets deleted keys, and returns how many.
    pub async fn purge(&self) -> usize;
}
