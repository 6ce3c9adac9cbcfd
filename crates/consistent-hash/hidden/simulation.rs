//! Criterion "simulation": the fraction of keys that would move, without moving them.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, on_a_ring, remove};

#[test]
fn forecasts_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![3 => add(vec![0, 1, 2, 3]), 1 => remove()];
        on_a_ring(1..9_usize, Just(2), call)
    };
    agree_with_the_reference("simulation", 50, calls, &[Shown::Forecast]);
}
