//! Compares the order of two clocks with what their events really knew.

use std::fmt::Debug;

use super::super::version::{EVENTS, ORDER, SENDING};
use crate::{CausalOrder, TimestampedEvent, VectorClock};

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

/// A set of events, by their numbers.
#[derive(Clone, Default)]
pub struct Past(Vec<bool>);

impl Past {
    fn contains(&self, event: usize) -> bool {
        self.0.get(event) == Some(&true)
    }

    /// Adds an event that is newer than all others.
    pub fn push(&mut self, event: usize) {
        self.0.resize(event, false);
        self.0.push(true);
    }

    pub fn include(&mut self, other: &Self) {
        self.0.resize(self.0.len().max(other.0.len()), false);
        for (ours, theirs) in self.0.iter_mut().zip(&other.0) {
            *ours |= theirs;
        }
    }
}

pub struct Event {
    pub original: TimestampedEvent<()>,
    /// The event's clock as it arrives in a message, or comes back from a disk.
    pub sent: VectorClock,
    /// The events that lead to this one, including itself.
    pub past: Past,
}

/// Checks that the clocks of the events `old` and `new` show their true order.
pub fn check_pair(
    subject: Subject,
    events: &[Event],
    old: usize,
    new: usize,
) -> Result<(), String> {
    let first = &events[old];
    let second = &events[new];
    let is_cause = second.past.contains(old);
    let originals = || wrong_order(&first.original.clock, &second.original.clock, is_cause);

    let problem = match subject {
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
    let section = match subject {
        Subject::Clocks | Subject::Damage => ORDER,
        Subject::Stamps => EVENTS,
        Subject::Bytes | Subject::Serde => SENDING,
    };
    let [a, b] = [&first.original.clock, &second.original.clock];
    let truth = if is_cause { "leads" } else { "does not lead" };
    Err(format!(
        "event {old} {truth} to event {new}, but {problem} ({section}). Their clocks are {a:?} \
             and {b:?}"
    ))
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
