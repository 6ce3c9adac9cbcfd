//! Networks for the tests of `put`, `get` and `republish`. Nodes and keys are identified by their
//! first byte.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use testbed::{check_eq, lock};

use super::peers::{answer_with, first_byte, id, introduce, peer};
use super::run;
use super::world::submission_side::World;
use crate::{KademliaMessage, KademliaNode, Key, NodeAddr};

/// The node under test.
pub(super) const LOCAL: u8 = 0;
/// The other nodes.
pub(super) const MEMBERS: [u8; 9] = [0x11, 0x2F, 0x3C, 0x55, 0x78, 0x9A, 0xB1, 0xD3, 0xEE];
/// How many nodes store a value.
pub(super) const K: usize = 3;
/// The node under test is always among the k nearest to the first two keys, and never to the
/// others.
pub(super) const KEYS: [u8; 5] = [0x01, 0x13, 0xC0, 0xE8, 0xFF];
/// One near and one far key have an empty value, which must not be mistaken for none.
const EMPTY_KEYS: [u8; 2] = [KEYS[1], KEYS[3]];

pub(super) const LONE_NODE_STORES: &str = "A node that knows no other nodes must store a value \
    itself, so that it can find the value again. (1.8)";

pub(super) fn key_of(first: u8) -> Key {
    Key(id(first).0)
}

/// Each key has one value, so that it does not matter which copy is found.
pub(super) fn value_of(key: u8) -> Vec<u8> {
    if EMPTY_KEYS.contains(&key) {
        Vec::new()
    } else {
        vec![key, 1]
    }
}

/// The state of the [`MEMBERS`], each of which knows all others that are up.
#[derive(Default)]
pub(super) struct Others {
    down: Vec<u8>,
    /// These nodes answer everything but a `Store`.
    pub ignoring_stores: Vec<u8>,
    /// The stored copies, as `(node, key)`.
    pub copies: BTreeSet<(u8, u8)>,
}

impl Others {
    fn answer(&mut self, to: u8, request: &KademliaMessage) -> Option<KademliaMessage> {
        if self.down.contains(&to) || !MEMBERS.contains(&to) {
            return None;
        }
        Some(match request {
            KademliaMessage::Ping => KademliaMessage::Pong,
            KademliaMessage::FindNode { target } => {
                let nodes = self.nearest(to, first_byte(*target));
                KademliaMessage::NodesFound { nodes }
            }
            KademliaMessage::Store { .. } if self.ignoring_stores.contains(&to) => return None,
            KademliaMessage::Store { key, value } if *value == value_of(key.0[0]) => {
                self.copies.insert((to, key.0[0]));
                KademliaMessage::StoreAck
            }
            KademliaMessage::FindValue { key } if self.has(to, key.0[0]) => {
                let value = value_of(key.0[0]);
                KademliaMessage::ValueFound { value }
            }
            KademliaMessage::FindValue { key } => {
                let closer_nodes = self.nearest(to, key.0[0]);
                KademliaMessage::ValueNotFound { closer_nodes }
            }
            _ => return None,
        })
    }

    fn has(&self, node: u8, key: u8) -> bool {
        self.copies.contains(&(node, key))
    }

    /// Deletes a value at the `count` nearest nodes that are up.
    pub(super) fn lose_value(&mut self, key: u8, count: usize) {
        for node in self.by_distance(key).take(count) {
            self.copies.remove(&(node, key));
        }
    }

    /// The k nearest nodes that are up, without the one that answers.
    fn nearest(&self, by: u8, target: u8) -> Vec<NodeAddr> {
        let nodes = self.by_distance(target).filter(|id| *id != by);
        nodes.take(K).map(peer).collect()
    }

    /// All nodes that are up, nearest first.
    pub(super) fn by_distance(&self, target: u8) -> impl Iterator<Item = u8> + use<> {
        let mut nodes: Vec<u8> = MEMBERS.to_vec();
        nodes.retain(|id| !self.down.contains(id));
        nodes.sort_by_key(|id| id ^ target);
        nodes.into_iter()
    }
}

