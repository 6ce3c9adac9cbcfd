//! Criterion "simulation": the fraction of keys that would move, without moving them.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Call, Shown, add, agree_at_size, agree_with_the_reference, collisions, on_a_ring, remove,
};

#[test]
fn forecasts_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1, 2, 3]), 1 => remove()];
        on_a_ring(1..9_usize, Just(2), call)
    };
    agree_with_the_reference("simulation", 50, calls, &[Shown::Forecast]);
    agree_with_the_reference("simulated collisions", 30, collisions, &[Shown::Forecast]);
    // The node of weight 300 takes over the only key.
    for (weight, count) in [(3, testbed::MANY), (300, 1)] {
        let sample = vec![Call::Sample { count }];
        agree_at_size(weight, 3, 2, sample, &[Shown::Forecast]);
    }
}
