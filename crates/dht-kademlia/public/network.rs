//! A network in memory, for your own tests too.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use crate::{KademliaMessage, KademliaNode, NodeAddr, NodeId, Reply, Transport};

/// All nodes that can be reached. Remove one, and it no longer answers.
pub type Nodes = Arc<Mutex<HashMap<NodeId, KademliaNode>>>;

/// The connection of one node to all others.
struct Connection {
    from: NodeAddr,
    nodes: Nodes,
    sent: AtomicUsize,
}

impl Transport for Connection {
    fn call(&self, to: &NodeAddr, request: KademliaMessage) -> Reply {
        let sent = self.sent.fetch_add(1, Ordering::Relaxed);
        assert!(
            sent < 100_000,
            "one node has sent 100,000 requests: does a lookup ask the same nodes again and again?"
        );

        let from = self.from.clone();
        let to = to.id;
        let nodes = Arc::clone(&self.nodes);
        Box::pin(async move {
            let answer = nodes
                .lock()
                .unwrap()
                .get_mut(&to)?
                .handle_message(from, request);
            tokio::task::yield_now().await;
            answer
        })
    }
}

/// A node whose id begins with this byte.
pub fn addr(first: u8) -> NodeAddr {
    let mut id = [0; 32];
    id[0] = first;
    NodeAddr {
        id: NodeId(id),
        addresses: vec![format!("/ip4/127.0.0.1/tcp/{first}")],
    }
}

/// A node that can reach these nodes, with k = 3. Insert it into `nodes`, and they can reach it
/// too.
pub fn node(first: u8, nodes: &Nodes) -> KademliaNode {
    KademliaNode::with_transport(addr(first).id, connection(first, nodes), 3, 3)
}

/// The transport by which the node `first` reaches these nodes.
pub fn connection(first: u8, nodes: &Nodes) -> Arc<dyn Transport> {
    Arc::new(Connection {
        from: addr(first),
        nodes: Arc::clone(nodes),
        sent: AtomicUsize::new(0),
    })
}

/// Lets each of the `others` ping a node, so that the node learns of them.
pub fn introduce(node: &mut KademliaNode, others: &[u8]) {
    for &other in others {
        node.handle_message(addr(other), KademliaMessage::Ping);
    }
}

/// Nodes that know only the nodes listed beside them. It needs no `bootstrap`.
pub fn wired(tables: &[(u8, &[u8])]) -> Nodes {
    let nodes = Nodes::default();
    for &(id, known) in tables {
        let mut node = node(id, &nodes);
        introduce(&mut node, known);
        nodes.lock().unwrap().insert(addr(id).id, node);
    }
    nodes
}

/// The first byte of the id of each node.
pub fn first_bytes(nodes: &[NodeAddr]) -> Vec<u8> {
    nodes.iter().map(|node| node.id.0[0]).collect()
}

/// Nodes that joined one by one, each by way of the first one.
pub async fn network(ids: impl IntoIterator<Item = u8>) -> Nodes {
    let nodes = Nodes::default();
    let mut first = None;
    for id in ids {
        let mut node = node(id, &nodes);
        match first {
            Some(first) => node
                .bootstrap(addr(first))
                .await
                .expect("`bootstrap` should succeed: the first node answers"),
            None => first = Some(id),
        }
        nodes.lock().unwrap().insert(addr(id).id, node);
    }
    nodes
}
