//! Criterion "the ring": it depends on its current members only.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring, remove};

#[test]
fn members_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![1]), 1 => remove()];
        on_a_ring(1..5_usize, Just(1), call)
    };
    let shown = &[Shown::Members, Shown::Positions];
    agree_with_the_reference("members", 100, calls, shown);
}
