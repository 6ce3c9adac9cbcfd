//! Criterion "removing": what `remove_node` returns, and which positions remain.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, lookup, remove, with_new_ids};

#[test]
fn removals_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![add(vec![0, 1, 3]), remove(), lookup()];
        with_new_ids(1..9_usize, Just(1), call)
    };
    agree_with_the_reference("removals", 45, calls, &[Shown::Moved, Shown::Misses]);
    agree_with_the_reference("removals", 45, calls, &[Shown::Primary]);
}

#[test]
fn keys_leave_at_each_position_of_a_leaver() {
    let calls = || {
        with_new_ids(
            1..9_usize,
            1..4_usize,
            prop_oneof![add(vec![0, 1, 2, 3]), remove()],
        )
    };
    agree_with_the_reference("positions of a removed node", 90, calls, &[Shown::Moved]);
}
