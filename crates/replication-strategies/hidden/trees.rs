//! Criterion "trees": nodes find their differences by comparing only a few hashes.

use testbed::{block_on, check, check_eq, in_setup};

use super::clusters::{Shape, Weights, basic_calls, reference_side, submission_side};
use super::history::{Rule, check_histories_with_anti_entropy};
use super::{DIFFERING_KEYS, keys, time, try_call, with_nodes};
use crate::{LeaderlessCluster, QuorumNode, Record, VersionVector};

#[test]
fn anti_entropy_agrees_with_the_reference() {
    let shapes = move || {
        vec![
            Shape::strict(3, 2, 2, 3),
            Shape::strict(4, 3, 2, 4),
            Shape::strict(2, 2, 1, 3),
        ]
    };
    let weights = Weights {
        anti_entropy: 6,
        ..Weights::default()
    };
    testbed::compare_sides!(
        "trees",
        110,
        move || basic_calls(shapes(), weights, 25),
        Cluster::default()
    );
}

#[test]
fn anti_entropy_loses_no_value() {
    check_histories_with_anti_entropy(Rule::NothingIsLost, 5);
}

#[test]
fn anti_entropy_brings_back_no_replaced_value() {
    check_histories_with_anti_entropy(Rule::NothingReturns, 5);

    // A node that stores nothing would keep the rule trivially.
    let record = QuorumNode::new("a").put("tea", Some("1"), &VersionVector::new(), time(0));
    let action = in_setup("the number of values after a node's first `put`");
    check_eq(&action, record.values.len(), 1, "`put` adds a value. (1.3)");
}

#[test]
fn one_round_makes_all_home_nodes_equal() {
    scattered_keys_reach_all_nodes(&["a", "b", "c", "d", "e"], 20);
    scattered_keys_reach_all_nodes(&["a", "b"], DIFFERING_KEYS);
}

fn scattered_keys_reach_all_nodes(nodes: &[&str], count: usize) {
    let cluster = with_nodes(LeaderlessCluster::new(nodes.len(), nodes.len(), 1), nodes);
    let keys = keys(count);
    let record = |node, key| {
        cluster
            .inspect(node, |node| node.record(key))
            .unwrap_or_default()
    };

    // Write each key at a single node. Every third write is a delete.
    let mut written = Vec::new();
    for (index, key) in keys.iter().enumerate() {
        let writer = nodes[index % nodes.len()];
        for node in nodes {
            cluster.set_available(node, *node == writer);
        }
        let value = (index % 3 > 0).then_some("1");
        let _ = block_on(cluster.put(key, value, &VersionVector::new(), time(0)));
        let record = record(writer, key);
        check(
            !record.seen.is_empty(),
            &format!("put({key:?}, {value:?}): the record"),
            &record,
            "a record whose `seen` includes this write (1.3, 1.9)",
        );
        written.push(record);
    }

    for node in nodes {
        cluster.set_available(node, true);
    }
    block_on(cluster.anti_entropy());

    for (key, expected) in keys.iter().zip(&written) {
        for node in nodes {
            let action = format!(
                "each of {count} keys is at one of {nodes:?}, then anti_entropy(): {key:?} at \
                 {node}"
            );
            check_eq(
                &action,
                &record(node, key),
                expected,
                "After `anti_entropy`, all home nodes that answer must have the same records. \
                 (1.8)",
            );
        }
    }
}

#[test]
fn hashes_follow_the_records_and_not_their_history() {
    a_purged_key_leaves_no_trace();
    tombstones_with_different_versions_differ();
    long_keys_are_spread_over_the_leaves();
}

fn a_purged_key_leaves_no_trace() {
    let cluster = with_nodes(LeaderlessCluster::new(1, 1, 1), &["a"]);
    let _ = block_on(cluster.put("tea", None, &VersionVector::new(), time(0)));
    // If nothing is purged, the mistake belongs to the criterion "deletes".
    if try_call(cluster.purge()) != Some(1) {
        return;
    }

    let action =
        "a node's only key is deleted and purged: its hash(1), compared with that of a new node";
    check_eq(
        action,
        cluster.inspect("a", |node| node.hash(1)),
        Some(QuorumNode::new("b").hash(1)),
        "Nodes with equal records must have equal hashes, so a purged key must leave no trace in \
         the hash tree. (1.8)",
    );
}

fn tombstones_with_different_versions_differ() {
    // These pairs have the same sum, the same maximum, or the same low 32 bits.
    for numbers in [
        [(1, 2), (2, 1)],
        [(1, 3), (2, 3)],
        [(1, 1), (1, 1 + (1 << 32))],
    ] {
        let [one, other] = numbers.map(|(a, b)| {
            let mut node = QuorumNode::new("c");
            node.merge(
                "tea",
                &Record {
                    values: Vec::new(),
                    seen: [("a".to_owned(), a), ("b".to_owned(), b)].into(),
                },
            );
            node
        });
        let action = format!(
            "two tombstones of tea whose `seen` of (a, b) are {numbers:?}: the keys to send"
        );
        check_eq(
            &action,
            compare(&one, &other).keys,
            vec!["tea".to_owned()],
            "Two records with different `seen` fields are different records, even if neither has \
             any values. The hash tree must reveal that difference. (1.8)",
        );
    }
}

