//! The scenarios that the syllabus prints.

use super::{id, ticked};
use crate::{CausalOrder, VectorClock};

/// Section 1.1.
#[test_kit::test]
fn basic_tick() {
    let counts = [&["A"][..], &["A", "A"]].map(|ticks| ticked(ticks).get(&id("A")));
    assert_eq!(counts, [1, 2], "A's count after one tick, and after two");
}

/// Section 1.2.
#[test_kit::test]
fn merge() {
    let mut clock = ticked(&["A", "A"]);
    clock.merge(&ticked(&["B"]), &id("A"));
    let counts = (clock.get(&id("A")), clock.get(&id("B")));
    assert_eq!(counts, (3, 1), "the counts after {{A: 2}} gets {{B: 1}}");
}

/// Section 1.3.
#[test_kit::test]
fn happened_before() {
    let earlier = ticked(&["A"]);
    let later = ticked(&["A", "B"]);
    let rule = "{A: 1} happened before {A: 1, B: 1}, and not the other way round";
    assert!(earlier.happened_before(&later), "{rule}");
    assert!(!later.happened_before(&earlier), "{rule}");
}

/// Section 1.3.
#[test_kit::test]
fn concurrent_events() {
    let a = ticked(&["A"]);
    let b = ticked(&["B"]);
    let are_concurrent = a.is_concurrent_with(&b) && b.is_concurrent_with(&a);
    assert!(are_concurrent, "{{A: 1}} and {{B: 1}} are concurrent");
}

/// Section 1.3.
#[test_kit::test]
fn causal_chain() {
    let a = ticked(&["A"]);
    let mut b = VectorClock::new();
    b.merge(&a, &id("B"));
    let mut c = VectorClock::new();
    c.merge(&b, &id("C"));
    let order = [(&a, &b), (&b, &c), (&a, &c)].map(|(x, y)| x.happened_before(y));
    assert_eq!(
        order, [true; 3],
        "A is before B, B before C, and A before C"
    );
}

/// Section 1.5.
#[test_kit::test]
fn serialization_roundtrip() {
    let clock = ticked(&["node1", "node2"]);
    let restored = VectorClock::from_bytes(&clock.to_bytes()).expect("its own bytes");
    let order = clock.compare(&restored);
    assert_eq!(
        order,
        CausalOrder::Equal,
        "a clock equals its restored copy"
    );
    assert_eq!(restored.get(&id("node2")), 1, "the restored count of node2");
}
