//! Plays random events on a few nodes, and compares their clocks with what each event really knew.

mod wire;

use std::fmt::Debug;

use test_kit::Run;

use super::version::{CHECKS_NEW_STAMPS, EVENTS, ORDER, SENDS_WIDE_CLOCKS};
use crate::{CausalOrder, NodeId, TimestampedEvent, VectorClock};

/// Ids that a careless comparison or encoding confuses.
const ODD_IDS: [&str; 12] = [
    "Node1",
    "node1",
    " node1 ",
    "node11",
    "1",
    "01",
    "10.0.0.1:80",
    "[::1]:80",
    "a=1,b=2;c|d",
    "{\"a\\\": 1}",
    "nœud-節点",
    "two\nlines\t",
];

/// What a history tests, besides `tick` and `merge`.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Subject {
    /// The three comparisons.
    Clocks,
    /// Each event is a `TimestampedEvent`.
    Stamps,
    /// Each clock travels through `to_bytes` and `from_bytes`.
    Bytes,
    /// Each clock travels through `Serialize` and `Deserialize`.
    Serde,
    /// `from_bytes` gets damaged copies of the last clock's bytes.
    Damage,
}

#[derive(Debug)]
struct Settings {
    ids: Vec<NodeId>,
    /// The number of events that each node has had before the history begins.
    earlier_events: u64,
    /// The number of further nodes that the first node has already heard of.
    bystanders: usize,
}

#[derive(Clone, Copy)]
enum Action {
    Tick,
    /// The node gets the clock of an event of `sender`, who has had `delay` events since.
    Receive {
        sender: usize,
        delay: usize,
    },
    /// The node starts with a new clock, and merges the one that it has saved.
    Restart,
    /// The node goes on with the clock that it has saved, and ticks.
    Reload,
}

/// A node's index, and what it does.
type Step = (usize, Action);

/// Plays `count` random histories.
pub(crate) fn check(subject: Subject, count: u64) {
    let is_sent = matches!(subject, Subject::Bytes | Subject::Serde);
    let draw = |run: &Run| draw(run, SENDS_WIDE_CLOCKS || !is_sent);
    test_kit::for_histories(count, draw, |settings, steps, run| {
        let history = History::new(subject, settings, run)?;
        history.play(steps)
    });
}

fn draw(run: &Run, allows_wide_clocks: bool) -> (Settings, Vec<Step>) {
    let is_wide = allows_wide_clocks && run.seed() % 20 == 16;
    let count = run.pick(&[2, 3, 3, 4, 6]);
    // Each of the odd ids takes a turn as the first.
    let first = run.seed() as usize / 2;
    let name = |index: usize| match run.seed() % 10 {
        1 | 3 | 5 | 7 => ODD_IDS[(first + index) % ODD_IDS.len()].to_owned(),
        8 => format!("{}{index}", "very.".repeat(60)),
        _ => char::from(b'A' + index as u8).to_string(),
    };
    let settings = Settings {
        ids: (0..count).map(name).collect(),
        earlier_events: match run.seed() % 20 {
            // The counts soon outgrow this many bits.
            seed @ 10..=14 => (1 << [7, 8, 16, 31, 32][seed as usize - 10]) - 2,
            // An `f64` cannot hold the next count.
            15 => 1 << 53,
            _ => 0,
        },
        bystanders: if is_wide { 300 } else { 0 },
    };

    // Wide clocks take longer to compare.
    let usual = if is_wide { 5 } else { 14 };
    let steps = run.history(usual, || {
        let action = match run.number(1..=10) {
            1..=3 => Action::Tick,
            4 => run.pick(&[Action::Restart, Action::Reload]),
            _ => Action::Receive {
                sender: run.number(0..=count - 1),
                delay: run.pick(&[0, 0, 0, 1, 2, 5, 300]),
            },
        };
        (run.number(0..=count - 1), action)
    });
    (settings, steps)
}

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

/// A set of events, by their numbers.
#[derive(Clone, Default)]
struct Past(Vec<bool>);

