//! Criterion "basics": clocks, counters, and a set that only grows.

use testbed::check_eq;

use super::replicas::{actor_id, agree};
use super::sides::{reference_side, submission_side};
use crate::VectorClock;

#[test]
fn vector_clocks_compare_the_counts_of_all_actors() {
    let counts: Vec<[u64; 3]> = (0..27).map(|n| [n % 3, n / 3 % 3, n / 9]).collect();
    let clock = |counts: &[u64; 3]| {
        let mut clock = VectorClock::new();
        for (actor, count) in counts.iter().enumerate() {
            (0..*count).for_each(|_| clock.inc(actor_id(actor as u64 + 1)));
        }
        clock
    };
    for one in &counts {
        for other in &counts {
            let (left, right) = (clock(one), clock(other));
            let is_before = one != other && one.iter().zip(other).all(|(one, other)| one <= other);
            check_eq(
                &format!("`happens_before` of clocks with the counts {one:?} and {other:?}"),
                left.happens_before(&right),
                is_before,
                "A clock happens before another if none of its counts is greater and at least one is smaller. A \
                 missing count is 0. (1.4)",
            );
            let mut merged = left.clone();
            merged.merge(&right);
            check_eq(
                &format!("the counts of a clock with {one:?} after merging one with {other:?}"),
                [0, 1, 2].map(|actor| merged.get(&actor_id(actor + 1))),
                [0, 1, 2].map(|actor| one[actor].max(other[actor])),
                "A merge of two clocks must keep the greater count for each actor. (1.4)",
            );
        }
    }
    let mut large = clock(&[70_000, 0, 0]);
    (1..=1_100).for_each(|actor| large.inc(actor));
    let mut merged = VectorClock::new();
    merged.merge(&large);
    check_eq(
        "the sum of the counts after merging a clock with 70,000 changes of one actor, and one each of 1,100 others",
        (0..=1_100).map(|actor| merged.get(&actor)).sum(),
        71_100_u64,
        "A merge of two clocks must keep the greater count for each actor, however many actors there are. (1.4)",
    );
}

#[test]
fn growing_counters_agree_with_the_reference() {
    agree::<reference_side::Growing, submission_side::Growing>("growing_counters");
}

#[test]
fn growing_sets_agree_with_the_reference() {
    agree::<reference_side::GrowingSet, submission_side::GrowingSet>("growing_sets");
}
