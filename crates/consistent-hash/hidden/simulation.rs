//! Criterion "simulation": the fraction of keys that would move, without moving them.

use testbed::strategy::{BoxedStrategy, Just, prop_oneof};

use super::rings::{
    Call, Shown, add, agree_at_size, agree_with_the_reference, can_replace, on_a_ring, remove,
    with_new_ids,
};

#[test]
fn forecasts_of_additions_agree_with_the_reference() {
    let calls = || with_new_ids(1..9_usize, Just(2), add(vec![0, 1, 2, 3]));
    agree_with_the_reference("simulated additions", 10, calls, &[Shown::Forecast]);
}

fn change() -> BoxedStrategy<Call> {
    prop_oneof![3 => add(vec![0, 1, 2, 3]), 1 => remove()]
}

#[test]
fn forecasts_agree_with_the_reference() {
    let calls = || with_new_ids(1..9_usize, Just(2), change());
    agree_with_the_reference("simulation", 20, calls, &[Shown::Forecast]);
}

#[test]
fn forecasts_of_replacements_agree_with_the_reference() {
    // A mistake in the replacement itself costs the points of "replacing".
    let rings = if can_replace() {
        on_a_ring
    } else {
        with_new_ids
    };
    let calls = move || rings(1..9_usize, Just(2), change());
    agree_with_the_reference("simulated replacements", 40, calls, &[Shown::Forecast]);
}

#[test]
fn a_forecast_counts_every_key() {
    // The node of weight 300 takes over the only key.
    for (weight, count) in [(3, testbed::MANY), (300, 1)] {
        let sample = vec![Call::Sample { count }];
        agree_at_size(weight, 3, 2, sample, &[Shown::Forecast]);
    }
}
