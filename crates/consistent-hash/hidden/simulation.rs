//! Criterion "simulation": the fraction of keys that would move, without moving them.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Call, Shown, add, agree_at_size, agree_with_the_reference, can_replace, on_a_ring, remove,
    with_new_ids,
};

#[test]
fn forecasts_agree_with_the_reference() {
    let rings = if can_replace() {
        on_a_ring
    } else {
        with_new_ids
    };
    let calls = move || {
        let call = prop_oneof![3 => add(vec![0, 1, 2, 3]), 1 => remove()];
        rings(1..9_usize, Just(2), call)
    };
    agree_with_the_reference("simulation", 60, calls, &[Shown::Forecast]);
    // The node of weight 300 takes over the only key.
    for (weight, count) in [(3, testbed::MANY), (300, 1)] {
        let sample = vec![Call::Sample { count }];
        agree_at_size(weight, 3, 2, sample, &[Shown::Forecast]);
    }
}
