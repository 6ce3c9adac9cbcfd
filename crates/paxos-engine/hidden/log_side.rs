// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Side, View};

use super::super::calls::{LogCall, escaped};
use api::{PaxosLog, Value};

const LEAD: &str =
    "`lead` returns true if a majority of the acceptors answers, and false otherwise. (1.8)";
const LEAD_TRIPS: &str = "`lead` takes one round trip to collect promises. If the promises report \
    a value that is not yet chosen, `lead` takes another round trip to propose that value again. \
    (1.8)";
const NO_LEADER: &str = "`append` returns `None` until a call of `lead` has succeeded. (1.8)";
const NO_MAJORITY: &str =
    "`append` returns `None` unless more than half of the acceptors answer. (1.8)";
const NEXT_SLOT: &str =
    "`append` returns the first slot after all that are in use. Slots are numbered from 0. (1.8)";
const SLOT_AFTER_FAILURE: &str = "`append` returns the next unused slot. An earlier `append` that \
    found no majority has still used its slot, because its value may yet be chosen there. (1.8)";
const APPEND_TRIPS: &str = "`lead` has already collected promises for all slots, so each `append` \
    takes exactly one round trip. (1.8)";
const NOT_CHOSEN: &str =
    "`chosen` returns `None` for a slot in which no majority has accepted a value. (1.8)";
const TAKEN_OVER: &str = "If the acceptors report a value for a slot, a new leader must get that \
    same value chosen there. A value that was already chosen never changes. (1.8)";
const CHOSEN: &str =
    "`chosen` returns the value that a majority of the acceptors has accepted in the slot. (1.8)";

#[derive(Clone, Copy, PartialEq)]
enum Leader {
    /// No `lead` has succeeded yet.
    Absent,
    Elected,
    /// A later `lead` has failed, and the handout does not say whether the leader can continue.
    Unspecified,
}

/// A log, with enough of its history to tell which results the handout specifies.
pub(crate) struct Log {
    log: PaxosLog,
    acceptors: u64,
    up: BTreeSet<u64>,
    leader: Leader,
    /// The slots whose `append` failed, with the acceptors that got the value.
    unfinished: BTreeMap<u64, BTreeSet<u64>>,
    next_slot: u64,
    /// Whether correct logs may have diverged, so that nothing more can be compared.
    may_differ: bool,
    appended: usize,
}

impl Default for Log {
    fn default() -> Self {
        Self::new(3)
    }
}

impl Log {
    fn new(acceptors: u64) -> Self {
        Self {
            log: PaxosLog::new(acceptors as usize),
            acceptors,
            up: (0..acceptors).collect(),
            leader: Leader::Absent,
            unfinished: BTreeMap::new(),
            next_slot: 0,
            may_differ: false,
            appended: 0,
        }
    }

    fn has_majority(&self) -> bool {
        2 * self.up.len() as u64 > self.acceptors
    }

    fn lead(&mut self, id: u64, view: &mut View) {
        let before = self.log.round_trips();
        let leads = self.log.lead(id);
        view.equal("lead()", leads, LEAD);
        if !self.has_majority() {
            if self.leader == Leader::Elected {
                self.leader = Leader::Unspecified;
            }
            return;
        }
        self.leader = Leader::Elected;

        // If the leader could have asked a majority that lacks a slot's value, it may fill that
        // slot with a no-op or reuse it.
        self.may_differ = self
            .unfinished
            .values()
            .any(|holders| 2 * self.up.difference(holders).count() as u64 > self.acceptors);

        // Only the last slot is certainly unfinished, since an `append` may resend earlier values.
        let is_last_unfinished = self
            .unfinished
            .keys()
            .any(|slot| slot + 1 == self.next_slot);
        let least = if is_last_unfinished && !self.may_differ {
            2
        } else {
            1
        };
        let name = format!("whether round_trips() has grown by at least {least}");
        view.equal(name, self.log.round_trips() >= before + least, LEAD_TRIPS);
        self.unfinished.clear();
    }

    fn append(&mut self, view: &mut View) {
        let before = self.log.round_trips();
        // The values include an empty one, and the same one twice.
        let text = match self.appended {
            1 => String::new(),
            3 => "value 2".to_owned(),
            n => format!("value {n}"),
        };
        self.appended += 1;
        let slot = self.log.append(Value(text.into()));

        let rule = match slot {
            None if self.leader == Leader::Absent => NO_LEADER,
            None => NO_MAJORITY,
            Some(_) if self.unfinished.is_empty() => NEXT_SLOT,
            Some(_) => SLOT_AFTER_FAILURE,
        };
        view.equal("append()", slot, rule);
        if self.leader == Leader::Absent {
            return;
        }

        let trips = self.log.round_trips() - before;
        view.equal(
            "the number of round trips that append() took",
            trips,
            APPEND_TRIPS,
        );
        if !self.has_majority() {
            self.unfinished.insert(self.next_slot, self.up.clone());
        }
        self.next_slot += 1;
    }
}

impl Side<LogCall> for Log {
    fn apply(&mut self, call: &LogCall, view: &mut View) {
        match *call {
            LogCall::New(acceptors) => *self = Self::new(acceptors),
            LogCall::Fail(id) => {
                self.log.fail_acceptor(id);
                self.up.remove(&id);
            }
            LogCall::Recover(id) => {
                self.log.recover_acceptor(id);
                self.up.insert(id);
            }
            _ if self.may_differ => {}
            LogCall::Lead(id) => self.lead(id, view),
            LogCall::Append if self.leader == Leader::Unspecified => {}
            LogCall::Append => self.append(view),
        }
        if self.may_differ {
            return;
        }

        for slot in 0..=self.next_slot {
            let name = format!("chosen({slot})");
            if self.unfinished.contains_key(&slot) {
                view.open(name);
                continue;
            }
            let chosen = self.log.chosen(slot);
            let rule = match call {
                _ if chosen.is_none() => NOT_CHOSEN,
                LogCall::Lead(_) => TAKEN_OVER,
                _ => CHOSEN,
            };
            view.equal(name, chosen.map(|value| escaped(&value.0)), rule);
        }
    }
}
