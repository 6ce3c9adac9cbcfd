//! The tests run the living nodes on loopback ports, and also describe them in `replicas`, as the
//! syllabus's tests do. `guarantees` checks each essential rule on the random histories of `driver`.

use std::time::{Duration, Instant};
use std::{cell::RefCell, collections::BTreeMap, sync::Arc};

use tokio::net::TcpSocket;
use tokio::time::sleep;

use crate::NodeRole::{Primary, Replica};
use crate::{Lsn, NodeConfig, NodeHealth, NodeId, ReplicaState, WalRecord};
use crate::{ReplicationConfig, ReplicationManager, ReplicationMode};

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod scenarios;

pub type Node = Arc<ReplicationManager>;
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
pub fn configure(size: u64, mode: ReplicationMode) -> (ReplicationConfig, Sockets) {
    let (nodes, sockets) = reserve_ports((1..=size).map(|id| (id, 110 - 10 * id as u32)));
    let config = ReplicationConfig {
        node_id: NodeId(1),
        nodes,
        mode,
        heartbeat_interval: HEARTBEAT,
        election_timeout: Duration::from_secs(2),
        max_lag_bytes: 100,
        sync_timeout: 50 * HEARTBEAT,
    };
    (config, sockets)
}

/// Finds a free address for each node, which is given as its id and its priority.
fn reserve_ports(nodes: impl Iterator<Item = (u64, u32)>) -> (Vec<NodeConfig>, Sockets) {
    let mut configs = Vec::new();
    let mut sockets = Sockets::new();
    for (id, priority) in nodes {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_reuseaddr(true).expect("a socket option");
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        configs.push(NodeConfig {
            id: NodeId(id),
            address: socket.local_addr().expect("an address").to_string(),
            priority,
        });
        sockets.insert(id, socket);
    }
    (configs, sockets)
}

pub async fn create_in(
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
