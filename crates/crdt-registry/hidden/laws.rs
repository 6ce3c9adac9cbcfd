//! Criterion "laws": merging is commutative, associative and idempotent. Sets have a test for each
//! law, and every other type has one test for all three.

use std::ops::Range;

use super::driver::{Kind, Law, Rule, check};

/// These histories are all short. `convergence` plays the long ones.
const SEEDS: Range<u64> = 0..17;

#[test]
fn growing_counters_obey_the_laws() {
    check(Kind::GCounter, Rule::ALL_LAWS, 0..6);
}

#[test]
fn counters_both_ways_obey_the_laws() {
    check(Kind::PNCounter, Rule::ALL_LAWS, 0..6);
}

#[test]
fn registers_obey_the_laws() {
    check(Kind::LWWRegister, Rule::ALL_LAWS, SEEDS);
}

#[test]
fn maps_obey_the_laws() {
    check(Kind::LWWMap, Rule::ALL_LAWS, SEEDS);
}

#[test]
fn merging_is_commutative() {
    check(Kind::ORSet, Rule::Convergence(&[Law::Commutative]), SEEDS);
}

#[test]
fn merging_is_associative() {
    check(Kind::ORSet, Rule::Convergence(&[Law::Associative]), SEEDS);
}

#[test]
fn merging_is_idempotent() {
    check(Kind::ORSet, Rule::Convergence(&[Law::Idempotent]), SEEDS);
}
