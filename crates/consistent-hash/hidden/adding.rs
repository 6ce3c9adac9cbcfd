//! Criterion "adding": which positions `add_node` returns for a new node.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring};
use super::{check_moved, node, ring};

#[test]
fn additions_agree_with_the_reference() {
    let calls = || on_a_ring(1..9_usize, Just(1), prop_oneof![add(vec![0, 1, 2, 3])]);
    agree_with_the_reference("additions", 80, calls, &[Shown::Moved]);
}

#[test]
fn keys_move_to_a_newcomer_at_each_of_its_positions() {
    let mut ring = ring(8, 3, &["n1", "n2", "n3"]);
    for (id, weight) in [("n4", 1), ("n5", 2)] {
        let moved = ring.add_node(node(id, weight));
        check_moved(
            &format!("add_node({id}, weight {weight})"),
            moved,
            &ring,
            id,
        );
    }
}
