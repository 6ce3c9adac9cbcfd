use serde::Deserialize;
use serde::Serialize;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::RwLock;

/// A node that publishes keys, and keeps copies of what others publish.
pub struct ChitchatCluster {
    pub node_id: String,
    /// All that this node knows.
    pub state: Arc<RwLock<ClusterState>>,
}

impl ChitchatCluster {
    /// Creates a node whose generation is the time in milliseconds since 1970.
    pub fn new(node_id: String) -> Self;
    pub fn with_generation(node_id: String, generation: u64) -> Self;
    pub async fn self_node_state(&self) -> Option<NodeState>;
    pub async fn set(&self, key: String, value: String);
    /// Deletes one of this node's keys. `now` is the current time, in any unit.
    pub async fn delete(&self, key: &str, now: u64);
    /// Forgets the tombstones of keys that this node deleted before the given time.
    pub async fn purge(&self, before: u64);
    /// This node's own state, and its copies of the other nodes' states.
    pub async fn node_states(&self) -> HashMap<String, NodeState>;
    pub async fn digest(&self) -> Digest;
    /// The changes that this node has and the sender of the digest lacks.
    pub async fn delta(&self, digest: &Digest, max_changes: usize) -> Delta;
    /// Applies the changes that this node does not have yet.
    pub async fn apply(&self, delta: Delta);
    pub async fn merge(&self, other_state: &ClusterState);
}

#[derive(Clone, Debug, Default)]
pub struct ClusterState {
    pub nodes: HashMap<String, NodeState>,
}

/// The state that a node publishes, or a copy of it.
#[derive(Clone, Debug)]
pub struct NodeState {
    pub id: String,
    /// Identifies one start of the node. A later start has a greater generation.
    pub generation: u64,
    /// The current keys and values, without the deleted keys.
    pub key_values: HashMap<String, String>,
    pub version: u64,
    /* private */
}

pub type Digest = HashMap<String, NodeDigest>;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeDigest {
    pub generation: u64,
    /// The copy has all changes up to this version.
    pub version: u64,
    /// All tombstones up to this version are forgotten.
    pub purged: u64,
}

pub type Delta = Vec<NodeDelta>;

/// Changes of one node's state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeDelta {
    pub id: String,
    pub generation: u64,
    /// The sender's copy has forgotten all tombstones up to this version.
    pub purged: u64,
    /// The version that the receiver's copy must already have reached.
    pub after: u64,
    /// The version that these changes bring the receiver's copy up to.
    pub version: u64,
    pub changes: Vec<Change>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    pub key: String,
    /// The new value, or `None` if the key was deleted.
    pub value: Option<String>,
    pub version: u64,
}

/// A node that gossips about the members of its cluster.
pub struct GossipProtocol {
    pub node_id: String,
    /// All members that it knows, by their ids.
    pub members: Arc<RwLock<HashMap<String, MemberInfo>>>,
    /// How often the program calls `gossip_round`. The default is 1 second.
    pub gossip_interval: Duration,
    /// How many members `select_peers` chooses. The default is 3.
    pub fanout: usize,
    pub mode: GossipMode,
    /* private */
}

impl GossipProtocol {
    /// Creates a node with a random seed, whose generation is the time in milliseconds since 1970.
    pub fn new(node_id: String, mode: GossipMode) -> Self;
    pub fn with_seed(node_id: String, mode: GossipMode, generation: u64, seed: u64) -> Self;
    /// Makes this node a member, or changes its address.
    pub async fn announce(&self, address: String);
    /// The message that begins an exchange.
    pub async fn open_exchange(&self) -> GossipMessage;
    /// Handles a message, and returns the answer.
    pub async fn handle_data(&self, data: GossipMessage) -> GossipMessage;
    pub async fn members(&self) -> Vec<MemberInfo>;
    pub async fn select_peers(&self) -> Vec<MemberInfo>;
    /// Returns the messages to send, each with its receiver.
    pub async fn gossip_round(&self) -> Vec<(MemberInfo, GossipMessage)>;
    /// Whether both nodes know the same members, with the same generations and heartbeats.
    pub async fn check_convergence(&self, other: &GossipProtocol) -> bool;
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum GossipMode {
    Push,
    Pull,
    PushPull,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum GossipMessage {
    Push(Vec<MemberInfo>),
    /// The generation and the heartbeat of each known member.
    Pull(HashMap<String, (u64, u64)>),
    PushPull(Vec<MemberInfo>),
    Ack,
}

/// A member, as one node knows it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MemberInfo {
    pub id: String,
    pub address: String,
    pub state: MemberState,
    /// Identifies one start of the member. A later start has a greater generation.
    pub generation: u64,
    pub heartbeat: u64,
    pub metadata: HashMap<String, String>,
    /// The round in which the node that keeps this record last heard news of the member.
    pub last_seen: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberState {
    Alive,
    Suspect,
    Dead,
}

/// One node's part in an aggregate.
pub struct AggregateGossip {
    pub node_id: String,
    pub local_value: Arc<RwLock<f64>>,
    pub estimate: Arc<RwLock<f64>>,
    pub weight: Arc<RwLock<f64>>,
}

impl AggregateGossip {
    /// Creates a node with weight 1.
    pub fn new(node_id: String, initial_value: f64) -> Self;
    pub fn with_weight(node_id: String, initial_value: f64, weight: f64) -> Self;
    pub async fn set_value(&self, value: f64);
    pub async fn exchange(&self, peer: &AggregateGossip);
    pub async fn cluster_average(&self) -> f64;
}
