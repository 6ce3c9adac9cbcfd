//! The tests run the living nodes on loopback ports, and also describe them in `replicas`, as the
//! syllabus's tests do. `guarantees` checks each essential rule on the random histories of `driver`.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpSocket;
use tokio::time::sleep;

pub use self::driver::table::{living, set_states, shows, silent};
use self::network::{Sockets, reserve_ports};
use crate::NodeRole::Replica;
use crate::{Lsn, NodeHealth, NodeId, WalRecord};
use crate::{ReplicationConfig, ReplicationManager, ReplicationMode};

pub(super) mod driver;
pub(super) mod guarantees;
mod network;
pub(super) mod scenarios;
mod version;

pub type Node = Arc<ReplicationManager>;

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
