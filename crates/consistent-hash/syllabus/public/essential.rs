//! Checks the essential rules on many rings.

use std::collections::{BTreeMap, BTreeSet};

use super::{find, holders, keys, node, ring_of};

/// Section 1.5.
#[test_kit::test]
fn keys_move_only_to_a_new_node_or_from_a_removed_one() {
    test_kit::for_seeds(12, |run| {
        let mut ring = ring_of(1, 4, 1);
        let mut members = BTreeSet::from(["node0".to_owned()]);
        let mut primaries = BTreeMap::new();
        for _ in 0..12 {
            let id = format!("node{}", run.number(0..=7));
            if members.insert(id.clone()) {
                let weight = run.pick(&[1, 2, 3]);
                run.step(format!("{id} joins with weight {weight}"));
                ring.add_node(node(&id, weight));
            } else if members.len() > 1 {
                run.step(format!("{id} leaves"));
                members.remove(&id);
                ring.remove_node(&id);
            }
            for key in keys(50) {
                let new = find(&ring, &key).primary.id;
                assert!(members.contains(&new), "{key} is on {new}, which has left");
                if let Some(old) = primaries.insert(key.clone(), new.clone()) {
                    let is_allowed = old == new || old == id || new == id;
                    assert!(is_allowed, "{key} must stay on {old}, but moved to {new}");
                }
            }
        }
    });
}

/// Section 1.4.
#[test_kit::test]
fn copies_are_on_different_nodes() {
    for (count, copies) in [(2, 2), (2, 3), (3, 3), (5, 3), (6, 5)] {
        let ring = ring_of(count, 4, copies);
        for key in keys(200) {
            let ids = holders(&ring, &key);
            let distinct = ids.iter().collect::<BTreeSet<_>>().len();
            let case = format!("with {count} nodes and a factor of {copies}, {key} is on {ids:?}");
            assert!(distinct == ids.len(), "{case}: a node has two copies");
            let has_enough = distinct >= copies || count < copies;
            assert!(has_enough, "{case}: it must be on {copies} nodes");
        }
    }
}
