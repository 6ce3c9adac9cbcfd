//! Criterion "growing counter": `GCounter`.

use std::panic::resume_unwind;
use std::thread;

use super::replicas::{agree, reference_side, submission_side};
use super::sharing::check_essential_rules_if_written;
use super::world::Kind;
use super::{check_both_ways, id, many_names};
use crate::GCounter;

#[test]
fn growing_counters_agree_with_the_reference() {
    agree::<reference_side::Growing, submission_side::Growing>("growing", Kind::GCounter);
}

#[test]
fn a_merge_keeps_many_counts_and_large_ones() {
    let (mut small, mut large) = (GCounter::new(), GCounter::new());
    many_names(1_100).for_each(|name| small.increment(&name));
    large.increment_by(&id("a"), 0);
    large.increment_by(&id("z"), (1 << 63) + 1);
    check_both_ways(
        "in one, a and 1,099 other replicas each add 1; in the other, a adds 0 and z adds 2^63 + 1",
        [&small, &large],
        |counter| counter.value().to_string(),
        &((1_u64 << 63) + 1_101).to_string(),
        Kind::GCounter.rule(),
    );
}

/// This is the essential test of `Shared`. It passes while `Shared` is unwritten, so it earns its
/// points for what it checks on plain counters.
#[test]
fn threads_lose_no_update() {
    let counters = ["a", "b"].map(|name| {
        thread::spawn(move || {
            let mut counter = GCounter::new();
            (0..250).for_each(|_| counter.increment(&id(name)));
            counter
        })
    });
    let [a, b] = counters.map(|thread| thread.join().unwrap_or_else(|panic| resume_unwind(panic)));
    check_both_ways(
        "the counters of two threads, which each made 250 increments under a name of their own",
        [&a, &b],
        |counter| counter.value().to_string(),
        "500",
        Kind::GCounter.rule(),
    );
    check_essential_rules_if_written();
}
