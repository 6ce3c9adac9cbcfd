//! The public driver, on more histories than the public tests play.

use super::public::driver::{Rule, check};

#[test]
fn crashes_are_noticed() {
    check(Rule::Crashes, 119);
}

#[test]
fn running_members_are_not_accused() {
    check(Rule::NoFalseDeath, 119);
}

#[test]
fn incarnations_resolve_conflicts() {
    check(Rule::Incarnations, 119);
}

#[test]
fn news_spreads() {
    check(Rule::News, 119);
}
