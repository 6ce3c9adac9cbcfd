//! Criterion "values": where values are stored, and how they are found.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, subsequence, vec};
use testbed::{Difference, check, check_eq, lock};
use tokio::time::Instant;

use super::lookups::{WRONG_KIND, check_long_answer_is_cut, node_that_knows, world_with_a_liar};
use super::peers::{answer_with, first_byte, id, introduce};
use super::random_lookups::{Method, Setting, Trace, check_random_lookups};
use super::storage::{
    K, KEYS, LOCAL, LONE_NODE_STORES, MEMBERS, Network, entry, key_of, node_among, store_many,
    store_receivers, value_of,
};
use super::world::submission_side::World;
use super::{run, survival};
use crate::{DhtError, KademliaMessage, KademliaNode, Key};

const PUT: &str = "`put` must store the value at the k nodes nearest to the key. Only nodes that \
    answer count, and the local node may be one of the k. (1.8)";
const REPUBLISH: &str = "`republish` must store each of the node's values again at the k nodes \
    that are nearest to its key. (1.8)";
const FIRST_VALUE: &str = "`get` must return the first value that its lookup finds, without \
    waiting for other nodes. (1.8)";

#[derive(Clone)]
enum Call {
    Put(u8),
    Get(u8),
    /// From now on, only these nodes do not answer.
    Down(Vec<u8>),
    /// This many of the nodes nearest to the key lose its value.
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

/// Checks that the value is now at the k nearest nodes, and that no other has received it. The
/// local node may keep any value.
fn check_owners(
    network: &mut Network,
    key: u8,
    before: &BTreeSet<u8>,
    rule: &str,
) -> Result<(), String> {
    let owners = network.owners(key);
    let stored = network.holders(key);
    let is_expected = |id: &u8| *id == LOCAL || owners.contains(id) || before.contains(id);
    if owners.is_subset(&stored) && stored.iter().all(is_expected) {
        return Ok(());
    }
    Err(format!(
        "the value of key {key} was at the nodes {before:?} and is now at {stored:?}, expected it \
         to be stored at {owners:?}. {rule}"
    ))
}

fn check_put(network: &mut Network, key: u8) -> Result<(), String> {
    let before = network.holders(key);
    network.put(key);
    check_owners(network, key, &before, PUT)
}

fn check_get(network: &mut Network, key: u8) -> Result<(), String> {
    let before = network.holders(key);
    network.world.forget();
    let found = run(network.node.get(&key_of(key)));

    // A copy beyond the k nearest nodes may or may not be found.
    let mut nearest = lock(&network.others).by_distance(key).take(K);
    let must_be_found = before.contains(&LOCAL) || nearest.any(|id| before.contains(&id));
    let expected = Ok((!before.is_empty()).then(|| value_of(key)));
    let is_allowed_miss = !must_be_found && found == Ok(None);
    if found != expected && !is_allowed_miss {
        return Err(format!(
            "`get` returned {found:?}, expected {expected:?}, since the value is at the nodes \
             {before:?}. `get` must return the value if either the node itself or one of the k \
             nearest nodes has it. If no node has the value, `get` must return `None`. (1.8)"
        ));
    }

    check_search_ended(&network.world, &before)?;
    check_cached_copy(network, key, &before, &found)
}

/// Checks where `get` has cached the value, given the nodes that held it `before`.
fn check_cached_copy(
    network: &mut Network,
    key: u8,
    before: &BTreeSet<u8>,
    found: &Result<Option<Vec<u8>>, DhtError>,
) -> Result<(), String> {
    let mut lacked_it = Vec::new();
    for request in network.world.requests() {
        if let Some(KademliaMessage::ValueNotFound { .. }) = request.answer() {
            lacked_it.push(first_byte(request.to));
        }
    }
    let nearest = lacked_it.iter().copied().min_by_key(|id| id ^ key);
    let expected = match (found, nearest) {
        (Ok(Some(_)), Some(nearest)) => vec![nearest],
        _ => Vec::new(),
    };
    let mut copies: Vec<u8> = network.holders(key).difference(before).copied().collect();
    copies.retain(|id| *id != LOCAL);
    if copies != expected {
        return Err(format!(
            "`get` returned {found:?} and stored a copy at the nodes {copies:?}, expected \
             {expected:?}. If `get` finds a value, it must send a copy to the nearest node that \
             answered `ValueNotFound`. The nodes that gave that answer are {lacked_it:?}. (1.8)"
        ));
    }
    Ok(())
}

/// Checks that `get` sent no `FindValue` once it had the value.
fn check_search_ended(world: &World, holders: &BTreeSet<u8>) -> Result<(), String> {
    let mut has_value = holders.contains(&LOCAL);
    for request in world.requests() {
        if has_value && matches!(request.message, KademliaMessage::FindValue { .. }) {
            return Err(format!(
                "`get` asked node {} although it already had the value. The lookup must end with \
                 the first value that it finds. (1.8)",
                first_byte(request.to)
            ));
        }
        has_value |= matches!(request.answer(), Some(KademliaMessage::ValueFound { .. }));
    }
    Ok(())
}

fn check_republish(network: &mut Network) -> Result<(), String> {
    let before = KEYS.map(|key| (key, network.holders(key)));
    if let Err(error) = run(network.node.republish()) {
        return Err(format!(
            "`republish` returned {error:?}, expected `Ok`. {REPUBLISH}"
        ));
    }
    for (key, holders) in before {
        if holders.contains(&LOCAL) {
            check_owners(network, key, &holders, REPUBLISH)?;
        }
    }
    Ok(())
}

fn check_call(network: &mut Network, call: &Call) -> Result<(), String> {
    match call {
        Call::Put(key) => check_put(network, *key)?,
        Call::Get(key) => check_get(network, *key)?,
        Call::Republish => check_republish(network)?,
        Call::Lost { key, nodes } => lock(&network.others).lose_value(*key, *nodes),
        Call::Down(nodes) => network.silence(nodes),
        Call::StoreHere(key) => network.store_locally(*key, value_of(*key)),
    }
    Ok(())
}

#[test]
fn values_agree_with_the_reference() {
    let setup = format!(
        "at node {LOCAL}, with k = {K} and the other nodes {MEMBERS:?} (ids and keys by their \
         first byte)"
    );
    testbed::compare("values", 120, calls, move |calls| {
        let mut network = Network::new();
        (1..).zip(calls).try_for_each(|(after, call)| {
            check_call(&mut network, call).map_err(|what| {
                let message = format!("{setup}, {what}");
                Difference { after, message }
            })
        })
    });

    put_reaches_nodes_that_the_table_lacks();
    put_stores_at_all_of_up_to_k_nearer_nodes();
}

fn put_stores_at_all_of_up_to_k_nearer_nodes() {
    let farthest_key = key_of(!LOCAL);
    let value = vec![7];
    for others in 1..=K as u8 {
        let (mut node, world) = node_among(others, K);
        let result = run(node.put(farthest_key, value.clone()));
        check_eq(
            &format!(
                "`put` with k = {K} among the nodes 1 to {others}, which all answer and are nearer \
                 to the key than the local node; its result, and the nodes that get a `Store`"
            ),
            (result, store_receivers(&world, value.len())),
            (Ok(()), (1..=others).collect()),
            PUT,
        );
    }
}

fn put_reaches_nodes_that_the_table_lacks() {
    let mut network = Network::new();
    network.node = KademliaNode::with_transport(id(LOCAL), Arc::new(network.world.clone()), K, 1);
    introduce(&mut network.node, [MEMBERS[0]]);
    let far_key = 0xE8;
    if let Err(what) = check_put(&mut network, far_key) {
        panic!(
            "after `put` with k = {K} at a node that knew only node {}, {what}",
            MEMBERS[0]
        );
    }
}

const GET: Setting = Setting {
    method: Method::Get,
    k: 3,
    alpha: 2,
};

#[test]
fn get_gives_up_only_when_the_nearest_nodes_have_answered() {
    check_random_lookups("complete", vec![GET], Trace::check_complete);
}

#[test]
fn get_follows_the_rules_of_a_lookup() {
    check_random_lookups("rules", vec![GET], Trace::check_all_rules);

    let world = world_with_a_liar();
    _ = run(node_that_knows(&world, &[1, 2]).get(&Key([0; 32])));
    check_long_answer_is_cut(&world, "get");

    let world = World::new(|to, _| match first_byte(to) {
        1 => Some(KademliaMessage::Pong),
        _ => Some(KademliaMessage::NodesFound { nodes: Vec::new() }),
    });
    let value = run(node_that_knows(&world, &[1, 3]).get(&Key([0; 32])));
    check(
        value.is_err(),
        "`get`, while the only nodes answer with `Pong` and `NodesFound`",
        &value,
        &format!("a `Network` error. {WRONG_KIND}"),
    );
}

#[test]
fn get_ends_with_the_first_value() {
    const SILENT: u8 = 1;
    const EMPTY: u8 = 2;
    const HOLDER: u8 = 3;

    let world = World::new(|to, request| match first_byte(to) {
        SILENT => None,
        EMPTY => Some(answer_with(request, Vec::new())),
        _ => Some(KademliaMessage::ValueFound { value: vec![7] }),
    });
    let mut node = KademliaNode::with_transport(id(LOCAL), Arc::new(world.clone()), K, 2);
    introduce(&mut node, [SILENT, EMPTY, HOLDER]);

    let (value, returned) = run(async { (node.get(&key_of(0)).await, Instant::now()) });
    check_eq(
        "`get` while one node is silent, one has no value, and one has it",
        value,
        Ok(Some(vec![7])),
        FIRST_VALUE,
    );

    // A lookup may wait for all requests that it has sent together (1.6), so this check applies
    // only if it asked the holder without waiting for the silent node.
    let requests = world.requests();
    let request_to = |node| requests.iter().find(|request| request.to == id(node));
    if let (Some(silent), Some(found)) = (request_to(SILENT), request_to(HOLDER))
        && silent.sent < found.sent
        && found.ends < silent.ends
    {
        check_eq(
            "whether `get`, when it had the value, still waited for an earlier request to a silent \
             node",
            returned >= silent.ends,
            false,
            FIRST_VALUE,
        );
    }
}

#[test]
fn republish_stores_each_of_many_values_again() {
    let (mut node, world) = node_among(1, K);
    // This exceeds the batch sizes that people choose, such as 1,000 and 1,024.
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
        "the number of keys that the only other node receives when `republish` is called with \
         1,100 values",
        stored.collect::<BTreeSet<_>>().len(),
        1_100,
        REPUBLISH,
    );
}