fn long_keys_are_spread_over_the_leaves() {
    let mut node = QuorumNode::new("a");
    let padding = "cart/".repeat(15);
    for number in 0..60 {
        let key = format!("{padding}{number}{padding}");
        node.put(&key, Some("1"), &VersionVector::new(), time(0));
    }

    let empty = QuorumNode::new("b");
    let leaves = empty.differing_leaves(|index| node.hash(index)).len();
    let action =
        "60 long keys that differ in the middle: the number of leaves in which a new node differs";
    check(
        (30..=60).contains(&leaves),
        action,
        &leaves,
        "30 to 60, because keys must be spread evenly over the leaves (1.8)",
    );
}

/// Nodes `a` and `b` with the same 16,384 keys, stored in opposite orders.
fn twins() -> [QuorumNode; 2] {
    let mut nodes = ["a", "b"].map(QuorumNode::new);
    let mut records = Vec::new();
    for key in 0..16_384 {
        let key = format!("key {key}");
        let record = nodes[0].put(&key, Some("1"), &VersionVector::new(), time(0));
        records.push((record, key));
    }
    for (record, key) in records.iter().rev() {
        nodes[1].merge(key, record);
    }
    nodes
}

struct Comparison {
    /// The keys that either node has in the differing leaves.
    keys: Vec<String>,
    /// How many hashes were asked for.
    asked: usize,
}

fn compare(one: &QuorumNode, other: &QuorumNode) -> Comparison {
    let mut asked = 0;
    let leaves = one.differing_leaves(|index| {
        asked += 1;
        other.hash(index)
    });

    let records = leaves
        .into_iter()
        .flat_map(|leaf| [one.leaf(leaf), other.leaf(leaf)]);
    let mut keys: Vec<_> = records.flatten().map(|(key, _)| key).collect();
    keys.sort_unstable();
    keys.dedup();
    Comparison { keys, asked }
}

#[test]
fn one_difference_among_16384_keys_costs_29_hashes() {
    let [mut one, mut other] = twins();
    equal_nodes_compare_only_their_roots(&one, &other);
    both_halves_of_the_tree_hold_keys(&one);

    let key = "key 0";
    one.put(key, Some("2"), &one.record(key).seen, time(1));
    find_and_repair(&mut one, &mut other, key, "a new value at one of them");

    let key = "key 77";
    other.put(key, None, &other.record(key).seen, time(1));
    find_and_repair(&mut one, &mut other, key, "a delete at one of them");

    // Both nodes write, so they may end up storing the siblings in different orders.
    let key = "key 154";
    one.put(key, Some("3"), &VersionVector::new(), time(1));
    other.put(key, Some("3"), &VersionVector::new(), time(1));
    find_and_repair(&mut one, &mut other, key, "a sibling at each of them");
}

fn equal_nodes_compare_only_their_roots(one: &QuorumNode, other: &QuorumNode) {
    let Comparison { keys, asked } = compare(one, other);
    let rule = "Nodes with equal records have equal root hashes, so `differing_leaves` must ask \
                only for the root and return no leaves. (1.8)";
    let action = "`differing_leaves` between two nodes with equal records";
    let what = format!("{action}: the number of keys in the leaves that it returns");
    check_eq(&what, keys.len(), 0, rule);
    let what = format!("{action}: the number of hashes that it asks for");
    check_eq(&what, asked, 1, rule);
}

fn both_halves_of_the_tree_hold_keys(node: &QuorumNode) {
    let empty = QuorumNode::new("c");
    for half in [2, 3] {
        check_eq(
            &format!("whether hash({half}) of a node with 16,384 keys differs from a new node's"),
            node.hash(half) != empty.hash(half),
            true,
            "Keys must be spread evenly over all 16,384 leaves, so each child of the root covers \
             some of them. (1.8)",
        );
    }
}

/// Checks that a `change` to one key is found cheaply, and that exchanging its records makes the
/// trees equal again.
fn find_and_repair(one: &mut QuorumNode, other: &mut QuorumNode, key: &str, change: &str) {
    let Comparison { keys, asked } = compare(one, other);
    let action = format!("16,384 keys at two nodes, then under {key:?} {change}");
    check(
        keys.contains(&key.to_owned()),
        &format!("{action}: the keys to send"),
        &keys,
        "a list that includes the changed key (1.8)",
    );
    check(
        keys.len() <= 20,
        &format!("{action}: the number of keys to send"),
        &keys.len(),
        "at most 20, because only one of the 16,384 leaves differs, and keys are spread evenly \
         over them (1.8)",
    );
    check(
        asked <= 29,
        &format!("{action}: the hashes asked for"),
        &asked,
        "at most 29, which covers the root and two children on each of the 14 levels (1.8)",
    );

    let before_merge = one.record(key);
    one.merge(key, &other.record(key));
    other.merge(key, &before_merge);
    check_eq(
        &format!("{action}, exchanged: the keys to send"),
        compare(one, other).keys,
        vec![],
        "Equal records must have equal hashes, whatever the order of their values. (1.8)",
    );
}
