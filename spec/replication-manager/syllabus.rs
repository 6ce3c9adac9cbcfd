//! A replication manager. `README.md` describes the task.

use std::sync::Arc;
use tokio::sync::{mpsc, RwLock, broadcast};
use std::collections::HashMap;
use std::time::{Duration, Instant};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NodeId(pub u64);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeRole {
    Primary,
    Replica,
    /// A node during its election.
    Candidate,
    /// A read-only node without a vote.
    Observer,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeHealth {
    Healthy,
    Degraded,
    Unreachable,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationMode {
    /// A write waits for all replicas.
    Synchronous,
    /// A write waits for at least one replica.
    SemiSync,
    /// A write does not wait.
    Asynchronous,
}

#[derive(Debug, Clone)]
pub struct ReplicationConfig {
    pub node_id: NodeId,
    pub nodes: Vec<NodeConfig>,
    pub mode: ReplicationMode,
    pub heartbeat_interval: Duration,
    pub election_timeout: Duration,
    pub max_lag_bytes: u64,
    pub sync_timeout: Duration,
}

#[derive(Debug, Clone)]
pub struct NodeConfig {
    pub id: NodeId,
    pub address: String,
    /// The node's priority in elections.
    pub priority: u32,
}

#[derive(Debug, Clone)]
pub struct ReplicaState {
    pub node_id: NodeId,
    pub role: NodeRole,
    pub health: NodeHealth,
    pub applied_lsn: Lsn,
    pub received_lsn: Lsn,
    pub lag_bytes: u64,
    pub lag_time: Duration,
    pub last_heartbeat: Instant,
}

/// A log sequence number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lsn(pub u64);

#[derive(Debug, Clone)]
pub struct WalRecord {
    pub lsn: Lsn,
    pub data: Vec<u8>,
    pub timestamp: u64,
}

#[derive(Debug, Clone)]
pub struct HeartbeatResponse {
    pub node_id: NodeId,
    pub role: NodeRole,
    pub applied_lsn: Lsn,
    pub timestamp: u64,
}

#[derive(Debug, Clone, thiserror::Error)]
pub enum ReplicationError {
    #[error("Not primary: current role is {0:?}")]
    NotPrimary(NodeRole),
    #[error("Replica lag too high: {0} bytes")]
    LagTooHigh(u64),
    #[error("Sync timeout: replicas did not acknowledge")]
    SyncTimeout,
    #[error("Split brain detected: multiple primaries")]
    SplitBrain,
    #[error("Node unreachable: {0:?}")]
    NodeUnreachable(NodeId),
    #[error("Network error: {0}")]
    Network(String),
    #[error("WAL error: {0}")]
    Wal(String),
    #[error("Election failed: no quorum")]
    NoQuorum,
}

#[derive(Debug, Clone, Default)]
pub struct ReplicationStats {
    pub records_sent: u64,
    pub records_acknowledged: u64,
    pub bytes_sent: u64,
    pub sync_writes: u64,
    pub async_writes: u64,
    pub failovers: u64,
    pub elections: u64,
    pub max_lag_seen: u64,
}

// starter: #[allow(dead_code)] // Until your code reads its fields.
pub struct ReplicationManager {
    role: RwLock<NodeRole>,
    replicas: RwLock<HashMap<NodeId, ReplicaState>>,
    /* private fields of your choice */
}

impl ReplicationManager {
    /// Creates the node `config.node_id`. The node with the highest priority starts as the primary.
    pub async fn new(config: ReplicationConfig) -> Result<Self, ReplicationError>;

    /// Begins to answer the other nodes, and to send heartbeats and records in the background.
    pub async fn start(&self) -> Result<(), ReplicationError>;

    /// Ends the background work.
    pub async fn shutdown(&self) -> Result<(), ReplicationError>;

    /// Returns this node's current role.
    pub async fn role(&self) -> NodeRole;

    /// Whether this node is the primary.
    pub async fn is_primary(&self) -> bool;

    /// Writes a record on the primary, and waits for as many replicas as the mode requires.
    pub async fn replicate(&self, record: WalRecord) -> Result<(), ReplicationError>;

    /// Writes a record on the primary, and waits for at least one replica in every mode.
    pub async fn replicate_sync(&self, record: WalRecord) -> Result<(), ReplicationError>;

    /// Waits until all replicas have acknowledged `lsn`, or `sync_timeout` has passed.
    pub async fn wait_for_sync(&self, lsn: Lsn) -> Result<(), ReplicationError>;

    /// Stores one of the primary's records on this replica, which advances its LSN.
    pub async fn apply(&self, record: WalRecord) -> Result<(), ReplicationError>;

    /// Sends a heartbeat to the primary.
    pub async fn send_heartbeat(&self) -> Result<(), ReplicationError>;

    /// Returns all entries of `replicas`.
    pub async fn replica_states(&self) -> Vec<ReplicaState>;

    /// Returns the greatest `lag_bytes` in `replicas`.
    pub async fn max_lag(&self) -> u64;

    /// Returns this node's counters.
    pub async fn stats(&self) -> ReplicationStats;

    /// Asks the other nodes for their votes, and returns the winner or `NoQuorum`.
    pub async fn start_election(&self) -> Result<NodeId, ReplicationError>;

    /// Decides whether this node votes for `candidate`, whose log ends at `candidate_lsn`.
    pub async fn vote(&self, candidate: NodeId, candidate_lsn: Lsn) -> bool;

    /// Makes this node the primary, or returns `SplitBrain` if a healthy one exists.
    pub async fn promote(&self) -> Result<(), ReplicationError>;

    /// Makes this node a replica again.
    pub async fn demote(&self) -> Result<(), ReplicationError>;

    /// Chooses a living, up-to-date replica as a dead primary's successor, and returns its id.
    pub async fn auto_failover(&self) -> Result<NodeId, ReplicationError>;

    /// Returns a node that has been silent for too long, which is marked as `Failed`.
    // starter: #[allow(dead_code)] // Until your code calls it.
    async fn failure_detection(&self) -> Option<NodeId>;

    /// Whether `votes` is more than half of the configured nodes.
    // starter: #[allow(dead_code)] // Until your code calls it.
    fn has_quorum(&self, votes: usize) -> bool;
}

#[async_trait::async_trait]
pub trait ReplicationClient: Send + Sync {
    /// Sends a record to `node`, and returns once that node has acknowledged it.
    async fn send_record(&self, node: NodeId, record: &WalRecord) -> Result<(), ReplicationError>;
    /// Asks `node` for its role and its LSN.
    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError>;
    /// Asks `node` to vote for `candidate`, whose log ends at `lsn`.
    async fn request_vote(&self, node: NodeId, candidate: NodeId, lsn: Lsn) -> Result<bool, ReplicationError>;
}

pub struct MockReplicationClient {/* private fields of your choice */}

impl MockReplicationClient {
    /// Creates a client that answers for every node, without a network.
    pub fn new() -> Self;
    /// Sets the answer of `node` to a heartbeat.
    pub fn set_response(&self, node: NodeId, response: HeartbeatResponse);
    /// Makes every call to `node` fail.
    pub fn set_unreachable(&self, node: NodeId);
}