#[test]
fn a_value_survives_the_failure_of_all_its_nodes_but_one() {
    survival::check_all_scenarios();
}

#[test]
fn a_node_without_a_connection_reports_it() {
    a_node_that_is_cut_off_reports_errors();
    a_node_that_is_cut_off_keeps_its_table();
    a_node_that_knows_no_other_works_alone();
}

#[track_caller]
fn check_network_error<T: fmt::Debug>(call: &str, result: Result<T, DhtError>) {
    check(
        matches!(result, Err(DhtError::Network(_))),
        &format!("`{call}` while no node answers"),
        &result,
        "a `Network` error, because the node knows other nodes and none of them answers (1.8)",
    );
}

fn a_node_that_is_cut_off_reports_errors() {
    let mut network = Network::new();
    network.silence(&MEMBERS);
    check_network_error("put", run(network.node.put(key_of(7), vec![1])));
    check_network_error("get", run(network.node.get(&key_of(8))));

    store_many(&mut network.node, 1);
    let result = run(network.node.republish());
    check(
        result.is_err(),
        "`republish` of a value while no node answers",
        &result,
        "an error, because `republish` must fail as `put` does when no other node answers (1.8)",
    );

    let (key, value) = entry(0);
    check_eq(
        "`get` of a value that the node has, while no other answers",
        run(network.node.get(&key)),
        Ok(Some(value)),
        "If the node has the value itself, `get` must return it without needing any other node. \
         (1.8)",
    );
}

