//! The scenarios of the syllabus.

use super::id;
use crate::{CausalOrder, VectorClock};

/// Section 1.3.
#[test_kit::test]
fn a_tick_counts_one_event() {
    let mut clock = VectorClock::new();
    for ticks in 1..=2 {
        clock.tick(&id("node_a"));
        assert_eq!(
            clock.get(&id("node_a")),
            ticks,
            "each tick should add one to the count of node_a"
        );
    }
    assert_eq!(
        clock.get(&id("node_b")),
        0,
        "the count of node_b should be 0: the clock has never heard of that node"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_clock_is_before_the_one_that_grew_from_it() {
    let mut parent = VectorClock::new();
    parent.tick(&id("A"));
    let mut child = parent.clone();
    child.tick(&id("B"));
    assert!(
        parent.happened_before(&child),
        "the parent should be before the child, which has all its counts and a greater one"
    );
    assert!(
        !child.happened_before(&parent),
        "the child should not be before the parent, which has not heard of B"
    );
}

/// Section 1.5.
#[test_kit::test]
fn events_that_never_heard_of_each_other_are_concurrent() {
    let mut left = VectorClock::new();
    left.tick(&id("A"));
    let mut right = VectorClock::new();
    right.tick(&id("B"));
    assert!(
        left.is_concurrent_with(&right),
        "the clocks should be concurrent: each has an event that the other has not heard of"
    );
    assert!(
        right.is_concurrent_with(&left),
        "the clocks should be concurrent in the other direction too"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_receive_takes_the_maximum_and_counts_itself() {
    let mut receiver = VectorClock::new();
    receiver.tick(&id("A"));
    receiver.tick(&id("A"));
    let mut sender = VectorClock::new();
    sender.tick(&id("B"));
    receiver.merge(&sender, &id("A"));
    assert_eq!(
        receiver.get(&id("A")),
        3,
        "the receiver's own count should be 3: two ticks, and one for the receive itself"
    );
    assert_eq!(
        receiver.get(&id("B")),
        1,
        "the receiver should take over the count of B from the message"
    );
}

/// Section 1.7.
#[test_kit::test]
fn a_clock_survives_the_wire() {
    let mut clock = VectorClock::new();
    clock.tick(&id("node1"));
    clock.tick(&id("node2"));
    let restored = VectorClock::from_bytes(&clock.to_bytes())
        .expect("from_bytes should accept what to_bytes wrote");
    assert_eq!(restored.get(&id("node2")), 1, "the restored count of node2");
    assert_eq!(
        clock.compare(&restored),
        CausalOrder::Equal,
        "a clock that is read from its own bytes should have the same nodes and counts"
    );
}

/// Section 1.5.
#[test_kit::test]
fn cause_runs_along_a_chain_of_messages() {
    let mut first = VectorClock::new();
    first.tick(&id("A"));
    let mut second = VectorClock::new();
    second.merge(&first, &id("B"));
    let mut third = VectorClock::new();
    third.merge(&second, &id("C"));
    assert!(
        first.happened_before(&second),
        "the clock of A should be before that of B, which has received it"
    );
    assert!(
        second.happened_before(&third),
        "the clock of B should be before that of C, which has received it"
    );
    assert!(
        first.happened_before(&third),
        "the clock of A should be before that of C, which has heard of it through B"
    );
}
