//! Criterion "removing": what `remove_node` returns and leaves.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring, remove};
use super::{check_moved, node, ring};

#[test]
fn removals_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![1 => add(vec![0, 1, 3]), 1 => remove()];
        on_a_ring(1..9_usize, Just(1), call)
    };
    let shown = &[Shown::Moved, Shown::Positions];
    agree_with_the_reference("removals", 80, calls, shown);
}

#[test]
fn keys_leave_at_each_position_of_a_leaver() {
    let full = || {
        let mut ring = ring(8, 3, &["n1", "n2", "n3"]);
        ring.add_node(node("heavy", 3));
        ring
    };
    for id in ["heavy", "n2"] {
        let moved = full().remove_node(id);
        check_moved(&format!("remove_node({id})"), moved, &full(), id);
    }
}
