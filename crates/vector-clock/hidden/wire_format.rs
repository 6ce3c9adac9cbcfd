//! Criterion "wire format": the bytes of a clock.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{NODES, Shown, agree_with_the_reference, clone, large_clock, read, tick};
use super::driver::Subject;
use super::histories::check_with_driver;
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
    let full = || vec(read(vec![u64::MAX]), 1);
    agree_with_the_reference("the greatest count", 5, full, &[Shown::Bytes]);
}

#[test]
fn every_clock_comes_back_from_its_own_bytes() {
    let mut nodes = NODES.map(str::to_owned).to_vec();
    nodes.push("long ".repeat(60));
    let mut clock = VectorClock::new();
    check_both_readers(&clock, &nodes, "no nodes");
    for (node, count) in nodes.iter().zip(1..) {
        (0..count).for_each(|_| clock.tick(node));
        let (received, text) = round_trip(&clock);
        for node in &nodes {
            let action = format!("get({node:?}) of the clock read from its own bytes, {text}");
            check_eq(&action, received.get(node), clock.get(node), UNCHANGED);
        }
    }
    check_both_readers(&clock, &nodes, "unusual names");

    let nodes: Vec<String> = (0..1_100).map(|number| format!("n{number:04}")).collect();
    check_both_readers(&large_clock(nodes.len()), &nodes, "1,100 nodes");
    large_counts_arrive_exactly();
    check_with_driver(Subject::Bytes, 19);
    check_with_driver(Subject::Serde, 19);
}

fn large_counts_arrive_exactly() {
    // Edit the submission's own bytes, in case it has a format of its own.
    let (_, text) = round_trip(&large_clock(1));
    let node = "n0000".to_owned();
    // A double cannot represent the third count.
    for count in [10, 1 << 32, (1 << 53) + 1, 1 << 62] {
        let json = text.replacen('1', &count.to_string(), 1);
        let read = VectorClock::from_bytes(json.as_bytes());
        check_eq(
            &format!("get({node:?}) after {json} is read, written and read again"),
            read.ok().map(|clock| round_trip(&clock).0.get(&node)),
            Some(count),
            UNCHANGED,
        );
    }
}

/// Checks that `from_bytes` and `Deserialize` both restore the counts of `nodes` in `sent`, which
/// `what` describes.
fn check_both_readers(sent: &VectorClock, nodes: &[String], what: &str) {
    let by_serde =
        serde_json::to_string(sent).and_then(|json| serde_json::from_str::<VectorClock>(&json));
    let results = [
        ("from_bytes", VectorClock::from_bytes(&sent.to_bytes()).ok()),
        ("Deserialize", by_serde.ok()),
    ];
    for (way, received) in results {
        // A submission may reject a very long input, but it must not truncate it.
        if received.is_none() && nodes.len() > 1_000 {
            continue;
        }
        let is_changed =
            |node: &String| received.as_ref().map(|clock| clock.get(node)) != Some(sent.get(node));
        check_eq(
            &format!(
                "the first node whose count is wrong after a clock with {what} is written and \
                 then read with {way}"
            ),
            nodes.iter().find(|node| is_changed(node)),
            None,
            UNCHANGED,
        );
    }
}
