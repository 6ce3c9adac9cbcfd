//! The syllabus fixes no positions, so these tests compare a submission's answers with each other.

use std::collections::{HashMap, HashSet};

use sha2::{Digest, Sha256};
use testbed::{check, check_eq};

use super::public::{find, keys, node, ring_of};
use crate::{ConsistentHashConfig, ConsistentHashRing, hash_key, hash_vnode};

fn primary(ring: &ConsistentHashRing, hash: u64) -> Option<String> {
    ring.lookup_hash(hash).map(|found| found.primary.id)
}

#[test]
fn a_hash_is_a_part_of_the_digest() {
    for key in ["abc", "", " Clé ", &"long".repeat(20)] {
        let hash = hash_key(key);
        let is_hash = |bytes: &[u8]| bytes == hash.to_be_bytes() || bytes == hash.to_le_bytes();
        let holds = Sha256::digest(key).windows(8).any(is_hash);
        let expected = "eight consecutive bytes of the key's SHA-256 digest (1.1)";
        check(holds, &format!("hash_key({key:?})"), &hash, expected);
    }
}

#[test]
fn the_ring_lists_its_members_and_their_positions() {
    let mut ring = ring_of(3, ConsistentHashConfig::default().virtual_nodes, 1);
    ring.add_node(node("node11", 12));
    ring.remove_node("node2");
    ring.remove_node("node");

    let mut nodes: Vec<_> = ring.nodes().into_iter().cloned().collect();
    nodes.sort_by_key(|node| node.id.clone());
    let members = vec![node("node0", 1), node("node1", 1), node("node11", 12)];
    check_eq(
        "node_count() and nodes(), after adding four nodes and removing node2 and an unknown id",
        (ring.node_count(), nodes),
        (3, members),
        "The ring lists each member as it was added, and no other node. (1.2)",
    );
    let positions: HashSet<u64> = ring.ring_debug().iter().map(|entry| entry.0).collect();
    check_eq(
        "the number of different positions in ring_debug(), for members of weight 1, 1 and 12",
        positions.len(),
        14 * 150,
        "By default, a member has 150 different positions for each unit of weight. (1.2)",
    );
}

#[test]
fn a_virtual_node_owns_the_hashes_beside_it() {
    let ring = ring_of(5, 100, 1);
    for id in ["node0", "node2", "node4"] {
        // Index 1 exists whether indices start at 0 or 1, and the direction of the search is open.
        let position = hash_vnode(id, 1);
        let found = [position - 1, position + 1].map(|hash| primary(&ring, hash));
        let action = format!("the primaries just below and just above hash_vnode({id:?}, 1)");
        let holds = found.contains(&Some(id.to_owned()));
        check(holds, &action, &found, &format!("{id} on one side (1.3)"));

        let entry = ring.ring_debug().into_iter().find(|it| it.0 == position);
        let action = format!("the entry of ring_debug() at hash_vnode({id:?}, 1)");
        let holds = entry.as_ref().is_some_and(|(_, text)| text.contains(id));
        check(holds, &action, &entry, &format!("a text with {id} (1.2)"));
    }
}

#[test]
fn a_key_is_found_by_its_hash() {
    let ring = ring_of(5, 150, 3);
    for key in keys(50) {
        let found = find(&ring, &key);
        let by_hash = primary(&ring, hash_key(&key));
        let action = format!("the primary from lookup_hash(hash_key({key:?}))");
        let rule = "`lookup` and `lookup_hash` find the same primary for a key. (1.3)";
        check_eq(&action, by_hash, Some(found.primary.id), rule);

        // The position may be that of the virtual node, which can lie beyond the end of the ring.
        let position = found.ring_position;
        let exact = hash_key(&key) as f64 / u64::MAX as f64;
        let is_near = !(0.03..0.97).contains(&(position - exact).abs());
        let holds = is_near && (0.0..=1.0).contains(&position);
        let action = format!("the ring_position from lookup({key:?})");
        let expected = format!("about {exact:.2}, which is the key's hash scaled to 0..1 (1.3)");
        check(holds, &action, &position, &expected);
    }
}

