//! Each essential rule on random histories. The hidden tests play more of them.

use super::driver::check;
use super::ledger::Rule;

/// Section 1.3.
#[test_kit::test]
fn a_message_goes_to_one_member() {
    check(Rule::OneMember, 30);
}

/// Section 1.3.
#[test_kit::test]
fn every_group_gets_every_message() {
    check(Rule::EveryMessage, 159);
}

/// Section 1.4.
#[test_kit::test]
fn each_partition_is_delivered_in_order() {
    check(Rule::Order, 19);
}

/// Section 1.5.
#[test_kit::test]
fn at_least_once_loses_nothing() {
    check(Rule::AtLeastOnce, 99);
}

/// Section 1.5.
#[test_kit::test]
fn at_most_once_repeats_nothing() {
    check(Rule::AtMostOnce, 30);
}
