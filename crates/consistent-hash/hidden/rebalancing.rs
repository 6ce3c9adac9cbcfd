//! Criterion "minimal rebalancing": no key moves that could stay.

use testbed::strategy::{Just, prop_oneof, select};

use super::rings::{Shown, add, agree_with_the_reference, lookup, remove, with_new_ids};

#[test]
fn primaries_after_joins_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![add(vec![1, 2, 3]), lookup()];
        with_new_ids(select(vec![2, 20]), Just(1), call)
    };
    agree_with_the_reference("joins", 20, calls, &[Shown::Primary]);
}

#[test]
fn primaries_after_joins_and_leaves_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1, 2, 3]), 2 => remove(), 3 => lookup()];
        with_new_ids(select(vec![2, 20]), Just(1), call)
    };
    agree_with_the_reference("histories", 40, calls, &[Shown::Primary]);
}
