//! The essential rules on random histories. The hidden tests play more of them.

use super::driver::{Rule, check};
use crate::{GCounter, LWWMap, LWWRegister, ORSet, PNCounter};

/// Section 1.1.
#[test_kit::test]
fn counters_converge() {
    check::<GCounter>(Rule::Convergence, 15);
    check::<PNCounter>(Rule::Convergence, 15);
}

/// Section 1.1.
#[test_kit::test]
fn registers_converge() {
    check::<LWWRegister<i64>>(Rule::Convergence, 40);
}

/// Section 1.1.
#[test_kit::test]
fn sets_converge() {
    check::<ORSet<usize>>(Rule::Convergence, 15);
}

/// Section 1.1.
#[test_kit::test]
fn maps_converge() {
    check::<LWWMap<usize, i64>>(Rule::Convergence, 15);
}

/// Section 1.2.
#[test_kit::test]
fn counters_lose_no_change() {
    check::<GCounter>(Rule::Updates, 20);
    check::<PNCounter>(Rule::Updates, 20);
}

/// Section 1.3.
#[test_kit::test]
fn registers_lose_no_write() {
    check::<LWWRegister<i64>>(Rule::Updates, 40);
}

/// Section 1.4.
#[test_kit::test]
fn a_removal_takes_exactly_the_insertions_that_it_has_seen() {
    check::<ORSet<usize>>(Rule::Updates, 159);
}

/// Section 1.5.
#[test_kit::test]
fn maps_lose_no_write() {
    check::<LWWMap<usize, i64>>(Rule::Updates, 39);
}
