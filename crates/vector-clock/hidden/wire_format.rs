//! Criterion "wire format": the bytes of a clock.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{NODES, Shown, agree_with_the_reference, clone, large_clock, read, tick};
use crate::VectorClock;

const UNCHANGED: &str = "A clock must arrive with the same nodes and counts that it was sent \
                         with. (1.7)";

/// Writes a clock and reads it again. Also returns the text that was written.
fn round_trip(clock: &VectorClock) -> (VectorClock, String) {
    let bytes = clock.to_bytes();
    let text = String::from_utf8_lossy(&bytes).into_owned();
    match VectorClock::from_bytes(&bytes) {
        Ok(received) => (received, text),
        Err(error) => {
            panic!("from_bytes refuses {text}, which to_bytes wrote ({error}). {UNCHANGED}")
        }
    }
}

#[test]
fn bytes_agree_with_the_reference() {
    let calls = || {
        let counts = vec![1, 12, 1 << 32, (1 << 53) + 1, 1 << 62];
        vec(
            prop_oneof![2 => tick(), 1 => clone(), 3 => read(counts)],
            1..7,
        )
    };
    agree_with_the_reference("wire format", 120, calls, &[Shown::Bytes]);
}

#[test]
fn every_clock_comes_back_from_its_own_bytes() {
    let mut clock = VectorClock::new();
    for (node, count) in NODES.iter().zip(1..) {
        (0..count).for_each(|_| clock.tick(&(*node).to_owned()));
        let (received, text) = round_trip(&clock);
        for node in NODES.map(str::to_owned) {
            let action = format!("get({node:?}) of the clock read from its own bytes, {text}");
            check_eq(&action, received.get(&node), clock.get(&node), UNCHANGED);
        }
    }

    large_counts_arrive_exactly();
    check_eq(
        "the number of known nodes after a new clock is written and read again",
        round_trip(&VectorClock::new()).0.known_nodes().len(),
        0,
        UNCHANGED,
    );

    clock.tick(&"long ".repeat(60));
    check_both_readers(&clock, "unusual names");
    check_both_readers(&large_clock(1_100), "1,100 nodes");
}

fn large_counts_arrive_exactly() {
    // The smallest whole number that a double cannot represent.
    let large = VectorClock::from_bytes(br#"{"a":9007199254740993}"#);
    let (received, text) =
        round_trip(&large.expect("from_bytes should accept this valid clock (1.7)"));
    let action = format!("get(\"a\") of {{\"a\":9007199254740993}}, written as {text} and read");
    let count = received.get(&"a".to_owned());
    check_eq(&action, count, 9_007_199_254_740_993, UNCHANGED);

    for count in [10, 1 << 32, 1 << 62] {
        let json = format!("{{\"a\":{count}}}");
        let read = VectorClock::from_bytes(json.as_bytes())
            .map(|clock| round_trip(&clock).0.get(&"a".to_owned()));
        check_eq(
            &format!("get(\"a\") after {json} is read, written and read again"),
            read.ok(),
            Some(count),
            UNCHANGED,
        );
    }
}

/// Checks that `from_bytes` and `Deserialize` both restore `sent`, which `what` describes.
fn check_both_readers(sent: &VectorClock, what: &str) {
    let by_serde =
        serde_json::to_string(sent).and_then(|json| serde_json::from_str::<VectorClock>(&json));
    let results = [
        ("from_bytes", VectorClock::from_bytes(&sent.to_bytes()).ok()),
        ("Deserialize", by_serde.ok()),
    ];
    for (way, received) in results {
        // A submission may reject a very long input, but it must not truncate it.
        if received.is_none() && sent.known_nodes().len() > 1_000 {
            continue;
        }
        let is_changed =
            |node: &String| received.as_ref().map(|clock| clock.get(node)) != Some(sent.get(node));
        check_eq(
            &format!(
                "the first node whose count is wrong after a clock with {what} is written and \
                 then read with {way}"
            ),
            sent.known_nodes().into_iter().find(is_changed),
            None,
            UNCHANGED,
        );
    }
}
