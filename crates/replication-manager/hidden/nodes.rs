//! The setup of a comparison: one node of the submission or the reference, among passive peers.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use testbed::lock;
use tokio::runtime::Runtime;
use tokio::time::Duration;

use super::reference::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, Epoch, HeartbeatReply,
    HeartbeatRequest, LogEntry, Lsn, MockReplicationClient, NodeConfig, NodeId, NodeRole,
    ReplicationConfig, ReplicationManager, ReplicationMode, WalRecord,
};
use super::{EMPTY_LOG, Run as _};

testbed::sides!("node_side.rs");

pub(super) use reference_side::Node as ReferenceNode;
pub(super) use submission_side::Node as SubmittedNode;

/// A replication mode of either side, as the number of voters that `replicate` waits for.
pub(super) type Mode = Option<u32>;
pub(super) const SYNCHRONOUS: Mode = None;
pub(super) const SEMI_SYNC: Mode = Some(1);
pub(super) const ASYNCHRONOUS: Mode = Some(0);

/// The configuration of the node that is compared.
#[derive(Debug, Clone)]
pub(super) struct Settings {
    pub(super) id: u64,
    /// Id and priority of each node.
    pub(super) nodes: Vec<(u64, u32)>,
    pub(super) voters_to_wait_for: Mode,
    pub(super) heartbeat: Duration,
    pub(super) election: Duration,
    pub(super) sync: Duration,
    pub(super) max_lag_bytes: u64,
}

impl fmt::Display for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mode = match self.voters_to_wait_for {
            SYNCHRONOUS => "Synchronous",
            ASYNCHRONOUS => "Asynchronous",
            Some(_) => "SemiSync",
        };
        write!(
            f,
            "The nodes as (id, priority): {:?}; {mode}, heartbeat_interval {:?}, election_timeout \
             {:?}, sync_timeout {:?}.",
            self.nodes, self.heartbeat, self.election, self.sync
        )
    }
}

/// A result as Rust prints it; the error is the name of its variant.
pub(super) fn result_text(result: Result<String, String>) -> String {
    match result {
        Ok(value) => format!("Ok({value})"),
        Err(error) => format!("Err({error})"),
    }
}

/// A snapshot of a node's own state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Shown {
    pub(super) role: String,
    pub(super) is_elected: bool,
    pub(super) epoch: u64,
    pub(super) log: Vec<String>,
}

impl Shown {
    /// Whether the node has the role `Primary`, elected or not.
    pub(super) fn is_primary(&self) -> bool {
        self.role == "Primary"
    }
}

/// An entry of `replica_states()`.
#[derive(Debug, Clone)]
pub(super) struct Known {
    pub(super) id: u64,
    pub(super) role: String,
    pub(super) is_healthy: bool,
    pub(super) has_failed: bool,
    pub(super) applied: u64,
    pub(super) lag_bytes: u64,
    pub(super) lag_time: Duration,
    /// The time since `last_heartbeat`.
    pub(super) silence: Duration,
}

/// The common interface of both sides' managers. An error is the name of its variant.
pub(super) trait Subject: Sized {
    async fn open(settings: &Settings, peers: Arc<Peers>) -> Result<Self, String>;
    async fn start_node(&self) -> Result<(), String>;
    async fn append(&self, request: AppendRequest) -> AppendReply;
    async fn heartbeat(&self, request: HeartbeatRequest) -> HeartbeatReply;
    async fn ballot(&self, request: BallotRequest) -> BallotReply;
    async fn vote_for(&self, candidate: u64, lsn: u64) -> bool;
    /// `replicate`, or `replicate_sync` if it `waits` in every mode.
    async fn write(&self, entry: LogEntry, waits: bool) -> Result<(), String>;
    /// Calls `wait_for_sync`.
    async fn wait_for(&self, lsn: u64) -> Result<(), String>;
    /// Calls `start_election`.
    async fn elect(&self) -> Result<u64, String>;
    /// Calls `auto_failover`.
    async fn fail_over(&self) -> Result<u64, String>;
    /// Calls `promote`.
    async fn make_primary(&self) -> Result<(), String>;
    /// Calls `demote`.
    async fn make_replica(&self) -> Result<(), String>;
    /// Takes a snapshot of the node's own state.
    async fn shows(&self) -> Shown;
    /// Calls `replica_states`.
    async fn knows(&self) -> Vec<Known>;
    async fn highest_lag(&self) -> u64;
    /// Returns `stats().elections`.
    async fn election_count(&self) -> u64;
}

/// The state of the link to a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Way {
    Open,
    /// The call fails.
    Cut,
    /// The call never ends.
    Silent,
    /// The request arrives, but the call fails.
    LosesAnswers,
}

/// Nodes of the reference that answer the node, but are not started.
pub(super) struct Peers {
    nodes: Mutex<BTreeMap<u64, Arc<ReplicationManager>>>,
    ways: Mutex<BTreeMap<u64, Way>>,
    nominated: Mutex<Vec<u64>>,
    holds_records: AtomicBool,
    settings: Settings,
}

