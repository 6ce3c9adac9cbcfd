//! Criterion "zero entries": a missing entry and an entry of zero are the same clock.

use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, read, tick};

#[test]
fn clocks_with_zeros_agree_with_the_reference() {
    let calls = || vec(prop_oneof![4 => read(vec![0, 1, 2]), 1 => tick()], 1..7);
    let shown = &[Shown::Nodes, Shown::Order, Shown::Bytes];
    agree_with_the_reference("zero entries", 150, calls, shown);
}
