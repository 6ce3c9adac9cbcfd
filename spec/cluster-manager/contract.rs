use std::time::Duration;
use std::time::Instant;
use tokio::sync::watch;

/// A φ accrual failure detector for one node. It rates a silence by comparing it with the usual
/// intervals between the node's heartbeats.
#[derive(Debug, Clone)]
pub struct PhiAccrualDetector { /* private */ }

impl PhiAccrualDetector {
    /// Creates a detector that suspects the node once φ reaches `threshold`, and learns from the
    /// last `max_samples` intervals.
    pub fn new(threshold: f64, max_samples: usize) -> Self;

    /// Records a heartbeat that arrives now.
    pub fn heartbeat(&mut self);

    /// Records a heartbeat that arrived at `now`.
    pub fn heartbeat_at(&mut self, now: Instant);

    /// −log10 of the probability that the next heartbeat arrives later than `now`, if the last one arrived at
    /// `last_heartbeat`.
    pub fn phi(&self, now: Instant, last_heartbeat: Instant) -> f64;

    /// Whether φ has reached the threshold.
    pub fn is_suspected(&self, now: Instant, last_heartbeat: Instant) -> bool;
}

/// An election algorithm.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum LeaderElectionAlgorithm {
    /// A node asks all nodes with greater ids whether they are alive.
    Bully,
    /// A token goes round the ring and collects all ids.
    Ring,
}

/// A message of an election.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ElectionMessage {
    /// Bully: asks a node with a greater id whether it is alive.
    Election {
        /// The sender.
        from: NodeId,
    },
    /// Bully: the answer of a node with a greater id, which takes over the election.
    Ok {
        /// The sender.
        from: NodeId,
    },
    /// Bully: announces the new leader.
    Coordinator {
        /// The new leader.
        leader: NodeId,
    },
    /// Ring: collects the ids of the nodes that it passes.
    Token {
        /// The ids so far, in the order of the ring.
        candidates: Vec<NodeId>,
    },
    /// Ring: announces the new leader, the greatest id in the token.
    Elected {
        /// The new leader.
        leader: NodeId,
    },
}

/// The election state of one node. Its methods return the messages to send, each with its receiver.
#[derive(Debug, Clone)]
pub struct LeaderElection { /* private */ }

impl LeaderElection {
    /// A node that knows no other nodes.
    pub fn new(local_id: NodeId, algorithm: LeaderElectionAlgorithm) -> Self;

    /// Sets the other nodes.
    pub fn with_peers(self, peers: &[NodeId]) -> Self;

    /// Starts an election.
    pub fn start_election(&mut self) -> Vec<(NodeId, ElectionMessage)>;

    /// Handles a message, and returns the messages to send, or `None` if there are none.
    pub fn handle_message(
        &mut self,
        from: NodeId,
        msg: ElectionMessage,
    ) -> Option<Vec<(NodeId, ElectionMessage)>>;

    /// Called when no message has arrived for a long time after the last one of an election.
    pub fn on_timeout(&mut self) -> Vec<(NodeId, ElectionMessage)>;

    /// The leader, as far as this node knows.
    pub fn leader(&self) -> Option<NodeId>;

    /// Whether this node is the leader.
    pub fn is_leader(&self) -> bool;
}

/// The configuration of a cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct ClusterConfig {
    /// The interval between the heartbeats of a node.
    pub heartbeat_interval: Duration,
    /// A node is suspected once its φ reaches this value.
    pub phi_threshold: f64,
    /// The number of shards.
    pub num_shards: u32,
}

/// By default, heartbeats come every second, a node is suspected at φ = 8, and there are 64 shards.
impl Default for ClusterConfig {
    fn default() -> Self;
}

/// Why a call changed nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ClusterError {
    /// No node with this id has ever joined.
    #[error("Node not found: {0:?}")]
    NodeNotFound(NodeId),
}

/// Tracks the members of a cluster and assigns shards to them. Threads may share it.
#[derive(Debug)]
pub struct ClusterManager { /* private */ }

impl ClusterManager {
    /// A cluster without members.
    pub fn new(config: ClusterConfig) -> Self;

    /// Adds a node, or brings back one that has left. Returns the shards that move.
    pub fn join(&self, id: NodeId, addr: &str, now: Instant) -> Vec<ShardMove>;

    /// Marks a node as having left. Returns the shards that move.
    pub fn leave(&self, id: NodeId) -> Result<Vec<ShardMove>, ClusterError>;

    /// Records a heartbeat and returns the shards that move. A node that has left stays `Left` until it joins again.
    pub fn on_heartbeat(&self, from: NodeId, now: Instant) -> Result<Vec<ShardMove>, ClusterError>;

    /// Records the probes that a node reports. They do not change its membership.
    pub fn on_probes(&self, from: NodeId, probes: HealthProbes) -> Result<(), ClusterError>;

    /// Suspects the nodes that have been silent for too long. Returns the shards that move.
    pub fn check_members(&self, now: Instant) -> Vec<ShardMove>;

    /// All nodes that have ever joined, sorted by id.
    pub fn members(&self) -> Vec<NodeInfo>;

    /// The members that get requests: healthy, alive and ready.
    pub fn serving(&self) -> Vec<NodeId>;

    /// Shows the healthy members, sorted by id, now and after each change.
    pub fn subscribe(&self) -> watch::Receiver<Vec<NodeId>>;

    /// The shards of a node.
    pub fn shards_of(&self, node: NodeId) -> Vec<ShardId>;
}

/// The id of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u64);

/// The state of a member, as far as the manager knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum NodeState {
    /// Its heartbeats arrive.
    Healthy,
    /// It has been silent for too long. It may be dead, or only slow.
    Suspected,
    /// It has left the cluster.
    Left,
}

/// The health probes that a node reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HealthProbes {
    /// The process works. If not, it must be restarted.
    pub liveness: bool,
    /// The node can serve requests now. If not, it gets none, and stays a member.
    pub readiness: bool,
}

/// A member of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeInfo {
    /// Its id.
    pub id: NodeId,
    /// Its address.
    pub addr: String,
    /// Its state.
    pub state: NodeState,
    /// What it last reported; both probes are true at first.
    pub probes: HealthProbes,
}

/// The id of a shard, one part of the data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ShardId(pub u32);

/// A shard that changes its owner, so that its data must be copied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardMove {
    /// The shard that moves.
    pub shard: ShardId,
    /// The old owner, which may be dead.
    pub from: NodeId,
    /// The new owner.
    pub to: NodeId,
}

/// The owner of each shard. Threads may share it.
#[derive(Debug)]
pub struct ShardManager { /* private */ }

impl ShardManager {
    /// Creates the shards 0 to `num_shards` - 1, which have no owners yet.
    pub fn new(num_shards: u32) -> Self;

    /// Distributes all shards over these nodes, whatever their owners were. Without nodes, nothing changes.
    pub fn assign(&self, nodes: &[NodeId]);

    /// Balances the shards over these nodes in the fewest moves: their counts differ by one at most. Shards without an owner
    /// are assigned without a move. Without nodes, nothing changes.
    pub fn rebalance(&self, nodes: &[NodeId]) -> Vec<ShardMove>;

    /// The owner of a shard.
    pub fn get_owner(&self, shard: ShardId) -> Option<NodeId>;

    /// The shards of a node, in ascending order.
    pub fn shards_of(&self, node: NodeId) -> Vec<ShardId>;
}
