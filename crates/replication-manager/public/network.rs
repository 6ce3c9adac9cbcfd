//! Managers that talk to each other in memory. The course's fault campaign uses this network too,
//! with its own [`Faults`].

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use tokio::time::sleep;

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

#[derive(Debug, Clone, Copy)]
pub(super) struct Call {
    pub(super) kind: Kind,
    #[allow(dead_code, reason = "only the campaign needs the sender")]
    pub(super) from: u64,
    pub(super) to: u64,
}

/// What the network does with a call.
#[derive(Debug, Clone, Copy, PartialEq)]
#[allow(dead_code, reason = "no public test delays or duplicates a request")]
pub(super) enum Fate {
    Prompt,
    /// The request arrives late, even if its sender has stopped waiting.
    Delayed(Duration),
    /// The request arrives at once, and a copy arrives late.
    Duplicated(Duration),
    AnswerAfter(Duration),
    /// The request arrives, but the call never returns.
    AnswerLost,
    /// The request does not arrive, and the call never returns.
    Lost,
    /// The request does not arrive, and the call returns an error.
    Error,
}

/// Decides what goes wrong in a network.
#[async_trait::async_trait]
pub(super) trait Faults: Send + Sync {
    fn fate(&self, call: Call) -> Fate;

    /// May change the fate of a call once its receiver has answered.
    fn fate_of_answer(&self, _: Call, fate: Fate) -> Fate {
        fate
    }

    /// Holds a message back.
    async fn hold(&self, delay: Duration) {
        sleep(delay).await;
    }
}

impl<F: Fn(Kind, u64) -> Fate + Send + Sync> Faults for F {
    fn fate(&self, call: Call) -> Fate {
        self(call.kind, call.to)
    }
}

pub(super) type Node = Arc<ReplicationManager>;

pub(super) struct Network {
    /// The configuration that all nodes share, apart from `node_id`.
    pub(super) config: ReplicationConfig,
    nodes: Mutex<BTreeMap<u64, Node>>,
    /// How often each node has crashed.
    crashes: Mutex<BTreeMap<u64, u32>>,
    /// The nodes on one side of the partition. All others are on the other side.
    cut_off: Mutex<Vec<u64>>,
    faults: Mutex<Arc<dyn Faults>>,
    history: Mutex<History>,
}

impl Network {
    pub(super) fn without_nodes(config: ReplicationConfig) -> Arc<Self> {
        Arc::new(Self {
            config,
            nodes: Mutex::default(),
            crashes: Mutex::default(),
            cut_off: Mutex::default(),
            faults: Mutex::new(Arc::new(|_, _| Fate::Prompt)),
            history: Mutex::default(),
        })
    }

    /// Creates the nodes without starting them.
    pub(super) async fn new(priorities: &[u32], mode: ReplicationMode) -> Arc<Self> {
        let network = Self::without_nodes(config(1, priorities, mode));
        for id in 1..=priorities.len() as u64 {
            network.create(id).await;
        }
        network
    }

    /// Creates node `id` with an empty log and no vote.
    pub(super) async fn create(self: &Arc<Self>, id: u64) -> Node {
        let client = Arc::new(Client {
            id,
            incarnation: self.incarnation(id),
            network: Arc::downgrade(self),
        });
        let config = ReplicationConfig {
            node_id: NodeId(id),
            ..self.config.clone()
        };
        let node = ReplicationManager::with_client(config, client).await;
        let node = Arc::new(node.expect("the configuration is valid"));
        self.nodes.lock().unwrap().insert(id, node.clone());
        node
    }

    /// Takes node `id` off the network, if it is there, so that it neither sends nor answers.
    pub(super) fn crash(&self, id: u64) -> Option<Node> {
        let node = self.nodes.lock().unwrap().remove(&id)?;
        *self.crashes.lock().unwrap().entry(id).or_default() += 1;
        Some(node)
    }

    /// Returns how often node `id` has crashed, which tells its successive processes apart.
    pub(super) fn incarnation(&self, id: u64) -> u32 {
        self.crashes.lock().unwrap().get(&id).copied().unwrap_or(0)
    }

    /// Replaces node `id` with one that has an empty log and remembers no vote.
    pub(super) async fn restart(self: &Arc<Self>, id: u64) {
        let old = self.crash(id).expect("the node exists");
        old.shutdown().await.expect("`shutdown` should succeed");
        let new = self.create(id).await;
        new.start().await.expect("`start` should succeed");
    }

    /// Starts all nodes, and gives node 1 the time to be elected.
    pub(super) async fn start(priorities: &[u32], mode: ReplicationMode) -> Arc<Self> {
        let network = Self::new(priorities, mode).await;
        for id in 1..=priorities.len() as u64 {
            let node = network.node(id);
            in_time(node.start()).await.expect("`start` should succeed");
        }
        sleep(2 * ELECTION_TIMEOUT).await;
        assert!(
            network.node(1).is_confirmed().await,
            "node 1 should be elected: it has the highest priority, and all nodes answer"
        );
        network
    }

