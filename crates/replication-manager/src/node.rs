//! The state that a manager's tasks share, and the operations that they all use.
//!
//! Locks are taken in the order `state`, `role`, `replicas`, `stats`, and none is held across a
//! call to another node.

use std::collections::HashMap;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::sync::{Mutex, RwLock, watch};
use tokio::time::{Duration, Instant, timeout};

use crate::client::ReplicationClient;
use crate::cluster::{NodeHealth, ReplicaState, ReplicationConfig};
use crate::error::ReplicationError;
use crate::member::{NodeId, NodeRole};
use crate::record::{Epoch, Lsn};
use crate::state::{State, Tenure};
use crate::stats::ReplicationStats;

/// The shared core of a manager. Other modules add the methods for their part of the protocol.
pub(crate) struct Node {
    pub(crate) config: ReplicationConfig,
    pub(crate) client: Arc<dyn ReplicationClient>,
    /// The role that follows from `state.tenure`. Only [`transition`](Self::transition) writes it.
    pub(crate) role: Arc<RwLock<NodeRole>>,
    pub(crate) replicas: Arc<RwLock<HashMap<NodeId, ReplicaState>>>,
    pub(crate) state: Mutex<State>,
    pub(crate) stats: RwLock<ReplicationStats>,
    /// Held during an election, so that the node runs only one at a time.
    pub(crate) election_lock: Mutex<()>,
    pub(crate) stopped: AtomicBool,
    pub(crate) created_at: Instant,
    /// When each lagging peer fell behind.
    behind_since: std::sync::Mutex<HashMap<NodeId, Instant>>,
    /// Signals changes of the log, the role or a peer's progress.
    changed: watch::Sender<u64>,
}

impl Node {
    /// Creates a node with an empty log, in the role that the configuration gives it.
    pub(crate) fn new(config: ReplicationConfig, client: Arc<dyn ReplicationClient>) -> Self {
        let now = Instant::now();
        let initial_state = |node_id| ReplicaState {
            node_id,
            role: config.first_role(node_id),
            health: NodeHealth::Degraded,
            applied_lsn: Lsn(0),
            received_lsn: Lsn(0),
            lag_bytes: 0,
            lag_time: Duration::ZERO,
            last_heartbeat: now.into_std(),
        };
        let replicas = config
            .peers()
            .into_iter()
            .map(|peer| (peer, initial_state(peer)))
            .collect();
        Node {
            role: Arc::new(RwLock::new(config.first_role(config.node_id))),
            replicas: Arc::new(RwLock::new(replicas)),
            state: Mutex::new(State::new(&config, now)),
            stats: RwLock::default(),
            election_lock: Mutex::default(),
            stopped: AtomicBool::new(false),
            created_at: now,
            behind_since: std::sync::Mutex::default(),
            changed: watch::Sender::new(0),
            config,
            client,
        }
    }

    /// Wakes the senders and the waiting writes, so that they check the state again.
    pub(crate) fn notify(&self) {
        self.changed
            .send_modify(|version| *version = version.wrapping_add(1));
    }

    /// Subscribes to [`notify`](Self::notify).
    pub(crate) fn changes(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stopped.load(Ordering::Acquire)
    }

    /// All voters except this node.
    pub(crate) fn voting_peers(&self) -> Vec<NodeId> {
        let mut voters = self.config.voters();
        voters.retain(|&voter| voter != self.config.node_id);
        voters
    }

    /// Whether `votes` are more than half of the voters.
    pub(crate) fn has_quorum(&self, votes: usize) -> bool {
        votes > self.config.voters().len() / 2
    }

    /// Awaits a call with a timeout, and marks `peer` as unreachable if the call fails.
    pub(crate) async fn call<T>(
        &self,
        peer: NodeId,
        deadline: Duration,
        call: impl Future<Output = Result<T, ReplicationError>>,
    ) -> Result<T, ReplicationError> {
        let answer = timeout(deadline, call).await;
        let answer = answer.unwrap_or(Err(ReplicationError::NodeUnreachable(peer)));
        if answer.is_err() {
            self.mark_unreachable(peer).await;
        }
        answer
    }

