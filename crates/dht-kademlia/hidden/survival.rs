//! Scenarios for the essential rule of 1.8: a value is found after any k - 1 nodes have failed.

use std::sync::Arc;

use testbed::{MANY, check, check_eq, lock};

use super::peers::{id, introduce, peer};
use super::storage::{
    K, KEYS, LOCAL, MEMBERS, Network, Others, entry, key_of, node_among, store_many,
    store_receivers, value_of,
};
use super::world::submission_side::World;
use super::{run, run_if_finished};
use crate::{Dht, KademliaMessage, KademliaNode, Key};

pub(super) fn check_all_scenarios() {
    for key in KEYS {
        for alpha in [1, 3] {
            put_stores_where_others_search(key, alpha);
            a_second_put_stores_the_copies_again(key, alpha);
            republish_loses_no_copy(key, alpha);
            a_failure_during_put_costs_at_most_one_copy(key, alpha);
        }
    }
    put_makes_k_copies_in_networks_of_any_size();
    a_node_that_is_cut_off_confirms_no_value();
    a_node_keeps_every_value();
    wrong_data_does_not_overwrite_a_copy();
}

fn after_put(key: u8, alpha: usize) -> Network {
    let mut network = Network::with_alpha(alpha);
    network.put(key);
    network
}

fn has_value(node: &mut KademliaNode, key: Key, value: Vec<u8>) -> bool {
    let answer = node.handle_message(peer(1), KademliaMessage::FindValue { key });
    answer == Some(KademliaMessage::ValueFound { value })
}

/// Checks that `get` finds the value while `failures` of the nodes that have it are silent.
/// `history` describes the earlier steps.
#[track_caller]
fn check_survival(network: &mut Network, key: u8, failures: usize, history: &str) {
    let stored = network.holders(key);
    let rule = "A stored value must still be found after any k - 1 nodes have failed. (1.8)";
    let action = format!(
        "node {LOCAL} with k = {K} (ids and keys by their first byte): {history}, for key {key} \
         and the value {:?}",
        value_of(key)
    );
    check(
        stored.len() > failures,
        &format!("{action}; the nodes that have it"),
        &stored,
        &format!("more than {failures} nodes. {rule}"),
    );

    // No node accepts the copy that `get` leaves behind, so every round starts from the same state.
    lock(&network.others).ignoring_stores = MEMBERS.to_vec();
    for survivor in &stored {
        let failed = stored.iter().filter(|id| *id != survivor && **id != LOCAL);
        let failed: Vec<u8> = failed.copied().take(failures).collect();
        network.silence(&failed);
        network.world.slow_down(vec![id(*survivor)]);
        check_eq(
            &format!(
                "{action}; `get` while {failed:?} are silent, {survivor} is slow, and no `Store` \
                 is answered"
            ),
            run(network.node.get(&key_of(key))),
            Ok(Some(value_of(key))),
            rule,
        );
    }
}

fn put_stores_where_others_search(key: u8, alpha: usize) {
    let mut network = after_put(key, alpha);
    let stored = network.holders(key);

    // If the k - 1 nearest holders fail, one of the k nearest nodes that are left must have a copy.
    let mut left: Vec<u8> = MEMBERS.into_iter().chain([LOCAL]).collect();
    left.sort_by_key(|id| id ^ key);
    let failed: Vec<u8> = left
        .iter()
        .copied()
        .filter(|id| stored.contains(id))
        .take(K - 1)
        .collect();
    left.retain(|id| !failed.contains(id));
    check(
        left[..K].iter().any(|id| stored.contains(id)),
        &format!(
            "the nodes at which `put` with k = {K} stored key {key} (ids and keys by their first \
             byte)"
        ),
        &stored,
        &format!(
            "a set that includes one of {:?}, because other nodes will search there if {failed:?} \
             fail (1.8)",
            &left[..K]
        ),
    );

    check_survival(&mut network, key, K - 1, "`put`");
}

fn a_second_put_stores_the_copies_again(key: u8, alpha: usize) {
    let mut network = after_put(key, alpha);
    lock(&network.others).copies.clear();
    network.put(key);
    check_survival(
        &mut network,
        key,
        K - 1,
        "`put`, the others restart empty, and `put` again",
    );
}

