//! Criterion "adding": which positions `add_node` returns for a new node.

use testbed::strategy::{Just, prop_oneof};

use super::node;
use super::rings::{Shown, add, agree_at_size, agree_with_the_reference, collisions, on_a_ring};
use super::shared::check_shared;

#[test]
fn additions_agree_with_the_reference() {
    let calls = || on_a_ring(1..9_usize, Just(1), prop_oneof![add(vec![0, 1, 2, 3])]);
    agree_with_the_reference("additions", 45, calls, &[Shown::Moved]);
}

#[test]
fn keys_move_to_a_newcomer_at_each_of_its_positions() {
    agree_with_the_reference("positions of a new node", 90, collisions, &[Shown::Moved]);
    agree_at_size(4_200, 2, 3, Vec::new(), &[Shown::Moved]);
    check_shared(
        "add_node(e)",
        |shared| shared.add_node(node("e", 1)),
        |plain| plain.add_node(node("e", 1)),
    );
}
