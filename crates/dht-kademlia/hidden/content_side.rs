// Included once for each side of the comparison, which is `api` there.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use testbed::{Side, View, lock};

use super::super::run;
use super::{Call, MEMBERS};
use api::{Dht, KademliaMessage, Key, NodeAddr, NodeId};
use world::World;

/// Ten nodes that know each other.
#[derive(Default)]
struct Others {
    /// The nearest one to the data first.
    liars: Vec<u8>,
    stored: BTreeMap<(u8, [u8; 32]), Vec<u8>>,
}

impl Others {
    fn answer(&mut self, to: u8, request: &KademliaMessage) -> Option<KademliaMessage> {
        if !MEMBERS.contains(&to) {
            return None;
        }
        if let Some(rank) = self.liars.iter().position(|liar| *liar == to) {
            return lie(rank, to, request);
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

/// The nearest liar returns other data, the next one names nodes that do not exist, and the last one has lost its data.
fn lie(rank: usize, by: u8, request: &KademliaMessage) -> Option<KademliaMessage> {
    let nodes = (1..4).map(|end| {
        let mut node = addr(by);
        node.id.0[31] = end;
        node
    });
    let nodes: Vec<NodeAddr> = if rank == 1 {
        nodes.collect()
    } else {
        Vec::new()
    };
    Some(match request {
        KademliaMessage::FindValue { .. } if rank == 0 => {
            KademliaMessage::ValueFound { value: vec![9] }
        }
        KademliaMessage::FindValue { .. } => KademliaMessage::ValueNotFound {
            closer_nodes: nodes,
        },
        KademliaMessage::FindNode { .. } => KademliaMessage::NodesFound { nodes },
        KademliaMessage::Store { .. } => KademliaMessage::StoreAck,
        _ => KademliaMessage::Pong,
    })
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
        let (writer, reader) = (dht(1), dht(2));
        Self {
            writer,
            reader,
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
                nearest.truncate(if *liars { 3 } else { 0 });
                lock(&self.others).liars = nearest;
                let fetched = run(self.reader.fetch(&key));
                let rule = "`fetch` must return the data if it was stored, even if three of ten nodes lie. If it was \
                     never stored, `fetch` must fail with `NotFound`. (1.9)";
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
                    "A `Dht` must answer a `Store` with `StoreAck` if the value hashes to the key, and with \
                     `None` otherwise. (1.9)",
                );
                let kept = run(self.writer.fetch(&key));
                view.equal(
                    "fetch() at the node that was asked to store",
                    kept,
                    "A `Dht` must keep the value of a `Store` if it hashes to the key, and must not keep it otherwise. (1.9)",
                );
            }
        }
    }
}
