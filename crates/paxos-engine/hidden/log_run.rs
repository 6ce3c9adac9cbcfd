//! Random calls of a log, each with a random subset of the acceptors up.

use std::collections::BTreeSet;

use super::diagram::READER;
use super::explore::text;
use super::histories::History;
use super::value;
use crate::{PaxosLog, Value};

/// The call that a step has made, and its result.
pub(super) enum Step {
    Elected,
    NotElected,
    Append { value: Value, slot: Option<u64> },
}

pub(super) struct LogRun<'a> {
    pub(super) log: PaxosLog,
    pub(super) acceptors: u64,
    /// The acceptors that were up in the last step.
    pub(super) up: BTreeSet<u64>,
    history: &'a mut History,
    /// The diagram's lane for appends, which is that of the last leader if there is one.
    leader: u64,
    steps: u64,
}

impl<'a> LogRun<'a> {
    /// Creates a log with three to five acceptors.
    pub(super) fn new(history: &'a mut History) -> Self {
        let acceptors = 3 + history.random.below(3);
        Self {
            log: PaxosLog::new(acceptors),
            acceptors: acceptors as u64,
            up: BTreeSet::new(),
            history,
            leader: READER,
            steps: 0,
        }
    }

    /// Calls either `lead` or `append`.
    pub(super) fn step(&mut self) -> Step {
        // Only the diagram needs the earlier values.
        let mut before = Vec::new();
        self.history
            .record(|_| before.extend((0..=self.steps).map(|slot| self.log.chosen(slot))));

        let step = if self.history.random.below(2) == 0 {
            self.lead()
        } else {
            self.append()
        };
        self.record_changed_slots(before);
        self.steps += 1;
        step
    }

    fn lead(&mut self) -> Step {
        let mut up = self.history.some_of(self.acceptors);
        if up.len() as u64 <= self.acceptors / 2 && self.history.random.below(5) > 0 {
            // Give most calls a majority. The rest test what a failed `lead` leaves behind.
            up = (0..self.acceptors).filter(|id| !up.contains(id)).collect();
        }
        self.reach_only(&up);

        let id = self.history.random.below(3) as u64;
        let leads = self.log.lead(id);
        self.history.record(|run| {
            run.step(id, "lead");
            run.set_state(id, if leads { "leads" } else { "fails" });
        });
        if !leads {
            return Step::NotElected;
        }
        self.leader = id;
        Step::Elected
    }

    fn append(&mut self) -> Step {
        let up = self.history.some_of(self.acceptors);
        self.reach_only(&up);

        let name = format!("v{}", self.steps);
        let value = value(&name);
        let slot = self.log.append(value.clone());
        self.history.record(|run| {
            run.step(self.leader, format!("append {name}"));
            match slot {
                Some(slot) => run.set_state(self.leader, slot_state(slot, &name)),
                None => run.set_state(self.leader, "returns None"),
            }
        });
        Step::Append { value, slot }
    }

    fn reach_only(&mut self, up: &[u64]) {
        for id in 0..self.acceptors {
            self.log.fail_acceptor(id);
        }
        for &id in up {
            self.log.recover_acceptor(id);
        }
        self.up = up.iter().copied().collect();
        self.history.record_up(up, self.acceptors);
    }

    fn record_changed_slots(&mut self, before: Vec<Option<Value>>) {
        self.history.record(|run| {
            for (slot, before) in (0..).zip(before) {
                let now = self.log.chosen(slot);
                if now == before {
                    continue;
                }
                let content = match now {
                    None => "open".to_owned(),
                    Some(value) if value.0.is_empty() => "empty".to_owned(),
                    Some(value) => text(&value),
                };
                run.step(READER, format!("chosen {slot}"));
                run.set_state(READER, slot_state(slot, &content));
            }
        });
    }

    /// Highlights the steps that have put a value into the slot, or reported it.
    pub(super) fn mark_slot(&mut self, slot: u64) {
        let prefix = slot_state(slot, "");
        self.history.mark_states(|state| state.starts_with(&prefix));
    }

    /// Highlights the last election, and a slot that it has left open.
    pub(super) fn mark_gap(&mut self, slot: u64) {
        self.history.record(|run| {
            run.mark(self.leader);
            run.step(READER, format!("chosen {slot}"));
            run.set_state(READER, slot_state(slot, "open"));
            run.mark(READER);
        });
    }
}

fn slot_state(slot: u64, content: &str) -> String {
    format!("slot {slot} is {content}")
}
