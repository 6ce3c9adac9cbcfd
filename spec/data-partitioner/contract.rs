use std::collections::{BTreeMap, HashMap};
use std::future::Future;
use std::hash::Hash;

#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    pub partition_id: u32,
    pub data: Vec<T>,
}

impl<T: PartitionKey> HorizontalPartition<T> {
    pub fn split_rows(rows: Vec<T>, partitioner: &Partitioner) -> Vec<Self>;
}

#[derive(Debug, Clone)]
pub struct VerticalPartition {
    pub partition_id: u32,
    pub columns: Vec<String>,
    /// Maps each row's id to its values, in the order of `columns`.
    pub data: HashMap<String, Vec<String>>,
}

impl VerticalPartition {
    /// Returns a row's values by column name, or `None` if no partition has the row.
    pub fn join_row(partitions: &[Self], row_id: &str) -> Option<HashMap<String, String>>;
}

pub trait PartitionKey {
    fn partition_key(&self) -> Vec<u8>;
}

#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    Range { boundaries: Vec<i64> },
    Hash { num_partitions: u32 },
    ConsistentHash { virtual_nodes: u32 },
}

pub struct Partitioner { /* private */ }

impl Partitioner {
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self;

    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32;
}

pub struct HotSpotDetector { /* private */ }

impl HotSpotDetector {
    pub fn new(threshold_ratio: f64) -> Self;

    /// Includes a partition in the average.
    pub fn watch(&mut self, partition: u32);

    pub fn record_access(&mut self, partition: u32);

    pub fn detect_hot_spots(&self) -> Vec<u32>;
}

/// A range of keys, and the node that has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DynamicPartition {
    pub id: u32,
    /// The first key of the range.
    pub range_start: i64,
    /// The last key of the range, inclusive.
    pub range_end: i64,
    /// The number of rows.
    pub size: usize,
    pub node: String,
    /// The number of the split, merge or move that last changed this partition.
    pub epoch: u64,
}

#[derive(Clone)]
pub struct DynamicPartitionScheme { /* private */ }

impl DynamicPartitionScheme {
    pub fn new(split_threshold: usize, merge_threshold: usize) -> Self;

    /// Returns all partitions, in ascending order of their keys.
    pub fn partitions(&self) -> &[DynamicPartition];

    pub fn partition_of(&self, key: i64) -> &DynamicPartition;

    /// Adds a row. Returns whether its key is new.
    pub fn insert(&mut self, key: i64) -> bool;

    /// Removes a row. Returns whether there was one.
    pub fn remove(&mut self, key: i64) -> bool;

    /// Splits a partition if it is large enough, and returns the id of the new partition.
    pub fn maybe_split(&mut self, partition_id: u32) -> Option<u32>;

    pub fn maybe_merge(&mut self, partition_id: u32) -> bool;

    pub fn move_partition(&mut self, partition_id: u32, node: &str) -> bool;
}

pub struct FixedPartitionScheme { /* private */ }

impl FixedPartitionScheme {
    pub fn new(num_partitions: u32) -> Self;

    pub fn assign_partition(&mut self, partition: u32, node: String);

    pub fn get_node(&self, partition: u32) -> Option<&String>;
}

/// A client's routing table for a fixed number of partitions.
pub struct PartitionRouter { /* private */ }

impl PartitionRouter {
    pub fn new(partitioner: Partitioner) -> Self;

    pub fn update_routing(&mut self, partition: u32, node: String);

    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String>;

    pub fn all_nodes(&self) -> Vec<&String>;
}

/// A client's routing table for partitions that split, merge and move.
pub struct PartitionMap { /* private */ }

impl PartitionMap {
    pub fn new() -> Self;

    /// Records the partition for those of its keys that were unknown, or known only with a smaller
    /// epoch. Returns whether there were any.
    pub fn learn(&mut self, partition: &DynamicPartition) -> bool;

    pub fn lookup(&self, key: i64) -> Option<&DynamicPartition>;
}

/// A partition on its way to another server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handover {
    /// The partition as it is after the move, with its new node and epoch.
    pub partition: DynamicPartition,
    pub rows: BTreeMap<i64, String>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RouteError {
    /// The server has handed the key over.
    #[error("the key has moved to {}", .0.node)]
    Moved(DynamicPartition),
    #[error("this server has never had the key")]
    Unknown,
}

