//! Each essential rule on random histories. The hidden tests play more of them.

use super::driver::{Rule, check};

/// Section 1.3.
#[test_kit::test]
fn a_message_goes_to_one_member() {
    check(Rule::OneMember, 0..30);
}

/// Section 1.3.
#[test_kit::test]
fn every_group_gets_every_message() {
    check(Rule::EveryMessage, 0..120);
}

/// Section 1.4.
#[test_kit::test]
fn each_partition_is_delivered_in_order() {
    check(Rule::Order, 0..19);
}

/// Section 1.5.
#[test_kit::test]
fn at_least_once_loses_nothing() {
    check(Rule::AtLeastOnce, 0..99);
}

/// Section 1.5.
#[test_kit::test]
fn at_most_once_repeats_nothing() {
    check(Rule::AtMostOnce, 0..30);
}
