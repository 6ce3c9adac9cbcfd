//! Criterion "buckets": which nodes stay, and which must wait.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, subsequence, vec};
use testbed::{Difference, MANY, check_eq, lock};

use super::world::submission_side::World;
use super::{bytes, reference, run, run_if_finished};
use crate::{KBucket, KademliaMessage, KademliaNode, NodeAddr, NodeId};

#[derive(Clone)]
enum Call {
    /// A new bucket of this size.
    New(usize),
    Add {
        id: u8,
        /// The node has an address for each port below this one.
        port: u8,
    },
    ReplaceOldest,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::New(k) => write!(f, "bucket = KBucket::new({k})"),
            Self::Add { id, port } => write!(f, "add(node {id} with {port} addresses)"),
            Self::ReplaceOldest => write!(f, "replace_oldest()"),
        }
    }
}

testbed::sides!("buckets_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        1 => (0..4_usize).prop_map(Call::New),
        20 => (0..8_u8, 0..3_u8).prop_map(|(id, port)| Call::Add { id, port }),
        5 => Just(Call::ReplaceOldest),
    ];
    vec(call, 1..30)
}

#[test]
fn buckets_agree_with_the_reference_and_k_newcomers_wait() {
    testbed::compare_sides!("buckets", 190, calls, Bucket::default());
    only_the_last_k_newcomers_wait();
}

fn only_the_last_k_newcomers_wait() {
    let mut bucket = KBucket::new(70);
    (0..200).for_each(|number| bucket.add(node(0, number)));
    (0..75).for_each(|_| bucket.replace_oldest());

    let actual: Vec<u8> = bucket
        .nodes()
        .iter()
        .map(|node| number_of(node.id))
        .collect();
    let expected: Vec<u8> = (130..200).rev().collect();
    testbed::check_items(
        "`nodes` with k = 70, after `add` of nodes 0 to 199 and 75 calls of `replace_oldest`",
        &actual,
        &expected,
        "Of the nodes that did not fit into a full bucket, only the last k wait for a place. \
         `replace_oldest` replaces the bucket's oldest node with the newest waiting node. (1.4)",
    );
}

#[test]
fn no_newcomer_takes_the_place_of_another_node() {
    testbed::compare_bounds!("places", 190, calls, Places::default());
}

/// A node in this bucket of the node with id 0. Its number is the last byte of its id.
fn node(bucket: usize, number: u8) -> NodeAddr {
    let mut id = bytes(&[bucket]);
    id[31] = number;
    let addresses = Vec::new();
    let id = NodeId(id);
    NodeAddr { id, addresses }
}

fn number_of(id: NodeId) -> u8 {
    id.0[31]
}

/// The numbers of the nodes in the routing table.
fn known(local: &KademliaNode) -> BTreeSet<u8> {
    let nodes = local.routing_table().all_nodes();
    nodes.iter().map(|node| number_of(node.id)).collect()
}

/// A node with k = 3 whose bucket 0 holds the nodes 1, 2 and 3, and which has also heard from 4 to
/// 9. The nodes in `down` do not answer.
fn node_with_full_bucket(down: &'static [u8]) -> (KademliaNode, World) {
    let world = World::new(move |to, _| {
        let is_up = !down.contains(&number_of(to));
        is_up.then_some(KademliaMessage::Pong)
    });
    let transport = Arc::new(world.clone());
    let mut local = KademliaNode::with_transport(NodeId([0; 32]), transport, 3, 3);
    for number in 1..10 {
        local.handle_message(node(0, number), KademliaMessage::Ping);
    }
    (local, world)
}

#[derive(Debug, Clone)]
enum Event {
    PingFrom(u8),
    PongFrom(u8),
    /// Of the `failed` nodes, the even ones are silent and the odd ones answer with `StoreAck`.
    CheckOldest {
        failed: Vec<u8>,
    },
}

/// Node `n` belongs to the bucket `BUCKETS[n % 3]`.
const BUCKETS: [usize; 3] = [0, 1, 240];

fn events() -> BoxedStrategy<Vec<Event>> {
    let event = prop_oneof![
        8 => (0..15_u8).prop_map(Event::PingFrom),
        3 => (0..15_u8).prop_map(Event::PongFrom),
        3 => subsequence(Vec::from_iter(0..15_u8), 0..15)
            .prop_map(|failed| Event::CheckOldest { failed }),
    ];
    vec(event, 1..45)
}

/// A node with k = 2, and a model of its buckets.
struct Table {
    local: KademliaNode,
    model: [reference::KBucket; BUCKETS.len()],
    /// The nodes that currently fail a ping.
    down: Arc<Mutex<Vec<u8>>>,
}

impl Table {
    fn new() -> Self {
        let down = Arc::new(Mutex::new(Vec::new()));
        let script = Arc::clone(&down);
        let world = World::new(move |to, request| match request {
            KademliaMessage::Ping if !lock(&script).contains(&number_of(to)) => {
                Some(KademliaMessage::Pong)
            }
            KademliaMessage::Ping if number_of(to) % 2 == 1 => Some(KademliaMessage::StoreAck),
            _ => None,
        });
        Self {
            local: KademliaNode::with_transport(NodeId([0; 32]), Arc::new(world), 2, 1),
            model: BUCKETS.map(|_| reference::KBucket::new(2)),
            down,
        }
    }

