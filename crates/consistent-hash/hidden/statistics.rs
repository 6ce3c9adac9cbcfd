//! Criterion "statistics": how keys are distributed.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Call, Shown, add, agree_at_size, agree_with_the_reference, remove, with_new_ids,
};

#[test]
fn statistics_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![4 => add(vec![0, 1, 2, 3]), 1 => remove()];
        with_new_ids(1..9_usize, Just(2), call)
    };
    agree_with_the_reference("statistics", 50, calls, &[Shown::Statistics]);
    agree_at_size(
        3,
        70,
        2,
        [testbed::MANY, 70, 1]
            .map(|count| Call::Sample { count })
            .to_vec(),
        &[Shown::Statistics],
    );
}
