//! Criterion "statistics": how keys are distributed.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring, remove};

#[test]
fn statistics_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![4 => add(vec![0, 1, 2, 3]), 1 => remove()];
        on_a_ring(1..9_usize, Just(2), call)
    };
    agree_with_the_reference("statistics", 50, calls, &[Shown::Statistics]);
}