#[derive(Clone)]
pub struct PartitionServer { /* private */ }

impl PartitionServer {
    pub fn new(node: &str) -> Self;

    /// Stops serving a partition, and returns what to send to its new node.
    pub fn hand_over(&mut self, partition: &DynamicPartition) -> Option<Handover>;

    /// Begins to serve a partition. Returns whether it did.
    pub fn take_over(&mut self, handover: Handover) -> bool;

    pub fn put(&mut self, key: i64, value: &str) -> Result<(), RouteError>;

    pub fn delete(&mut self, key: i64) -> Result<(), RouteError>;

    pub fn get(&self, key: i64) -> Result<Option<&str>, RouteError>;
}

/// Each partition has an index of its own rows.
pub struct LocalSecondaryIndex<K, V> { /* private */ }

impl<K: Eq + Hash + Clone, V: Clone + Ord> LocalSecondaryIndex<K, V> {
    pub fn new() -> Self;

    pub fn index(&mut self, partition: u32, key: K, value: V);

    /// Removes an entry. Returns whether it was there.
    pub fn remove(&mut self, partition: u32, key: &K, value: &V) -> bool;

    pub fn update(&mut self, partition: u32, old: &K, new: K, value: V);

    pub fn move_rows(&mut self, from: u32, to: u32, moves: impl Fn(&V) -> bool);

    pub fn query(&self, key: &K) -> Vec<&V>;

    pub fn query_partition(&self, partition: u32, key: &K) -> Vec<&V>;
}

/// One index of all rows.
pub struct GlobalSecondaryIndex<K, V> { /* private */ }

impl<K: Eq + Hash + Clone, V: Clone + Ord> GlobalSecondaryIndex<K, V> {
    pub fn new() -> Self;

    pub fn index(&mut self, partition: u32, key: K, value: V);

    /// Removes an entry. Returns whether it was there.
    pub fn remove(&mut self, partition: u32, key: &K, value: &V) -> bool;

    pub fn update(&mut self, partition: u32, old: &K, new: K, value: V);

    pub fn move_rows(&mut self, from: u32, to: u32, moves: impl Fn(&V) -> bool);

    /// Returns each row that has this key, with its partition, or `None` if there are no such rows.
    pub fn query(&self, key: &K) -> Option<&Vec<(u32, V)>>;
}

pub struct ScatterGather<T> { /* private */ }

impl<T> ScatterGather<T> {
    pub fn new() -> Self;

    /// Asks partitions, and waits for all answers.
    pub async fn scatter<Fut, F>(&mut self, partitions: &[u32], query_fn: F)
    where
        F: Fn(u32) -> Fut,
        Fut: Future<Output = T>;

    /// Asks partitions, and waits for their answers until `deadline` completes.
    pub async fn scatter_until<Fut, F, D>(&mut self, partitions: &[u32], query_fn: F, deadline: D)
    where
        F: Fn(u32) -> Fut,
        Fut: Future<Output = T>,
        D: Future<Output = ()>;

    /// The partitions that were asked and have never answered.
    pub fn missing(&self) -> Vec<u32>;

    pub fn gather(self) -> Vec<T>;
}

#[derive(Debug, Clone)]
pub enum RebalanceStrategy {
    MinimumMovement,
    ProportionalCapacity,
    Random,
}

pub struct PartitionRebalancer { /* private */ }

impl PartitionRebalancer {
    pub fn new(strategy: RebalanceStrategy) -> Self;

    /// Sets the capacities that `ProportionalCapacity` uses. A node's default capacity is 1.
    pub fn with_capacities(self, capacities: HashMap<String, u32>) -> Self;

    /// Sets the seed that `Random` uses.
    pub fn with_seed(self, seed: u64) -> Self;

    /// Plans how to distribute the partitions over `nodes`. Returns the moves as
    /// `(partition, from, to)`, in ascending order of partition.
    pub fn plan_rebalance(
        &self,
        current: &HashMap<u32, String>,
        nodes: &[String],
    ) -> Vec<(u32, String, String)>;
}
