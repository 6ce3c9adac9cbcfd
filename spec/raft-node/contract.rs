use axum::Router;
use chrono::DateTime;
use chrono::Utc;
use node_kit::Peers;
use node_kit::Store;
use node_kit::StoreError;
use serde::Deserialize;
use serde::Serialize;
use std::sync::Arc;
use uuid::Uuid;

/// What a read may show unless the request says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ReadConsistency {
    /// A read shows everything that was acknowledged before it began.
    Strong,
    /// A read shows what this node has applied, which may be out of date.
    #[default]
    Eventually,
}

/// The settings of a node. All nodes have the same `cluster_nodes`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaftConfig {
    /// The position of this node in `cluster_nodes`, counting from 1.
    pub node_id: u32,
    /// The addresses of all nodes, including this one.
    pub cluster_nodes: Vec<String>,
    /// Where the program keeps this node's store.
    pub data_dir: String,
    /// The shortest time that a follower waits for its leader; the longest is twice as long.
    pub election_timeout_ms: u64,
    /// The longest time between two messages of a leader to a follower.
    pub heartbeat_interval_ms: u64,
    /// How many entries one request may hold.
    pub max_payload_entries: usize,
    /// A snapshot is taken after this number of applied entries.
    pub snapshot_threshold: u64,
    /// The consistency of reads that do not name one.
    pub read_consistency: ReadConsistency,
    /// A node that has been silent for longer than this does not count as healthy.
    pub node_reconnect_timeout_ms: u64,
    /// The timeout of a request that carries a snapshot.
    pub snapshot_recovery_timeout_ms: u64,
    /// Every client gets an answer within this time.
    pub request_timeout_ms: u64,
}

impl Default for RaftConfig {
    fn default() -> Self;
}

/// A change of a product, as it is stored in the log.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RaftEvent {
    /// The client's `Idempotency-Key`, or a new id.
    pub event_id: Uuid,
    /// The id of the product.
    pub aggregate_id: Uuid,
    /// `ProductCreated`, `PriceUpdated` or `StockChanged`.
    pub event_type: String,
    /// The new values: `name` and `price` for `ProductCreated`, `price` for `PriceUpdated`, and
    /// `stock` for `StockChanged`.
    pub event_data: serde_json::Value,
    /// Its position in the log.
    pub sequence_number: u64,
    /// The term in which it was added.
    pub term: u64,
    /// When the leader received the request, by the leader's clock.
    pub timestamp: DateTime<Utc>,
    /// The leader that added it.
    pub node_id: u32,
}

/// The state of a node, and of the cluster as this node sees it.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct RaftMetrics {
    /// The latest term that this node has seen.
    pub current_term: u64,
    /// The leader of that term, if this node knows it.
    pub current_leader: Option<u32>,
    /// How many nodes there are.
    pub cluster_size: u32,
    /// How many of them this node has heard from lately, itself included.
    pub healthy_nodes: u32,
    /// The average time from a client's request to its commit.
    pub commit_latency_ms: f64,
    /// How long the slowest healthy follower has lacked an entry.
    pub replication_lag_ms: f64,
    /// Events applied per second, on average over the last seconds.
    pub throughput_ops_per_sec: f64,
    /// How many elections this node has started.
    pub election_count: u64,
    /// How long there was no leader before the last election succeeded.
    pub last_election_duration_ms: u64,
    /// How many entries the log holds.
    pub log_size_entries: u64,
    /// The last entry that this node has applied.
    pub last_applied_index: u64,
    /// The last entry that it knows to be committed.
    pub commit_index: u64,
}

/// One node of the cluster. Clones refer to the same node.
#[derive(Clone)]
pub struct RaftNode { /* private */ }

impl RaftNode {
    /// Opens a node that continues from what `store` holds.
    pub fn open(
        config: RaftConfig,
        store: Arc<dyn Store>,
        peers: Arc<dyn Peers>,
    ) -> Result<Self, StoreError>;

    /// The routes for clients and other nodes, which are served while [`run`](Self::run) runs.
    pub fn router(&self) -> Router;

    /// Takes part in the cluster until the returned future is dropped.
    pub async fn run(&self);

    /// The current metrics of the node.
    pub fn metrics(&self) -> RaftMetrics;
}
