//! The public driver, on more histories than the public tests play.

use super::public::driver::{Rule, check};
use crate::{GCounter, LWWMap, LWWRegister, ORSet, PNCounter};

#[test]
fn counters_converge() {
    check::<GCounter>(Rule::Convergence, 20);
    check::<PNCounter>(Rule::Convergence, 20);
}

#[test]
fn registers_converge() {
    check::<LWWRegister<i64>>(Rule::Convergence, 119);
}

#[test]
fn sets_converge() {
    check::<ORSet<usize>>(Rule::Convergence, 39);
}

#[test]
fn maps_converge() {
    check::<LWWMap<usize, i64>>(Rule::Convergence, 59);
}

#[test]
fn counters_lose_no_change() {
    check::<GCounter>(Rule::Updates, 39);
    check::<PNCounter>(Rule::Updates, 39);
}

#[test]
fn registers_lose_no_write() {
    check::<LWWRegister<i64>>(Rule::Updates, 119);
}

#[test]
fn a_removal_takes_exactly_the_insertions_that_it_has_seen() {
    check::<ORSet<usize>>(Rule::Updates, 299);
}

#[test]
fn maps_lose_no_write() {
    check::<LWWMap<usize, i64>>(Rule::Updates, 79);
}