/// The node under test and all others.
pub(super) struct Network {
    pub node: KademliaNode,
    pub others: Arc<Mutex<Others>>,
    pub world: World,
}

impl Network {
    pub(super) fn new() -> Self {
        Self::with_alpha(1)
    }

    pub(super) fn with_alpha(alpha: usize) -> Self {
        let others = Arc::new(Mutex::new(Others::default()));
        let world = {
            let others = Arc::clone(&others);
            World::new(move |to, request| lock(&others).answer(first_byte(to), request))
        };
        let mut node = KademliaNode::with_transport(id(LOCAL), Arc::new(world.clone()), K, alpha);
        introduce(&mut node, MEMBERS);
        Self {
            node,
            others,
            world,
        }
    }

    /// Makes these nodes stop answering, and lets all others answer again.
    pub(super) fn silence(&self, nodes: &[u8]) {
        lock(&self.others).down = nodes.to_vec();
    }

    /// Sends a `Store` to the node under test.
    pub(super) fn store_locally(&mut self, key: u8, value: Vec<u8>) {
        let key = key_of(key);
        self.node
            .handle_message(peer(MEMBERS[0]), KademliaMessage::Store { key, value });
    }

    /// The nodes that have a value of this key, the node under test included.
    pub(super) fn holders(&mut self, key: u8) -> BTreeSet<u8> {
        let request = KademliaMessage::FindValue { key: key_of(key) };
        let answer = self.node.handle_message(peer(MEMBERS[0]), request);
        let has_it = matches!(answer, Some(KademliaMessage::ValueFound { .. }));
        let others = lock(&self.others);
        let others = MEMBERS.into_iter().filter(|id| others.has(*id, key));
        others.chain(has_it.then_some(LOCAL)).collect()
    }

    /// Calls `put`, which must succeed.
    pub(super) fn put(&mut self, key: u8) {
        let result = run(self.node.put(key_of(key), value_of(key)));
        let action = testbed::no_progress(format!("`put` of key {key}, while most nodes answer"));
        check_eq(
            &action,
            result,
            Ok(()),
            "`put` must store the value and return `Ok` when enough nodes answer. (1.8)",
        );
    }

    /// The k nearest of all nodes that answer and the local one.
    pub(super) fn owners(&self, key: u8) -> BTreeSet<u8> {
        let mut nodes: Vec<u8> = lock(&self.others).by_distance(key).chain([LOCAL]).collect();
        nodes.sort_by_key(|id| id ^ key);
        nodes.into_iter().take(K).collect()
    }
}

/// Creates node 0, which knows the nodes 1 to `others`. They answer everything, and name no nodes.
pub(super) fn node_among(others: u8, k: usize) -> (KademliaNode, World) {
    let world = World::new(|_, request| Some(answer_with(request, Vec::new())));
    let mut node = KademliaNode::with_transport(id(LOCAL), Arc::new(world.clone()), k, 3);
    introduce(&mut node, 1..=others);
    (node, world)
}

/// The key and value with this number in [`store_many`]. Value 0 is empty, and value 1 is very
/// long.
pub(super) fn entry(number: usize) -> (Key, Vec<u8>) {
    let mut key = key_of(1);
    key.0[24..].copy_from_slice(&(number as u64).to_be_bytes());
    let length = if number == 1 { 2_000_000 } else { number };
    (key, vec![7; length])
}

/// Sends a node `count` different values to store.
pub(super) fn store_many(node: &mut KademliaNode, count: usize) {
    for (key, value) in (0..count).map(entry) {
        node.handle_message(peer(1), KademliaMessage::Store { key, value });
    }
}

/// The nodes that were sent a `Store` with a value of this length.
pub(super) fn store_receivers(world: &World, length: usize) -> BTreeSet<u8> {
    let mut receivers = BTreeSet::new();
    for request in world.requests() {
        if let KademliaMessage::Store { value, .. } = request.message
            && value.len() == length
        {
            receivers.insert(first_byte(request.to));
        }
    }
    receivers
}
