//! Criterion "basics": clocks, counters, and a set that only grows.

use testbed::check_eq;

use super::replicas::{actor_id, agree};
use super::sides::{reference_side, submission_side};
use crate::{GSet, StateCrdt, VectorClock};

/// The counts of three actors.
type Counts = [u64; 3];

fn actors() -> [u64; 3] {
    [1, 2, 3].map(actor_id)
}

fn clock(counts: Counts) -> VectorClock {
    let mut clock = VectorClock::new();
    for (actor, count) in actors().into_iter().zip(counts) {
        for _ in 0..count {
            clock.inc(actor);
        }
    }
    clock
}

#[test]
fn vector_clocks_compare_the_counts_of_all_actors() {
    let mut small_clocks = Vec::new();
    for third in 0..3 {
        for second in 0..3 {
            for first in 0..3 {
                small_clocks.push([first, second, third]);
            }
        }
    }

    for &one in &small_clocks {
        for &other in &small_clocks {
            check_order_and_merge(one, other);
        }
    }
    a_merge_keeps_large_counts_and_many_actors();
}

fn check_order_and_merge(one: Counts, other: Counts) {
    let is_before = one != other && (0..3).all(|actor| one[actor] <= other[actor]);
    check_eq(
        &format!("`happens_before` of clocks with the counts {one:?} and {other:?}"),
        clock(one).happens_before(&clock(other)),
        is_before,
        "A clock happens before another if none of its counts is greater and at least one is \
         smaller. A missing count is 0. (1.4)",
    );

    let mut merged = clock(one);
    merged.merge(&clock(other));
    check_eq(
        &format!("the counts of a clock with {one:?} after merging one with {other:?}"),
        actors().map(|actor| merged.get(&actor)),
        [0, 1, 2].map(|actor| one[actor].max(other[actor])),
        "A merge of two clocks must keep the greater count for each actor. (1.4)",
    );
}

fn a_merge_keeps_large_counts_and_many_actors() {
    let mut large = clock([70_000, 0, 0]);
    (1..=1_100).for_each(|actor| large.inc(actor));

    let mut merged = VectorClock::new();
    merged.merge(&large);
    check_eq(
        "the sum of the counts after merging a clock with 70,000 changes of one actor, and one \
         each of 1,100 others",
        (0..=1_100).map(|actor| merged.get(&actor)).sum(),
        71_100_u64,
        "A merge of two clocks must keep the greater count for each actor, however many actors \
         there are. (1.4)",
    );
}

#[test]
fn growing_counters_agree_with_the_reference() {
    agree::<reference_side::Growing, submission_side::Growing>("growing_counters");
}

#[test]
fn growing_sets_agree_with_the_reference() {
    agree::<reference_side::GrowingSet, submission_side::GrowingSet>("growing_sets");

    let mut set = GSet::new();
    [1, 2, 1].into_iter().for_each(|item| set.add(item));
    set.merge(&set.clone());
    let action = "`len` of a `GSet` that got 1, 2 and 1, and merged its clone";
    check_eq(action, set.len(), 2, "Each element counts once. (1.4)");
}
