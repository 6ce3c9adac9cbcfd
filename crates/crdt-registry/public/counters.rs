//! Counters on a network that reorders messages.

use crate::{CRDT, GCounter, PNCounter};

/// Section 1.4.
#[test_kit::test]
fn a_late_state_takes_no_like_away() {
    let (mut a, mut b) = (GCounter::new(), GCounter::new());
    a.increment(&"A".to_string());
    let slow = a.clone();
    a.increment(&"A".to_string());
    b.merge(&a);
    b.merge(&slow);
    assert_eq!(
        b.value(),
        2,
        "B merged A:2 and then A:1, and should keep the greater count"
    );
}

/// Section 1.4.
#[test_kit::test]
fn every_replica_counts_once_in_any_order() {
    for replicas in [2, 3, 1_100] {
        let names = Vec::from_iter((0..replicas).map(|number| format!("R{number}")));
        let (mut up, mut down) = (GCounter::new(), GCounter::new());
        names.iter().for_each(|name| up.increment(name));
        names
            .iter()
            .rev()
            .for_each(|name| down.increment_by(name, 2));
        let mut merged = GCounter::new();
        for state in [&up, &down, &up, &down] {
            merged.merge(state);
        }
        assert_eq!(
            [&up, &down, &merged].map(|it| (it.value(), it.replica_value(&names[0]))),
            [(replicas, 1), (2 * replicas, 2), (2 * replicas, 2)],
            "one counter has 1 for each of {replicas} replicas, a second has 2 for each (counted in reverse \
             order), and a third has merged both twice and should equal the second; each pair shows a counter's \
             value and its count for R0"
        );
    }
}

/// Section 1.5.
#[test_kit::test]
fn a_merge_carries_both_directions() {
    let (mut a, mut b) = (PNCounter::new(), PNCounter::new());
    a.increment_by(&"A".to_string(), 10);
    let old = a.clone();
    a.decrement_by(&"A".to_string(), 4);
    b.decrement_by(&"B".to_string(), 8);
    for state in [&a, &old, &a] {
        b.merge(state);
    }
    a.merge(&b);
    assert_eq!(
        [a.value(), b.value()],
        [-2; 2],
        "A and B should both show -2: both have seen A add 10 and subtract 4, and B subtract 8"
    );
}
