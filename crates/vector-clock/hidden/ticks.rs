//! Criterion "ticks": local events and their counts.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, clone, large_clock, read, tick};
use super::lamport::agree_on_times;
use crate::{TimestampedEvent, VectorClock};

#[test]
fn ticks_agree_with_the_reference() {
    let calls = || vec(prop_oneof![4 => tick(), 1 => clone()], 1..10);
    agree_with_the_reference("ticks", 120, calls, &[Shown::Counts, Shown::Nodes]);
    check_eq(
        "known_nodes().len() after a tick of each of 4,200 nodes",
        large_clock(testbed::MANY).known_nodes().len(),
        testbed::MANY,
        "the nodes with a count above 0 (1.3)",
    );
}

/// The only test with counts and times at the limit of `u64`.
#[test]
fn a_full_count_stays_full() {
    let rule =
        "a peer can send u64::MAX; the next event must neither panic nor start again at 0 (1.3)";
    let json = r#"{"a":18446744073709551615,"b":18446744073709551614}"#;
    let full = VectorClock::from_bytes(json.as_bytes()).expect("this is a valid clock (1.7)");
    let (a, b) = ("a".to_owned(), "b".to_owned());
    let mut ticked = full.clone();
    ticked.tick(&a);
    check_eq(
        "get(a) after a tick at u64::MAX",
        ticked.get(&a),
        u64::MAX,
        rule,
    );
    let mut receiver = VectorClock::new();
    receiver.merge(&full, &a);
    let counts = (receiver.get(&a), receiver.get(&b));
    let action = "get(a) and get(b) after a receives {a: u64::MAX, b: u64::MAX - 1}";
    check_eq(action, counts, (u64::MAX, u64::MAX - 1), rule);

    let mut message = VectorClock::new();
    message.tick(&"c".to_owned());
    ticked.merge(&message, &a);
    ticked.tick(&b);
    TimestampedEvent::new(&mut ticked, a, ());
    check_eq(
        "get of a, b and c after that clock receives {c:1} at a, b ticks, and a has an event",
        ["a", "b", "c"].map(|node| ticked.get(&node.to_owned())),
        [u64::MAX, u64::MAX, 1],
        rule,
    );

    const LIMITS: &[u64] = &[1, 1 << 63, u64::MAX - 1, u64::MAX];
    let calls = || vec(read(LIMITS.to_vec()), 1..5);
    agree_with_the_reference("limits", 100, calls, &[Shown::Order, Shown::Bytes]);
    agree_on_times(LIMITS);
}
