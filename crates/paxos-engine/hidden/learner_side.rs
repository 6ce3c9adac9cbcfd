// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Side, View, no_progress};

use super::super::calls::{Accepted, Number, escaped};
use api::{Learner, ProposalNumber, Value};

/// The acceptors' ids in the cluster of five. They collide if they are truncated or used as bit
/// positions.
const COLLIDING_IDS: [u64; 5] = [0, 64, 256, 1 << 32, 1 << 48];

const ONLY_CHOSEN: &str = "A learner may report a value only if a majority of the acceptors has \
    accepted it under one and the same number. (1.5)";
const UNANIMOUS: &str = "When all acceptors have accepted the same proposal, its value is chosen, \
    and the learner must report it. (1.5)";
const LEARNED: &str = "`learned_value` returns the value that more than half of the acceptors have \
    accepted under the same proposal number. If there is no such value, it returns `None`. (1.5)";

/// Learners in clusters of two to five acceptors, with what each cluster has accepted.
pub(crate) struct Learners([OneLearner; 4]);

struct OneLearner {
    learner: Learner,
    total: usize,
    accepted: BTreeMap<Number, BTreeSet<u64>>,
}

impl Default for Learners {
    fn default() -> Self {
        Self([2, 3, 4, 5].map(|total| OneLearner {
            learner: Learner::new(total as u64),
            total,
            accepted: BTreeMap::new(),
        }))
    }
}

impl Side<Accepted> for Learners {
    fn apply(&mut self, call: &Accepted, view: &mut View) {
        for one in &mut self.0 {
            if call.by < one.total as u64 {
                one.learn(call.of, call.by);
                one.check_learned_value(view);
            }
        }
    }
}

impl OneLearner {
    fn has_colliding_ids(&self) -> bool {
        self.total == COLLIDING_IDS.len()
    }

    fn learn(&mut self, number: Number, acceptor: u64) {
        let id = if self.has_colliding_ids() {
            COLLIDING_IDS[acceptor as usize]
        } else {
            acceptor
        };
        let Number(round, proposer_id) = number;
        let value = Value(Accepted::value_of(number).into());
        self.learner
            .learn(ProposalNumber { round, proposer_id }, value, id);
        self.accepted.entry(number).or_default().insert(id);
    }

    fn check_learned_value(&self, view: &mut View) {
        let total = self.total;
        let chosen: BTreeSet<_> = self
            .accepted
            .iter()
            .filter(|(_, acceptors)| 2 * acceptors.len() > total)
            .map(|(number, _)| Accepted::value_of(*number))
            .collect();
        let learned = self
            .learner
            .learned_value(total)
            .map(|value| escaped(&value.0));
        let mut call = format!("learned_value({total})");
        if self.has_colliding_ids() {
            call += ", where the acceptors 0 to 4 have the ids 0, 64, 256, 2^32 and 2^48,";
        }

        let is_chosen = learned
            .as_deref()
            .is_none_or(|value| chosen.contains(value));
        view.holds(format!("{call} is a chosen value"), is_chosen, ONLY_CHOSEN);
        let is_unanimous =
            self.accepted.len() == 1 && self.accepted.values().all(|by| by.len() == total);
        if is_unanimous && !self.has_colliding_ids() {
            let name = format!("{call} is a value after all have accepted one proposal");
            view.holds(no_progress(name), learned.is_some(), UNANIMOUS);
        }

        if chosen.len() > 1 {
            // Correct acceptors never choose two values, so the result is unspecified.
            view.open(call);
        } else {
            view.equal(call, learned, LEARNED);
        }
    }
}
