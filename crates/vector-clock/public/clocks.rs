//! Vector clocks: receiving, comparing, bytes from other writers, and threads.

use std::cmp::Ordering;

use super::id;
use crate::CausalOrder::{After, Before, Concurrent, Equal};
use crate::{ClockError, VectorClock};

/// A clock with one tick for each letter: "aab" is {a:2, b:1}.
fn ticked(letters: &str) -> VectorClock {
    let mut clock = VectorClock::new();
    for node in letters.chars() {
        clock.tick(&node.to_string());
    }
    clock
}

#[track_caller]
fn assert_refused(bytes: &[u8]) {
    let parsed = VectorClock::from_bytes(bytes);
    assert!(
        matches!(parsed, Err(ClockError::DeserializationError(_))),
        "`{}` is not one whole JSON object, and should give a `DeserializationError`; got {parsed:?}",
        bytes.escape_ascii()
    );
}

/// Section 1.3, hint 3.
#[test_kit::test]
fn each_node_has_its_own_count() {
    let mut clock = VectorClock::new();
    for node in ["Oslo", "Lima", "Lima", "Lima"] {
        clock.tick(&id(node));
    }
    let nodes = clock.known_nodes().into_iter();
    let counts: Vec<_> = nodes.map(|node| (clock.get(&node), node)).collect();
    assert_eq!(
        counts,
        [(3, id("Lima")), (1, id("Oslo"))],
        "the clock should know three events of Lima and one of Oslo, and list the nodes in ascending order"
    );
}

