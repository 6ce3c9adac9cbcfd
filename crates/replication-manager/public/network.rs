//! Managers that talk to each other in memory, for the other tests.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use super::history::{History, Lead, Vote};
use crate::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, HeartbeatReply, HeartbeatRequest,
    HeartbeatResponse, Lsn, NodeConfig, NodeId, ReplicationClient, ReplicationConfig,
    ReplicationError, ReplicationManager, ReplicationMode, WalRecord,
};

pub(super) const ELECTION_TIMEOUT: Duration = Duration::from_millis(500);
pub(super) const SYNC_TIMEOUT: Duration = Duration::from_secs(5);

/// The configuration of node `id`, among nodes 1, 2, … with these priorities.
pub(super) fn config(id: u64, priorities: &[u32], mode: ReplicationMode) -> ReplicationConfig {
    let nodes = (1..).zip(priorities).map(|(id, &priority)| NodeConfig {
        id: NodeId(id),
        address: format!("127.0.0.1:{}", 5000 + id),
        priority,
    });
    ReplicationConfig {
        node_id: NodeId(id),
        nodes: nodes.collect(),
        mode,
        heartbeat_interval: Duration::from_millis(100),
        election_timeout: ELECTION_TIMEOUT,
        max_lag_bytes: 25,
        sync_timeout: SYNC_TIMEOUT,
    }
}

/// Fails where a test would hang. On paused time, the minute passes at once.
pub(super) async fn in_time<T>(call: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(Duration::from_secs(60), call).await;
    result.expect("the call should return within a minute, even if other nodes never answer")
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Append,
    Heartbeat,
    Ballot,
    Nomination,
}

/// What the network does with a call.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Fate {
    Prompt,
    AnswerAfter(Duration),
    /// The request arrives, but the call never returns.
    AnswerLost,
    /// The request does not arrive, and the call never returns.
    Lost,
    /// The request does not arrive, and the call returns an error.
    Error,
}

type Fates = Box<dyn Fn(Kind, u64) -> Fate + Send>;

#[derive(Default)]
pub(super) struct Network {
    configs: Vec<ReplicationConfig>,
    nodes: Mutex<BTreeMap<u64, Arc<ReplicationManager>>>,
    /// The nodes on one side of the partition. All others are on the other side.
    cut_off: Mutex<Vec<u64>>,
    fates: Mutex<Option<Fates>>,
    history: Mutex<History>,
}

impl Network {
    /// Creates the nodes without starting them.
    pub(super) async fn new(priorities: &[u32], mode: ReplicationMode) -> Arc<Self> {
        let ids = 1..=priorities.len() as u64;
        let network = Arc::new(Self {
            configs: ids.clone().map(|id| config(id, priorities, mode)).collect(),
            ..Self::default()
        });
        for id in ids {
            network.create(id).await;
        }
        network
    }

    async fn create(self: &Arc<Self>, id: u64) {
        let client = Arc::new(Client {
            id,
            network: Arc::downgrade(self),
        });
        let config = self.configs[id as usize - 1].clone();
        let node = ReplicationManager::with_client(config, client).await;
        let node = Arc::new(node.expect("the configuration is valid"));
        self.nodes.lock().unwrap().insert(id, node);
    }

    /// Replaces node `id` with one that has an empty log and remembers no vote.
    pub(super) async fn restart(self: &Arc<Self>, id: u64) {
        let old = self.node(id);
        old.shutdown().await.expect("`shutdown` should succeed");
        self.create(id).await;
        self.node(id).start().await.expect("`start` should succeed");
    }

    /// Starts all nodes, and gives node 1 the time to be elected.
    pub(super) async fn start(priorities: &[u32], mode: ReplicationMode) -> Arc<Self> {
        let network = Self::new(priorities, mode).await;
        for id in 1..=priorities.len() as u64 {
            let node = network.node(id);
            in_time(node.start()).await.expect("`start` should succeed");
        }
        tokio::time::sleep(2 * ELECTION_TIMEOUT).await;
        assert!(
            network.node(1).is_confirmed().await,
            "node 1 should be elected: it has the highest priority, and all nodes answer"
        );
        network
    }

    pub(super) fn node(&self, id: u64) -> Arc<ReplicationManager> {
        Arc::clone(&self.nodes.lock().unwrap()[&id])
    }

