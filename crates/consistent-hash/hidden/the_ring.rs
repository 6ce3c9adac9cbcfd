//! Criterion "the ring": it depends on its current members only.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_at_size, agree_with_the_reference, remove, with_new_ids};

#[test]
fn members_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1, 1, 2]), 1 => remove()];
        with_new_ids(1..5_usize, Just(1), call)
    };
    let shown = &[Shown::Members, Shown::Positions];
    agree_with_the_reference("members", 60, calls, shown);
    agree_at_size(4_200, 300, 1, Vec::new(), shown);
}
