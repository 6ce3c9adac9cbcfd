//! The public driver, on more histories than the public tests play.

use super::public::driver::check;
use super::public::ledger::Rule;

#[test]
fn a_message_goes_to_one_member() {
    check(Rule::OneMember, 60);
}

#[test]
fn every_group_gets_every_message() {
    check(Rule::EveryMessage, 199);
}

#[test]
fn each_partition_is_delivered_in_order() {
    check(Rule::Order, 39);
}

#[test]
fn at_least_once_loses_nothing() {
    check(Rule::AtLeastOnce, 179);
}

#[test]
fn at_most_once_repeats_nothing() {
    check(Rule::AtMostOnce, 60);
}

#[test]
fn exactly_once_delivers_each_message_once() {
    check(Rule::ExactlyOnce, 19);
}