    fn receive(&mut self, from: u8, message: KademliaMessage) {
        let index = usize::from(from) % BUCKETS.len();
        let sender = node(BUCKETS[index], from);
        self.model[index].add(reference::NodeAddr {
            id: reference::NodeId(sender.id.0),
            addresses: Vec::new(),
        });
        self.local.handle_message(sender, message);
    }

    fn check_oldest(&mut self, failed: &[u8]) {
        *lock(&self.down) = failed.to_vec();
        run_if_finished(self.local.check_oldest());
        for bucket in &mut self.model {
            match bucket.oldest().cloned() {
                Some(oldest) if !failed.contains(&oldest.id.0[31]) => bucket.add(oldest),
                _ => bucket.replace_oldest(),
            }
        }
    }

    fn expected_nodes(&self) -> BTreeSet<u8> {
        let nodes = self.model.iter().flat_map(reference::KBucket::nodes);
        nodes.map(|node| node.id.0[31]).collect()
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Demand {
    /// The essential rule: a node that answers keeps its place.
    NoneDisplaced,
    /// The table has exactly the nodes of the model.
    SameAsModel,
}

fn check_places(events: &[Event], demand: Demand) -> Result<(), Difference> {
    let mut table = Table::new();
    for (after, event) in (1..).zip(events) {
        let mut must_stay = known(&table.local);
        match event {
            Event::PingFrom(number) => table.receive(*number, KademliaMessage::Ping),
            Event::PongFrom(number) => table.receive(*number, KademliaMessage::Pong),
            Event::CheckOldest { failed } => {
                table.check_oldest(failed);
                must_stay.retain(|number| !failed.contains(number));
            }
        }

        let found = known(&table.local);
        let exact = table.expected_nodes();
        let expected = if !must_stay.is_subset(&found) {
            format!("at least {must_stay:?}, because a node that answers must never be displaced")
        } else if demand == Demand::SameAsModel && found != exact {
            format!(
                "{exact:?}, because in each bucket, the newest newcomer must replace the oldest \
                 node if that node does not answer a ping"
            )
        } else {
            continue;
        };
        let message = format!(
            "with k = 2, and nodes 0, 1, 2, 3, … placed in the buckets {BUCKETS:?} in turn (a \
             failed node is silent if its number is even, and answers with `StoreAck` if it is \
             odd), the table has {found:?}, expected {expected} (1.4)"
        );
        return Err(Difference { after, message });
    }
    Ok(())
}

#[test]
fn nodes_that_answer_keep_their_places() {
    a_flood_of_new_ids_displaces_no_node();
    testbed::compare("kept places", 45, events, |events| {
        check_places(events, Demand::NoneDisplaced)
    });
}

fn a_flood_of_new_ids_displaces_no_node() {
    let (mut local, _) = node_with_full_bucket(&[]);
    for number in 0..MANY {
        let mut attacker = node(0, 99);
        attacker.id.0[1..9].copy_from_slice(&(number as u64).to_be_bytes());
        local.handle_message(attacker, KademliaMessage::Ping);
    }
    for _ in 0..300 {
        run_if_finished(local.check_oldest());
    }
    check_eq(
        "the table with k = 3 after nodes 1 to 9 and 4,200 more, all in one bucket and all \
         answering, each sent a message, and `check_oldest` was called 300 times",
        known(&local),
        BTreeSet::from([1, 2, 3]),
        "A node that answers must keep its place in the bucket, however many newcomers are \
         waiting. (1.4)",
    );
}

#[test]
fn a_node_that_does_not_answer_makes_room() {
    testbed::compare("freed places", 45, events, |events| {
        check_places(events, Demand::SameAsModel)
    });
    nodes_are_pinged_oldest_first();
}

fn nodes_are_pinged_oldest_first() {
    let (mut local, world) = node_with_full_bucket(&[1, 3]);
    (0..3).for_each(|_| run(local.check_oldest()));
    let mut pings: Vec<u8> = world
        .requests()
        .iter()
        .map(|request| number_of(request.to))
        .collect();
    // A silent node may be pinged again.
    pings.dedup();
    check_eq(
        "the nodes that three calls of `check_oldest` pinged, in a bucket that had nodes 1, 2 and \
         3",
        pings,
        vec![1, 2, 3],
        "`check_oldest` must ping only the oldest node of a bucket. A node that answers the ping \
         becomes the bucket's newest node. (1.4)",
    );
}

#[test]
fn the_oldest_node_is_pinged_only_if_a_newcomer_waits() {
    let (mut local, world) = node_with_full_bucket(&[]);
    let transport = Arc::new(world.clone());
    let mut with_room = KademliaNode::with_transport(NodeId([0; 32]), transport, 20, 3);
    with_room.handle_message(node(0, 1), KademliaMessage::Ping);
    run(with_room.check_oldest());
    check_eq(
        "the number of pings in `check_oldest`, while the only bucket has room",
        world.requests().len(),
        0,
        "`check_oldest` must ping a bucket's oldest node only if a newcomer is waiting for a place \
         in that bucket. (1.4)",
    );

    run(local.check_oldest());
    let count = world.requests().len();
    check_eq(
        "the number of pings in `check_oldest`, after nine nodes of one bucket with k = 3 sent a \
         message",
        count,
        1,
        "`check_oldest` must send one ping, to the oldest node, for each bucket in which newcomers \
         are waiting. (1.4)",
    );
}