impl Peers {
    /// Creates the `answering` peers. Calls to any other node fail.
    pub(super) async fn new(settings: &Settings, answering: &[u64]) -> Self {
        let peers = Self {
            nodes: Mutex::default(),
            ways: Mutex::default(),
            nominated: Mutex::default(),
            holds_records: AtomicBool::new(false),
            settings: settings.clone(),
        };
        for &id in answering {
            peers.restart(id).await;
        }
        peers
    }

    /// Replaces a peer with an empty one.
    pub(super) async fn restart(&self, id: u64) {
        let node = |&(id, priority): &(u64, u32)| NodeConfig {
            id: NodeId(id),
            address: String::new(),
            priority,
        };
        let config = ReplicationConfig {
            node_id: NodeId(id),
            nodes: self.settings.nodes.iter().map(node).collect(),
            mode: ReplicationMode::Asynchronous,
            heartbeat_interval: self.settings.heartbeat,
            election_timeout: self.settings.election,
            max_lag_bytes: u64::MAX,
            sync_timeout: self.settings.sync,
        };
        let client = Arc::new(MockReplicationClient::new());
        let peer = ReplicationManager::with_client(config, client).await;
        let peer = peer.expect("the configuration of the peers is valid");
        lock(&self.nodes).insert(id, Arc::new(peer));
    }

    pub(super) fn set(&self, id: u64, way: Way) {
        lock(&self.ways).insert(id, way);
    }

    pub(super) fn get(&self, id: u64) -> Option<Arc<ReplicationManager>> {
        lock(&self.nodes).get(&id).cloned()
    }

    /// The peer, if a call reaches it.
    async fn reach(&self, id: u64) -> Option<Arc<ReplicationManager>> {
        match self.way(id) {
            Way::Cut => return None,
            Way::Silent => std::future::pending().await,
            Way::Open | Way::LosesAnswers => {}
        }
        self.get(id)
    }

    /// From now on, calls that carry records never arrive.
    pub(super) fn hold_records(&self) {
        self.holds_records.store(true, Ordering::Relaxed);
    }

    async fn block_if_records_are_held(&self) {
        if self.holds_records.load(Ordering::Relaxed) {
            std::future::pending::<()>().await;
        }
    }

    /// Whether an answer of the peer comes back.
    fn is_heard(&self, id: u64) -> bool {
        self.way(id) == Way::Open
    }

    fn way(&self, id: u64) -> Way {
        lock(&self.ways).get(&id).copied().unwrap_or(Way::Open)
    }

    fn note_nomination(&self, id: u64) {
        lock(&self.nominated).push(id);
    }

    /// The nodes that were asked to stand since the last call.
    pub(super) fn take_nominated(&self) -> Vec<u64> {
        std::mem::take(&mut *lock(&self.nominated))
    }

    /// The request that stands in for `send_heartbeat`, which carries no epoch.
    fn plain_heartbeat(&self) -> HeartbeatRequest {
        heartbeat(self.settings.id, NodeRole::Replica, 0, EMPTY_LOG)
    }
}

/// A heartbeat of a node whose log ends at the given epoch and LSN.
pub(super) fn heartbeat(
    node: u64,
    role: NodeRole,
    epoch: u64,
    (last_epoch, last_lsn): (u64, u64),
) -> HeartbeatRequest {
    HeartbeatRequest {
        node_id: NodeId(node),
        role,
        epoch: Epoch(epoch),
        last_epoch: Epoch(last_epoch),
        applied_lsn: Lsn(last_lsn),
    }
}

pub(super) fn entry(epoch: u64, lsn: u64, text: &str) -> LogEntry {
    LogEntry {
        epoch: Epoch(epoch),
        record: WalRecord {
            lsn: Lsn(lsn),
            data: text.as_bytes().to_vec(),
            timestamp: 1000 + lsn,
        },
    }
}

/// A node and its peers on a clock of their own.
pub(super) struct World<N> {
    runtime: Runtime,
    pub(super) peers: Arc<Peers>,
    pub(super) node: N,
}

impl<N: Subject> World<N> {
    pub(super) fn new(settings: &Settings, answering: &[u64]) -> Self {
        let runtime = testbed::paused_runtime!();
        let (peers, node) = runtime.run(async {
            let peers = Arc::new(Peers::new(settings, answering).await);
            let node = N::open(settings, Arc::clone(&peers)).await;
            (peers, node)
        });
        let node = node.unwrap_or_else(|error| {
            panic!("with_client(a valid configuration): got Err({error}), expected Ok")
        });
        Self {
            runtime,
            peers,
            node,
        }
    }

    /// Runs until `call` has returned.
    pub(super) fn run<T>(&self, call: impl AsyncFnOnce(&Self) -> T) -> T {
        self.runtime.run(call(self))
    }
}
