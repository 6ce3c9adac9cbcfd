//! Connects the managers through loopback ports.

use std::collections::BTreeMap;

use tokio::net::TcpSocket;

use crate::{NodeConfig, NodeId, ReplicationConfig, ReplicationManager};
use std::sync::Arc;

pub type Sockets = BTreeMap<u64, TcpSocket>;

/// Finds a free address for each node, which is given as its id and its priority.
pub fn reserve_ports(nodes: impl Iterator<Item = (u64, u32)>) -> (Vec<NodeConfig>, Sockets) {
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

/// The network of one history. The driver cannot read the managers' messages, so it learns what
/// has happened from the managers themselves.
pub struct Network {
    sockets: Sockets,
}

impl Network {
    pub fn new(nodes: &[(u64, u32)]) -> (Vec<NodeConfig>, Self) {
        let (configs, sockets) = reserve_ports(nodes.iter().copied());
        (configs, Self { sockets })
    }

    /// Creates a manager that belongs to the current runtime.
    pub async fn create(&mut self, config: ReplicationConfig) -> Arc<ReplicationManager> {
        // Only Linux lets a node listen on its port while the test still holds it.
        if !cfg!(target_os = "linux") {
            self.sockets.remove(&config.node_id.0);
        }
        let manager = ReplicationManager::new(config).await;
        Arc::new(manager.expect("`new` must accept this cluster"))
    }

    /// Whether messages are known to have moved since the last call.
    pub fn take_activity(&self) -> bool {
        false
    }

    /// Returns the LSN that the node `id` has acknowledged, according to the table of the `primary`.
    pub fn acknowledged(&self, primary: &ReplicationManager, id: NodeId) -> Option<u64> {
        let table = primary.replicas.try_read().ok()?;
        let state = table.get(&id)?;
        // A manager may keep only one of the two LSNs up to date.
        if table.values().any(|it| it.applied_lsn.0 > 0) {
            Some(state.applied_lsn.0)
        } else {
            Some(state.received_lsn.0)
        }
    }

    /// Returns a number that grows whenever the `manager` of a node stands for election.
    pub async fn elections(&self, _: NodeId, manager: &ReplicationManager) -> u64 {
        manager.stats().await.elections
    }

    /// Tells what is known about the latest messages.
    pub fn describe(&self) -> String {
        "\n  The acknowledgements are those in the primary's `replicas`.".to_owned()
    }
}
