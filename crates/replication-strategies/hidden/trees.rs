//! Criterion "trees": nodes find their differences by comparing only a few hashes.

use testbed::{block_on, check, check_eq};

use super::clusters::{KEYS, Shape, Weights, calls, reference_side, submission_side};
use super::{DIFFERING_KEYS, keys, time};
use crate::{LeaderlessCluster, QuorumNode, Record, VersionVector};

#[test]
fn anti_entropy_agrees_with_the_reference() {
    let shape = |n, r, w, nodes| Shape {
        n,
        r,
        w,
        nodes,
        is_sloppy: false,
    };
    let shapes = move || vec![shape(3, 2, 2, 3), shape(4, 3, 2, 4), shape(2, 2, 1, 3)];
    let weights = Weights {
        anti_entropy: 6,
        ..Weights::default()
    };
    testbed::compare_sides!(
        "trees",
        110,
        move || calls(shapes(), weights, &KEYS, 25),
        Cluster::default()
    );
}

#[test]
fn one_round_makes_all_home_nodes_equal() {
    for (nodes, count) in [
        (&["a", "b", "c", "d", "e"][..], 20),
        (&["a", "b"], DIFFERING_KEYS),
    ] {
        let (cluster, keys) = (
            LeaderlessCluster::new(nodes.len(), nodes.len(), 1),
            keys(count),
        );
        nodes.iter().for_each(|node| cluster.add_node(node));
        let record = |node, key| {
            cluster
                .inspect(node, |node| node.record(key))
                .unwrap_or_default()
        };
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
                let done = format!(
                    "each of {count} keys is at one of {nodes:?}, then anti_entropy(): {key:?} at {node}"
                );
                check_eq(
                    &done,
                    &record(node, key),
                    expected,
                    "After `anti_entropy`, all home nodes that answer must have the same records. (1.8)",
                );
            }
        }
    }
}

#[test]
fn hashes_follow_the_records_and_not_their_history() {
    let (nothing, empty) = (VersionVector::new(), QuorumNode::new("b"));
    let cluster = LeaderlessCluster::new(1, 1, 1);
    cluster.add_node("a");
    let _ = block_on(cluster.put("tea", None, &nothing, time(0)));
    block_on(cluster.purge());
    let done =
        "a node's only key is deleted and purged: its hash(1), compared with that of a new node";
    check_eq(
        done,
        cluster.inspect("a", |node| node.hash(1)),
        Some(empty.hash(1)),
        "Nodes with equal records must have equal hashes, so a purged key must leave no trace in the hash tree. (1.8)",
    );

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
        let done = format!(
            "two tombstones of tea whose `seen` of (a, b) are {numbers:?}: the keys to send"
        );
        check_eq(
            &done,
            compare(&one, &other).0,
            vec!["tea".to_owned()],
            "Two records with different `seen` fields are different records, even if neither has any values. The \
             hash tree must reveal that difference. (1.8)",
        );
    }

    let (mut node, padding) = (QuorumNode::new("a"), "cart/".repeat(15));
    for number in 0..60 {
        node.put(
            &format!("{padding}{number}{padding}"),
            Some("1"),
            &nothing,
            time(0),
        );
    }
    let leaves = empty.differing_leaves(|index| node.hash(index)).len();
    let done =
        "60 long keys that differ in the middle: the number of leaves in which a new node differs";
    check(
        (30..=60).contains(&leaves),
        done,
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
        records.push((
            nodes[0].put(&key, Some("1"), &VersionVector::new(), time(0)),
            key,
        ));
    }
    for (record, key) in records.iter().rev() {
        nodes[1].merge(key, record);
    }
    nodes
}

/// The keys that are in the differing leaves of either node, and how many hashes the comparison
/// asks for.
fn compare(one: &QuorumNode, other: &QuorumNode) -> (Vec<String>, usize) {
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
    (keys, asked)
}

#[test]
fn one_difference_among_16384_keys_costs_29_hashes() {
    let [mut one, mut other] = twins();
    let (keys, asked) = compare(&one, &other);
    let rule = "Nodes with equal records have equal root hashes, so `differing_leaves` must ask only for the root and \
         return no leaves. (1.8)";
    let done = "`differing_leaves` between two nodes with equal records";
    let what = format!("{done}: the number of keys in the leaves that it returns");
    check_eq(&what, keys.len(), 0, rule);
    let what = format!("{done}: the number of hashes that it asks for");
    check_eq(&what, asked, 1, rule);
    type Change = fn(&mut QuorumNode, &str);
    let changes: [(&str, Change); 3] = [
        ("a new value at one of them", |node, key| {
            let seen = node.record(key).seen;
            node.put(key, Some("2"), &seen, time(1));
        }),
        ("a delete at one of them", |node, key| {
            let seen = node.record(key).seen;
            node.put(key, None, &seen, time(1));
        }),
        ("a sibling at each of them", |node, key| {
            node.put(key, Some("3"), &VersionVector::new(), time(1));
        }),
    ];
    for (index, (what, change)) in changes.into_iter().enumerate() {
        let key = format!("key {}", 77 * index);
        // Alternate between the nodes, so that each of them lacks a write at some point.
        let node = if index == 1 { &mut other } else { &mut one };
        change(node, &key);
        if index == 2 {
            // The other node writes too, so the two may store the siblings in different orders.
            change(&mut other, &key);
        }
        let (keys, asked) = compare(&one, &other);
        let done = format!("16,384 keys at two nodes, then under {key:?} {what}");
        check(
            keys.contains(&key),
            &format!("{done}: the keys to send"),
            &keys,
            "a list that includes the changed key (1.8)",
        );
        let few = "at most 20, because only one of the 16,384 leaves differs, and keys are spread evenly over them (1.8)";
        check(
            keys.len() <= 20,
            &format!("{done}: the number of keys to send"),
            &keys.len(),
            few,
        );
        let few =
            "at most 29, which covers the root and two children on each of the 14 levels (1.8)";
        check(
            asked <= 29,
            &format!("{done}: the hashes asked for"),
            &asked,
            few,
        );
        let record = [one.record(&key), other.record(&key)];
        one.merge(&key, &record[1]);
        other.merge(&key, &record[0]);
        let (keys, _) = compare(&one, &other);
        check_eq(
            &format!("{done}, exchanged: the keys to send"),
            keys,
            vec![],
            "Equal records must have equal hashes, whatever the order of their values. (1.8)",
        );
    }
}
