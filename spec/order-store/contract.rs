use axum::Router;
use node_kit::Disk;
use node_kit::Peers;
use serde::Deserialize;
use serde::Serialize;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use vector_clock::VectorClock;

/// A node of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// Nodes in the same region are close to each other.
    pub region: String,
    /// Host and port, such as `127.0.0.1:8080`.
    pub address: String,
}

/// The configuration of a node. All nodes have the same list of `nodes`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderConfig {
    /// This node's index in `nodes`.
    pub node_id: usize,
    /// All nodes, including this one.
    pub nodes: Vec<Member>,
    /// The longest time between two messages to the same node.
    pub sync_interval: Duration,
    /// A node that is silent for longer than this is `Degraded`. After ten times as long, it is
    /// `Failed`.
    pub heartbeat_timeout: Duration,
}

/// The default has no nodes, a `sync_interval` of 50 ms and a `heartbeat_timeout` of 100 ms.
impl Default for OrderConfig {
    fn default() -> Self;
}

/// Why a request failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OrderError {
    /// The order does not exist.
    #[error("Order {0} not found")]
    NotFound(u64),
    /// Too few nodes confirmed a write, which may still take effect.
    #[error("Write quorum not reached: {0} < {1}")]
    WriteQuorum(usize, usize),
    /// Too few nodes answered.
    #[error("Read quorum not reached: {0} < {1}")]
    ReadQuorum(usize, usize),
    /// This node's disk failed or is full.
    #[error("the disk fails: {0}")]
    Disk(String),
}

/// A log of records on a disk.
#[derive(Debug)]
pub struct WriteAheadLog { /* private */ }

impl WriteAheadLog {
    /// Opens the log on a disk, and removes a last record that a crash has torn.
    pub fn new(disk: Arc<dyn Disk>) -> io::Result<Self>;

    /// Appends a trade with the next sequence number, counted from 1. Returns that number once the
    /// trade is synced.
    pub fn append(&mut self, entry: TradeEntry) -> io::Result<u64>;

    /// Adds a record of any kind. Returns its sequence number once it is synced.
    pub fn append_record(&mut self, record: &[u8]) -> io::Result<u64>;

    /// All trades on a disk, in order.
    pub fn recover(disk: &dyn Disk) -> io::Result<Vec<TradeEntry>>;
}

/// The status of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderStatus {
    /// Not executed yet.
    Pending,
    /// Executed: money has moved.
    Filled,
    /// Withdrawn by the customer.
    Cancelled,
    /// Refused by the exchange.
    Failed,
}

/// A customer's order.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The unique id: the number of the node that accepted the order × 2^40, plus a count from 1.
    pub id: u64,
    /// What is bought, such as `BTC/USD`.
    pub symbol: String,
    /// Price per unit.
    pub price: f64,
    /// Number of units.
    pub quantity: f64,
    /// The status of the order, which is the only field that changes.
    pub status: OrderStatus,
    /// Seconds since 1970, by the clock of the node that accepted it.
    pub created_at: u64,
}

impl Order {
    /// Merges another copy: the later status wins, in the order `Pending`, `Failed`, `Cancelled`, `Filled`.
    pub fn merge(&mut self, other: &Order);
}

/// A price that a node has set.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PriceUpdate {
    /// What is priced, such as `BTC/USD`.
    pub symbol: String,
    /// Price per unit.
    pub price: f64,
    /// One more than the highest version that the writer has seen.
    pub version: u64,
    /// The writer's name in `seen`.
    pub writer: String,
    /// Milliseconds since 1970, by the writer's clock, which may be wrong.
    pub written_at: u64,
    /// The updates that the writer has seen, including this one.
    pub seen: VectorClock,
}

impl PriceUpdate {
    /// Takes updates of one symbol, and returns those that no other update replaces. An update
    /// replaces those that its writer had seen. The result does not depend on the input's order.
    pub fn resolve(updates: Vec<PriceUpdate>) -> Vec<PriceUpdate>;

    /// The update with the latest `written_at`. A tie goes to the greater `writer`.
    pub fn latest(updates: &[PriceUpdate]) -> Option<&PriceUpdate>;
}

