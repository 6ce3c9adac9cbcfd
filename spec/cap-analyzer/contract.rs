use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

/// The three properties of CAP. A system keeps at most two during a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapProperty {
    /// All clients see a single register.
    Consistency,
    /// Every running node answers.
    Availability,
    /// The system continues when messages are lost.
    PartitionTolerance,
}

/// The two properties that a system keeps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapClassification {
    /// During a partition, clients that reach enough nodes are served.
    CP,
    /// During a partition, each side accepts writes on its own.
    AP,
    /// During a partition, no strong operation is served.
    CA,
}

impl CapClassification {
    /// The property that the system gives up during a partition.
    pub fn gives_up(self) -> CapProperty;
}

/// Whether a system prefers availability (A) or consistency (C) during a partition (P), and else
/// (E) whether it prefers low latency (L) or consistency (C).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PacelcBehavior {
    /// Always consistent.
    PC_EC,
    /// Prefers a quick answer, with or without a partition.
    PA_EL,
    /// Normally prefers a quick answer. During a partition, it gives up availability rather than
    /// more consistency.
    PC_EL,
    /// Consistent except during a partition.
    PA_EC,
}

/// What a read promises. Each level includes the promises of the levels before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConsistencyLevel {
    /// The read may return any value that was written.
    Eventual,
    /// The read returns nothing older than what this client has read and written.
    Session,
    /// The read returns nothing older than the causes of what this client has read.
    Causal,
    /// All clients see all operations in the same order.
    Sequential,
    /// In that common order, an operation comes after all those that ended before it began.
    Linearizable,
}

/// Orders the writes to one key: the greater one is the newer one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// One more than the greatest count that the writer knew.
    pub count: u64,
    /// The node where it was written, so that no two writes have the same version.
    pub node: u32,
}

/// What a replica stores under a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The version of the write that stored it.
    pub version: Version,
    /// The written value.
    pub value: Vec<u8>,
    /// The versions of other keys that its writer had seen.
    pub causes: BTreeMap<String, Version>,
}

/// The answer of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The node's record; `None` if it has none.
    pub record: Option<Record>,
    /// The time for the request and the answer.
    pub after: Duration,
}

/// Nodes 1 to n, each with a replica of every key.
#[derive(Debug, Clone)]
pub struct Network { /* private */ }

impl Network {
    /// Creates nodes with empty replicas, 1 ms away from each other.
    pub fn new(nodes: u32) -> Self;

    /// The numbers of all nodes.
    pub fn nodes(&self) -> std::ops::RangeInclusive<u32>;

    /// The number of the node with a name such as `node-1`, if there is one.
    pub fn number(&self, name: &str) -> Option<u32>;

    /// Asks a node for its record under a key. Returns `None` if no answer arrived.
    pub fn ask(&mut self, from: u32, to: u32, key: &str) -> Option<Answer>;

    /// Makes a node store a record, unless it has a newer one, and returns how long that took.
    /// Returns `None` if no answer arrived, in which case the record may or may not be stored.
    pub fn store(&mut self, from: u32, to: u32, key: &str, record: &Record) -> Option<Duration>;

    /// Reads a replica directly, without a message.
    pub fn look(&self, node: u32, key: &str) -> Option<&Record>;

    /// All keys that at least one node has stored.
    pub fn keys(&self) -> BTreeSet<String>;

    /// Cuts these nodes off from all others. Earlier partitions stay.
    pub fn cut(&mut self, nodes: impl IntoIterator<Item = u32>);

    /// Ends all partitions.
    pub fn heal(&mut self);

    /// Sets how long a request to this node takes, including the answer.
    pub fn delay(&mut self, node: u32, delay: Duration);

    /// Delivers only this many more messages, as if the client crashed then. `None` lifts the
    /// limit.
    pub fn stop_after(&mut self, messages: Option<u32>);
}

/// The number of nodes that a write and a read wait for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QuorumConfig {
    /// The number of nodes.
    pub n: u32,
    /// The number of nodes that a write waits for.
    pub w: u32,
    /// The number of nodes that a read waits for.
    pub r: u32,
}