#[test]
fn the_factor_sets_the_number_of_copies() {
    let default = ConsistentHashConfig::default().replication_factor;
    for (count, factor, expected) in [
        (0, 3, None),
        (1, 3, Some(1)),
        (2, 3, Some(2)),
        (5, 1, Some(1)),
        (5, default, Some(3)),
        (6, 5, Some(5)),
    ] {
        let found = ring_of(count, 20, factor).lookup("key");
        let copies = found.map(|it| 1 + it.replicas.len());
        let action = format!("the copies of a key, with {count} nodes and a factor of {factor}");
        let rule = "The factor, by default 3, counts the primary. No node holds two copies. (1.4)";
        check_eq(&action, copies, expected, rule);
    }
}

#[test]
fn a_change_returns_the_hashes_that_move() {
    let [mut ring, without, mut with] = [(); 3].map(|()| ring_of(4, 10, 1));
    with.add_node(node("new", 2));
    let moves = |hash| primary(&without, hash) != primary(&with, hash);
    let is_at_move = |&hash: &u64| [hash - 1, hash, hash + 1].into_iter().any(moves);

    // A solution may return the hashes of the keys that it has been asked for.
    let mut hashes = Vec::new();
    for key in keys(500) {
        find(&ring, &key);
        hashes.push(hash_key(&key));
    }
    let (moving, staying): (Vec<u64>, Vec<u64>) = hashes.iter().partition(|it| moves(**it));
    // Two hashes are on the same arc if no key between them stays where it is.
    let arc = |hash: &u64| staying.iter().filter(|it| *it < hash).count() % staying.len().max(1);

    let added = ring.add_node(node("new", 2));
    let removed = ring.remove_node("new");
    // The ring stores no keys, so it may also answer that none of them move.
    if added.is_empty() && removed.is_empty() {
        return;
    }
    for (call, result) in [("add_node", added), ("remove_node", removed)] {
        let action = format!("the hashes that {call} returns for a fifth node, of weight 2");
        let expected = "only hashes in or beside an arc that changes its primary (1.5)";
        check(result.iter().all(is_at_move), &action, &result, expected);

        let arcs: Vec<usize> = result.iter().map(arc).collect();
        let is_complete = !arcs.is_empty() && moving.iter().all(|it| arcs.contains(&arc(it)));
        let expected = "a hash for every arc that changes its primary (1.5)";
        check(is_complete, &action, &result, expected);
    }
}

#[test]
fn a_simulation_predicts_the_change() {
    let mut ring = ring_of(4, 10, 1);
    let keys = keys(500);
    let added = ring.simulate_add(&node("new", 2), &keys);
    ring.add_node(node("new", 2));
    let removed = ring.simulate_remove("new", &keys);
    let moved = keys.iter().filter(|it| find(&ring, it).primary.id == "new");
    let fraction = moved.count() as f64 / 500.0;
    for (call, result) in [("simulate_add", added), ("simulate_remove", removed)] {
        let action = format!("{call} for a fifth node, of weight 2, with 500 keys");
        let expected = format!("{fraction}, the fraction of the keys that really move (1.6)");
        let holds = (result - fraction).abs() < 1e-6;
        check(holds, &action, &result, &expected);
    }
}

#[test]
fn statistics_describe_the_lookups() {
    let ring = ring_of(4, 20, 1);
    let mut counts = HashMap::new();
    for key in keys(400) {
        *counts.entry(find(&ring, &key).primary.id).or_insert(0) += 1;
    }
    let stats = ring.distribution_stats(&keys(400));
    let squares: f64 = counts.values().map(|&n| (n as f64 - 100.0).powi(2)).sum();
    let deviations = [(squares / 4.0).sqrt(), (squares / 3.0).sqrt()];
    let action = "keys_per_node in the distribution_stats of 400 keys on four nodes";
    let rule = "Each key counts for the primary that `lookup` finds. (1.7)";
    check_eq(action, &stats.keys_per_node, &counts, rule);

    let deviation = stats.standard_deviation;
    let holds = deviations.iter().any(|it| (it - deviation).abs() < 1e-4);
    let action = format!("standard_deviation for the counts {counts:?}");
    let expected = format!("one of {deviations:.4?}, for a population or a sample (1.7)");
    check(holds, &action, &deviation, &expected);

    // The mean is 100, so in per cent the coefficient equals the deviation.
    let actual = stats.coefficient_of_variation;
    let is_near = |it: f64| (it - actual).abs() < 2e-4;
    let holds = is_near(deviation / 100.0) || is_near(deviation);
    let action = format!("coefficient_of_variation for a deviation of {deviation:.4}");
    check(holds, &action, &actual, "that over the mean of 100 (1.7)");
}
