//! Compares the clocks of random events with what each event really knew.

use std::collections::BTreeSet;

use super::id;
use crate::{CausalOrder, TimestampedEvent, VectorClock};

const NODES: [&str; 4] = ["A", "B", "C", "D"];

#[derive(Clone, Default)]
struct Event {
    node: &'static str,
    clock: VectorClock,
    /// The numbers of the events that lead to this one, including its own.
    past: BTreeSet<usize>,
}

/// Plays random events, and calls `check` on each pair: the earlier event, the later one, and
/// whether the first leads to the second.
fn for_pairs_of_events(check: fn(&Event, &Event, bool)) {
    test_kit::for_seeds(50, |run| {
        let mut latest = NODES.map(|node| Event {
            node,
            ..Event::default()
        });
        let mut events: Vec<Event> = Vec::new();
        for number in 0..16 {
            let event = &mut latest[run.number(0..=NODES.len() - 1)];
            let node = event.node;
            if number > 0 && run.chance(50) {
                let sent = run.number(0..=number - 1);
                run.step(format!(
                    "event {number}: {node} gets the clock of event {sent}"
                ));
                event.clock.merge(&events[sent].clock, &id(node));
                event.past.extend(&events[sent].past);
            } else if run.chance(20) {
                run.step(format!(
                    "event {number}: {node} restarts, and merges its saved clock"
                ));
                let saved = std::mem::replace(&mut event.clock, VectorClock::new());
                event.clock.merge(&saved, &id(node));
            } else {
                run.step(format!("event {number}: {node} ticks"));
                event.clock.tick(&id(node));
            }
            event.past.insert(number);

            for (earlier, other) in events.iter().enumerate() {
                check(other, event, event.past.contains(&earlier));
            }
            events.push(event.clone());
        }
    });
}

/// Section 1.3.
#[test_kit::test]
fn clocks_show_the_true_causal_order() {
    for_pairs_of_events(|earlier, later, is_cause| {
        let (first, second) = (&earlier.clock, &later.clock);
        let expected = match is_cause {
            true => [CausalOrder::Before, CausalOrder::After],
            false => [CausalOrder::Concurrent; 2],
        };
        let actual = [first.compare(second), second.compare(first)];
        assert_eq!(
            actual, expected,
            "{first:?} and {second:?}, compared both ways"
        );

        let actual = [first.happened_before(second), second.happened_before(first)];
        assert_eq!(
            actual,
            [is_cause, false],
            "happened_before, both ways, for {first:?} and {second:?}"
        );
        let actual = [
            first.is_concurrent_with(second),
            second.is_concurrent_with(first),
        ];
        assert_eq!(
            actual, [!is_cause; 2],
            "is_concurrent_with, both ways, for {first:?} and {second:?}"
        );
    });
}

/// Section 1.3.
#[test_kit::test]
fn a_clock_keeps_any_number_of_nodes() {
    let nodes: Vec<String> = (0..4200).map(|number| format!("node-{number}")).collect();
    let mut clock = VectorClock::new();
    for node in &nodes {
        clock.tick(node);
    }
    clock.merge(&super::ticked(&["A"]), &id("B"));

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
    for_pairs_of_events(|earlier, later, is_cause| {
        let [first, second] = [earlier, later].map(|event| TimestampedEvent {
            clock: event.clock.clone(),
            origin: id(event.node),
            payload: (),
        });
        let actual = [first.caused(&second), second.caused(&first)];
        assert_eq!(
            actual,
            [is_cause, false],
            "caused, both ways, for {first:?} and {second:?}"
        );

        let mut clock = later.clock.clone();
        let stamp = TimestampedEvent::new(&mut clock, id(later.node), ()).clock;
        assert_eq!(
            stamp, clock,
            "a new event's stamp must equal the clock as the call leaves it"
        );
    });
}
