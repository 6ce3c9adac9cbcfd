//! Criterion "values": where values are stored, and how they are found.

use tokio::time::Instant;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, subsequence, vec};
use testbed::{Difference, MANY, check, check_eq, lock};

use super::lookups::answer_with;
use super::run;
use super::world::submission_side::{Request, World};
use crate::{Dht, DhtError, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};

/// The other nodes, by the first byte of their ids.
const MEMBERS: [u8; 9] = [0x11, 0x2F, 0x3C, 0x55, 0x78, 0x9A, 0xB1, 0xD3, 0xEE];
/// The node under test.
const LOCAL: u8 = 0;
/// How many nodes store a value.
const K: usize = 3;
/// Keys by the first byte. The node under test is always one of the k nearest to the first two, and never to the others.
const KEYS: [u8; 5] = [0x01, 0x13, 0xC0, 0xE8, 0xFF];

#[derive(Clone)]
enum Call {
    Put(u8),
    Get(u8),
    /// From now on, only these nodes do not answer.
    Down(Vec<u8>),
    /// The nearest nodes to the key, so many, lose its value.
    Lost {
        key: u8,
        nodes: usize,
    },
    /// Another node stores a value at the node under test.
    StoreHere(u8),
    Republish,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(key) => write!(f, "put(key {key})"),
            Self::Get(key) => write!(f, "get(key {key})"),
            Self::Down(nodes) => write!(f, "only the nodes {nodes:?} are silent from now on"),
            Self::Lost { key, nodes } => write!(
                f,
                "the {nodes} other nodes nearest to key {key} lose its value"
            ),
            Self::StoreHere(key) => write!(f, "node {LOCAL} gets a Store of key {key}"),
            Self::Republish => write!(f, "republish()"),
        }
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let key = || select(KEYS.to_vec());
    let call = prop_oneof![
        4 => key().prop_map(Call::Put),
        5 => key().prop_map(Call::Get),
        2 => subsequence(MEMBERS.to_vec(), 0..3).prop_map(Call::Down),
        3 => (key(), 1..3_usize).prop_map(|(key, nodes)| Call::Lost { key, nodes }),
        2 => key().prop_map(Call::StoreHere),
        2 => Just(Call::Republish),
    ];
    vec(call, 1..12)
}

/// The other nodes: each one knows all that are up.
#[derive(Default)]
struct Others {
    down: Vec<u8>,
    /// These answer all but a `Store`.
    full: Vec<u8>,
    /// The keys that each node has a value of.
    stored: BTreeMap<u8, BTreeSet<u8>>,
}

