//! Checks the essential rules on many rings.

use std::collections::{BTreeMap, BTreeSet};

use super::{find, holders, keys, node, ring_of};
use crate::hash_key;

/// Section 1.5.
#[test_kit::test]
fn keys_move_only_to_a_new_node_or_from_a_removed_one() {
    test_kit::for_seeds(12, |run| {
        let mut ring = ring_of(1, 4, 1);
        let mut members = BTreeSet::from(["node0".to_owned()]);
        let mut primaries = BTreeMap::new();
        for _ in 0..12 {
            // Some ids begin with others.
            let id = format!("node{}", run.pick(&[0, 1, 2, 3, 10, 11, 12, 21]));
            let mut allowed = Some(&id);
            if members.insert(id.clone()) {
                let weight = run.pick(&[1, 2, 3]);
                run.step(format!("{id} joins with weight {weight}"));
                ring.add_node(node(&id, weight));
            } else if run.chance(20) {
                run.step(format!("{id}x is removed, but was never a member"));
                ring.remove_node(&format!("{id}x"));
                allowed = None;
            } else if members.len() > 1 {
                run.step(format!("{id} leaves"));
                members.remove(&id);
                ring.remove_node(&id);
            }
            for key in keys(50) {
                let new = find(&ring, &key).primary.id;
                assert!(members.contains(&new), "{key} is on {new}, which has left");
                if let Some(old) = primaries.insert(key.clone(), new.clone()) {
                    let is_allowed = old == new || allowed == Some(&old) || allowed == Some(&new);
                    assert!(is_allowed, "{key} must stay on {old}, but moved to {new}");
                }
            }
        }
    });
}

/// Section 1.2.
#[test_kit::test]
fn every_member_gets_its_share_of_the_keys() {
    let weights = [("ada", 1), ("bob", 1), ("eve", 2), ("max", 60)];
    let mut ring = ring_of(0, 30, 1);
    for (id, weight) in weights {
        ring.add_node(node(id, weight));
    }
    let primaries: Vec<String> = keys(2560)
        .iter()
        .map(|key| find(&ring, key).primary.id)
        .collect();
    for (id, weight) in weights {
        let actual = primaries.iter().filter(|primary| *primary == id).count();
        let expected = 40 * weight as usize;
        assert!(
            (expected / 4..=expected * 3).contains(&actual),
            "with the weights {weights:?}, {id} holds {actual} of 2,560 keys, expected about {expected}"
        );
    }
}

/// Section 1.3.
#[test_kit::test]
fn rings_with_the_same_members_agree() {
    let first = ring_of(4, 20, 1);
    let mut second = ring_of(0, 20, 1);
    for id in ["node3", "gone", "node1", "node2", "node0"] {
        second.add_node(node(id, 1));
    }
    second.remove_node("gone");
    for key in keys(200) {
        let [expected, actual] = [&first, &second].map(|ring| find(ring, &key).primary.id);
        assert_eq!(
            actual, expected,
            "the primary of {key}, if the members join in another order"
        );
        let by_hash = first
            .lookup_hash(hash_key(&key))
            .map(|found| found.primary.id);
        assert_eq!(
            by_hash,
            Some(expected),
            "the primary from lookup_hash(hash_key({key:?}))"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn copies_are_on_different_nodes() {
    for (count, copies) in [(2, 2), (2, 3), (3, 3), (5, 3), (6, 5), (70, 66)] {
        let mut ring = ring_of(count + 1, 4, copies);
        let gone = format!("node{count}");
        ring.remove_node(&gone);
        for key in keys(100) {
            let ids = holders(&ring, &key);
            let distinct = ids.iter().collect::<BTreeSet<_>>().len();
            let case = format!("with {count} nodes and a factor of {copies}, {key} is on {ids:?}");
            assert!(!ids.contains(&gone), "{case}: {gone} has left");
            assert!(distinct == ids.len(), "{case}: a node has two copies");
            let expected = copies.min(count);
            assert!(
                distinct >= expected,
                "{case}: it must be on {expected} nodes"
            );
        }
    }
}
