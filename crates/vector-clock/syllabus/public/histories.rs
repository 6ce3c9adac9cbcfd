//! The essential rules on random histories. The hidden tests play more of them.

use super::driver::{Subject, check};
use super::{id, ticked};
use crate::{CausalOrder, VectorClock};

/// Section 1.3.
#[test_kit::test]
fn clocks_show_the_true_causal_order() {
    check(Subject::Clocks, 20);

    // Few random histories have two clocks that differ in nothing but one node's name.
    let mut message = ticked(&["A"]);
    message.merge(&ticked(&["D"]), &id("A"));
    let [b, c] = ["B", "C"].map(|node| {
        let mut clock = VectorClock::new();
        clock.merge(&message, &id(node));
        clock
    });
    assert_eq!(
        b.compare(&c),
        CausalOrder::Concurrent,
        "B and C have received the same message, and nothing else. Their clocks are {b:?} and {c:?}"
    );
}

/// Section 1.3.
#[test_kit::test]
fn a_clock_keeps_any_number_of_nodes() {
    let nodes: Vec<String> = (0..4200).map(|number| format!("node-{number}")).collect();
    let mut clock = VectorClock::new();
    for node in &nodes {
        clock.tick(node);
    }
    clock.merge(&ticked(&["A"]), &id("B"));

    let others = [id("A"), id("B")];
    let lost = nodes
        .iter()
        .chain(&others)
        .find(|node| clock.get(node) == 0);
    assert_eq!(
        lost, None,
        "a node whose event is missing from a clock of 4,202 nodes"
    );
}

/// Section 1.4.
#[test_kit::test]
fn stamps_show_which_event_caused_which() {
    check(Subject::Stamps, 20);
}

/// Section 1.5.
#[test_kit::test]
fn a_message_carries_its_clock_and_no_other() {
    check(Subject::Bytes, 20);
    check(Subject::Damage, 20);
    check(Subject::Serde, 19);
}
