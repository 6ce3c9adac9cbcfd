//! Criterion "ticks": local events and their counts.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, clone, large_clock, tick};
use crate::{TimestampedEvent, VectorClock};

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

/// Counts near `u64::MAX` are confined to this test, so that an overflow costs points only once.
#[test]
fn a_full_count_stays_full() {
    no_event_overflows_a_count();
    the_greatest_counts_are_compared_and_sent_exactly();
}

fn no_event_overflows_a_count() {
    let rule = "A count that has reached u64::MAX stays there. A peer can send that count, so the \
                next event must neither panic nor wrap around to 0. (1.3)";
    let json = r#"{"a":18446744073709551615,"b":18446744073709551614}"#;
    let full = VectorClock::from_bytes(json.as_bytes())
        .expect("from_bytes should accept this valid clock (1.7)");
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
        "the counts of a, b and c after a clock with a at u64::MAX and b at u64::MAX - 1 receives \
         {c:1} at a, b ticks, and a creates an event",
        ["a", "b", "c"].map(|node| ticked.get(&node.to_owned())),
        [u64::MAX, u64::MAX, 1],
        rule,
    );
}

fn the_greatest_counts_are_compared_and_sent_exactly() {
    // Expect whatever the submission returns for small counts, so that an unrelated bug in
    // `compare` does not fail this test too.
    let read = |count: u64| VectorClock::from_bytes(format!("{{\"a\":{count}}}").as_bytes()).ok();
    let order = |left, right| Some(read(left)?.compare(&read(right)?));
    for (smaller, greater) in [(1, 1 << 63), (u64::MAX - 1, u64::MAX)] {
        check_eq(
            &format!("compare of {{a: {smaller}}} with {{a: {greater}}}, and the other way round"),
            [order(smaller, greater), order(greater, smaller)],
            [order(1, 2), order(2, 1)],
            "Clocks must be compared by their exact counts, even if the counts are very large. \
             (1.5)",
        );
    }

    let sent = |count| {
        let back = VectorClock::from_bytes(&read(count)?.to_bytes()).ok()?;
        Some(back.get(&"a".to_owned()) == count)
    };
    let action = "whether a count of u64::MAX is unchanged after to_bytes and from_bytes";
    check_eq(
        action,
        sent(u64::MAX),
        sent(1),
        "Every count up to u64::MAX must arrive as it was sent. (1.7)",
    );
}
