//! Criterion "causal order": compare, happened_before, is_concurrent_with and the operators.

use std::panic::catch_unwind;
use std::sync::LazyLock;

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{NODES, Shown, agree_with_the_reference, clock_with, clone, large_clock, tick};
use super::driver::Subject;
use super::histories::{check_with_driver, histories};
use crate::{CausalOrder, VectorClock};

const EXACT_ORDER: &str = "The clocks of two events must be ordered if one event happened before \
                           the other, and concurrent if neither did. (1.5)";

/// A way to ask whether two clocks are in a certain order.
type Question = (
    &'static str,
    fn(&VectorClock, &VectorClock) -> bool,
    CausalOrder,
);

/// Leaves out the methods that panic, because an unfinished one breaks no essential rule.
static QUESTIONS: LazyLock<Vec<Question>> = LazyLock::new(|| {
    let mut questions: Vec<Question> = vec![
        (
            "happened_before",
            VectorClock::happened_before,
            CausalOrder::Before,
        ),
        (
            "is_concurrent_with",
            VectorClock::is_concurrent_with,
            CausalOrder::Concurrent,
        ),
        ("<", VectorClock::lt, CausalOrder::Before),
    ];
    questions.retain(|(_, ask, _)| catch_unwind(|| ask(&large_clock(1), &large_clock(2))).is_ok());
    questions
});

/// Checks all comparisons of the clocks of two different events, which `what` describes.
#[track_caller]
fn check_order(what: &str, one: &VectorClock, other: &VectorClock, expected: CausalOrder) {
    check_eq(
        &format!("`compare` for {what}"),
        one.compare(other),
        expected,
        EXACT_ORDER,
    );
    for (name, ask, order) in QUESTIONS.iter() {
        let action = format!("`{name}` for {what}");
        check_eq(&action, ask(one, other), *order == expected, EXACT_ORDER);
    }
}

/// Records an event at `origin`, which is the receipt of `message` if there is one, and returns its
/// clock.
fn record(clock: &mut VectorClock, origin: String, message: Option<&VectorClock>) -> VectorClock {
    match message {
        Some(message) => clock.merge(message, &origin),
        None => clock.tick(&origin),
    }
    clock.clone()
}

#[test]
fn orders_agree_with_the_reference() {
    let calls = || vec(prop_oneof![2 => tick(), 1 => clone()], 1..10);
    agree_with_the_reference("order", 150, calls, &[Shown::Order]);
}

#[test]
fn counts_are_compared_in_full_however_great() {
    let what = "a new clock and one that has ticked";
    check_order(
        what,
        &VectorClock::new(),
        &large_clock(1),
        CausalOrder::Before,
    );
    for (smaller, greater) in [
        (1, 1 << 32),
        ((1 << 53) - 1, 1 << 53),
        (1 << 53, (1 << 53) + 1),
        (1, 1 << 63),
        (u64::MAX - 1, u64::MAX),
    ] {
        let clocks = [smaller, greater].map(|count| clock_with(&[("a", count)]));
        let [Some(earlier), Some(later)] = clocks else {
            continue;
        };
        check_eq(
            &format!("{{a:{smaller}}} compared with {{a:{greater}}}, and the other way round"),
            (earlier.compare(&later), later.compare(&earlier)),
            (CausalOrder::Before, CausalOrder::After),
            "If two clocks differ in only one count, the clock with the greater count is the \
             later one, however large the counts are. (1.5)",
        );
    }
}

/// The theorem that makes vector clocks worth their size (Mattern 1989, "Vector Time").
#[test]
fn clocks_tell_exactly_which_event_happened_before_which() {
    a_chain_of_messages_is_ordered();
    random_histories_are_ordered_exactly();
    unusual_clocks_are_ordered_exactly();
    every_receive_follows_the_receivers_past();
    check_with_driver(Subject::Clocks, 60);
}

fn a_chain_of_messages_is_ordered() {
    // Pass a message twice around a ring of 100 nodes.
    let nodes: Vec<String> = (0..100).map(|number| format!("node-{number}")).collect();
    let mut clocks = vec![VectorClock::new(); nodes.len()];
    let mut last = VectorClock::new();
    last.tick(&"sender".to_owned());
    for (event, node) in nodes.iter().chain(&nodes).enumerate() {
        let clock = &mut clocks[event % nodes.len()];
        clock.merge(&last, node);
        let action = format!(
            "the clock of message {event} in a chain of messages, compared with the clock of \
             {node} after receiving it"
        );
        let rule = "Sending a message happens before receiving it, however many nodes the clocks \
                    contain. (1.5)";
        check_eq(&action, last.compare(clock), CausalOrder::Before, rule);
        last.clone_from(clock);
    }
}

fn random_histories_are_ordered_exactly() {
    for history in histories("clocks_tell_exactly_which_event_happened_before_which") {
        let events = history.stamps(|_| VectorClock::new(), record);
        let steps = history.to_string();
        for (earlier, later, is_before) in history.pairs() {
            let (forwards, backwards) = match is_before {
                true => (CausalOrder::Before, CausalOrder::After),
                false => (CausalOrder::Concurrent, CausalOrder::Concurrent),
            };
            for (one, other, order) in [(earlier, later, forwards), (later, earlier, backwards)] {
                let what = format!("events #{one} and #{other} of the history [{steps}]");
                check_order(&what, &events[one], &events[other], order);
            }
        }
    }
}

fn every_receive_follows_the_receivers_past() {
    for nodes in [2, testbed::MANY] {
        let before = large_clock(nodes);
        let mut after = before.clone();
        after.merge(&VectorClock::new(), &"receiver".to_owned());
        check_eq(
            &format!("a clock with {nodes} nodes, compared with its clone that has received {{}}"),
            before.compare(&after),
            CausalOrder::Before,
            EXACT_ORDER,
        );
    }
}

fn unusual_clocks_are_ordered_exactly() {
    check_fork("1,100 nodes", &large_clock(1_100), "n1098", "n1099");
    for (index, one) in NODES.into_iter().enumerate() {
        for other in &NODES[..index] {
            check_fork("no nodes", &VectorClock::new(), one, other);
        }
    }
    for count in [u64::from(u16::MAX), u64::from(u32::MAX), 1 << 53, 1 << 62] {
        if let Some(start) = clock_with(&[("a", count), ("b", count)]) {
            check_fork(&format!("the count {count} for both"), &start, "a", "b");
        }
    }
}

/// Lets nodes `one` and `other` each create an event from the clock `start`, which `what`
/// describes. The events must be concurrent, and the first must precede its receipt by `other`.
fn check_fork(what: &str, start: &VectorClock, one: &str, other: &str) {
    let [left, right] = [one, other].map(|node| record(&mut start.clone(), node.to_owned(), None));
    let fork = format!("{one:?} and {other:?} each tick a copy of a clock with {what}");
    let both = format!("the two clocks after {fork}");
    check_order(&both, &left, &right, CausalOrder::Concurrent);
    check_order(&both, &right, &left, CausalOrder::Concurrent);

    for (mut clock, state) in [(right, ""), (VectorClock::new(), " after a restart")] {
        clock.merge(&left, &other.to_owned());
        let what = format!("{one:?}'s event and its receipt by {other:?}{state}, where {fork}");
        check_order(&what, &left, &clock, CausalOrder::Before);
    }
}
