//! Criterion "lookups": the search for the nodes nearest to an id.

use super::run;
use super::world::submission_side::{ROUND_TRIP, Request, World};
use crate::{KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use testbed::strategy::{BoxedStrategy, Strategy, any, edge, vec};
use testbed::{Difference, Random, check, check_eq};

/// Ids of these tests, by their first byte.
const LOCAL: u8 = 0xA5;
const TARGET: u8 = 0x5A;

fn id(byte: u8) -> NodeId {
    let mut id = [0; 32];
    id[0] = byte;
    NodeId(id)
}

fn addr(id: NodeId) -> NodeAddr {
    let addresses = vec!["/ip4/127.0.0.1/tcp/4001".to_owned()];
    NodeAddr { id, addresses }
}

/// Sets up a node of the network.
#[derive(Clone)]
struct Member {
    id: u8,
    /// Whether the node under test knows it from the beginning.
    is_known: bool,
    answers: bool,
    is_slow: bool,
    /// The nodes that it names. Some of them may not exist.
    names: Vec<u8>,
}

impl fmt::Debug for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let known = if self.is_known {
            "has sent a Ping"
        } else {
            "is unknown"
        };
        write!(f, "node {} {known}, and ", self.id)?;
        if self.answers {
            let when = if self.is_slow { "late" } else { "soon" };
            write!(f, "will {when} name the first k of {:?}", self.names)
        } else {
            write!(f, "will not answer")
        }
    }
}

fn members() -> BoxedStrategy<Vec<Member>> {
    // Few ids, so that most of the named nodes exist.
    let id = || {
        edge::or(
            any::<u8>().prop_map(|id| id & 0b1101_0100),
            vec![1, 0x21, 0x7F, 0xA4, LOCAL, TARGET],
        )
    };
    let member = (id(), any::<bool>(), 0..4_u8, vec(id(), 0..5));
    let member = member.prop_map(|(id, is_known, fate, names)| Member {
        id,
        is_known,
        answers: fate > 0,
        is_slow: fate == 3,
        names,
    });
    vec(member, 1..20)
}

/// What happened in a lookup; nodes are ordered by their distance to `TARGET`.
struct Trace {
    /// What `find_node` returned.
    found: Option<Vec<u8>>,
    asked: Vec<u8>,
    answered: Vec<u8>,
    /// A node that was asked while k nearer ones were known.
    too_far: Option<u8>,
    /// The nodes of the table and those that were named, without the silent ones.
    known: Vec<u8>,
    most_open: usize,
}

impl Trace {
    /// What is wrong if one of the k nearest nodes has not answered.
    fn unanswered(&self, k: usize) -> Option<String> {
        let nearest = &self.known[..self.known.len().min(k)];
        let is_missing = |id: &&u8| !self.answered.contains(id);
        let missing = nearest.iter().find(is_missing)?;
        Some(format!(
            "ended without an answer from node {missing}, one of the nearest known nodes {nearest:?}. A lookup \
             may end only when the k nearest nodes that it knows have answered. (1.6)"
        ))
    }
}

fn by_distance(nodes: BTreeSet<u8>) -> Vec<u8> {
    let mut nodes: Vec<u8> = nodes.into_iter().collect();
    nodes.sort_by_key(|id| id ^ TARGET);
    nodes
}

/// Whether k nearer nodes were known, and not known to be silent, before `request` was sent.
fn is_too_far(request: &Request, all: &[Request], table: &BTreeSet<u8>, k: usize) -> bool {
    let mut known = table.clone();
    for earlier in all.iter().filter(|earlier| earlier.ends < request.sent) {
        known.extend(
            named(earlier)
                .unwrap_or_default()
                .iter()
                .map(|node| node.id.0[0]),
        );
    }
    for earlier in all {
        if earlier.ends <= request.sent && named(earlier).is_none() {
            known.remove(&earlier.to.0[0]);
        }
    }
    known.retain(|id| *id != LOCAL && id ^ TARGET < request.to.0[0] ^ TARGET);
    known.len() >= k
}

fn named(request: &Request) -> Option<&[NodeAddr]> {
    match request.outcome.as_ref()?.as_ref()? {
        KademliaMessage::NodesFound { nodes }
        | KademliaMessage::ValueNotFound {
            closer_nodes: nodes,
        } => Some(nodes),
        _ => None,
    }
}

/// The answer of a node without values that names these `nodes`.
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

