//! Each essential rule on random histories. The hidden tests play more of them.

use super::driver::{Rule, check};

/// Section 1.4.
#[test_kit::test]
fn crashes_are_noticed() {
    check(Rule::Crashes, 0..60);
}

/// Section 1.4, with 1.3 and 1.5.
#[test_kit::test]
fn running_members_are_not_accused() {
    check(Rule::NoFalseDeath, 0..60);
}

/// Section 1.5.
#[test_kit::test]
fn incarnations_resolve_conflicts() {
    check(Rule::Incarnations, 0..60);
}

/// Section 1.7, with 1.2.
#[test_kit::test]
fn news_spreads() {
    check(Rule::News, 0..60);
}

/// Section 1.7.
#[test_kit::test]
fn the_load_stays_small() {
    check(Rule::Load, 0..9);
}