    pub(super) fn node(&self, id: u64) -> Node {
        self.nodes()[&id].clone()
    }

    pub(super) fn nodes(&self) -> BTreeMap<u64, Node> {
        self.nodes.lock().unwrap().clone()
    }

    /// Separates these nodes from the others, and heals any earlier partition.
    pub(super) fn cut_off(&self, ids: &[u64]) {
        *self.cut_off.lock().unwrap() = ids.to_vec();
    }

    /// Lets `fates` decide about each further call, given its kind and its receiver.
    pub(super) fn set_fates(&self, fates: impl Fn(Kind, u64) -> Fate + Send + Sync + 'static) {
        self.set_faults(Arc::new(fates));
    }

    pub(super) fn set_faults(&self, faults: Arc<dyn Faults>) {
        *self.faults.lock().unwrap() = faults;
    }

    pub(super) fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap()
    }

    /// Hands a request to whichever process runs as node `to` now. There is no answer if that node
    /// is down, or crashes meanwhile.
    async fn deliver<T, F: Future<Output = T>>(
        self: Arc<Self>,
        to: u64,
        handle: impl FnOnce(Arc<Self>, Node) -> F,
    ) -> Option<T> {
        let node = self.nodes().remove(&to)?;
        let incarnation = self.incarnation(to);
        let answer = handle(self.clone(), node).await;
        (self.incarnation(to) == incarnation).then_some(answer)
    }
}

/// The client of one process of node `id`.
struct Client {
    id: u64,
    incarnation: u32,
    network: Weak<Network>,
}

impl Client {
    /// A message takes a millisecond. Across a partition it gets no answer, not even an error.
    async fn reach(&self, to: u64) -> Arc<Network> {
        sleep(Duration::from_millis(1)).await;
        if let Some(network) = self.network.upgrade() {
            let cut_off = network.cut_off.lock().unwrap().clone();
            let has_crashed = network.incarnation(self.id) != self.incarnation;
            if !has_crashed && cut_off.contains(&self.id) == cut_off.contains(&to) {
                return network;
            }
        }
        pending().await
    }

    /// Makes a call, in which `handle` hands the request to its receiver.
    async fn call<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &self,
        kind: Kind,
        NodeId(to): NodeId,
        handle: impl FnOnce(Arc<Network>, Node) -> F + Clone + Send + 'static,
    ) -> Reply<T> {
        let from = self.id;
        let call = Call { kind, from, to };
        let network = self.reach(to).await;
        let faults = network.faults.lock().unwrap().clone();
        let delivery = network.clone().deliver(to, handle.clone());
        let fate = faults.fate(call);

        // A late request travels in its own task, so it outlives its call and its sender. So does a
        // nomination, whose election goes on if the caller stops waiting.
        let mut task = None;
        if let Fate::Delayed(delay) | Fate::Duplicated(delay) = fate {
            let faults = faults.clone();
            task = Some(tokio::spawn(async move {
                faults.hold(delay).await;
                network.deliver(to, handle).await
            }));
        }
        let answer = match (fate, task) {
            (Fate::Error, _) => return Err(ReplicationError::NodeUnreachable(NodeId(to))),
            (Fate::Lost, _) => pending().await,
            (Fate::Delayed(_), Some(task)) => task.await,
            _ if kind == Kind::Nomination => tokio::spawn(delivery).await,
            _ => Ok(delivery.await),
        };
        let Some(answer) = answer.expect("a node should not panic while it handles a request")
        else {
            return pending().await;
        };

        match faults.fate_of_answer(call, fate) {
            Fate::AnswerAfter(delay) => faults.hold(delay).await,
            Fate::AnswerLost => pending().await,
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
        let handle = move |network: Arc<Network>, node: Node| async move {
            network.history().leads.insert(lead);
            let reply = node.on_append(request).await;
            for record in node.records_from(Lsn(1)).await {
                let mut history = network.history();
                history.holders.entry(record.data).or_default().insert(to.0);
            }
            reply
        };
        self.call(Kind::Append, to, handle).await
    }

    async fn heartbeat(&self, to: NodeId, request: HeartbeatRequest) -> Reply<HeartbeatReply> {
        let handle = |_, node: Node| async move { node.on_heartbeat(request).await };
        self.call(Kind::Heartbeat, to, handle).await
    }

    async fn ballot(&self, to: NodeId, request: BallotRequest) -> Reply<BallotReply> {
        let own = Vote {
            epoch: request.epoch,
            voter: self.id,
            candidate: self.id,
        };
        let handle = move |network: Arc<Network>, node: Node| async move {
            network.history().votes.insert(own);
            let reply = node.on_ballot(request).await;
            if reply.granted {
                network.history().votes.insert(Vote { voter: to.0, ..own });
            }
            reply
        };
        self.call(Kind::Ballot, to, handle).await
    }

    async fn nominate(&self, to: NodeId) -> Reply<Option<NodeId>> {
        let handle = |_, node: Node| async move { node.on_nominate().await };
        self.call(Kind::Nomination, to, handle).await
    }
}
