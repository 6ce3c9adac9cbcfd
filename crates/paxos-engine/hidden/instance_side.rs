// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::BTreeSet;

use testbed::{Side, View, block_on};

use super::super::calls::{InstanceCall, Number, escaped};
use api::{ConsensusResult, PaxosInstance, Value};

/// The proposer that is given to `PaxosInstance::new`.
const DEFAULT_PROPOSER: u64 = 1;
/// The generated calls use the proposers below this id.
const PROPOSERS: u64 = 4;

const NO_QUORUM: &str =
    "A proposal returns `NoQuorum` unless more than half of the acceptors answer. (1.7)";
const RETRIES: &str = "After a `Conflict`, a proposer must retry with a greater number, so the \
    retries end in `Chosen` while a majority answers. If a value was accepted earlier, the \
    proposer must propose that value instead of its own. (1.4, 1.7)";
const CHOSEN: &str = "The result is `Chosen` if a majority of the acceptors grants the proposal, \
    even if other acceptors refuse. If a value was accepted earlier, the proposer must propose \
    that value instead of its own. (1.4, 1.7)";

/// An instance, with the facts about its proposal numbers that hold however it picks its rounds.
pub(crate) struct Instance {
    instance: PaxosInstance,
    up: BTreeSet<u64>,
    /// For each acceptor, the proposers whose next number is certain to exceed its promise.
    will_promise: Vec<BTreeSet<u64>>,
    learners: usize,
    proposals: usize,
}

impl Default for Instance {
    fn default() -> Self {
        Self::new(3, 1)
    }
}

impl Instance {
    fn new(acceptors: u64, learners: usize) -> Self {
        Self {
            instance: PaxosInstance::new(DEFAULT_PROPOSER, acceptors as usize, learners),
            up: (0..acceptors).collect(),
            will_promise: vec![(0..PROPOSERS).collect(); acceptors as usize],
            learners,
            proposals: 0,
        }
    }

    fn fail(&mut self, id: u64) {
        self.instance.fail_acceptor(id);
        self.up.remove(&id);
    }

    fn recover(&mut self, id: u64) {
        self.instance.recover_acceptor(id);
        self.up.insert(id);
    }

    fn total(&self) -> usize {
        self.will_promise.len()
    }

    fn quorum(&self) -> usize {
        self.total() / 2 + 1
    }

    fn propose(&mut self, by: Option<u64>, view: &mut View) {
        self.proposals += 1;
        let proposer = by.unwrap_or(DEFAULT_PROPOSER);
        let certain_promises = self
            .up
            .iter()
            .filter(|&&id| self.will_promise[id as usize].contains(&proposer))
            .count();

        if self.up.len() < self.quorum() {
            let result = self.attempt(by);
            view.text("the result", describe(result), NO_QUORUM);
        } else if certain_promises >= self.quorum() {
            let result = self.attempt(by);
            view.text("the result", describe(result), CHOSEN);
        } else {
            let result = self.attempt_with_retries(by);
            let name =
                "the result, with another attempt after each Conflict that names a greater number,";
            view.text(name, describe(result), RETRIES);
        }
    }

    /// Retries as long as each conflict names a greater number than the last. Whether an attempt
    /// conflicts depends on the submission's rounds, and on whether it gives up at the first
    /// refusals.
    fn attempt_with_retries(&mut self, by: Option<u64>) -> ConsensusResult {
        let mut result = self.attempt(by);
        let mut last_conflict = None;
        for _ in 0..self.total() {
            match result {
                ConsensusResult::Conflict(number) if Some(number) > last_conflict => {
                    last_conflict = Some(number);
                    result = self.attempt(by);
                }
                _ => break,
            }
        }
        result
    }

    fn attempt(&mut self, by: Option<u64>) -> ConsensusResult {
        // Some runs begin with the empty value: arbitrarily, those with one learner.
        let value = if self.learners == 1 && self.proposals == 1 {
            Value(Vec::new())
        } else {
            Value(format!("proposal {}", self.proposals).into())
        };
        let result = match by {
            Some(id) => block_on(self.instance.propose_as(id, value)),
            None => block_on(self.instance.propose(value)),
        };

        // A proposer may stop at a majority, so it has certainly asked every live acceptor only if
        // none is spare. Any other proposer may now be behind.
        let proposer = by.unwrap_or(DEFAULT_PROPOSER);
        let has_asked_all = self.up.len() == self.quorum();
        for &acceptor in &self.up {
            let proposers = &mut self.will_promise[acceptor as usize];
            proposers.retain(|&other| other == proposer);
            if has_asked_all {
                proposers.insert(proposer);
            }
        }
        result
    }
}

impl Side<InstanceCall> for Instance {
    fn apply(&mut self, call: &InstanceCall, view: &mut View) {
        match *call {
            InstanceCall::New {
                acceptors,
                learners,
            } => *self = Self::new(acceptors, learners),
            InstanceCall::Fail(id) => self.fail(id),
            InstanceCall::Recover(id) => self.recover(id),
            InstanceCall::RecoverOnly(id) => {
                (0..self.total() as u64).for_each(|id| self.fail(id));
                self.recover(id);
            }
            InstanceCall::RecoverAll => {
                (0..self.total() as u64).for_each(|id| self.recover(id));
            }
            InstanceCall::Propose(by) => self.propose(by, view),
        }

        for learner in 0..self.learners {
            let learned = self.instance.learned(learner);
            let learned = learned.map(|value| escaped(&value.0));
            let rule = "`learned` returns the chosen value once a proposal has succeeded, and \
                `None` before that. (1.7)";
            view.equal(format!("learned({learner})"), learned, rule);
        }
    }
}

fn describe(result: ConsensusResult) -> String {
    match result {
        ConsensusResult::Chosen(value) => format!("Chosen({:?})", escaped(&value.0)),
        ConsensusResult::NoQuorum => "NoQuorum".to_owned(),
        ConsensusResult::Conflict(number) => {
            format!("Conflict({:?})", Number(number.round, number.proposer_id))
        }
    }
}
