use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::RwLock;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NodeId(pub u64);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeRole {
    Primary,
    Replica,
    Candidate,
    /// A node with priority 0, which follows the primary but has no vote.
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
    /// A write waits for all voting replicas.
    Synchronous,
    /// A write waits for one voting replica.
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
    /// The node with the highest priority is the first primary. Priority 0 makes it an observer.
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

/// The position of a record in the log, counted from 1. `Lsn(0)` stands for the empty log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lsn(pub u64);

/// A period with at most one elected primary, like a term in Raft. `Epoch(0)` is the time before
/// any election.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Epoch(pub u64);

#[derive(Debug, Clone)]
pub struct WalRecord {
    pub lsn: Lsn,
    pub data: Vec<u8>,
    pub timestamp: u64,
}

/// A record with the epoch of the primary that wrote it.
#[derive(Debug, Clone)]
pub struct LogEntry {
    pub epoch: Epoch,
    pub record: WalRecord,
}

#[derive(Debug, Clone)]
pub struct HeartbeatResponse {
    pub node_id: NodeId,
    pub role: NodeRole,
    pub applied_lsn: Lsn,
    /// For information only.
    pub timestamp: u64,
}

#[derive(Debug, Clone)]
pub struct HeartbeatRequest {
    pub node_id: NodeId,
    /// The sender's role. A primary that has not been elected yet reports `Candidate`.
    pub role: NodeRole,
    pub epoch: Epoch,
    /// The epoch of the last entry in the sender's log. `applied_lsn` is that entry's LSN.
    pub last_epoch: Epoch,
    pub applied_lsn: Lsn,
}

#[derive(Debug, Clone)]
pub struct HeartbeatReply {
    pub response: HeartbeatResponse,
    /// The epoch of the node that answers, after it has processed the request.
    pub epoch: Epoch,
    pub last_epoch: Epoch,
    /// The living primary that the answering node knows, which may be that node itself (1.4).
    pub primary: Option<NodeId>,
}

/// Asks a node to append entries after `prev_lsn`. Without entries, it asks whether the logs match
/// up to there.
#[derive(Debug, Clone)]
pub struct AppendRequest {
    pub primary: NodeId,
    pub epoch: Epoch,
    pub prev_lsn: Lsn,
    /// The epoch of the entry at `prev_lsn`, or 0 if `prev_lsn` is 0.
    pub prev_epoch: Epoch,
    pub entries: Vec<LogEntry>,
}

#[derive(Debug, Clone)]
pub struct AppendReply {
    pub epoch: Epoch,
    pub accepted: bool,
    /// If the append was accepted, this is `prev_lsn` plus the number of entries. If it was
    /// refused, this is a lower `prev_lsn` to try.
    pub lsn: Lsn,
}

#[derive(Debug, Clone)]
pub struct BallotRequest {
    pub candidate: NodeId,
    pub epoch: Epoch,
    /// The epoch of the last entry in the candidate's log. `last_lsn` is that entry's LSN.
    pub last_epoch: Epoch,
    pub last_lsn: Lsn,
}

#[derive(Debug, Clone)]
pub struct BallotReply {
    pub epoch: Epoch,
    pub granted: bool,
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

pub struct ReplicationManager {
    role: Arc<RwLock<NodeRole>>,
    replicas: Arc<RwLock<HashMap<NodeId, ReplicaState>>>,
    /* private */
}

impl ReplicationManager {
    /// Creates a node that reaches the others over TCP, at the configured addresses.
    pub async fn new(config: ReplicationConfig) -> Result<Self, ReplicationError>;

    /// Creates a node that reaches the others through `client`, and opens no socket.
    pub async fn with_client(
        config: ReplicationConfig,
        client: Arc<dyn ReplicationClient>,
    ) -> Result<Self, ReplicationError>;

    pub async fn start(&self) -> Result<(), ReplicationError>;

    pub async fn shutdown(&self) -> Result<(), ReplicationError>;

    pub async fn role(&self) -> NodeRole;

    pub async fn is_primary(&self) -> bool;

    /// Whether a majority has elected this node as the primary of its epoch.
    pub async fn is_confirmed(&self) -> bool;

    pub async fn epoch(&self) -> Epoch;

    pub async fn current_lsn(&self) -> Lsn;

    /// The records of its log from `lsn` on.
    pub async fn records_from(&self, lsn: Lsn) -> Vec<WalRecord>;

    // Primary

    pub async fn replicate(&self, record: WalRecord) -> Result<(), ReplicationError>;

    pub async fn replicate_sync(&self, record: WalRecord) -> Result<(), ReplicationError>;

    pub async fn wait_for_sync(&self, lsn: Lsn) -> Result<(), ReplicationError>;

    // Replica

    /// Appends one record to the log of a replica.
    pub async fn apply(&self, record: WalRecord) -> Result<(), ReplicationError>;

    /// Exchanges one heartbeat with every other node.
    pub async fn send_heartbeat(&self) -> Result<(), ReplicationError>;

    // Monitoring

    /// The states of the other nodes, sorted by ascending id.
    pub async fn replica_states(&self) -> Vec<ReplicaState>;

    pub async fn max_lag(&self) -> u64;

    pub async fn stats(&self) -> ReplicationStats;

    // Failover

    pub async fn start_election(&self) -> Result<NodeId, ReplicationError>;

    pub async fn vote(&self, candidate: NodeId, candidate_lsn: Lsn) -> bool;

    pub async fn promote(&self) -> Result<(), ReplicationError>;

    pub async fn demote(&self) -> Result<(), ReplicationError>;

    pub async fn auto_failover(&self) -> Result<NodeId, ReplicationError>;

    // Entry points: what a client at another node calls

    pub async fn on_append(&self, request: AppendRequest) -> AppendReply;

    pub async fn on_heartbeat(&self, request: HeartbeatRequest) -> HeartbeatReply;

    pub async fn on_ballot(&self, request: BallotRequest) -> BallotReply;

    /// Makes this node stand for election. Returns the new primary, if there is one.
    pub async fn on_nominate(&self) -> Option<NodeId>;

    // Internal, but visible throughout your crate

    /// Marks the nodes that have failed, and returns the one that has been silent longest.
    async fn failure_detection(&self) -> Option<NodeId>;

    fn has_quorum(&self, votes: usize) -> bool;
}

#[async_trait::async_trait]
pub trait ReplicationClient: Send + Sync {
    async fn send_record(&self, node: NodeId, record: &WalRecord) -> Result<(), ReplicationError>;

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError>;

    async fn request_vote(&self, node: NodeId, candidate: NodeId, lsn: Lsn) -> Result<bool, ReplicationError>;

    /// This method and the next three have default implementations (1.12).
    async fn append(&self, node: NodeId, request: AppendRequest) -> Result<AppendReply, ReplicationError>;

    async fn heartbeat(&self, node: NodeId, request: HeartbeatRequest) -> Result<HeartbeatReply, ReplicationError>;

    async fn ballot(&self, node: NodeId, request: BallotRequest) -> Result<BallotReply, ReplicationError>;

    async fn nominate(&self, node: NodeId) -> Result<Option<NodeId>, ReplicationError>;
}

pub struct MockReplicationClient {
    /* private */
}

impl MockReplicationClient {
    pub fn new() -> Self;

    pub fn set_response(&self, node: NodeId, response: HeartbeatResponse);

    pub fn set_unreachable(&self, node: NodeId);
}
