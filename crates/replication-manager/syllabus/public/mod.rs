//! A solution may learn about its peers from the network or from `replicas`. So the tests run the
//! living peers on loopback ports, and also describe them in that table.

use std::time::{Duration, Instant};
use std::{cell::RefCell, sync::Arc};

use tokio::net::TcpSocket;
use tokio::time::{sleep, timeout};

use crate::NodeRole::{Primary, Replica};
use crate::{Lsn, NodeConfig, NodeHealth, NodeId, ReplicaState, WalRecord};
use crate::{ReplicationConfig, ReplicationManager, ReplicationMode};

pub(super) mod scenarios;

pub type Node = Arc<ReplicationManager>;

pub const HEARTBEAT: Duration = Duration::from_millis(100);

thread_local! {
    /// Keeps the ports reserved until the test has ended.
    static PORTS: RefCell<Vec<TcpSocket>> = RefCell::default();
}

/// Configures the nodes 1 to `size`, and creates the `alive` ones. A lone node times out sooner.
pub async fn create(size: u64, alive: &[u64], mode: ReplicationMode) -> Vec<Node> {
    let heartbeats_until_timeout = if alive.len() == 1 { 1 } else { 50 };
    let mut config = ReplicationConfig {
        node_id: NodeId(1),
        nodes: Vec::new(),
        mode,
        heartbeat_interval: HEARTBEAT,
        election_timeout: Duration::from_secs(2),
        max_lag_bytes: 100,
        sync_timeout: heartbeats_until_timeout * HEARTBEAT,
    };
    for id in 1..=size {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_reuseaddr(true).expect("a socket option");
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        config.nodes.push(NodeConfig {
            id: NodeId(id),
            address: socket.local_addr().expect("an address").to_string(),
            priority: 110 - 10 * id as u32,
        });
        // Only Linux lets a node listen on its port while the test still holds it.
        if cfg!(target_os = "linux") || !alive.contains(&id) {
            PORTS.with_borrow_mut(|ports| ports.push(socket));
        }
    }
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
        for lsn in 1..=state.applied_lsn.0 {
            let _ = node.apply(record(lsn)).await;
        }
        states.push(state);
    }
    let nodes = start(nodes).await;
    *nodes[0].role.write().await = Replica;
    set_states(&nodes[0], states).await;
    nodes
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

/// Whether the table or the statistics of `node` show `needed` acknowledgements.
pub async fn is_acknowledged(node: &Node, needed: u64) -> bool {
    let holds = |it: &ReplicaState| it.applied_lsn.max(it.received_lsn) > Lsn(0);
    let holders = u64::from(shows(node, 2, holds).await) + u64::from(shows(node, 3, holds).await);
    holders >= needed || node.stats().await.records_acknowledged >= needed
}

/// Whether `node` hears from the node `id`, which does not exist, so that a mock must be answering.
pub async fn uses_a_mock(node: &Node, id: u64) -> bool {
    set_states(node, [silent(id, 0, NodeHealth::Failed)]).await;
    let _ = node.send_heartbeat().await;
    // Many short sleeps give the node's tasks their turns, even if the machine stalls.
    for _ in 0..10 {
        sleep(HEARTBEAT / 4).await;
    }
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
