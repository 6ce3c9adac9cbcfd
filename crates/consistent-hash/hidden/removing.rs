//! Criterion "removing": what `remove_node` returns, and which positions remain.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring, remove};
use super::shared::check_shared;

#[test]
fn removals_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![1 => add(vec![0, 1, 3]), 1 => remove()];
        on_a_ring(1..9_usize, Just(1), call)
    };
    let shown = &[Shown::Moved, Shown::Positions];
    agree_with_the_reference("removals", 45, calls, shown);
}

#[test]
fn keys_leave_at_each_position_of_a_leaver() {
    let calls = || {
        on_a_ring(
            0..9_usize,
            1..4_usize,
            prop_oneof![add(vec![0, 1, 2, 3]), remove()],
        )
    };
    agree_with_the_reference("positions of a removed node", 90, calls, &[Shown::Moved]);
    check_shared(
        "remove_node(b)",
        |shared| shared.remove_node("b"),
        |plain| plain.remove_node("b"),
    );
}
