//! Criterion "zero entries": a missing entry and an entry of zero are the same clock.

use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, is_right, read, tick};

#[test]
fn clocks_with_zeros_agree_with_the_reference() {
    let calls = || vec(prop_oneof![4 => read(vec![0, 1, 2]), 1 => tick()], 1..7);
    agree_with_the_reference("zero entries", 30, calls, &[Shown::Counts]);
    // A method that is wrong even without zeros costs the points of its own criterion.
    let views = &[Shown::Nodes, Shown::Order, Shown::Bytes];
    for shown in views.chunks(1).filter(|shown| is_right(shown)) {
        agree_with_the_reference("zero entries", 100, calls, shown);
    }
}