impl Past {
    fn contains(&self, event: usize) -> bool {
        self.0.get(event) == Some(&true)
    }

    /// Adds an event that is newer than all others.
    fn push(&mut self, event: usize) {
        self.0.resize(event, false);
        self.0.push(true);
    }

    fn include(&mut self, other: &Self) {
        self.0.resize(self.0.len().max(other.0.len()), false);
        for (ours, theirs) in self.0.iter_mut().zip(&other.0) {
            *ours |= theirs;
        }
    }
}

struct Event {
    original: TimestampedEvent<()>,
    /// The event's clock as it arrives in a message, or comes back from a disk.
    sent: VectorClock,
    /// The events that lead to this one, including itself.
    past: Past,
}

struct Node {
    clock: VectorClock,
    past: Past,
    /// The numbers of the node's own events.
    events: Vec<usize>,
}

struct History<'a> {
    subject: Subject,
    run: &'a Run,
    /// The ids of the nodes, followed by those of the bystanders.
    ids: Vec<NodeId>,
    nodes: Vec<Node>,
    events: Vec<Event>,
}

impl<'a> History<'a> {
    fn new(subject: Subject, settings: &Settings, run: &'a Run) -> Result<Self, String> {
        let new_node = |id| Node {
            clock: match settings.earlier_events {
                0 => VectorClock::default(),
                count => clock_at(id, count),
            },
            past: Past::default(),
            events: Vec::new(),
        };
        let mut history = Self {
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
            history.nodes[0].clock.tick(&bystander);
            history.ids.push(bystander);
        }
        history.send(&history.nodes[0].clock)?;
        Ok(history)
    }

    fn play(mut self, steps: &[Step]) -> Result<(), String> {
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
                self.check_pair(old, new)?;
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

    fn check_pair(&self, old: usize, new: usize) -> Result<(), String> {
        let first = &self.events[old];
        let second = &self.events[new];
        let is_cause = second.past.contains(old);
        let originals = || wrong_order(&first.original.clock, &second.original.clock, is_cause);

        let problem = match self.subject {
            Subject::Clocks => originals(),
            Subject::Damage => None,
            Subject::Stamps => {
                let caused = both_ways(TimestampedEvent::caused, &first.original, &second.original);
                difference("caused", caused, [is_cause, false])
            }
            Subject::Bytes | Subject::Serde => {
                match wrong_order(&first.sent, &second.sent, is_cause) {
                    // If the originals get the order wrong too, then the journey is not to blame.
                    Some(problem) if originals().is_none() => {
                        Some(format!("after a round trip of both clocks, {problem}"))
                    }
                    _ => None,
                }
            }
        };
        let Some(problem) = problem else {
            return Ok(());
        };
        let [a, b] = [&first.original.clock, &second.original.clock];
        let truth = if is_cause { "leads" } else { "does not lead" };
        Err(format!(
            "event {old} {truth} to event {new}, but {problem} ({ORDER}). Their clocks are {a:?} \
             and {b:?}"
        ))
    }
}

/// Describes a comparison that gets it wrong whether `a` `is_cause` of `b`, or concurrent with it.
fn wrong_order(a: &VectorClock, b: &VectorClock, is_cause: bool) -> Option<String> {
    let order = match is_cause {
        true => [CausalOrder::Before, CausalOrder::After],
        false => [CausalOrder::Concurrent; 2],
    };
    let before = both_ways(VectorClock::happened_before, a, b);
    let concurrent = both_ways(VectorClock::is_concurrent_with, a, b);
    difference("compare", both_ways(VectorClock::compare, a, b), order)
        .or(difference("happened_before", before, [is_cause, false]))
        .or(difference("is_concurrent_with", concurrent, [!is_cause; 2]))
}

fn both_ways<T, R>(call: fn(&T, &T) -> R, a: &T, b: &T) -> [R; 2] {
    [call(a, b), call(b, a)]
}

fn difference<T: Debug + PartialEq>(call: &str, actual: T, expected: T) -> Option<String> {
    (actual != expected)
        .then(|| format!("{call} returns {actual:?} in the two directions, expected {expected:?}"))
}
