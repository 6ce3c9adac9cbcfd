//! The public driver, on the histories that follow those of the public tests.

use super::public::driver::{Rule, check};

#[test]
fn a_message_goes_to_one_member() {
    check(Rule::OneMember, 30..99);
}

#[test]
fn every_group_gets_every_message() {
    check(Rule::EveryMessage, 120..359);
}

#[test]
fn each_partition_is_delivered_in_order() {
    check(Rule::Order, 19..79);
}

#[test]
fn at_least_once_loses_nothing() {
    check(Rule::AtLeastOnce, 99..319);
}

#[test]
fn at_most_once_repeats_nothing() {
    check(Rule::AtMostOnce, 30..99);
}

#[test]
fn exactly_once_delivers_each_message_once() {
    check(Rule::ExactlyOnce, 0..19);
}