fn a_node_that_is_cut_off_keeps_its_table() {
    let world = World::new(|_, _| None);
    // The first bucket is full, and a newcomer waits. The second bucket has room.
    let mut node = KademliaNode::with_transport(id(0), Arc::new(world), 2, 1);
    introduce(&mut node, [0x80, 0x81, 0x82, 0x40]);
    _ = run(node.put(key_of(7), vec![1]));

    let table = node.routing_table().all_nodes();
    check_eq(
        "the nodes in the table after a `put` that no node answered, by the first byte of their ids",
        table.iter().map(|node| first_byte(node.id)).collect(),
        BTreeSet::from([0x40, 0x80, 0x81]),
        "Only an unanswered ping of `check_oldest` costs a node its place. (1.4)",
    );
}

fn a_node_that_knows_no_other_works_alone() {
    let key = key_of(7);
    let mut alone = KademliaNode::new(id(LOCAL));
    let missing = run(alone.get(&key));
    check_eq(
        "`get` of a node that knows no other",
        missing,
        Ok(None),
        "`get` must return `Ok(None)` if the node has no value for the key and knows no other node \
         to ask. (1.8)",
    );

    let stored = run(alone.put(key, vec![1]));
    check_eq(
        "`put` of a node that knows no other",
        stored,
        Ok(()),
        LONE_NODE_STORES,
    );

    let found = run(alone.get(&key));
    check_eq(
        "`get` after `put`, at a node that knows no other",
        found,
        Ok(Some(vec![1])),
        LONE_NODE_STORES,
    );
}

#[test]
fn a_new_value_replaces_the_old_one() {
    for first in KEYS {
        let key = key_of(first);
        let mut network = Network::new();
        network.store_locally(first, b"old".to_vec());
        network.put(first);

        let found = run(network.node.get(&key));
        check_eq(
            &format!(
                "`get` of key {first}, after the node got a `Store` of an old value and then `put` \
                 a new one"
            ),
            found,
            Ok(Some(value_of(first))),
            "`put` must replace or drop any earlier value that the local node has for the key, so \
             that `get` does not return the old value. (1.8)",
        );
    }
}
