//! The public driver, on histories that the public tests do not play.

use super::public::driver::{Kind, Rule, check};

#[test]
fn counters_converge() {
    check(Kind::GCounter, Rule::ALL_LAWS, 15..35);
    check(Kind::PNCounter, Rule::ALL_LAWS, 15..35);
}

#[test]
fn registers_converge() {
    check(Kind::LWWRegister, Rule::ALL_LAWS, 40..159);
}

#[test]
fn sets_converge() {
    check(Kind::ORSet, Rule::ALL_LAWS, 15..39);
}

#[test]
fn maps_converge() {
    check(Kind::LWWMap, Rule::ALL_LAWS, 15..59);
}

#[test]
fn counters_lose_no_change() {
    check(Kind::GCounter, Rule::Updates, 20..59);
    check(Kind::PNCounter, Rule::Updates, 20..59);
}

#[test]
fn registers_lose_no_write() {
    check(Kind::LWWRegister, Rule::Updates, 40..159);
}

#[test]
fn a_removal_takes_exactly_the_insertions_that_it_has_seen() {
    check(Kind::ORSet, Rule::Updates, 159..299);
}

#[test]
fn maps_lose_no_write() {
    check(Kind::LWWMap, Rule::Updates, 39..99);
}
