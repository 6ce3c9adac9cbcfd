//! Data that is found by its hash.

// solution
use std::net::{Ipv4Addr, Ipv6Addr};
// end solution
use std::sync::Arc;

use crate::{DhtError, KademliaMessage, KademliaNode, Key, NodeAddr, Transport};
// solution
use crate::NodeId;
// end solution

/// A store for data whose key is its hash.
pub struct Dht {
    // solution
    node: KademliaNode,
    local_addr: NodeAddr,
    // end solution
}

impl Dht {
    /// Creates a node that has a random id and no network.
    pub async fn new(listen_addr: &str) -> Result<Self, DhtError> {
        if !is_multiaddr(listen_addr) {
            return Err(DhtError::Network(format!("no address: {listen_addr}")));
        }
        let id = NodeId::random();
        let addresses = vec![listen_addr.to_owned()];
        Ok(Self {
            node: KademliaNode::new(id),
            local_addr: NodeAddr { id, addresses },
        })
    }

    /// Creates a node that knows no other node yet, with k = 20 and α = 3.
    pub fn with_transport(local_addr: NodeAddr, transport: Arc<dyn Transport>) -> Self {
        Self {
            node: KademliaNode::with_transport(local_addr.id, transport, 20, 3),
            local_addr,
        }
    }

    /// The id and addresses of this node.
    pub fn local_addr(&self) -> &NodeAddr {
        &self.local_addr
    }

    /// The underlying Kademlia node, which callers use to join a network.
    pub fn node(&mut self) -> &mut KademliaNode {
        &mut self.node
    }

    /// Stores data, and returns its key.
    pub async fn store(&mut self, data: &[u8]) -> Result<Key, DhtError> {
        let key = Key::from_bytes(data);
        self.node.put(key, data.to_vec()).await?;
        Ok(key)
    }

    /// Finds the data whose hash is `key`.
    pub async fn fetch(&self, key: &Key) -> Result<Vec<u8>, DhtError> {
        let is_valid = |value: &[u8]| Key::from_bytes(value) == *key;
        let value = self.node.get_valid(key, is_valid).await?;
        value.ok_or(DhtError::NotFound)
    }

    /// Handles a message, and returns the answer.
    pub fn handle_message(
        &mut self,
        from: NodeAddr,
        msg: KademliaMessage,
    ) -> Option<KademliaMessage> {
        match &msg {
            KademliaMessage::Store { key, value } if Key::from_bytes(value) != *key => None,
            _ => self.node.handle_message(from, msg),
        }
    }

    /// The number of known nodes.
    pub fn known_peers(&self) -> usize {
        self.node.routing_table().all_nodes().len()
    }
}

// solution
/// Whether this is an IP address with a TCP port, such as `/ip4/127.0.0.1/tcp/4001`.
fn is_multiaddr(text: &str) -> bool {
    let parts: Vec<&str> = text.split('/').collect();
    let ["", version, address, "tcp", port] = parts[..] else {
        return false;
    };
    let is_address = match version {
        "ip4" => address.parse::<Ipv4Addr>().is_ok(),
        "ip6" => address.parse::<Ipv6Addr>().is_ok(),
        _ => false,
    };
    is_address && port.parse::<u16>().is_ok()
}
// end solution
