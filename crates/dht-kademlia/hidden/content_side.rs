// Makes the calls of `content.rs` on one implementation, `api`.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use testbed::{Side, View, lock};

use super::super::run;
use super::{Call, MEMBERS};
use api::{Dht, KademliaMessage, Key, NodeAddr, NodeId};
use world::World;

/// Data that a lying node returns. It hashes to none of the keys that the tests use.
pub const LIE: [u8; 1] = [9];

#[derive(Clone, Copy, PartialEq)]
enum Liar {
    ReturnsWrongData,
    InventsNodes,
    LosesData,
}

/// How the nodes nearest to the data lie, nearest first.
const LIARS: [Liar; 3] = [Liar::ReturnsWrongData, Liar::InventsNodes, Liar::LosesData];

/// Ten nodes that know each other.
#[derive(Default)]
struct Others {
    liars: BTreeMap<u8, Liar>,
    /// The values, by node and key.
    stored: BTreeMap<(u8, [u8; 32]), Vec<u8>>,
}

impl Others {
    fn answer(&mut self, to: u8, request: &KademliaMessage) -> Option<KademliaMessage> {
        if !MEMBERS.contains(&to) {
            return None;
        }
        if let Some(&liar) = self.liars.get(&to) {
            return Some(lie(liar, to, request));
        }

        let nodes = || MEMBERS.into_iter().map(addr).collect();
        Some(match request {
            KademliaMessage::FindNode { .. } => KademliaMessage::NodesFound { nodes: nodes() },
            KademliaMessage::Store { key, value } => {
                self.stored.insert((to, key.0), value.clone());
                KademliaMessage::StoreAck
            }
            KademliaMessage::FindValue { key } => match self.stored.get(&(to, key.0)) {
                Some(value) => KademliaMessage::ValueFound {
                    value: value.clone(),
                },
                None => KademliaMessage::ValueNotFound {
                    closer_nodes: nodes(),
                },
            },
            _ => KademliaMessage::Pong,
        })
    }
}

fn lie(liar: Liar, by: u8, request: &KademliaMessage) -> KademliaMessage {
    let mut nodes = Vec::new();
    if liar == Liar::InventsNodes {
        for last_byte in 1..4 {
            let mut node = addr(by);
            node.id.0[31] = last_byte;
            nodes.push(node);
        }
    }
    match request {
        KademliaMessage::FindValue { .. } if liar == Liar::ReturnsWrongData => {
            KademliaMessage::ValueFound {
                value: LIE.to_vec(),
            }
        }
        KademliaMessage::FindValue { .. } => KademliaMessage::ValueNotFound {
            closer_nodes: nodes,
        },
        KademliaMessage::FindNode { .. } => KademliaMessage::NodesFound { nodes },
        KademliaMessage::Store { .. } => KademliaMessage::StoreAck,
        _ => KademliaMessage::Pong,
    }
}

fn addr(id: u8) -> NodeAddr {
    let mut bytes = [0; 32];
    bytes[0] = id;
    let addresses = vec![format!("/ip4/127.0.0.1/tcp/{id}")];
    let id = NodeId(bytes);
    NodeAddr { id, addresses }
}

/// A node that stores data, and another one that fetches it.
pub struct Network {
    writer: Dht,
    reader: Dht,
    others: Arc<Mutex<Others>>,
}

impl Network {
    pub fn new() -> Self {
        let others = Arc::new(Mutex::new(Others::default()));
        let dht = |id: u8| {
            let others = Arc::clone(&others);
            let world = World::new(move |to, request| lock(&others).answer(to.0[0], request));
            let mut dht = Dht::with_transport(addr(id), Arc::new(world));
            for member in MEMBERS {
                dht.handle_message(addr(member), KademliaMessage::Ping);
            }
            dht
        };
        Self {
            writer: dht(1),
            reader: dht(2),
            others,
        }
    }
}

impl Side<Call> for Network {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Store(data) => {
                let key = run(self.writer.store(&[*data]));
                view.equal(
                    "store()",
                    key,
                    "`store` must return the key of the data, which is its SHA-256 hash. (1.9)",
                );
            }
            Call::Fetch { data, liars } => {
                let key = Key::from_bytes(&[*data]);
                let mut nearest = MEMBERS.to_vec();
                nearest.sort_by_key(|id| id ^ key.0[0]);
                lock(&self.others).liars = if *liars {
                    nearest.into_iter().zip(LIARS).collect()
                } else {
                    BTreeMap::new()
                };

                let fetched = run(self.reader.fetch(&key));
                let rule = "`fetch` must return the data if it was stored, even if three of ten \
                    nodes lie. If it was never stored, `fetch` must fail with `NotFound`. (1.9)";
                view.equal("fetch()", fetched, rule);
            }
            Call::StoreMessage { data, value } => {
                let key = Key::from_bytes(&[*data]);
                let value = vec![*value];
                let answer = self
                    .writer
                    .handle_message(addr(MEMBERS[0]), KademliaMessage::Store { key, value });
                view.equal(
                    "the answer to `Store`",
                    answer,
                    "A `Dht` must answer a `Store` with `StoreAck` if the value hashes to the key, \
                     and with `None` otherwise. (1.9)",
                );
                let kept = run(self.writer.fetch(&key));
                view.equal(
                    "fetch() at the node that was asked to store",
                    kept,
                    "A `Dht` must keep the value of a `Store` if it hashes to the key, and must \
                     not keep it otherwise. (1.9)",
                );
            }
        }
    }
}