/// Nodes of which a quorum must answer.
#[derive(Debug, Clone, Copy)]
pub struct QuorumCluster { /* private */ }

impl QuorumCluster {
    /// Panics with "W + R must be greater than N for consistency!" if a read could miss a write.
    pub fn new(node_count: usize, write_quorum: usize, read_quorum: usize) -> Self;

    /// Waits for all nodes at once. Returns the number of confirmations as soon as they are a quorum.
    pub async fn write<F: Future<Output = bool>>(
        &self,
        nodes: Vec<F>,
    ) -> Result<usize, OrderError>;

    /// Asks all nodes at once, and returns the answers as soon as they are a quorum. A future that
    /// returns `None` stands for a node that did not answer.
    pub async fn read<T, F: Future<Output = Option<T>>>(
        &self,
        nodes: Vec<F>,
    ) -> Result<Vec<T>, OrderError>;
}

/// The state of a node, as another one sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeStatus {
    /// Heard from within the heartbeat timeout.
    Healthy,
    /// Silent for longer than the heartbeat timeout.
    Degraded,
    /// Silent for longer than ten heartbeat timeouts.
    Failed,
}

/// A node's replication state, as another one sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ReplicaStatus {
    /// Its index in the list of nodes.
    pub node: usize,
    /// Its region.
    pub region: String,
    /// Healthy, degraded or failed.
    pub status: NodeStatus,
    /// How long it has lacked a change that it should have; 0 if it lacks none.
    pub lag_ms: u64,
    /// Number of orders that it has.
    pub orders: usize,
}

/// One node. Clones refer to the same node.
#[derive(Clone)]
pub struct ResilientOrderSystem { /* private */ }

impl ResilientOrderSystem {
    /// Opens a node with the data on `disk`.
    pub fn open(
        config: OrderConfig,
        disk: Arc<dyn Disk>,
        peers: Arc<dyn Peers>,
    ) -> io::Result<Self>;

    /// Answers clients and other nodes while [`run`](Self::run) runs.
    pub fn router(&self) -> Router;

    /// Runs the node until the future is dropped.
    pub async fn run(&self);

    /// Places an order. Returns its id once two nodes have it on their disks.
    pub async fn place_order(
        &self,
        symbol: &str,
        price: f64,
        quantity: f64,
    ) -> Result<u64, OrderError>;

    /// Sets an order's status. Returns once two nodes have it, or a later status, on their disks.
    pub async fn update_order_status(
        &self,
        order_id: u64,
        status: OrderStatus,
    ) -> Result<(), OrderError>;

    /// Reads the order from its nearest home. Returns `None` if it certainly does not exist.
    pub async fn get_order(&self, order_id: u64) -> Result<Option<Order>, OrderError>;

    /// All nodes, as this one sees them.
    pub fn get_replication_status(&self) -> Vec<ReplicaStatus>;

    /// Sends a node everything that it should have, whatever it has confirmed before. Returns once it
    /// has confirmed it.
    pub async fn recover_replica(&self, node: usize);
}

/// A trade in the log.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct TradeEntry {
    /// Its position in the log, from 1 on.
    pub sequence: u64,
    /// The unique id of the trade, counted from 1.
    pub trade_id: u64,
    /// What was traded, such as `BTC/USD`.
    pub symbol: String,
    /// `BUY` or `SELL`.
    pub side: String,
    /// Price per unit.
    pub price: f64,
    /// Number of units.
    pub quantity: f64,
}

/// Trades in memory, each of which is also in a log on disk.
#[derive(Debug)]
pub struct DurableTradingEngine { /* private */ }

impl DurableTradingEngine {
    /// Loads the trades from the disk.
    pub fn new(disk: Arc<dyn Disk>) -> io::Result<Self>;

    /// Records a trade, and returns its id once it is synced. After an error, the trade does not
    /// count.
    pub fn execute_trade(
        &mut self,
        symbol: &str,
        side: &str,
        price: f64,
        quantity: f64,
    ) -> io::Result<u64>;

    /// All trades, in order.
    pub fn get_trades(&self) -> &[TradeEntry];
}