fn look_up(members: &[Member], (k, alpha, call): Setting) -> Trace {
    let others = members.iter().filter(|member| member.id != LOCAL);
    let network: BTreeMap<u8, Member> = others.map(|member| (member.id, member.clone())).collect();
    let script = network.clone();
    let world = World::new(move |to, request| {
        let member = script.get(&to.0[0]).filter(|member| member.answers)?;
        let nodes = member
            .names
            .iter()
            .take(k.max(1))
            .map(|name| addr(id(*name)));
        Some(answer_with(request, nodes.collect()))
    });
    let slow = network.values().filter(|member| member.is_slow);
    world.slow_down(slow.map(|member| id(member.id)).collect());
    let transport = Arc::new(world.clone());
    let mut node = KademliaNode::with_transport(id(LOCAL), transport, k, alpha);
    for member in network.values().filter(|member| member.is_known) {
        node.handle_message(addr(id(member.id)), KademliaMessage::Ping);
    }
    let table = node.routing_table().all_nodes();
    let table: BTreeSet<u8> = table.iter().map(|node| node.id.0[0]).collect();
    let found = match call {
        "get" => {
            _ = run(node.get(&Key(id(TARGET).0)));
            None
        }
        _ => Some(run(node.find_node(id(TARGET)))),
    };
    let (mut answered, mut silent, mut known) =
        (BTreeSet::new(), BTreeSet::from([LOCAL]), table.clone());
    let requests = world.requests();
    for request in requests.iter().filter(|request| request.outcome.is_some()) {
        if let Some(nodes) = named(request) {
            answered.insert(request.to.0[0]);
            known.extend(nodes.iter().map(|node| node.id.0[0]));
        } else {
            silent.insert(request.to.0[0]);
        }
    }
    let too_far = requests
        .iter()
        .find(|request| is_too_far(request, &requests, &table, k.max(1)));
    Trace {
        found: found.map(|found| found.iter().map(|node| node.id.0[0]).collect()),
        asked: requests.iter().map(|request| request.to.0[0]).collect(),
        answered: by_distance(answered),
        too_far: too_far.map(|request| request.to.0[0]),
        known: by_distance(&known - &silent),
        most_open: world.most_open(),
    }
}

