use axum::Router;
use node_kit::MemoryStore;
use node_kit::Peers;
use node_kit::Store;
use node_kit::StoreError;
use serde::Deserialize;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;
use std::time::Duration;

/// A type of record, stored in a collection of its own.
pub trait Collection: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// Name of the collection, such as `orders`.
    const NAME: &'static str;

    /// Id of this record, unique in the collection.
    fn id(&self) -> String;
}

/// A node of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicaNode {
    /// The unique name of the node, such as `follower-1`.
    pub id: String,
    /// Address at which the other nodes reach it, such as `localhost:8081`.
    pub address: String,
}

/// The configuration of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicationConfig {
    /// This node.
    pub self_node: ReplicaNode,
    /// Address of the leader to follow; `None` if this node is the leader.
    pub leader_address: Option<String>,
    /// The followers that the leader expects. Until its first request, a follower lacks every
    /// change.
    pub followers: Vec<ReplicaNode>,
    /// When a follower polls its leader.
    pub timing: ReplicationTiming,
}

/// When a follower polls its leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicationTiming {
    /// How long to wait between two requests if no change is missing.
    pub follower_poll_interval: Duration,
    /// How long to wait after the first failure. Each further failure doubles the wait.
    pub backoff_base: Duration,
    /// Longest wait after a failure.
    pub backoff_max: Duration,
    /// How long a follower waits for an answer.
    pub request_timeout: Duration,
}

/// Polls every second, backs off from 2 s to 60 s, and times out after 5 s.
impl Default for ReplicationTiming {
    fn default() -> Self;
}

/// A store in memory: its data are lost when the program ends.
pub type InMemoryAdapter = MemoryStore;

/// A database of collections, with an outbox that records the changes to them.
#[derive(Debug)]
pub struct PrkDb { /* private */ }

/// Builds a [`PrkDb`].
#[derive(Debug)]
pub struct PrkDbBuilder { /* private */ }

impl PrkDbBuilder {
    /// Sets the store for all data. The default is a store in memory.
    pub fn with_storage(self, storage: impl Store + 'static) -> Self;

    /// Registers a collection, so that the database can store its records.
    pub fn register_collection<C: Collection>(self) -> Self;

    /// Sets how many changes the outbox keeps for followers. The default is 100,000.
    pub fn with_outbox_limit(self, changes: u64) -> Self;

    /// Opens the database and continues with the data in the store.
    pub fn build(self) -> Result<PrkDb, PrkDbError>;
}

impl PrkDb {
    /// Returns a builder for a new database.
    pub fn builder() -> PrkDbBuilder;

    /// Returns a handle to the records of one collection.
    pub fn collection<C: Collection>(&self) -> CollectionHandle<'_, C>;
}

/// Access to the records of one collection.
#[derive(Debug)]
pub struct CollectionHandle<'a, C> { /* private */ }

impl<C: Collection> CollectionHandle<'_, C> {
    /// Adds a record, or replaces the one with the same id. Returns once the record is durable.
    pub async fn put(&self, record: C) -> Result<(), PrkDbError>;

    /// Returns the record with this id.
    pub async fn get(&self, id: &str) -> Result<Option<C>, PrkDbError>;

    /// Removes the record with this id, if there is one. Returns once the removal is durable.
    pub async fn delete(&self, id: &str) -> Result<(), PrkDbError>;
}

/// Why an operation of the database failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PrkDbError {
    /// The collection was not registered with the builder.
    #[error("the collection `{0}` is not registered")]
    Unregistered(String),
    /// This node is a follower. Only the leader, at this address, accepts writes.
    #[error("this node follows {0}: write there")]
    Follower(String),
    /// The store failed, or its data are damaged.
    #[error("{0}")]
    Store(String),
}

impl From<node_kit::StoreError> for PrkDbError {
    fn from(error: node_kit::StoreError) -> Self;
}

/// Replicates a database, as the leader or as a follower.
pub struct ReplicationManager { /* private */ }

impl ReplicationManager {
    /// Creates a node. It replicates nothing before [`start`](Self::start), but the database of a
    /// follower refuses writes from now on.
    pub fn new(db: Arc<PrkDb>, config: ReplicationConfig) -> Self;

    /// Sets the connection through which a follower reaches its leader.
    pub fn with_peers(self, peers: Arc<dyn Peers>) -> Self;

    /// Starts to lead, or to follow in the background. A follower needs peers.
    pub async fn start(self: Arc<Self>) -> Result<(), PrkDbError>;

    /// Stops what [`start`](Self::start) started. The node can be started again.
    pub async fn stop(&self);

    /// Whether this node is the leader, which accepts writes.
    pub fn is_leader(&self) -> bool;

    /// Returns the health of this node.
    pub async fn get_health(&self) -> ReplicationHealth;

    /// Returns the replication progress of this node.
    pub async fn get_state(&self) -> ReplicationState;

    /// Returns the HTTP routes for clients and followers.
    pub fn router(&self) -> Router;
}

/// The health of a node, for monitoring.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct ReplicationHealth {
    /// Whether the last request was answered and the answer applied. A leader is always healthy.
    pub healthy: bool,
    /// Age of the oldest change that this node may lack.
    pub lag_seconds: f64,
    /// Unix time at which the last answer was applied, in seconds; 0 if none was.
    pub last_sync: i64,
    /// The last error; `None` after a success.
    pub error: Option<String>,
    /// At the leader, the number of changes that the slowest follower has not confirmed.
    pub outbox_drift: u64,
}

/// The replication progress of a follower.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ReplicationState {
    /// Id of the last change that it has.
    pub last_change_id: Option<String>,
    /// Number of changes that it has applied, including those before a restart.
    pub changes_applied: u64,
    /// Same as [`ReplicationHealth::last_sync`].
    pub last_sync_ts: i64,
    /// Whether the leader answered the last request.
    pub connected: bool,
    /// Number of requests that have failed since the start.
    pub error_count: u64,
    /// The last error, as its kind followed by the details. The kind is `sync_failed`,
    /// `apply_failed` or `connection_error`.
    pub last_error: Option<String>,
}
