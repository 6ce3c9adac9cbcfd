//! The essential rules, mostly on random histories. The hidden tests play more of them.

use super::driver::{Rule, check};
use super::{find, keys, node, ring_of};
use crate::hash_vnode;

/// Section 1.5.
#[test_kit::test]
fn keys_move_only_to_a_new_node_or_from_a_removed_one() {
    check(Rule::Moves, 30);
}

/// Section 1.2.
#[test_kit::test]
fn every_member_gets_its_share_of_the_keys() {
    let weights = [("node11", 1), ("bob", 1), ("eve", 2), ("node1", 60)];
    let mut ring = ring_of(0, 100, 1);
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

    for index in [1 + (1 << 8), 1 + (1 << 16)] {
        assert_ne!(
            hash_vnode("node1", 1),
            hash_vnode("node1", index),
            "the virtual nodes 1 and {index} need different positions, or a heavy node gets less \
             than its share (1.1)"
        );
    }
}

/// Section 1.3.
#[test_kit::test]
fn rings_with_the_same_members_agree() {
    check(Rule::Placement, 19);
}

/// Section 1.4.
#[test_kit::test]
fn copies_are_on_different_nodes() {
    check(Rule::Copies, 19);
}