fn republish_loses_no_copy(key: u8, alpha: usize) {
    let mut network = after_put(key, alpha);
    network.silence(&MEMBERS);
    run_if_finished(network.node.republish());
    check_survival(
        &mut network,
        key,
        K - 1,
        "`put`, then `republish` while no node answers",
    );

    let mut network = after_put(key, alpha);
    run_if_finished(network.node.republish());
    check_survival(&mut network, key, K - 1, "`put`, then `republish`");
}

/// The node that fails during `put` counts as one of the k - 1.
fn a_failure_during_put_costs_at_most_one_copy(key: u8, alpha: usize) {
    for owner in Others::default().by_distance(key).take(K) {
        let mut network = Network::with_alpha(alpha);
        lock(&network.others).ignoring_stores = vec![owner];
        _ = run(network.node.put(key_of(key), value_of(key)));
        check_survival(
            &mut network,
            key,
            K - 2,
            &format!("`put`, whose `Store` node {owner} does not answer"),
        );

        let mut network = Network::with_alpha(alpha);
        network.silence(&[owner]);
        network.put(key);
        check_survival(
            &mut network,
            key,
            K - 2,
            &format!("`put` while node {owner} is silent"),
        );
    }
}

fn put_makes_k_copies_in_networks_of_any_size() {
    // The node under test is the nearest of all to one key, and the farthest from the other.
    const NEAR: u8 = LOCAL;
    const FAR: u8 = !LOCAL;

    let value = vec![7; 70_000];
    for (k, others, key) in [
        (1, 3, NEAR),
        (1, 3, FAR),
        (3, 2, FAR),
        (3, 3, FAR),
        (70, 100, NEAR),
        (70, 100, FAR),
    ] {
        let (mut node, world) = node_among(others, k);
        _ = run(node.put(key_of(key), value.clone()));

        let has_own_copy = has_value(&mut node, key_of(key), value.clone());
        let copies = store_receivers(&world, value.len()).len() + usize::from(has_own_copy);
        check(
            copies >= k,
            &format!(
                "the copies after `put` of 70,000 bytes under key {key} at node 0, with k = {k} \
                 and the other nodes 1 to {others}"
            ),
            &copies,
            "at least k, because a value must still be found after any k - 1 nodes have failed \
             (1.8)",
        );
    }
}

/// Only the success is wrong here. Another test checks the kind of the error.
fn a_node_that_is_cut_off_confirms_no_value() {
    let mut dht = Dht::with_transport(peer(LOCAL), Arc::new(World::new(|_, _| None)));
    introduce(dht.node(), MEMBERS);
    let put = run(dht.node().put(key_of(KEYS[0]), vec![7]));
    // Forgetting the silent nodes is a lesser mistake, after which the node would be alone.
    introduce(dht.node(), MEMBERS);
    let stored = run(dht.store(b"a page")).map(drop);

    for (call, result) in [("put", put), ("store", stored)] {
        check(
            result.is_err(),
            &format!("`{call}` at a node that knows nine others, none of which answers"),
            &result,
            "an error, because no other node has the value, so it is lost when this one fails \
             (1.8)",
        );
    }
}

fn a_node_keeps_every_value() {
    let (mut node, _) = node_among(9, K);
    store_many(&mut node, MANY);
    let kept = (0..MANY)
        .map(entry)
        .filter(|(key, value)| has_value(&mut node, *key, value.clone()));
    check_eq(
        "the values that `FindValue` finds after a `Store` of 4,200, of which one is empty and one \
         has 2 MB",
        kept.count(),
        MANY,
        "A node must keep every value that it was asked to store. Copies never expire, and any \
         copy may be the last one. (1.8)",
    );
}

fn wrong_data_does_not_overwrite_a_copy() {
    let key = Key::from_bytes(b"a page");
    let mut dht = Dht::with_transport(peer(LOCAL), Arc::new(World::new(|_, _| None)));
    for value in [b"a page".to_vec(), b"a lie".to_vec()] {
        dht.handle_message(peer(1), KademliaMessage::Store { key, value });
    }
    check_eq(
        "whether a `Dht` still has the data of a `Store`, after a `Store` of other data under the \
         same key",
        has_value(dht.node(), key, b"a page".to_vec()),
        true,
        "A `Dht` must ignore a `Store` whose value does not hash to its key. Otherwise a single \
         lying node could overwrite all k copies. (1.8, 1.9)",
    );
}