    /// Separates these nodes from the others, and heals any earlier partition.
    pub(super) fn cut_off(&self, ids: &[u64]) {
        *self.cut_off.lock().unwrap() = ids.to_vec();
    }

    /// Lets `fates` decide about each further call, given its kind and its receiver.
    pub(super) fn set_fates(&self, fates: impl Fn(Kind, u64) -> Fate + Send + 'static) {
        *self.fates.lock().unwrap() = Some(Box::new(fates));
    }

    pub(super) fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap()
    }
}

struct Client {
    id: u64,
    network: Weak<Network>,
}

impl Client {
    /// A message takes a millisecond. Across a partition it gets no answer, not even an error.
    async fn reach(&self, node: NodeId) -> Arc<Network> {
        tokio::time::sleep(Duration::from_millis(1)).await;
        if let Some(network) = self.network.upgrade() {
            let cut_off = network.cut_off.lock().unwrap().clone();
            if cut_off.contains(&self.id) == cut_off.contains(&node.0) {
                return network;
            }
        }
        std::future::pending().await
    }

    /// Makes a call, in which `deliver` hands the request to its receiver.
    async fn call<T, F>(
        &self,
        kind: Kind,
        to: NodeId,
        deliver: impl FnOnce(Arc<Network>) -> F,
    ) -> Reply<T>
    where
        F: Future<Output = T>,
    {
        let network = self.reach(to).await;
        let fate = match &*network.fates.lock().unwrap() {
            Some(fates) => fates(kind, to.0),
            None => Fate::Prompt,
        };
        let answer = match fate {
            Fate::Error => return Err(ReplicationError::NodeUnreachable(to)),
            Fate::Lost => std::future::pending().await,
            _ => deliver(network).await,
        };
        match fate {
            Fate::AnswerAfter(delay) => tokio::time::sleep(delay).await,
            Fate::AnswerLost => std::future::pending().await,
            _ => {}
        }
        Ok(answer)
    }
}

pub(super) type Reply<T> = Result<T, ReplicationError>;

#[async_trait::async_trait]
impl ReplicationClient for Client {
    async fn send_record(&self, _: NodeId, _: &WalRecord) -> Reply<()> {
        panic!("a manager should call `append`, which carries the epoch")
    }

    async fn send_heartbeat(&self, _: NodeId) -> Reply<HeartbeatResponse> {
        panic!("a manager should call `heartbeat`, which carries the epoch")
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Reply<bool> {
        panic!("a manager should call `ballot`, which carries the epoch")
    }

    async fn append(&self, to: NodeId, request: AppendRequest) -> Reply<AppendReply> {
        let lead = Lead {
            epoch: request.epoch,
            node: self.id,
        };
        let deliver = |network: Arc<Network>| async move {
            network.history().leads.insert(lead);
            let reply = network.node(to.0).on_append(request).await;
            for record in network.node(to.0).records_from(Lsn(1)).await {
                let mut history = network.history();
                history.holders.entry(record.data).or_default().insert(to.0);
            }
            reply
        };
        self.call(Kind::Append, to, deliver).await
    }

    async fn heartbeat(&self, to: NodeId, request: HeartbeatRequest) -> Reply<HeartbeatReply> {
        let deliver =
            |network: Arc<Network>| async move { network.node(to.0).on_heartbeat(request).await };
        self.call(Kind::Heartbeat, to, deliver).await
    }

    async fn ballot(&self, to: NodeId, request: BallotRequest) -> Reply<BallotReply> {
        let own = Vote {
            epoch: request.epoch,
            voter: self.id,
            candidate: self.id,
        };
        let deliver = |network: Arc<Network>| async move {
            network.history().votes.insert(own);
            let reply = network.node(to.0).on_ballot(request).await;
            if reply.granted {
                network.history().votes.insert(Vote { voter: to.0, ..own });
            }
            reply
        };
        self.call(Kind::Ballot, to, deliver).await
    }

    async fn nominate(&self, to: NodeId) -> Reply<Option<NodeId>> {
        // The election runs in its own task, so that it goes on if the caller stops waiting.
        let deliver = |network: Arc<Network>| {
            tokio::spawn(async move { network.node(to.0).on_nominate().await })
        };
        let outcome = self.call(Kind::Nomination, to, deliver).await?;
        outcome.map_err(|_| ReplicationError::NodeUnreachable(to))
    }
}
