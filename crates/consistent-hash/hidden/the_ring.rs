//! Criterion "the ring": it depends on its current members only.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Shown, add, agree_at_size, agree_with_the_reference, remove, remove_if_written, with_new_ids,
};

#[test]
fn members_agree_with_the_reference() {
    let calls = || with_new_ids(1..5_usize, Just(1), add(vec![1, 2]));
    agree_with_the_reference("members", 15, calls, &[Shown::Members]);
}

#[test]
fn a_node_of_weight_zero_is_a_member() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1]), 1 => remove_if_written()];
        with_new_ids(1..5_usize, Just(1), call)
    };
    agree_with_the_reference("drained members", 20, calls, &[Shown::Members]);
}

#[test]
fn positions_are_listed_in_ascending_order() {
    let calls = || with_new_ids(Just(1), Just(1), add(vec![1]));
    agree_with_the_reference("positions", 10, calls, &[Shown::Positions]);
}

#[test]
fn a_large_ring_lists_all_members_and_positions() {
    agree_at_size(
        4_200,
        300,
        1,
        Vec::new(),
        &[Shown::Members, Shown::Positions],
    );
}

#[test]
fn a_node_that_leaves_is_forgotten() {
    let calls = |weights| {
        let call = prop_oneof![3 => add(weights), 2 => remove()];
        with_new_ids(1..5_usize, Just(1), call)
    };
    agree_with_the_reference(
        "former members",
        20,
        move || calls(vec![1, 2]),
        &[Shown::Members],
    );
    agree_with_the_reference(
        "former positions",
        30,
        move || calls(vec![0, 1, 2]),
        &[Shown::Positions],
    );
}
