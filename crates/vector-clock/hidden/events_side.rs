// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::{Call, NODES};
use api::{TimestampedEvent, VectorClock};

/// Three nodes, and all events so far.
pub struct Nodes {
    clocks: [VectorClock; 3],
    /// Each event, with the counts that its node's clock had just after creating it.
    events: Vec<(TimestampedEvent<usize>, [u64; 3])>,
}

impl Default for Nodes {
    fn default() -> Self {
        Self {
            clocks: [(); 3].map(|()| VectorClock::new()),
            events: Vec::new(),
        }
    }
}

fn counts(clock: &VectorClock) -> [u64; 3] {
    NODES.map(|node| clock.get(&node.to_owned()))
}

impl Side<Call> for Nodes {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::New { node } => {
                let (clock, payload) = (&mut self.clocks[*node], self.events.len());
                let before = counts(clock);
                let event = TimestampedEvent::new(clock, NODES[*node].to_owned(), payload);
                let after = counts(clock);
                let added = [0, 1, 2].map(|at| after[at].wrapping_sub(before[at]));
                let rule = "Creating an event adds 1 to the count of the event's own node, and \
                            changes no other count. (1.6)";
                view.equal(
                    format!("how much the new event adds to the counts of {NODES:?}"),
                    added,
                    rule,
                );
                let has_stamp = counts(&event.clock) == after;
                let rule = "`TimestampedEvent::new` first ticks the clock, and then stamps the \
                            event with a copy of it. (1.6)";
                view.equal(
                    "whether the new event's clock equals its node's clock after the call",
                    has_stamp,
                    rule,
                );
                self.events.push((event, after));
            }
            Call::Receive { node, event } => {
                let message = &self.events[*event].0.clock;
                self.clocks[*node].merge(message, &NODES[*node].to_owned());
            }
        }
        let Some((last, _)) = self.events.last() else {
            return;
        };
        for (number, (event, stamp)) in self.events.iter().enumerate() {
            let made_of = (&event.origin, event.payload);
            let rule = "An event keeps the origin and the payload that it was created with. (1.6)";
            view.equal(
                format!("origin and payload of event {number}"),
                made_of,
                rule,
            );
            let rule = "An event holds a copy of the clock, which must not change when the node's \
                        clock advances. (1.6)";
            let is_kept = counts(&event.clock) == *stamp;
            view.equal(
                format!("whether event {number} keeps its clock"),
                is_kept,
                rule,
            );
            let caused = (event.caused(last), last.caused(event));
            let name = format!(
                "whether event {number} caused event {}, and the other way round",
                self.events.len() - 1
            );
            let rule = "`a.caused(&b)` is true if the clock of `a` happened before the clock of \
                        `b`. It is false otherwise, so an event causes neither itself nor a \
                        concurrent event. (1.6)";
            view.equal(name, caused, rule);
        }
    }
}