impl Others {
    fn answer(&mut self, to: u8, request: &KademliaMessage) -> Option<KademliaMessage> {
        if self.down.contains(&to) || !MEMBERS.contains(&to) {
            return None;
        }
        Some(match request {
            KademliaMessage::Ping => KademliaMessage::Pong,
            KademliaMessage::Store { .. } if self.full.contains(&to) => return None,
            KademliaMessage::FindNode { target } => {
                let nodes = self.nearest(to, target.0[0]);
                KademliaMessage::NodesFound { nodes }
            }
            KademliaMessage::Store { key, value } if *value == value_of(key.0[0]) => {
                self.stored.entry(to).or_default().insert(key.0[0]);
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
        self.stored
            .get(&node)
            .is_some_and(|keys| keys.contains(&key))
    }

    /// The k nearest nodes that are up, without the one that answers.
    fn nearest(&self, by: u8, target: u8) -> Vec<NodeAddr> {
        let nodes = self.by_distance(target).filter(|id| *id != by);
        nodes.take(K).map(addr).collect()
    }

    /// All nodes that are up.
    fn by_distance(&self, target: u8) -> impl Iterator<Item = u8> + use<> {
        let mut nodes: Vec<u8> = MEMBERS.to_vec();
        nodes.retain(|id| !self.down.contains(id));
        nodes.sort_by_key(|id| id ^ target);
        nodes.into_iter()
    }
}

fn bytes(first: u8) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes[0] = first;
    bytes
}

fn addr(id: u8) -> NodeAddr {
    let addresses = vec![format!("/ip4/127.0.0.1/tcp/{id}")];
    let id = NodeId(bytes(id));
    NodeAddr { id, addresses }
}

/// Each key has one value, so that it does not matter which copy is found.
fn value_of(key: u8) -> Vec<u8> {
    if [0x13, 0xE8].contains(&key) {
        Vec::new()
    } else {
        vec![key, 1]
    }
}

/// The node under test and all others.
struct Network {
    node: KademliaNode,
    others: Arc<Mutex<Others>>,
    world: World,
}

impl Network {
    fn new() -> Self {
        Self::with_limits(K, 1)
    }

    fn with_limits(k: usize, alpha: usize) -> Self {
        let others = Arc::new(Mutex::new(Others::default()));
        let world = {
            let others = Arc::clone(&others);
            World::new(move |to, request| lock(&others).answer(to.0[0], request))
        };
        let mut node =
            KademliaNode::with_transport(NodeId([0; 32]), Arc::new(world.clone()), k, alpha);
        for member in MEMBERS {
            node.handle_message(addr(member), KademliaMessage::Ping);
        }
        Self {
            node,
            others,
            world,
        }
    }

    /// The nodes that have a value of this key, the node under test included.
    fn stored(&mut self, key: u8) -> BTreeSet<u8> {
        let request = KademliaMessage::FindValue {
            key: Key(bytes(key)),
        };
        let answer = self.node.handle_message(addr(MEMBERS[0]), request);
        let has_it = matches!(answer, Some(KademliaMessage::ValueFound { .. }));
        let others = lock(&self.others);
        let others = MEMBERS.into_iter().filter(|id| others.has(*id, key));
        others.chain(has_it.then_some(0)).collect()
    }

    fn put(&mut self, key: u8) -> BTreeSet<u8> {
        let result = run(self.node.put(Key(bytes(key)), value_of(key)));
        let action = testbed::no_progress(format!("`put` of key {key}, while most nodes answer"));
        check_eq(
            &action,
            result,
            Ok(()),
            "`put` must store the value and return `Ok` when enough nodes answer. (1.8)",
        );
        self.stored(key)
    }

    /// The k nearest of all nodes that answer and the local one.
    fn owners(&self, key: u8) -> BTreeSet<u8> {
        let mut nodes: Vec<u8> = lock(&self.others).by_distance(key).chain([LOCAL]).collect();
        nodes.sort_by_key(|id| id ^ key);
        nodes.into_iter().take(K).collect()
    }

    /// Whether the value is at its owners now, and no other node has got it. The local node may keep any value.
    fn check_owners(&mut self, key: u8, before: &BTreeSet<u8>, rule: &str) -> Result<(), String> {
        let (owners, stored) = (self.owners(key), self.stored(key));
        let is_expected = |id: &u8| *id == LOCAL || owners.contains(id) || before.contains(id);
        if owners.is_subset(&stored) && stored.iter().all(is_expected) {
            return Ok(());
        }
        Err(format!(
            "the value of key {key} was at the nodes {before:?} and is now at {stored:?}, expected it to be \
             stored at {owners:?}. {rule}"
        ))
    }

    fn check_get(&mut self, key: u8) -> Result<(), String> {
        let before = self.stored(key);
        self.world.forget();
        let found = run(self.node.get(&Key(bytes(key))));
        let mut nearest = lock(&self.others).by_distance(key).take(K);
        // A copy at another node may be found, or not.
        let must_be_found = before.contains(&LOCAL) || nearest.any(|id| before.contains(&id));
        let expected = Ok((!before.is_empty()).then(|| value_of(key)));
        if found != expected && (must_be_found || found != Ok(None)) {
            return Err(format!(
                "`get` returned {found:?}, expected {expected:?}, since the value is at the nodes {before:?}. \
                 `get` must return the value if either the node itself or one of the k nearest nodes has it. If \
                 no node has the value, `get` must return `None`. (1.8)"
            ));
        }
        let mut has_value = before.contains(&LOCAL);
        for request in self.world.requests() {
            if has_value && matches!(request.message, KademliaMessage::FindValue { .. }) {
                return Err(format!(
                    "`get` asked node {} although it already had the value. The lookup must end with the first \
                     value that it finds. (1.8)",
                    request.to.0[0]
                ));
            }
            has_value |= matches!(
                request.outcome,
                Some(Some(KademliaMessage::ValueFound { .. }))
            );
        }
        let requests = self.world.requests().into_iter();
        let lacked_it = requests.filter(|request| {
            matches!(
                request.outcome,
                Some(Some(KademliaMessage::ValueNotFound { .. }))
            )
        });
        let lacked_it: Vec<u8> = lacked_it.map(|request| request.to.0[0]).collect();
        let nearest = lacked_it.iter().copied().min_by_key(|id| id ^ key);
        let expected = Vec::from_iter(nearest.filter(|_| matches!(found, Ok(Some(_)))));
        let mut copies: Vec<u8> = self.stored(key).difference(&before).copied().collect();
        copies.retain(|id| *id != LOCAL);
        if copies != expected {
            return Err(format!(
                "`get` returned {found:?} and stored a copy at the nodes {copies:?}, expected {expected:?}. If \
                 `get` finds a value, it must send a copy to the nearest node that answered `ValueNotFound`. The \
                 nodes that gave that answer are {lacked_it:?}. (1.8)"
            ));
        }
        Ok(())
    }

    fn check_republish(&mut self) -> Result<(), String> {
        let before = KEYS.map(|key| (key, self.stored(key)));
        let rule = "`republish` must store each of the node's values again at the k nodes that are nearest to its key. (1.8)";
        if let Err(error) = run(self.node.republish()) {
            return Err(format!(
                "`republish` returned {error:?}, expected `Ok`. {rule}"
            ));
        }
        let mut held = before.iter().filter(|(_, nodes)| nodes.contains(&LOCAL));
        held.try_for_each(|(key, nodes)| self.check_owners(*key, nodes, rule))
    }

    fn check(&mut self, call: &Call) -> Result<(), String> {
        match call {
            Call::Put(key) => {
                let before = self.stored(*key);
                self.put(*key);
                let rule = "`put` must store the value at the k nodes nearest to the key. Only nodes that answer \
                            count, and the local node may be one of the k. (1.8)";
                return self.check_owners(*key, &before, rule);
            }
            Call::Get(key) => return self.check_get(*key),
            Call::Republish => return self.check_republish(),
            Call::Lost { key, nodes } => {
                let mut others = lock(&self.others);
                for id in others.by_distance(*key).take(*nodes) {
                    others.stored.entry(id).or_default().remove(key);
                }
            }
            Call::Down(nodes) => lock(&self.others).down.clone_from(nodes),
            Call::StoreHere(key) => {
                let (key, value) = (Key(bytes(*key)), value_of(*key));
                self.node
                    .handle_message(addr(MEMBERS[0]), KademliaMessage::Store { key, value });
            }
        }
        Ok(())
    }
}

#[test]
fn values_agree_with_the_reference() {
    let setup = format!(
        "at node {LOCAL}, with k = {K} and the other nodes {MEMBERS:?} (ids and keys by their first byte)"
    );
    testbed::compare("values", 120, calls, move |calls| {
        let mut network = Network::new();
        (1..).zip(calls).try_for_each(|(after, call)| {
            network.check(call).map_err(|what| {
                let message = format!("{setup}, {what}");
                Difference { after, message }
            })
        })
    });

    let mut network = Network::new();
    network.node =
        KademliaNode::with_transport(addr(LOCAL).id, Arc::new(network.world.clone()), K, 1);
    network
        .node
        .handle_message(addr(MEMBERS[0]), KademliaMessage::Ping);
    if let Err(what) = network.check(&Call::Put(0xE8)) {
        panic!(
            "after `put` with k = {K} at a node that knew only node {}, {what}",
            MEMBERS[0]
        );
    }
}

#[test]
fn get_ends_with_the_first_value() {
    // Node 1 is silent, node 2 has no value, and node 3 has it.
    let world = World::new(|to, request| match to.0[0] {
        1 => None,
        2 => Some(answer_with(request, Vec::new())),
        _ => Some(KademliaMessage::ValueFound { value: vec![7] }),
    });
    let mut node = KademliaNode::with_transport(addr(LOCAL).id, Arc::new(world.clone()), K, 2);
    (1..=3).for_each(|id| _ = node.handle_message(addr(id), KademliaMessage::Ping));
    let (value, returned) = run(async { (node.get(&Key(bytes(0))).await, Instant::now()) });
    check_eq(
        "`get` while one node is silent, one has no value, and one has it",
        value,
        Ok(Some(vec![7])),
        "`get` must return the first value that its lookup finds, without waiting for other nodes. (1.8)",
    );
    let request_to = |id| {
        world
            .requests()
            .into_iter()
            .find(|request| request.to == addr(id).id)
    };
    // A lookup may wait for all requests that it has sent together (1.6). Here it has gone on without the answer.
    if let (Some(silent), Some(found)) = (request_to(1), request_to(3))
        && silent.sent < found.sent
        && found.ends < silent.ends
    {
        check_eq(
            "whether `get`, when it had the value, still waited for an earlier request to a silent node",
            returned >= silent.ends,
            false,
            "`get` must return the first value that its lookup finds, without waiting for other nodes. (1.8)",
        );
    }
}

#[test]
fn republish_stores_each_of_many_values_again() {
    let (mut node, world) = node_among(1, K);
    store_many(&mut node, 1_100);
    _ = run(node.republish());
    let stored = world
        .requests()
        .into_iter()
        .filter_map(|request| match request.message {
            KademliaMessage::Store { key, .. } => Some(key.0),
            _ => None,
        });
    check_eq(
        "the number of keys that the only other node receives when `republish` is called with 1,100 values",
        BTreeSet::from_iter(stored).len(),
        1_100,
        "`republish` must store each of the node's values again at the k nodes that are nearest to its key. (1.8)",
    );
}

/// `get` must find the value while so many `failures` hit the nodes that have it.
#[track_caller]
fn check_survival(network: &mut Network, key: u8, failures: usize, history: &str) {
    let stored = network.stored(key);
    let rule = "A stored value must still be found after any k - 1 nodes have failed. (1.8)";
    let action = format!(
        "node {LOCAL} with k = {K} (ids and keys by their first byte): {history}, for key {key} and the value {:?}",
        value_of(key)
    );
    check(
        stored.len() > failures,
        &format!("{action}; the nodes that have it"),
        &stored,
        &format!("more than {failures} nodes. {rule}"),
    );
    // No node takes a copy, so that each round begins alike.
    lock(&network.others).full = MEMBERS.to_vec();
    for survivor in &stored {
        let failed = stored.iter().filter(|id| *id != survivor && **id != LOCAL);
        let failed: Vec<u8> = failed.copied().take(failures).collect();
        lock(&network.others).down.clone_from(&failed);
        network.world.slow_down(vec![addr(*survivor).id]);
        check_eq(
            &format!(
                "{action}; `get` while {failed:?} are silent, {survivor} is slow, and no `Store` is answered"
            ),
            run(network.node.get(&Key(bytes(key)))),
            Ok(Some(value_of(key))),
            rule,
        );
    }
}

#[test]
fn a_value_survives_the_failure_of_all_its_nodes_but_one() {
    for (key, alpha) in KEYS.into_iter().flat_map(|key| [(key, 1), (key, 3)]) {
        let after_put = || {
            let mut network = Network::with_limits(K, alpha);
            network.put(key);
            network
        };
        let mut network = after_put();
        let (stored, mut left) = (network.stored(key), [&MEMBERS[..], &[LOCAL]].concat());
        left.sort_by_key(|id| id ^ key);
        let failed = Vec::from_iter(left.extract_if(.., |id| stored.contains(id)).take(K - 1));
        check(
            left[..K].iter().any(|id| stored.contains(id)),
            &format!(
                "the nodes at which `put` with k = {K} stored key {key} (ids and keys by their first byte)"
            ),
            &stored,
            &format!(
                "a set that includes one of {:?}, because other nodes will search there if {failed:?} fail (1.8)",
                &left[..K]
            ),
        );
        check_survival(&mut network, key, K - 1, "`put`");

        let mut network = after_put();
        lock(&network.others).stored.clear();
        network.put(key);
        check_survival(
            &mut network,
            key,
            K - 1,
            "`put`, the others restart empty, and `put` again",
        );

        let mut network = after_put();
        lock(&network.others).down = MEMBERS.to_vec();
        _ = run(network.node.republish());
        check_survival(
            &mut network,
            key,
            K - 1,
            "`put`, then `republish` while no node answers",
        );

        let mut network = after_put();
        _ = run(network.node.republish());
        check_survival(&mut network, key, K - 1, "`put`, then `republish`");

        for owner in Others::default().by_distance(key).take(K) {
            let mut network = Network::with_limits(K, alpha);
            lock(&network.others).full = vec![owner];
            _ = run(network.node.put(Key(bytes(key)), value_of(key)));
            check_survival(
                &mut network,
                key,
                K - 2,
                &format!("`put`, whose `Store` node {owner} does not answer"),
            );

            let mut network = Network::with_limits(K, alpha);
            lock(&network.others).down = vec![owner];
            network.put(key);
            check_survival(
                &mut network,
                key,
                K - 2,
                &format!("`put` while node {owner} is silent"),
            );
        }
    }

    for (k, others, key) in [
        (1, 3, 0),
        (1, 3, 0xFF),
        (3, 2, 0xFF),
        (3, 3, 0xFF),
        (70, 100, 0),
        (70, 100, 0xFF),
    ] {
        let (mut node, world) = node_among(others, k);
        _ = run(node.put(Key(bytes(key)), vec![7; 70_000]));
        let is_store = |request: &Request| matches!(&request.message, KademliaMessage::Store { value, .. } if value.len() == 70_000);
        let holders: BTreeSet<NodeId> = world
            .requests()
            .into_iter()
            .filter(is_store)
            .map(|request| request.to)
            .collect();
        let copies =
            holders.len() + usize::from(has_value(&mut node, Key(bytes(key)), vec![7; 70_000]));
        check(
            copies >= k,
            &format!(
                "the copies after `put` of 70,000 bytes under key {key} at node 0, with k = {k} and the other nodes 1 to {others}"
            ),
            &copies,
            "at least k, because a value must still be found after any k - 1 nodes have failed (1.8)",
        );
    }

    let (mut node, _) = node_among(9, K);
    store_many(&mut node, MANY);
    let kept = (0..MANY)
        .map(entry)
        .filter(|(key, value)| has_value(&mut node, *key, value.clone()));
    check_eq(
        "the values that `FindValue` finds after a `Store` of 4,200, of which one is empty and one has 2 MB",
        kept.count(),
        MANY,
        "A node must keep every value that it was asked to store. Copies never expire, and any copy may be the last one. (1.8)",
    );

    check_no_confirmed_value_is_lost();
}

fn check_no_confirmed_value_is_lost() {
    let key = Key::from_bytes(b"a page");
    let mut network = Network::new();
    lock(&network.others).down = MEMBERS.to_vec();
    let result = run(network.node.put(key, vec![1]));
    check(
        result.is_err(),
        "`put` while none of nine known nodes answers",
        &result,
        "an error, because no other node has the value, so it would not survive a single failure (1.8)",
    );

    let (mut alone, _) = node_among(0, K);
    let result = run(alone.put(key, vec![1]));
    check_eq(
        "whether a node that knows no other nodes returns `Ok` from `put` without having stored the value",
        result.is_ok() && !has_value(&mut alone, key, vec![1]),
        false,
        "A node that knows no other nodes must store a value itself, so that it can find the value again. (1.8)",
    );

    let mut dht = Dht::with_transport(addr(LOCAL), Arc::new(World::new(|_, _| None)));
    for value in [b"a page".to_vec(), b"a lie".to_vec()] {
        dht.handle_message(addr(1), KademliaMessage::Store { key, value });
    }
    check_eq(
        "whether a `Dht` still has the data of a `Store`, after a `Store` of other data under the same key",
        has_value(dht.node(), key, b"a page".to_vec()),
        true,
        "A `Dht` must ignore a `Store` whose value does not hash to its key. Otherwise a single lying node could \
         overwrite all k copies. (1.8, 1.9)",
    );
}

/// Node 0, which knows so many others. They answer everything, and name no nodes.
fn node_among(others: u8, k: usize) -> (KademliaNode, World) {
    let world = World::new(|_, request| Some(answer_with(request, Vec::new())));
    let mut node = KademliaNode::with_transport(addr(LOCAL).id, Arc::new(world.clone()), k, 3);
    (1..=others).for_each(|id| _ = node.handle_message(addr(id), KademliaMessage::Ping));
    (node, world)
}

fn entry(number: usize) -> (Key, Vec<u8>) {
    let mut key = bytes(1);
    key[24..].copy_from_slice(&(number as u64).to_be_bytes());
    (
        Key(key),
        vec![7; if number == 1 { 2_000_000 } else { number }],
    )
}

fn store_many(node: &mut KademliaNode, count: usize) {
    for (key, value) in (0..count).map(entry) {
        node.handle_message(addr(1), KademliaMessage::Store { key, value });
    }
}

fn has_value(node: &mut KademliaNode, key: Key, value: Vec<u8>) -> bool {
    node.handle_message(addr(1), KademliaMessage::FindValue { key })
        == Some(KademliaMessage::ValueFound { value })
}

#[test]
fn a_node_without_a_connection_reports_it() {
    let key = Key(bytes(7));
    let mut network = Network::new();
    lock(&network.others).down = MEMBERS.to_vec();
    for (call, result) in [
        (
            "put",
            run(network.node.put(key, vec![1])).map(|()| "()".to_owned()),
        ),
        (
            "get",
            run(network.node.get(&Key(bytes(8)))).map(|value| format!("{value:?}")),
        ),
    ] {
        let shown = match &result {
            Ok(value) => format!("Ok({value})"),
            Err(error) => format!("Err({error:?})"),
        };
        let is_right = matches!(result, Err(DhtError::Network(_)));
        let expected =
            "a `Network` error, because the node knows other nodes and none of them answers (1.8)";
        check(
            is_right,
            &format!("`{call}` while no node answers"),
            &format_args!("{shown}"),
            expected,
        );
    }
    store_many(&mut network.node, 1);
    let result = run(network.node.republish());
    check(
        result.is_err(),
        "`republish` of a value while no node answers",
        &result,
        "a `Network` error, because `republish` must fail as `put` does when no other node answers (1.8)",
    );
    check_eq(
        "`get` of a value that the node has, while no other answers",
        run(network.node.get(&entry(0).0)),
        Ok(Some(Vec::new())),
        "If the node has the value itself, `get` must return it without needing any other node. (1.8)",
    );

    let mut alone = KademliaNode::new(NodeId([0; 32]));
    let missing = run(alone.get(&key));
    check_eq(
        "`get` of a node that knows no other",
        missing,
        Ok(None),
        "`get` must return `Ok(None)` if the node has no value for the key and knows no other node to ask. (1.8)",
    );
    let stored = run(alone.put(key, vec![1]));
    check_eq(
        "`put` of a node that knows no other",
        stored,
        Ok(()),
        "A node that knows no other nodes must store a value itself, so that it can find the value again. (1.8)",
    );
    let found = run(alone.get(&key));
    check_eq(
        "`get` after `put`, at a node that knows no other",
        found,
        Ok(Some(vec![1])),
        "A node that knows no other nodes must store a value itself, so that it can find the value again. (1.8)",
    );
}

#[test]
fn a_new_value_replaces_the_old_one() {
    for first in KEYS {
        let key = Key(bytes(first));
        let mut network = Network::new();
        let (old, new) = (b"old".to_vec(), value_of(first));
        let request = KademliaMessage::Store { key, value: old };
        network.node.handle_message(addr(MEMBERS[0]), request);
        network.put(first);
        let found = run(network.node.get(&key));
        check_eq(
            &format!(
                "`get` of key {first}, after the node got a `Store` of an old value and then `put` a new one"
            ),
            found,
            Ok(Some(new)),
            "`put` must replace or drop any earlier value that the local node has for the key, so that `get` \
             does not return the old value. (1.8)",
        );
    }
}
