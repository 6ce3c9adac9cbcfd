//! Criterion "replacing": `add_node` with the id of a member. The driver runs here, because its
//! histories replace members too.

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select};

use super::driver::{self, Rule};
use super::rings::{Call, Shown, agree_with_the_reference, is_right, lookup, on_a_ring, remove};

fn calls() -> BoxedStrategy<Vec<Call>> {
    let add = (select(vec!["n1", "n2", "n10"]), 0..5_u32, 1..4_u16);
    let add = add.prop_map(|(id, weight, address)| Call::Add {
        id: id.to_owned(),
        weight,
        address,
    });
    let call = prop_oneof![4 => add, 1 => remove(), 4 => lookup()];
    on_a_ring(1..4_usize, 2..4_usize, call)
}

#[test]
fn replacements_agree_with_the_reference() {
    agree_with_the_reference("replacements", 40, calls, &[Shown::Primary]);
    let views = &[Shown::Members, Shown::Positions, Shown::Copies];
    for shown in views.chunks(1).filter(|shown| is_right(shown)) {
        agree_with_the_reference("replacements", 60, calls, shown);
    }
}

#[test]
fn primaries_follow_the_new_weight() {
    agree_with_the_reference("new primaries", 120, calls, &[Shown::Primary]);
    driver::check(Rule::Placement, 10);
    driver::check(Rule::Moves, 20);
}

#[test]
fn copies_stay_on_different_nodes() {
    agree_with_the_reference("new copies", 90, calls, &[Shown::Distinct]);
    driver::check(Rule::Copies, 20);
}

#[test]
fn keys_leave_at_the_positions_of_the_new_weight() {
    agree_with_the_reference("new positions", 90, calls, &[Shown::Moved]);
}
