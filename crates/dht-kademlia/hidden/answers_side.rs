// Makes the calls of `answers.rs` on one implementation, `api`.

use std::sync::Arc;

use testbed::{Side, View};

use super::{Call, IDS, Message};
use api::{KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};

pub struct Node(KademliaNode);

fn id(sender: usize) -> [u8; 32] {
    let mut id = [0; 32];
    (id[0], id[31]) = IDS[sender];
    id
}

fn node(sender: usize) -> NodeAddr {
    let addresses = vec![format!("port {sender}")];
    NodeAddr {
        id: NodeId(id(sender)),
        addresses,
    }
}

impl Default for Node {
    fn default() -> Self {
        let transport = Arc::new(world::World::new(|_, _| None));
        Self(KademliaNode::with_transport(
            NodeId([0; 32]),
            transport,
            3,
            3,
        ))
    }
}

/// Formats nodes with their addresses. They are sorted, because the handout leaves their order
/// open.
fn nodes_text(nodes: &[NodeAddr]) -> String {
    let text = |node: &NodeAddr| {
        let (first, last) = (node.id.0[0], node.id.0[31]);
        format!("{first:02x}…{last:02x} at {}", node.addresses.concat())
    };
    let mut nodes: Vec<String> = nodes.iter().map(text).collect();
    nodes.sort();
    format!("[{}]", nodes.join(", "))
}

pub fn answer_text(answer: Option<KademliaMessage>) -> String {
    match answer {
        Some(KademliaMessage::NodesFound { nodes }) => {
            format!("NodesFound with {}", nodes_text(&nodes))
        }
        Some(KademliaMessage::ValueNotFound { closer_nodes }) => {
            format!("ValueNotFound with {}", nodes_text(&closer_nodes))
        }
        Some(other) => format!("{other:?}"),
        None => "None".to_owned(),
    }
}

/// One answer of each kind.
pub fn stray_answers() -> [KademliaMessage; 5] {
    [
        KademliaMessage::Pong,
        KademliaMessage::StoreAck,
        KademliaMessage::NodesFound {
            nodes: vec![node(0)],
        },
        KademliaMessage::ValueNotFound {
            closer_nodes: vec![node(1)],
        },
        KademliaMessage::ValueFound { value: vec![9] },
    ]
}

fn to_api(message: Message) -> KademliaMessage {
    match message {
        Message::Ping => KademliaMessage::Ping,
        Message::FindNode { target } => KademliaMessage::FindNode {
            target: NodeId(id(target)),
        },
        Message::Store { key, value } => KademliaMessage::Store {
            key: Key(id(key)),
            value: value.to_vec(),
        },
        Message::FindValue { key } => KademliaMessage::FindValue { key: Key(id(key)) },
        Message::StrayAnswer(index) => stray_answers()[index].clone(),
    }
}

fn rule_for(message: Message) -> &'static str {
    match message {
        Message::Ping => "A node must answer a `Ping` with a `Pong`. (1.5)",
        Message::FindNode { .. } => {
            "A node must answer `FindNode` with the k nodes in its table that are nearest to the \
             target, not counting the node that asks. (1.5)"
        }
        Message::Store { .. } => "A node must answer a `Store` with a `StoreAck`. (1.5)",
        Message::FindValue { .. } => {
            "A node must answer `FindValue` with the value last stored under the key. A node \
             without a value must answer with the k nodes in its table that are nearest to the \
             key, leaving out the sender. (1.5)"
        }
        Message::StrayAnswer(_) => {
            "`handle_message` must return `None` for a message that is itself an answer. (1.5)"
        }
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let mut sender = node(call.from);
        sender.addresses = call
            .port
            .iter()
            .map(|port| format!("port {port}"))
            .collect();
        let answer = self.0.handle_message(sender, to_api(call.message));

        view.text(
            "the answer of node 00…00 with k = 3",
            answer_text(answer),
            rule_for(call.message),
        );
        view.text(
            "all_nodes() of its table",
            nodes_text(&self.0.routing_table().all_nodes()),
            "The sender of every message must be added to the table, with the addresses from that \
             message. A node that is only mentioned in a message must not be added. (1.5)",
        );
    }
}
