//! Plays steps on the clocks of a few nodes, and records what each event knew.

use test_kit::Run;

use super::super::version::{CHECKS_NEW_STAMPS, EVENTS};
use super::rules::{Event, Past, Subject, check_pair};
use super::steps::{Action, Settings, Step};
use super::wire;
use crate::{NodeId, TimestampedEvent, VectorClock};

/// Returns a clock with `count` events of `node`. Ticking that often would take too long, so this
/// edits a serialized clock. If that does not work, it returns a clock with fewer events.
fn clock_at(node: &NodeId, count: u64) -> VectorClock {
    const MARKER: u64 = 123;
    let mut clock = VectorClock::new();
    for _ in 0..count.min(MARKER) {
        clock.tick(node);
    }
    let json = serde_json::to_string(&clock).unwrap_or_default();
    let edited = json.replace(&MARKER.to_string(), &count.to_string());
    match serde_json::from_str::<VectorClock>(&edited) {
        Ok(edited) if edited.get(node) == count => edited,
        _ => clock,
    }
}

struct Node {
    clock: VectorClock,
    past: Past,
    /// The numbers of the node's own events.
    events: Vec<usize>,
}

pub struct Cluster<'a> {
    subject: Subject,
    run: &'a Run,
    /// The ids of the nodes, followed by those of the bystanders.
    ids: Vec<NodeId>,
    nodes: Vec<Node>,
    events: Vec<Event>,
}

impl<'a> Cluster<'a> {
    pub fn new(subject: Subject, settings: &Settings, run: &'a Run) -> Result<Self, String> {
        let new_node = |id| Node {
            clock: match settings.earlier_events {
                0 => VectorClock::default(),
                count => clock_at(id, count),
            },
            past: Past::default(),
            events: Vec::new(),
        };
        let mut cluster = Self {
            subject,
            run,
            ids: settings.ids.clone(),
            nodes: settings.ids.iter().map(new_node).collect(),
            events: Vec::new(),
        };
        for number in 0..settings.bystanders {
            // These ids lie on both sides of the others, if a clock sorts them. Together they take
            // over 64 KiB.
            let bystander = format!("{}{number:0>250}", ['#', 'z'][number % 2]);
            cluster.nodes[0].clock.tick(&bystander);
            cluster.ids.push(bystander);
        }
        cluster.send(&cluster.nodes[0].clock)?;
        Ok(cluster)
    }

    pub fn play(mut self, steps: &[Step]) -> Result<(), String> {
        for &(index, action) in steps {
            let new = self.events.len();
            let previous = self.nodes[index].events.last().copied();
            let received = self.apply(index, action);
            self.record(index)?;

            // Comparing all pairs would take too long, so this takes the direct causes, and two
            // events that may be concurrent.
            let others = [1, 2 + new % 7].map(|distance| new.checked_sub(distance));
            let mut earlier: Vec<usize> = [previous, received].into_iter().flatten().collect();
            earlier.extend(others.into_iter().flatten());
            earlier.sort_unstable();
            earlier.dedup();
            for old in earlier {
                check_pair(self.subject, &self.events, old, new)?;
            }
        }
        match self.events.last() {
            Some(last) if self.subject == Subject::Damage => wire::damage(&last.sent, self.run),
            _ => Ok(()),
        }
    }

    /// Changes a node's clock, and returns the number of the event whose clock it has received.
    fn apply(&mut self, index: usize, action: Action) -> Option<usize> {
        let id = &self.ids[index];
        let (source, delay) = match action {
            Action::Receive { sender, delay } => (sender, delay),
            _ => (index, 0),
        };
        let sent = &self.nodes[source].events;
        let number = sent.get(sent.len().saturating_sub(delay + 1)).copied();
        let message = number.map(|number| (number, &self.events[number]));

        let log = |text: &str| {
            let new = self.events.len();
            self.run.step(format!("event {new}: {id:?} {text}"));
        };
        let node = &mut self.nodes[index];
        match (action, message) {
            (Action::Receive { .. }, Some((number, event))) => {
                log(&format!("merges the clock of event {number}"));
                node.clock.merge(&event.sent, id);
                node.past.include(&event.past);
                return Some(number);
            }
            (Action::Restart, _) => {
                log("restarts with a new clock, and merges its saved one");
                let old = std::mem::replace(&mut node.clock, VectorClock::new());
                let saved = message.map_or(&old, |(_, event)| &event.sent);
                node.clock.merge(saved, id);
            }
            (Action::Reload, Some((_, event))) => {
                log("reloads its saved clock, and ticks");
                node.clock = event.sent.clone();
                node.clock.tick(id);
            }
            _ => {
                log("ticks");
                node.clock.tick(id);
            }
        }
        None
    }

    /// Records the event that a node has just had.
    fn record(&mut self, index: usize) -> Result<(), String> {
        let origin = self.ids[index].clone();
        let clock = &mut self.nodes[index].clock;
        let original = if self.subject == Subject::Stamps {
            TimestampedEvent::new(clock, origin, ())
        } else {
            TimestampedEvent {
                clock: clock.clone(),
                origin,
                payload: (),
            }
        };
        if CHECKS_NEW_STAMPS && self.subject == Subject::Stamps && original.clock != *clock {
            return Err(format!(
                "TimestampedEvent::new made the stamp {:?}, which must equal the clock as the \
                 call leaves it, {clock:?} ({EVENTS})",
                original.clock
            ));
        }

        let sent = self.send(&self.nodes[index].clock)?;
        let node = &mut self.nodes[index];
        node.past.push(self.events.len());
        node.events.push(self.events.len());
        self.events.push(Event {
            original,
            sent,
            past: node.past.clone(),
        });
        Ok(())
    }

    fn send(&self, clock: &VectorClock) -> Result<VectorClock, String> {
        match self.subject {
            Subject::Clocks | Subject::Stamps | Subject::Damage => Ok(clock.clone()),
            Subject::Bytes => wire::through_bytes(clock, &self.ids),
            Subject::Serde => wire::through_serde(clock, &self.ids),
        }
    }
}
