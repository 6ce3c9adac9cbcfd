//! A consistent hash ring. `README.md` describes the task.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{Hash, Hasher};

#[derive(Debug, Clone)]
pub struct ConsistentHashConfig {
    /// The number of virtual nodes of a physical node of weight 1.
    pub virtual_nodes: usize,
    /// The number of copies of each key, including the one on the primary.
    pub replication_factor: usize,
}

impl Default for ConsistentHashConfig {
    /// Returns 150 virtual nodes and a replication factor of 3.
    fn default() -> Self;
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PhysicalNode {
    pub id: String,
    pub address: String,
    pub weight: u32,
}

pub struct ConsistentHashRing {/* private fields of your choice */}

#[derive(Debug, Clone)]
pub struct LookupResult {
    pub primary: PhysicalNode,
    /// The nodes that hold the other copies.
    pub replicas: Vec<PhysicalNode>,
    /// The position on the ring, from 0.0 to 1.0.
    pub ring_position: f64,
}

#[derive(Debug, Clone)]
pub struct DistributionStats {
    pub keys_per_node: HashMap<String, usize>,
    pub standard_deviation: f64,
    pub coefficient_of_variation: f64,
}

impl ConsistentHashRing {
    /// Creates a ring without nodes.
    pub fn new(config: ConsistentHashConfig) -> Self;

    /// Returns hashes that stand for the keys which must move to the new node.
    pub fn add_node(&mut self, node: PhysicalNode) -> HashSet<u64>;

    /// Returns hashes that stand for the keys which must move to other nodes.
    pub fn remove_node(&mut self, node_id: &str) -> HashSet<u64>;

    /// Finds the nodes that hold `key`, or returns `None` if the ring is empty.
    pub fn lookup(&self, key: &str) -> Option<LookupResult>;

    /// Works like `lookup`, but takes the key's hash.
    pub fn lookup_hash(&self, hash: u64) -> Option<LookupResult>;

    /// Lists the members, in any order.
    pub fn nodes(&self) -> Vec<&PhysicalNode>;

    /// Returns the number of members.
    pub fn node_count(&self) -> usize;

    /// Counts how many of the `keys` each node holds, and measures how evenly they are spread.
    pub fn distribution_stats(&self, keys: &[String]) -> DistributionStats;

    /// Returns the fraction of the keys that would move, from 0.0 to 1.0.
    pub fn simulate_add(&self, node: &PhysicalNode, sample_keys: &[String]) -> f64;

    /// Returns the fraction of the keys that would move, from 0.0 to 1.0.
    pub fn simulate_remove(&self, node_id: &str, sample_keys: &[String]) -> f64;

    /// Lists each virtual node's position, with a text that contains its node's id.
    pub fn ring_debug(&self) -> Vec<(u64, String)>;
}

impl Send for ConsistentHashRing {}
impl Sync for ConsistentHashRing {}

/// Returns eight consecutive bytes of the key's SHA-256 digest.
pub fn hash_key(key: &str) -> u64;

/// Returns the position of one of a node's virtual nodes.
pub fn hash_vnode(node_id: &str, vnode_index: usize) -> u64;
