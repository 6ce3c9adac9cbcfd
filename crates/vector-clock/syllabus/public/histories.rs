//! Compares the clocks of random events with what each event really knew.

use std::collections::BTreeSet;

use super::id;
use crate::{CausalOrder, VectorClock};

const NODES: [&str; 4] = ["A", "B", "C", "D"];

#[derive(Clone, Default)]
struct Event {
    clock: VectorClock,
    /// The numbers of the events that lead to this one, including its own.
    past: BTreeSet<usize>,
}

/// Section 1.3.
#[test_kit::test]
fn clocks_show_the_true_causal_order() {
    test_kit::for_seeds(50, |run| {
        let mut latest = NODES.map(|_| Event::default());
        let mut events: Vec<Event> = Vec::new();
        for number in 0..16 {
            let index = run.number(0..=NODES.len() - 1);
            let node = NODES[index];
            let event = &mut latest[index];
            if number > 0 && run.chance(50) {
                let sent = run.number(0..=number - 1);
                run.step(format!(
                    "event {number}: {node} gets the clock of event {sent}"
                ));
                event.clock.merge(&events[sent].clock, &id(node));
                event.past.extend(&events[sent].past);
            } else {
                run.step(format!("event {number}: {node} ticks"));
                event.clock.tick(&id(node));
            }
            event.past.insert(number);

            for (earlier, other) in events.iter().enumerate() {
                let expected = match event.past.contains(&earlier) {
                    true => [CausalOrder::Before, CausalOrder::After],
                    false => [CausalOrder::Concurrent; 2],
                };
                let (first, second) = (&other.clock, &event.clock);
                assert_eq!(
                    [first.compare(second), second.compare(first)],
                    expected,
                    "events {earlier} and {number}, compared both ways: {first:?} and {second:?}"
                );
            }
            events.push(event.clone());
        }
    });
}
