//! The essential rules on random histories. The hidden tests play more of them.

use super::driver::{Kind, Rule, check};

/// Section 1.1.
#[test_kit::test]
fn counters_converge() {
    check(Kind::GCounter, Rule::ALL_LAWS, 0..15);
    check(Kind::PNCounter, Rule::ALL_LAWS, 0..15);
}

/// Section 1.1.
#[test_kit::test]
fn registers_converge() {
    check(Kind::LWWRegister, Rule::ALL_LAWS, 0..40);
}

/// Section 1.1.
#[test_kit::test]
fn sets_converge() {
    check(Kind::ORSet, Rule::ALL_LAWS, 0..15);
}

/// Section 1.1.
#[test_kit::test]
fn maps_converge() {
    check(Kind::LWWMap, Rule::ALL_LAWS, 0..15);
}

/// Section 1.2.
#[test_kit::test]
fn counters_lose_no_change() {
    check(Kind::GCounter, Rule::Updates, 0..20);
    check(Kind::PNCounter, Rule::Updates, 0..20);
}

/// Section 1.3.
#[test_kit::test]
fn registers_lose_no_write() {
    check(Kind::LWWRegister, Rule::Updates, 0..40);
}

/// Section 1.4.
#[test_kit::test]
fn a_removal_takes_exactly_the_insertions_that_it_has_seen() {
    check(Kind::ORSet, Rule::Updates, 0..159);
}

/// Section 1.5.
#[test_kit::test]
fn maps_lose_no_write() {
    check(Kind::LWWMap, Rule::Updates, 0..39);
}