    /// Applies a `change` that may affect the tenure, updates the role to match, and wakes the
    /// tasks that depend on it. Every change of the tenure goes through this function.
    pub(crate) async fn transition(&self, state: &mut State, change: impl FnOnce(&mut State)) {
        change(state);
        *self.role.write().await = match state.tenure {
            Tenure::Follower => self.config.following_role(),
            Tenure::Candidate => NodeRole::Candidate,
            Tenure::Appointed { .. } | Tenure::Elected => NodeRole::Primary,
        };
        self.notify();
    }

    /// Adopts `epoch` and steps down, if it is newer than this node's epoch.
    pub(crate) async fn see_epoch(&self, state: &mut State, epoch: Epoch) {
        if epoch > state.epoch {
            let enter = |state: &mut State| state.enter_epoch(epoch, Instant::now());
            self.transition(state, enter).await;
        }
    }

    /// Steps down as primary or candidate, without changing the epoch.
    pub(crate) async fn resign(&self, state: &mut State) {
        let resign = |state: &mut State| state.resign(Instant::now());
        self.transition(state, resign).await;
    }

    /// Follows the elected primary of the current epoch. If this node was elected too, which takes
    /// a client without epochs, it steps down and returns `SplitBrain`.
    pub(crate) async fn meet_primary(
        &self,
        state: &mut State,
        primary: NodeId,
    ) -> Result<(), ReplicationError> {
        if state.tenure == Tenure::Elected {
            self.resign(state).await;
            return Err(ReplicationError::SplitBrain);
        }
        let follow = |state: &mut State| state.follow(primary, Instant::now());
        self.transition(state, follow).await;
        Ok(())
    }

    /// Records a message from `peer`. `role` is `None` if the message does not report one.
    pub(crate) async fn record_contact(
        &self,
        state: &State,
        peer: NodeId,
        role: Option<NodeRole>,
        applied: Lsn,
    ) {
        let mut replicas = self.replicas.write().await;
        let Some(replica) = replicas.get_mut(&peer) else {
            return;
        };

        replica.role = role.unwrap_or(replica.role);
        replica.applied_lsn = applied;
        replica.received_lsn = applied;
        replica.last_heartbeat = Instant::now().into_std();
        self.update_lag(state, replica);
        replica.health = self.health_by_lag(replica);
        self.note_lag(replica.lag_bytes).await;
    }

    /// Recomputes the lag of every peer after the log has grown.
    pub(crate) async fn update_all_lags(&self, state: &State) {
        let mut replicas = self.replicas.write().await;
        let mut worst = 0;
        for replica in replicas.values_mut() {
            self.update_lag(state, replica);
            worst = worst.max(replica.lag_bytes);
        }
        self.note_lag(worst).await;
    }

    fn update_lag(&self, state: &State, replica: &mut ReplicaState) {
        replica.lag_bytes = state.log.bytes_after(replica.applied_lsn);
        let mut behind = lock(&self.behind_since);
        if replica.applied_lsn >= state.log.last_lsn() {
            behind.remove(&replica.node_id);
        } else {
            behind.entry(replica.node_id).or_insert_with(Instant::now);
        }
    }

    /// For how long `node` has been behind.
    pub(crate) fn lag_time(&self, node: NodeId) -> Duration {
        let behind = lock(&self.behind_since);
        behind.get(&node).map_or(Duration::ZERO, Instant::elapsed)
    }

    async fn note_lag(&self, lag: u64) {
        let mut stats = self.stats.write().await;
        stats.max_lag_seen = stats.max_lag_seen.max(lag);
    }

    fn health_by_lag(&self, replica: &ReplicaState) -> NodeHealth {
        if replica.lag_bytes > self.config.max_lag_bytes {
            NodeHealth::Degraded
        } else {
            NodeHealth::Healthy
        }
    }

    async fn mark_unreachable(&self, peer: NodeId) {
        if let Some(replica) = self.replicas.write().await.get_mut(&peer)
            && replica.health != NodeHealth::Failed
        {
            replica.health = NodeHealth::Unreachable;
        }
    }
}

/// Locks a mutex and ignores poisoning, since no update can leave the map half changed.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex
        .lock()
        .unwrap_or_else(std::sync::PoisonError::into_inner)
}