/// k, α, and the method that looks up.
type Setting = (usize, usize, &'static str);

const SETTINGS: [Setting; 5] = [
    (3, 3, "find_node"),
    (1, 2, "find_node"),
    (4, 1, "find_node"),
    (3, 2, "get"),
    (0, 0, "find_node"),
];

/// Fails with the fewest members for which `broken` returns what is wrong.
#[track_caller]
fn each_lookup(
    name: &str,
    settings: &'static [Setting],
    broken: fn(&Trace, usize, usize) -> Option<String>,
) {
    testbed::compare(name, 75, members, move |members| {
        for &(k, alpha, call) in settings {
            let trace = look_up(members, (k, alpha, call));
            if let Some(what) = broken(&trace, k.max(1), alpha.max(1)) {
                let message = format!(
                    "`{call}({TARGET})` of node {LOCAL} with k = {k} and α = {alpha} (ids by their first byte; nodes \
                     that are not listed do not answer): {what}"
                );
                let after = members.len();
                return Err(Difference { after, message });
            }
        }
        Ok(())
    });
}

#[test]
fn a_lookup_ends_when_the_nearest_nodes_have_answered() {
    each_lookup("complete", &SETTINGS[..4], |trace, k, _| {
        trace.unanswered(k)
    });

    // Node n names n - 1, which is silent, and n - 2. The ids differ only in their last bytes.
    let link = |number: u16| {
        let mut id = [0; 32];
        id[30..].copy_from_slice(&number.to_be_bytes());
        addr(NodeId(id))
    };
    let world = World::new(move |to, request| {
        let number = u16::from_be_bytes([to.0[30], to.0[31]]);
        let nodes = (number.saturating_sub(2)..number).map(link).collect();
        (number % 2 == 0).then(|| answer_with(request, nodes))
    });
    let mut node = KademliaNode::with_transport(id(LOCAL), Arc::new(world.clone()), 3, 3);
    node.handle_message(link(600), KademliaMessage::Ping);
    run(node.find_node(id(0)));
    check(
        world.requests().iter().any(|request| request.to == id(0)),
        "the number of requests of `find_node` in a chain of 301 nodes, each of which names the next and a silent one",
        &world.requests().len(),
        "enough requests to reach the last node, because a lookup may end only when the k nearest nodes that it \
         knows have answered (1.6)",
    );

    let world =
        World::new(|to, request| (to.0[0] >= 100).then(|| answer_with(request, Vec::new())));
    let mut node = KademliaNode::with_transport(id(0), Arc::new(world.clone()), 70, 3);
    (1..180).for_each(|number| _ = node.handle_message(addr(id(number)), KademliaMessage::Ping));
    run(node.find_node(id(1)));
    let requests = world.requests();
    let has_answered = |number: &u8| {
        requests
            .iter()
            .any(|request| request.to == id(*number) && request.outcome.is_some())
    };
    check_eq(
        "`find_node` with k = 70, while the nearest 99 nodes in the table are silent: how many of the next 70 \
         were asked and answered",
        (100..170).filter(has_answered).count(),
        70,
        "When a node does not answer, the lookup must drop it and let the next nearest node take its place among \
         the k nearest. (1.6)",
    );
}

#[test]
fn each_lookup_follows_the_rules() {
    each_lookup("rules", &SETTINGS, |trace, k, alpha| {
        let expected: Vec<u8> = trace.answered.iter().copied().take(k).collect();
        let distinct: BTreeSet<u8> = trace.asked.iter().copied().collect();
        let unanswered = trace.unanswered(k);
        if unanswered.is_some() {
            unanswered
        } else if let Some(node) = trace.too_far {
            Some(format!(
                "asked node {node} although it knew k nearer nodes. A lookup may ask only nodes that are among \
                 the k nearest at that moment. (1.6)"
            ))
        } else if let Some(found) = trace.found.as_ref().filter(|found| **found != expected) {
            Some(format!(
                "returned {found:?}, expected {expected:?}. A lookup must return the k nearest nodes that \
                 answered, nearest first. (1.6)"
            ))
        } else if distinct.contains(&LOCAL) {
            Some(format!(
                "asked the nodes {:?}. A lookup must never ask the local node itself. (1.6)",
                trace.asked
            ))
        } else if distinct.len() < trace.asked.len() {
            Some(format!(
                "asked the nodes {:?}. A lookup must ask each node at most once. (1.6)",
                trace.asked
            ))
        } else if trace.most_open > alpha {
            let open = trace.most_open;
            Some(format!(
                "had {open} requests open at once, expected at most {alpha}. A lookup must never have more than \
                 α requests open. (1.6)"
            ))
        } else {
            None
        }
    });
}

/// A network of many nodes, by the first eight bytes of their ids. Each knows, in each of its buckets, the first
/// nodes that joined.
struct Crowd(Vec<u64>);

fn wide(number: u64) -> NodeId {
    let mut id = [0; 32];
    id[..8].copy_from_slice(&number.to_be_bytes());
    NodeId(id)
}

fn narrow(id: NodeId) -> u64 {
    id.0[..8]
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}

const K: usize = 20;

impl Crowd {
    fn nearest(mut nodes: Vec<u64>, target: u64) -> Vec<u64> {
        nodes.sort_unstable_by_key(|id| id ^ target);
        nodes.truncate(K);
        nodes
    }

    /// What `member` answers to a request for `target`.
    fn answer(&self, member: u64, target: u64) -> Vec<u64> {
        let mut sizes = [0; 65];
        let mut known = Vec::with_capacity(200);
        for id in &self.0 {
            let size = &mut sizes[(id ^ member).leading_zeros() as usize];
            if *size < K && *id != member {
                *size += 1;
                known.push(*id);
            }
        }
        Self::nearest(known, target)
    }
}

#[test]
fn a_thousand_nodes_are_searched_in_few_steps() {
    let mut random = Random::of("a thousand nodes");
    let crowd = Crowd((0..1_000).map(|_| random.next()).collect());
    let all = crowd.0.clone();
    let world = World::new(move |to, request| match request {
        KademliaMessage::FindNode { target } => {
            let nodes = crowd.answer(narrow(to), narrow(*target));
            let nodes = nodes.into_iter().map(|id| addr(wide(id))).collect();
            Some(KademliaMessage::NodesFound { nodes })
        }
        _ => Some(KademliaMessage::Pong),
    });
    let transport = Arc::new(world.clone());
    let mut node = KademliaNode::with_transport(wide(random.next()), transport, K, 3);
    for first in &all[..3] {
        node.handle_message(addr(wide(*first)), KademliaMessage::Ping);
    }
    const LOOKUPS: usize = 25;
    let (mut rounds, mut requests) = (0, 0);
    for _ in 0..LOOKUPS {
        let target = random.next();
        world.forget();
        let (found, time) = run(async {
            let begin = tokio::time::Instant::now();
            (node.find_node(wide(target)).await, begin.elapsed())
        });
        let used = world
            .requests()
            .into_iter()
            .map(|request| request.addresses);
        for addresses in used.chain(found.iter().map(|node| node.addresses.clone())) {
            check_eq(
                "the addresses of a node that `find_node` asks or returns",
                addresses,
                addr(id(0)).addresses,
                "A lookup must remember the addresses of each node, and not just its id. Both the requests and \
                 the result must use those addresses. (1.2)",
            );
        }
        let found: Vec<u64> = found.into_iter().map(|node| narrow(node.id)).collect();
        let expected = Crowd::nearest(all.clone(), target);
        let pairs = found.iter().zip(&expected);
        let right = pairs.take_while(|(one, other)| one == other).count();
        check_eq(
            "`find_node` in a network of 1,000 nodes: the number of nodes returned, and how many of them come \
             before the first wrong one",
            (found.len(), right),
            (K, K),
            "`find_node` must return the k = 20 nodes of the network that are nearest to the target, nearest first. (1.6)",
        );
        rounds += time.as_millis() / ROUND_TRIP.as_millis();
        requests += world.requests().len();
    }
    let rounds = rounds as f64 / LOOKUPS as f64;
    let expected = "at most 10, because a lookup that keeps α requests open at once takes about eight round trips among \
         1,000 nodes (1.1, 1.6)";
    check(
        rounds <= 10.0,
        "the mean duration of `find_node` among 1,000 nodes with k = 20 and α = 3, in round trips",
        &rounds,
        expected,
    );
    let requests = requests as f64 / LOOKUPS as f64;
    let expected = "at most 32, because a lookup may ask only nodes that are among the 20 nearest that it knows (1.6)";
    check(
        requests <= 32.0,
        "the mean number of requests of `find_node` among 1,000 nodes with k = 20 and α = 3",
        &requests,
        expected,
    );
}

fn node_that_knows(world: &World, known: &[u8]) -> KademliaNode {
    let mut node = KademliaNode::with_transport(id(LOCAL), Arc::new(world.clone()), 3, 3);
    for known in known {
        node.handle_message(addr(id(*known)), KademliaMessage::Ping);
    }
    node
}

/// The nodes that a lookup finds near id 0, if it begins with these.
fn found_from(world: &World, known: &[u8]) -> Vec<u8> {
    let found = run(node_that_knows(world, known).find_node(id(0))).into_iter();
    found.map(|node| node.id.0[0]).collect()
}

#[test]
fn a_node_that_names_thousands_does_not_stop_a_lookup() {
    let world = World::new(|to, request| {
        let nodes = match to.0[0] {
            1 => [2 << 56]
                .into_iter()
                .chain((0..2_000).rev())
                .map(|number| addr(wide(number)))
                .collect(),
            2 => vec![addr(id(3))],
            3 => Vec::new(),
            _ => return None,
        };
        Some(answer_with(request, nodes))
    });
    let found = found_from(&world, &[1, 2]);
    check_eq(
        "`find_node` with k = 3, while one of three nodes names 2,000 that do not exist",
        found,
        vec![1, 2, 3],
        "A lookup must leave out the nodes that do not answer, and return the k nearest that did. (1.6)",
    );
    _ = run(node_that_knows(&world, &[1, 2]).get(&Key([0; 32])));
    let asked = world
        .requests()
        .into_iter()
        .map(|request| narrow(request.to));
    check_eq(
        "the number of requests that `find_node` and `get` with k = 3 send to nodes that an answer lists after its first three",
        asked.filter(|number| *number < 1_998).count(),
        0,
        "A lookup must use only the first k nodes of an answer, and ignore the rest. (1.6)",
    );
}

#[test]
fn only_the_right_kind_of_answer_counts() {
    let world = World::new(|to, _| match to.0[0] {
        0 => Some(KademliaMessage::ValueFound { value: vec![7] }),
        1 => Some(KademliaMessage::Pong),
        2 => Some(KademliaMessage::ValueNotFound {
            closer_nodes: vec![addr(id(4))],
        }),
        _ => Some(KademliaMessage::NodesFound { nodes: Vec::new() }),
    });
    let found = found_from(&world, &[1, 2, 3]);
    check_eq(
        "`find_node`, while node 1 answers with `Pong`, node 2 with `ValueNotFound`, and node 3 with `NodesFound`",
        found,
        vec![3],
        "An answer of the wrong kind for its request must be treated as no answer. (1.5)",
    );
    let rule = "An answer of the wrong kind for its request must be treated as no answer. (1.5)";
    check_eq(
        "`find_node`, while node 0 answers with `ValueFound`, and node 3 with `NodesFound`",
        found_from(&world, &[0, 3]),
        vec![3],
        rule,
    );
    let value = run(node_that_knows(&world, &[1, 3]).get(&Key([0; 32])));
    check(
        value.is_err(),
        "`get`, while the only nodes answer with `Pong` and `NodesFound`",
        &value,
        &format!("a `Network` error. {rule}"),
    );
}
