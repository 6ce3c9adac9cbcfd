//! The public driver, on histories that the public tests do not play.

use super::public::driver::{Rule, check};

#[test]
fn crashes_are_noticed() {
    check(Rule::Crashes, 60..179);
}

#[test]
fn running_members_are_not_accused() {
    check(Rule::NoFalseDeath, 60..179);
}

#[test]
fn incarnations_resolve_conflicts() {
    check(Rule::Incarnations, 60..179);
}

#[test]
fn news_spreads() {
    check(Rule::News, 60..179);
}
