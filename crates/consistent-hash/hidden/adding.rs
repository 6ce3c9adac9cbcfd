//! Criterion "adding": which positions `add_node` returns for a new node.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Shown, add, agree_at_size, agree_with_the_reference, remove_if_written, with_new_ids,
};

#[test]
fn additions_agree_with_the_reference() {
    let calls = || with_new_ids(0..9_usize, Just(1), add(vec![0, 1, 2, 3]));
    agree_with_the_reference("additions", 45, calls, &[Shown::Moved]);
}

#[test]
fn keys_move_to_a_newcomer_at_each_of_its_positions() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1, 2]), 1 => remove_if_written()];
        with_new_ids(1..3_usize, 1..4_usize, call)
    };
    agree_with_the_reference("positions of a new node", 90, calls, &[Shown::Moved]);
    agree_at_size(4_200, 2, 3, Vec::new(), &[Shown::Moved]);
}
