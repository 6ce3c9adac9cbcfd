use testbed::check_eq;

use super::public::driver::{Subject, check};
use super::public::ticked;
use crate::CausalOrder::{After, Before, Concurrent, Equal};

#[test]
fn the_three_comparisons_agree() {
    let clock = ticked(&["A", "B"]);
    for (ticks, order) in [
        (&["B", "A"][..], Equal),
        (&["A", "B", "B"], Before),
        (&[], After),
        (&["A", "A"], Concurrent),
    ] {
        let other = ticked(ticks);
        check_eq(
            &format!("compare, happened_before and is_concurrent_with for {clock:?} and {other:?}"),
            (
                clock.compare(&other),
                clock.happened_before(&other),
                clock.is_concurrent_with(&other),
            ),
            (order, order == Before, order == Concurrent),
            "Equal clocks are neither before each other nor concurrent. (1.3)",
        );
    }
}

#[test]
fn more_histories_show_the_true_causal_order() {
    check(Subject::Clocks, 59);
}
