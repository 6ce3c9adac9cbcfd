//! Criterion "counter both ways": `PNCounter`.

use super::replicas::{agree, reference_side, submission_side};
use super::world::Kind;
use super::{check_both_ways, id, many_names};
use crate::PNCounter;

#[test]
fn counters_both_ways_agree_with_the_reference() {
    agree::<reference_side::BothWays, submission_side::BothWays>("both_ways", Kind::PNCounter);
}

#[test]
fn a_merge_keeps_many_decrements_and_large_ones() {
    let (mut small, mut large) = (PNCounter::new(), PNCounter::new());
    many_names(1_100).for_each(|name| small.decrement(&name));
    large.increment_by(&id("y"), (1 << 61) + 1);
    large.decrement_by(&id("z"), 1 << 62);
    check_both_ways(
        "a counter that 1,100 replicas each decremented once, and one that other replicas incremented by 2^61 + \
         1 and decremented by 2^62",
        [&small, &large],
        |counter| counter.value().to_string(),
        &(-(1_i64 << 61) - 1_099).to_string(),
        Kind::PNCounter.rule(),
    );
}
