//! Builds the ids, addresses and answers of the nodes around the one under test.

use crate::{KademliaMessage, KademliaNode, NodeAddr, NodeId};

/// The id that begins with this byte, and is otherwise zero.
pub(super) fn id(first: u8) -> NodeId {
    let mut id = [0; 32];
    id[0] = first;
    NodeId(id)
}

pub(super) fn first_byte(id: NodeId) -> u8 {
    id.0[0]
}

/// The id that begins with these 64 bits, and is otherwise zero.
pub(super) fn id_with_prefix(prefix: u64) -> NodeId {
    let mut id = [0; 32];
    id[..8].copy_from_slice(&prefix.to_be_bytes());
    NodeId(id)
}

/// The first 64 bits of an id.
pub(super) fn prefix_of(id: &NodeId) -> u64 {
    u64::from_be_bytes(std::array::from_fn(|byte| id.0[byte]))
}

/// Gives an id an address. All nodes share it, because a `World` delivers by id.
pub(super) fn contact(id: NodeId) -> NodeAddr {
    let addresses = vec!["/ip4/127.0.0.1/tcp/4001".to_owned()];
    NodeAddr { id, addresses }
}

/// The node whose id begins with this byte.
pub(super) fn peer(first: u8) -> NodeAddr {
    contact(id(first))
}

/// Lets each of the `peers` ping a node, so that the node learns of them.
pub(super) fn introduce(node: &mut KademliaNode, peers: impl IntoIterator<Item = u8>) {
    for first in peers {
        node.handle_message(peer(first), KademliaMessage::Ping);
    }
}

/// Answers a request as a node that has no values and knows these `nodes`.
pub(super) fn answer_with(request: &KademliaMessage, nodes: Vec<NodeAddr>) -> KademliaMessage {
    match request {
        KademliaMessage::FindNode { .. } => KademliaMessage::NodesFound { nodes },
        KademliaMessage::FindValue { .. } => KademliaMessage::ValueNotFound {
            closer_nodes: nodes,
        },
        KademliaMessage::Store { .. } => KademliaMessage::StoreAck,
        _ => KademliaMessage::Pong,
    }
}
