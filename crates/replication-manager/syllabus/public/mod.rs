//! A solution may learn about its peers from the network or from `replicas`. So the tests run the
//! living peers on loopback ports, and also describe them in that table.

use std::time::{Duration, Instant};
use std::{cell::RefCell, collections::BTreeMap, sync::Arc};

use tokio::net::TcpSocket;
use tokio::task::LocalSet;
use tokio::time::{sleep, timeout};

use crate::NodeRole::{Primary, Replica};
use crate::{Lsn, NodeConfig, NodeHealth, NodeId, ReplicaState, WalRecord};
use crate::{ReplicationConfig, ReplicationError, ReplicationManager, ReplicationMode};

pub(super) mod guarantees;
pub(super) mod network;
pub(super) mod scenarios;

pub type Node = Arc<ReplicationManager>;
/// Whether a call found a new primary, and what it returned.
pub type Attempt = (bool, Result<NodeId, ReplicationError>);
type Sockets = BTreeMap<u64, TcpSocket>;

pub const HEARTBEAT: Duration = Duration::from_millis(100);

thread_local! {
    /// Keeps the ports reserved until the test has ended.
    static PORTS: RefCell<Vec<TcpSocket>> = RefCell::default();
}

/// Configures the nodes 1 to `size`, and creates the `alive` ones. A lone node times out sooner.
pub async fn create(size: u64, alive: &[u64], mode: ReplicationMode) -> Vec<Node> {
    let (mut config, sockets) = configure(size, mode);
    if alive.len() == 1 {
        config.sync_timeout = HEARTBEAT;
    }
    create_in(config, sockets, alive).await
}

/// Configures the nodes 1 to `size`, and returns the sockets that reserve their ports.
fn configure(size: u64, mode: ReplicationMode) -> (ReplicationConfig, Sockets) {
    let mut config = ReplicationConfig {
        node_id: NodeId(1),
        nodes: Vec::new(),
        mode,
        heartbeat_interval: HEARTBEAT,
        election_timeout: Duration::from_secs(2),
        max_lag_bytes: 100,
        sync_timeout: 50 * HEARTBEAT,
    };
    let mut sockets = Sockets::new();
    for id in 1..=size {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_reuseaddr(true).expect("a socket option");
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        config.nodes.push(NodeConfig {
            id: NodeId(id),
            address: socket.local_addr().expect("an address").to_string(),
            priority: 110 - 10 * id as u32,
        });
        sockets.insert(id, socket);
    }
    (config, sockets)
}

async fn create_in(
    mut config: ReplicationConfig,
    mut sockets: Sockets,
    alive: &[u64],
) -> Vec<Node> {
    // Only Linux lets a node listen on its port while the test still holds it.
    sockets.retain(|id, _| cfg!(target_os = "linux") || !alive.contains(id));
    PORTS.with_borrow_mut(|ports| ports.extend(sockets.into_values()));

    let mut nodes = Vec::new();
    for &id in alive {
        config.node_id = NodeId(id);
        let node = ReplicationManager::new(config.clone()).await;
        nodes.push(Arc::new(node.expect("`new` must accept this cluster")));
    }
    nodes
}

/// Creates one node of three.
pub async fn alone(id: u64, mode: ReplicationMode) -> Node {
    create(3, &[id], mode).await.remove(0)
}

/// Starts each node in its own task, because `start` need not return.
pub async fn start(nodes: Vec<Node>) -> Vec<Node> {
    for node in nodes.iter().rev() {
        let node = node.clone();
        tokio::spawn(async move { node.start().await });
    }
    sleep(HEARTBEAT / 10).await;
    nodes
}

/// Silences a node. `shutdown` is not graded, so it may fail, panic or hang.
pub async fn stop(node: Node) {
    let tasks = LocalSet::new();
    tasks.spawn_local(async move {
        let _ = node.demote().await;
        let _ = node.shutdown().await;
    });
    let _ = timeout(10 * HEARTBEAT, tasks).await;
}

/// Starts the survivors of node 1, and describes them to node 2, which comes first. The node that
/// is `ahead` holds 200 records, and the others hold none.
pub async fn after_crash(size: u64, alive: &[u64], ahead: Option<u64>) -> Vec<Node> {
    let nodes = create(size, alive, ReplicationMode::Asynchronous).await;
    let last = if ahead.is_some() { 200 } else { 0 };
    let mut states = vec![silent(1, last, NodeHealth::Unreachable)];
    for (&id, node) in alive.iter().zip(&nodes).skip(1) {
        let mut state = living(id, if ahead == Some(id) { last } else { 0 });
        state.lag_bytes = 3 * (last - state.applied_lsn.0);
        apply_up_to(node, state.applied_lsn.0).await;
        states.push(state);
    }
    let nodes = start(nodes).await;
    *nodes[0].role.write().await = Replica;
    set_states(&nodes[0], states).await;
    nodes
}