impl QuorumConfig {
    /// Whether every read quorum shares a node with every write quorum. Returns `false` if `r` or
    /// `w` is outside `1..=n`.
    pub fn is_strongly_consistent(&self) -> bool;

    /// The smallest quorums of equal size that overlap.
    pub fn strong(n: u32) -> Self;

    /// Reads and writes wait for one node.
    pub fn available(n: u32) -> Self;
}

/// What a session promises to its client, at any node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionGuarantees {
    /// A read returns the client's own writes, or newer ones.
    pub read_your_writes: bool,
    /// A read returns nothing older than an earlier read.
    pub monotonic_reads: bool,
    /// A write gets a newer version than the client's earlier writes.
    pub monotonic_writes: bool,
}

/// By default, a session has all three guarantees.
impl Default for SessionGuarantees {
    fn default() -> Self;
}

/// What one client has read and written. It moves with the client from node to node.
#[derive(Debug, Clone, Default)]
pub struct ClientSession { /* private */ }

impl ClientSession {
    /// The session of a new client.
    pub fn new(guarantees: SessionGuarantees) -> Self;
}

/// A completed write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteResult {
    /// The version that the write got.
    pub version: Version,
    /// How long the operation took.
    pub latency: Duration,
}

/// The result of a read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadResult {
    /// The value; `None` if none was found.
    pub value: Option<Vec<u8>>,
    /// The version of that value.
    pub version: Option<Version>,
    /// How long the operation took.
    pub latency: Duration,
}

/// Whether the replicas of a key agree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsistencyCheck {
    /// Whether all nodes have the same version.
    pub is_consistent: bool,
    /// The version that each node has, by the node's name.
    pub versions: BTreeMap<String, Option<Version>>,
}

/// Why an operation failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CapError {
    /// Too few nodes answered. Nothing was changed, and nothing will be.
    #[error("Quorum not met: needed {needed}, got {got}")]
    QuorumNotMet {
        /// The number of nodes that must answer.
        needed: u32,
        /// The number of nodes that answered.
        got: u32,
    },
    /// The system cannot keep its promise at the moment. A write may still take effect.
    #[error("Partition detected")]
    PartitionUnavailable,
}

/// A system of replicas, and a client at one of its nodes.
pub struct CapSimulator { /* private */ }

impl CapSimulator {
    /// Creates the nodes `node-1` to `node-n`, with the client at the first one.
    pub fn new(num_nodes: u32, classification: CapClassification) -> Self;

    /// Replaces the system's quorums with `config`.
    pub fn with_quorum(self, config: QuorumConfig) -> Self;

    /// The simulated network, with the replicas.
    pub fn network(&mut self) -> &mut Network;

    /// Moves the client to another node, with its session.
    pub fn client_at(&mut self, node: &str);

    /// What the system prefers during a partition, and otherwise.
    pub fn behavior(&self) -> PacelcBehavior;

    /// Cuts these nodes off from all others.
    pub async fn create_partition(&mut self, nodes: Vec<String>);

    /// Ends all partitions, and makes all replicas store the newest record of each key.
    pub async fn heal_partition(&mut self);

    /// The nodes that answer this node, itself included.
    pub async fn reachable_from(&mut self, node: &str) -> Vec<String>;

    /// Writes as the client of this simulator.
    pub async fn write(&mut self, key: &str, value: Vec<u8>) -> Result<WriteResult, CapError>;

    /// Reads as the client of this simulator.
    pub async fn read(
        &mut self,
        key: &str,
        level: ConsistencyLevel,
    ) -> Result<ReadResult, CapError>;

    /// Writes in a session, from the client's node.
    pub async fn write_in(
        &mut self,
        session: &mut ClientSession,
        key: &str,
        value: Vec<u8>,
    ) -> Result<WriteResult, CapError>;

    /// Reads in a session, from the client's node.
    pub async fn read_in(
        &mut self,
        session: &mut ClientSession,
        key: &str,
        level: ConsistencyLevel,
    ) -> Result<ReadResult, CapError>;

    /// Compares the replicas of a key.
    pub async fn check_consistency(&self, key: &str) -> ConsistencyCheck;
}
