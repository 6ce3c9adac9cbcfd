//! Criterion "ticks": local events and their counts.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, clock_with, clone, large_clock, tick};
use crate::VectorClock;

#[test]
fn ticks_agree_with_the_reference() {
    let calls = || vec(prop_oneof![4 => tick(), 1 => clone()], 1..10);
    agree_with_the_reference("ticks", 120, calls, &[Shown::Counts, Shown::Nodes]);
}

#[test]
fn a_clock_counts_thousands_of_nodes() {
    check_eq(
        "known_nodes().len() after a tick of each of 4,200 nodes",
        large_clock(testbed::MANY).known_nodes().len(),
        testbed::MANY,
        "`known_nodes` lists every node whose count is above 0, however many there are. (1.3)",
    );
}

/// No other test ticks near `u64::MAX`, so that an overflow costs points only once.
#[test]
fn a_full_count_stays_full() {
    let rule = "A count that has reached u64::MAX stays there. A peer can send that count, so the \
                next event must neither panic nor wrap around to 0. (1.3)";
    let Some(full) = clock_with(&[("a", u64::MAX), ("b", u64::MAX - 1), ("c", 1)]) else {
        // If no peer can send such a count, only ordinary ticks are left to check.
        return ticks_agree_with_the_reference();
    };
    let (a, b) = ("a".to_owned(), "b".to_owned());
    let mut ticked = full.clone();
    ticked.tick(&a);
    check_eq(
        "get(a) after a tick at u64::MAX",
        ticked.get(&a),
        u64::MAX,
        rule,
    );

    // Each receiver knows the nodes of its message, because learning of new ones is graded in 1.4.
    let mut receiver = VectorClock::new();
    receiver.tick(&a);
    receiver.tick(&b);
    receiver.merge(&full, &a);
    let counts = (receiver.get(&a), receiver.get(&b));
    let action = "get(a) and get(b) after a, whose clock is {a:1, b:1}, receives \
                  {a: u64::MAX, b: u64::MAX - 1, c:1}";
    check_eq(action, counts, (u64::MAX, u64::MAX - 1), rule);

    let mut message = VectorClock::new();
    (0..2).for_each(|_| message.tick(&"c".to_owned()));
    ticked.merge(&message, &a);
    ticked.tick(&b);
    check_eq(
        "the counts of a, b and c after the clock {a: u64::MAX, b: u64::MAX - 1, c:1} receives \
         {c:2} at a, and b ticks",
        ["a", "b", "c"].map(|node| ticked.get(&node.to_owned())),
        [u64::MAX, u64::MAX, 2],
        rule,
    );
}