/// Section 1.8.
#[test_kit::test]
fn a_zero_says_the_same_as_no_entry() {
    let [with_zero, without] = [r#"{"Oslo":0,"Lima":1}"#, r#"{"Lima":1}"#].map(|json| {
        VectorClock::from_bytes(json.as_bytes()).expect("from_bytes should accept this valid clock")
    });
    assert_eq!(
        (with_zero.known_nodes(), with_zero.to_bytes(), with_zero),
        (vec![id("Lima")], without.to_bytes(), without),
        "a count of 0 for Oslo should make no difference to `known_nodes`, `to_bytes` or `==`"
    );
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn a_node_that_is_named_twice_is_refused() {
    let parsed = VectorClock::from_bytes(br#"{"Lima":1,"Lima":2}"#);
    assert!(
        parsed.is_err(),
        "a clock with two counts for Lima should be refused; got {parsed:?}"
    );
}

/// Section 1.9, hint 4.
#[test_kit::test]
fn garbage_is_refused() {
    for text in ["not a clock", "null", "[]", "{a:1}", r#"{"a":1,}"#] {
        assert_refused(text.as_bytes());
    }
    assert_refused(b"{\"\xff\":1}");
}

/// Section 1.3, hint 5.
#[test_kit::test]
fn threads_can_share_a_clock() {
    // If this does not compile, something inside `VectorClock` is not `Send` or not `Sync`.
    fn check<T: Send + Sync>(_: &T) {}
    let clock = VectorClock::new();
    check(&clock);
    let seen = std::thread::scope(|scope| {
        let reader = scope.spawn(|| clock.get(&id("a")));
        reader.join().expect("the reading thread should not panic")
    });
    assert_eq!(
        seen, 0,
        "another thread should read the same clock, in which a has no event yet"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_receive_keeps_the_greater_of_each_count() {
    for (receiver, message, expected) in [
        ("aab", "a", [2, 2, 0]),   // The message is late.
        ("bc", "aacc", [2, 2, 2]), // It has a new node, and a greater count.
        ("b", "", [0, 2, 0]),      // Even an empty message counts.
        ("", "abbb", [1, 4, 0]),   // Node b has restarted, and hears of its own past.
    ] {
        let mut clock = ticked(receiver);
        clock.merge(&ticked(message), &id("b"));
        assert_eq!(
            ["a", "b", "c"].map(|node| clock.get(&id(node))),
            expected,
            "the counts of a, b and c after node b, whose clock has ticked {receiver:?}, receives a clock that \
             has ticked {message:?} (each letter is one tick of that node)"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn a_receive_learns_of_any_number_of_nodes() {
    let mut message = VectorClock::new();
    for number in 0..4_200 {
        message.tick(&format!("node-{number}"));
    }
    let mut clock = message.clone();
    message.tick(&id("Lima"));
    clock.merge(&message, &id("Oslo"));
    assert_eq!(
        clock.known_nodes().len(),
        4_202,
        "a clock that knew 4,200 nodes should also know Lima and Oslo after Oslo hears from Lima"
    );
}

/// Section 1.5.
#[test_kit::test]
fn all_comparisons_follow_the_table() {
    for (left, right, order, ordering) in [
        ("", "", Equal, Some(Ordering::Equal)),
        ("ab", "ba", Equal, Some(Ordering::Equal)),
        ("a", "aa", Before, Some(Ordering::Less)),
        ("a", "ab", Before, Some(Ordering::Less)),
        ("b", "ab", Before, Some(Ordering::Less)),
        ("aa", "a", After, Some(Ordering::Greater)),
        ("ab", "a", After, Some(Ordering::Greater)),
        ("ab", "b", After, Some(Ordering::Greater)),
        ("a", "b", Concurrent, None),
        ("b", "ac", Concurrent, None),
        ("abd", "acd", Concurrent, None),
        ("aa", "abb", Concurrent, None),
        ("aab", "abb", Concurrent, None),
        ("abb", "aab", Concurrent, None),
    ] {
        let (one, other) = (ticked(left), ticked(right));
        assert_eq!(
            (one.compare(&other), one.partial_cmp(&other)),
            (order, ordering),
            "`compare` and `partial_cmp` of two clocks that have ticked {left:?} and {right:?} (each letter is \
             one tick of that node)"
        );
        assert_eq!(
            (one.happened_before(&other), one.is_concurrent_with(&other)),
            (order == Before, order == Concurrent),
            "`happened_before` and `is_concurrent_with` of two clocks that have ticked {left:?} and {right:?} \
             (each letter is one tick of that node)"
        );
    }
}

/// Section 1.7, hint 3.
#[test_kit::test]
fn names_and_counts_arrive_as_they_were_sent() {
    let mut clock = VectorClock::new();
    clock.tick(&id("node2"));
    clock.tick(&id("node1"));
    assert_eq!(
        String::from_utf8_lossy(&clock.to_bytes()),
        r#"{"node1":1,"node2":1}"#,
        "expected one JSON object from node to count, ascending and without white space"
    );

    let mut sent = VectorClock::new();
    for node in ["Oslo", "Lima", "São Paulo ", "", "\"a\":1,\\\n"] {
        sent.tick(&id(node));
        let arrived = VectorClock::from_bytes(&sent.to_bytes());
        assert_eq!(
            arrived.ok().as_ref(),
            Some(&sent),
            "from_bytes should return the clock that to_bytes wrote"
        );
    }
    // A `u32` cannot hold the first count, and an `f64` cannot hold the second.
    for count in [1_u64 << 32, (1 << 53) + 1] {
        let [earlier, later] = [count - 1, count].map(|count| {
            let json = format!(r#"{{"a":{count}}}"#);
            VectorClock::from_bytes(json.as_bytes())
                .expect("from_bytes should accept this valid clock")
        });
        assert_eq!(
            (later.get(&id("a")), earlier.compare(&later)),
            (count, Before),
            "the count {count} should be read exactly, and come after the one below it"
        );
    }
}

/// Section 1.9, hint 4.
#[test_kit::test]
fn half_a_clock_and_two_clocks_are_refused() {
    let whole = br#"{"Lima":2,"Oslo":1}"#;
    for end in 0..whole.len() {
        assert_refused(&whole[..end]);
    }
    assert_refused(&whole.repeat(2));
}
