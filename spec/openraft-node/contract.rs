use openraft::storage::{RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::EntryOf as Entry;
use openraft::{Config, RaftLogReader, RaftNetworkFactory, RaftSnapshotBuilder, RaftTypeConfig};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use thiserror::Error;
use tokio::io::{AsyncRead, AsyncWrite};

/// The log, the vote and the newest snapshot of a node. Clones share them.
#[derive(Clone)]
pub struct MemStorage { /* private */ }

impl MemStorage {
    /// An empty storage in memory.
    pub fn new() -> Self;

    /// Opens a storage with the contents of `disk`.
    pub fn open(disk: Arc<dyn Disk>) -> Result<Self, StorageError>;

    /// Appends entries that follow the last one.
    pub async fn append_to_log(&mut self, entries: Vec<Entry<TypeConfig>>) -> Result<(), StorageError>;

    /// Removes the entry at `since` and all after it.
    pub async fn delete_conflict_logs(&mut self, since: LogId) -> Result<(), StorageError>;
}

impl RaftLogReader<TypeConfig> for MemStorage {}
impl RaftLogStorage<TypeConfig> for MemStorage {}

/// The keys and values. Clones share them.
#[derive(Clone)]
pub struct KvStateMachine { /* private */ }

impl KvStateMachine {
    /// Restores the state from the newest snapshot in `storage`.
    pub fn open(storage: MemStorage) -> Result<Self, StorageError>;

    /// Returns the value of a key, according to the entries that this node has applied.
    pub fn get(&self, key: &str) -> Option<Vec<u8>>;
}

impl RaftStateMachine<TypeConfig> for KvStateMachine {
    type SnapshotData = Vec<u8>;
}

impl RaftSnapshotBuilder<TypeConfig> for KvStateMachine {}

/// The connections of a node to the others.
#[derive(Clone)]
pub struct NetworkImpl { /* private */ }

impl NetworkImpl {
    /// Connects over TCP.
    pub fn new() -> Self;

    /// Connects with `connector`.
    pub fn with_connector(connector: Arc<dyn Connector>) -> Self;
}

impl RaftNetworkFactory<TypeConfig> for NetworkImpl {}

/// A node of the cluster. Clones refer to the same node.
#[derive(Clone)]
pub struct RaftNode { /* private */ }

impl RaftNode {
    /// Starts a cluster of one node, in memory. The node becomes the leader within 500 ms.
    pub async fn new(id: u64, config: Config) -> Result<Self, RaftError>;

    /// Starts a node that continues from what its storage holds. If the storage is empty, the node
    /// waits for `initialize` or for a leader.
    pub async fn open(
        id: u64,
        config: Config,
        storage: MemStorage,
        network: NetworkImpl,
    ) -> Result<Self, RaftError>;

    /// Forms a new cluster of these nodes. Call it once, on one of them.
    pub async fn initialize(&self, nodes: Vec<NodeInfo>) -> Result<(), RaftError>;

    /// Changes the store, and returns when the change is applied here.
    pub async fn client_write(&self, req: Request) -> Result<Response, RaftError>;

    /// Reads the value of a key. The result reflects every write that was acknowledged before this
    /// call.
    pub async fn client_read(&self, key: &str) -> Result<Option<Vec<u8>>, RaftError>;

    /// Adds a node without a vote, and returns when it has the log.
    pub async fn add_learner(&self, node: NodeInfo) -> Result<(), RaftError>;

    /// Makes these nodes the voters. Voters that are not named leave the cluster.
    pub async fn change_membership(&self, members: Vec<u64>) -> Result<(), RaftError>;

    /// What this node knows now.
    pub fn metrics(&self) -> RaftMetrics;

    /// Whether this node believes that it leads.
    pub fn is_leader(&self) -> bool;

    /// The leader that this node knows.
    pub fn current_leader(&self) -> Option<u64>;

    /// Answers the requests of another node until the connection ends or this node stops.
    pub async fn answer(&self, connection: impl Connection);

    /// Returns when this node has stopped: after `shutdown`, or because its storage has failed.
    pub async fn stopped(&self);

    /// Stops this node. What it has stored stays.
    pub async fn shutdown(&self);
}

/// How long a client's call may take.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// The maximum combined size of a request's key and value: 1 MiB.
pub const MAX_REQUEST_BYTES: usize = 1 << 20;

/// Tells the library which types this store uses.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TypeConfig;

impl RaftTypeConfig for TypeConfig {}

pub type LogId = openraft::type_config::alias::LogIdOf<TypeConfig>;
pub type StorageError = io::Error;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    Set { key: String, value: Vec<u8> },
    Delete { key: String },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The request was carried out.
    Ok,
    /// The value that was deleted.
    Value(Option<Vec<u8>>),
    /// The request is invalid, and has changed nothing.
    Error(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    pub id: u64,
    pub addr: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaftMetrics {
    pub id: u64,
    pub state: RaftState,
    pub current_term: u64,
    pub current_leader: Option<u64>,
    /// The index of the last entry, or 0 if the log is empty.
    pub last_log_index: u64,
    /// The index of the last applied entry, or 0 if nothing has been applied.
    pub last_applied: u64,
    /// The voters, in ascending order.
    pub membership: Vec<u64>,
}

/// Learners and stopped nodes count as followers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum RaftError {
    #[error("Not leader, leader is {0:?}")]
    NotLeader(Option<u64>),
    #[error("Storage error: {0}")]
    Storage(String),
    #[error("Network error: {0}")]
    Network(String),
    #[error("Refused: {0}")]
    Refused(String),
}

/// Records that survive a crash, each under a key.
pub trait Disk: Send + Sync + 'static {
    fn read(&self) -> io::Result<BTreeMap<String, Vec<u8>>>;

    /// Stores (`Some`) and removes (`None`) records. It makes all changes or none, and returns once
    /// they are durable.
    fn write(&self, changes: Vec<(String, Option<Vec<u8>>)>) -> io::Result<()>;
}

/// A connection between two nodes.
pub trait Connection: AsyncRead + AsyncWrite + Send + Sync + Unpin + 'static {}

pub type Connecting = Pin<Box<dyn Future<Output = io::Result<Box<dyn Connection>>> + Send>>;

/// Connects to other nodes: over TCP, or in memory for tests.
pub trait Connector: Send + Sync + 'static {
    fn connect(&self, addr: &str) -> Connecting;
}