/// Gives the nodes 2 and 3 of three the same `records`, and repeats `attempt` on node 2 until it
/// finds a successor for node 1.
async fn replace_primary(records: u64, attempt: impl AsyncFn(&Node) -> Attempt) -> Attempt {
    let try_with = async |survivors: Vec<Node>| {
        for node in &survivors {
            apply_up_to(node, records).await;
        }
        let dead = silent(1, records, NodeHealth::Unreachable);
        set_states(&survivors[0], [dead, living(3, records)]).await;
        retry(async || attempt(&survivors[0]).await).await
    };
    if let (true, result) = try_with(after_crash(3, &[2, 3], None).await).await {
        return (true, result);
    }

    // A cautious voter supports a candidate with records only after it has followed a primary.
    let mut nodes = start(create(3, &[1, 2, 3], ReplicationMode::Asynchronous).await).await;
    idle(5).await;
    stop(nodes.remove(0)).await;
    try_with(nodes).await
}

/// Calls `start_election` on node 2, after node 1 has died and left `records` on both replicas.
pub async fn elect(records: u64) -> Attempt {
    replace_primary(records, async |node| match node.start_election().await {
        Ok(winner) => (matches!(winner, NodeId(2 | 3)), Ok(winner)),
        error => (node.is_primary().await, error),
    })
    .await
}

/// Like [`elect`], but calls `auto_failover`, after which node 2 must lead unless it names node 3.
pub async fn fail_over(records: u64) -> Attempt {
    replace_primary(records, async |node| match node.auto_failover().await {
        Ok(NodeId(3)) => (true, Ok(NodeId(3))),
        result => (node.is_primary().await, result),
    })
    .await
}

/// Repeats `probe` until its verdict is true, for up to three election timeouts. Returns the last
/// verdict, and what the probe saw.
pub async fn retry<T>(probe: impl AsyncFn() -> (bool, T)) -> (bool, T) {
    for _ in 0..60 {
        if let (true, actual) = probe().await {
            return (true, actual);
        }
        sleep(HEARTBEAT).await;
    }
    probe().await
}

/// Waits for `heartbeats` intervals. Many short sleeps give the nodes' tasks their turns, even if
/// the machine stalls.
pub async fn idle(heartbeats: u32) {
    for _ in 0..5 * heartbeats {
        sleep(HEARTBEAT / 5).await;
    }
}

pub async fn apply_up_to(node: &Node, last: u64) {
    for lsn in 1..=last {
        let _ = node.apply(record(lsn)).await;
    }
}

pub fn record(lsn: u64) -> WalRecord {
    WalRecord {
        lsn: Lsn(lsn),
        data: vec![1, 2, 3],
        timestamp: 1000,
    }
}

pub fn living(id: u64, lsn: u64) -> ReplicaState {
    ReplicaState {
        node_id: NodeId(id),
        role: if id == 1 { Primary } else { Replica },
        health: NodeHealth::Healthy,
        applied_lsn: Lsn(lsn),
        received_lsn: Lsn(lsn),
        lag_bytes: 0,
        lag_time: Duration::ZERO,
        last_heartbeat: Instant::now(),
    }
}

pub fn silent(id: u64, lsn: u64, health: NodeHealth) -> ReplicaState {
    let mut state = living(id, lsn);
    state.health = health;
    state.last_heartbeat -= Duration::from_secs(30);
    state
}

pub async fn set_states(node: &Node, states: impl IntoIterator<Item = ReplicaState>) {
    let entries = states.into_iter().map(|state| (state.node_id, state));
    node.replicas.write().await.extend(entries);
}

/// Whether the table of `node` has an entry for `id` that meets the `condition`.
pub async fn shows(node: &Node, id: u64, condition: impl Fn(&ReplicaState) -> bool) -> bool {
    let table = node.replicas.read().await;
    table.get(&NodeId(id)).is_some_and(condition)
}

/// Whether the table of `node` shows that the replica `id` has acknowledged the record at `lsn`.
pub async fn holds(node: &Node, id: u64, lsn: u64) -> bool {
    shows(node, id, |it| {
        it.applied_lsn.max(it.received_lsn) >= Lsn(lsn)
    })
    .await
}

/// Whether the table or the statistics of `node` show `needed` acknowledgements.
pub async fn is_acknowledged(node: &Node, needed: u64) -> bool {
    let holders = u64::from(holds(node, 2, 1).await) + u64::from(holds(node, 3, 1).await);
    holders >= needed || node.stats().await.records_acknowledged >= needed
}

/// Whether `node` hears from the node `id`, which does not exist, so that a mock must be answering.
pub async fn uses_a_mock(node: &Node, id: u64) -> bool {
    set_states(node, [silent(id, 0, NodeHealth::Failed)]).await;
    let _ = node.send_heartbeat().await;
    idle(3).await;
    shows(node, id, |it| it.last_heartbeat.elapsed().as_secs() < 30).await
}

/// Whether a mock may have cast votes for `node`. One that answers no heartbeats still gives itself
/// away if nodes that do not exist acknowledge a record.
pub async fn has_mock_voters(node: &Node) -> bool {
    let lone = &start(create(3, &[1], ReplicationMode::Synchronous).await).await[0];
    set_states(lone, [2, 3].map(|id| silent(id, 0, NodeHealth::Failed))).await;
    let _ = timeout(10 * HEARTBEAT, lone.replicate_sync(record(1))).await;
    uses_a_mock(node, 1).await || is_acknowledged(lone, 2).await
}
