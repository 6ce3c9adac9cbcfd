//! Criterion "causal order": compare, happened_before, is_concurrent_with and the operators.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{NODES, Shown, agree_with_the_reference, clone, large_clock, tick};
use super::histories::histories;
use crate::{CausalOrder, TimestampedEvent, VectorClock};

const EXACT_ORDER: &str = "The clocks of two events must be ordered if one event happened before \
                           the other, and concurrent if neither did. (1.5)";

type Event = TimestampedEvent<()>;

/// Records an event at `origin`, which is the receipt of `message` if there is one.
fn record(clock: &mut VectorClock, origin: String, message: Option<&Event>) -> Event {
    let Some(message) = message else {
        return Event::new(clock, origin, ());
    };
    clock.merge(&message.clock, &origin);
    Event {
        clock: clock.clone(),
        origin,
        payload: (),
    }
}

#[test]
fn orders_agree_with_the_reference() {
    let calls = || vec(prop_oneof![2 => tick(), 1 => clone()], 1..10);
    agree_with_the_reference("order", 150, calls, &[Shown::Order]);
}

#[test]
fn counts_are_compared_in_full_however_great() {
    let read = |count: u64| {
        let json = format!("{{\"a\":{count}}}");
        VectorClock::from_bytes(json.as_bytes())
            .expect("from_bytes should accept this valid clock (1.7)")
    };
    for (smaller, greater) in [
        (1, 1 << 32),
        ((1 << 53) - 1, 1 << 53),
        (1 << 53, (1 << 53) + 1),
        (1, 1 << 62),
    ] {
        let (earlier, later) = (read(smaller), read(greater));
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
        for (earlier, later, is_before) in history.pairs() {
            let (first, second) = (&events[earlier], &events[later]);
            let order = first.clock.compare(&second.clock);
            let operators = (first.clock < second.clock, second.clock < first.clock);
            let caused = (first.caused(second), second.caused(first));
            let expected = match is_before {
                true => (CausalOrder::Before, (true, false), (true, false)),
                false => (CausalOrder::Concurrent, (false, false), (false, false)),
            };
            check_eq(
                &format!(
                    "(compare, < in both directions, caused in both directions) for events \
                     #{earlier} and #{later} of the history \"{history}\""
                ),
                (order, operators, caused),
                expected,
                EXACT_ORDER,
            );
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
        let json = format!("{{\"a\":{count},\"b\":{count}}}");
        // Skip clocks that the submission misreads, since the wire format has its own tests.
        if let Ok(start) = VectorClock::from_bytes(json.as_bytes())
            && start.get(&"a".to_owned()) == count
        {
            check_fork(&json, &start, "a", "b");
        }
    }
}

/// Lets nodes `one` and `other` each create an event from the clock `start`, which `what`
/// describes. The events must be concurrent, and the first must precede its receipt by `other`.
fn check_fork(what: &str, start: &VectorClock, one: &str, other: &str) {
    let [left, right] =
        [one, other].map(|node| Event::new(&mut start.clone(), node.to_owned(), ()));
    let received = [right.clock.clone(), VectorClock::new()]
        .map(|mut clock| record(&mut clock, other.to_owned(), Some(&left)));
    let action = format!(
        "{one:?} and {other:?} each create an event, starting from the same clock with {what}"
    );
    let order = |one: &Event, other: &Event| {
        (
            one.clock.compare(&other.clock),
            one.clock.happened_before(&other.clock),
            one.clock.is_concurrent_with(&other.clock),
            one.clock < other.clock,
            one.caused(other),
        )
    };

    let methods = "the results of compare, happened_before, is_concurrent_with, < and caused";
    for found in [order(&left, &right), order(&right, &left)] {
        check_eq(
            &format!("{action}; {methods}"),
            found,
            (CausalOrder::Concurrent, false, true, false, false),
            EXACT_ORDER,
        );
    }
    for (receive, state) in received.iter().zip(["", " after a restart"]) {
        check_eq(
            &format!(
                "{action}; {methods} for the first node's event and its receipt by the second \
                 node{state}"
            ),
            order(&left, receive),
            (CausalOrder::Before, true, false, true, true),
            EXACT_ORDER,
        );
    }
}
