//! Criterion "zero entries": a missing entry and an entry of zero are the same clock.

use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, is_right, read, tick};

/// Reads clocks with zeros, and compares their counts and what is `shown`.
#[track_caller]
fn agree_with_zeros(name: &str, shown: &'static [Shown]) {
    let calls = || vec(prop_oneof![4 => read(vec![0, 1, 2]), 1 => tick()], 1..7);
    agree_with_the_reference(name, 10, calls, &[Shown::Counts]);
    // A method that is wrong even without zeros costs the points of its own criterion.
    if is_right(shown) {
        agree_with_the_reference("zero entries", 100, calls, shown);
    }
}

#[test]
fn clocks_with_zeros_agree_with_the_reference() {
    agree_with_zeros("zeros in comparisons", &[Shown::Order]);
}

#[test]
fn a_node_with_a_zero_is_not_known() {
    agree_with_zeros("zeros in known nodes", &[Shown::Nodes]);
}

#[test]
fn a_zero_is_not_written() {
    agree_with_zeros("zeros in bytes", &[Shown::Bytes]);
}
