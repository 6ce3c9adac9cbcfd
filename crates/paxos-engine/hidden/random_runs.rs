//! Random simulation: the network loses, duplicates and delays messages, and proposers and
//! acceptors restart.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Check, Envelope, Random, World};

use super::diagram::KEY;
use super::explore::text;
use super::node::{FIRST_ACCEPTOR, Message, Node, Request};
use crate::{ProposalNumber, Value};

/// How many times in a run a proposer tries to get a value chosen.
const ATTEMPTS: usize = 8;

pub(super) struct RandomRun<'a> {
    world: &'a mut World<Node>,
    random: Random,
    /// Every message sent so far. Any of them may still arrive, even repeatedly.
    sent: Vec<Envelope<Message>>,
    /// The acceptors that have ever accepted each proposal.
    accepted: BTreeMap<(ProposalNumber, Value), BTreeSet<u64>>,
    /// The steps in which each proposal was answered or accepted, for highlighting in the diagram.
    steps: BTreeMap<ProposalNumber, Vec<u64>>,
    chosen: Option<(ProposalNumber, Value)>,
}

impl<'a> RandomRun<'a> {
    /// Runs one simulation, and returns whether a value was chosen.
    pub(super) fn run(world: &'a mut World<Node>) -> Check<bool> {
        let random = Random::from_seed(world.seed());
        let mut run = Self {
            world,
            random,
            sent: Vec::new(),
            accepted: BTreeMap::new(),
            steps: BTreeMap::new(),
            chosen: None,
        };
        for _ in 0..ATTEMPTS {
            run.attempt()?;
        }
        Ok(run.chosen.is_some())
    }

    fn acceptors(&self) -> Vec<u64> {
        (FIRST_ACCEPTOR..=*self.world.ids().end()).collect()
    }

    /// Takes a random proposer through both phases.
    fn attempt(&mut self) -> Check {
        let proposer = 1 + self.random.below(FIRST_ACCEPTOR as usize - 1) as u64;
        let acceptors = self.acceptors();
        let majority = acceptors.len() / 2 + 1;

        // Phase 1. A proposer that restarts skips it, and must not use its earlier promises.
        if self.random.below(5) == 0 {
            for id in [proposer, acceptors[self.random.below(acceptors.len())]] {
                self.world.crash(id);
                self.world.restart(id)?;
            }
        } else {
            self.request(proposer, Request::Prepare, majority)?;
        }
        if self.random.below(3) == 0 {
            self.deliver_late(&|it| receiver(it) == proposer)?;
        }

        // Phase 2. Most values reach only a minority, and are left for later proposers to find.
        let reached = [0, 1, 1, majority, majority][self.random.below(5)];
        // Each proposal has a value of its own.
        self.request(proposer, Request::Propose(self.sent.len()), reached)?;

        // A late `Accept` does most harm once a value is chosen.
        let one_in = if self.chosen.is_some() { 2 } else { 6 };
        if self.random.below(one_in) == 0 {
            self.deliver_late(&|it| matches!(it.message, Message::Accept(..)))?;
        }
        Ok(())
    }

    /// Gives the proposer a request, and delivers its messages to `reached` random acceptors. All
    /// of the messages may also arrive later.
    fn request(&mut self, proposer: u64, request: Request, reached: usize) -> Check {
        self.world.input(proposer, request)?;
        let mut sent = self.world.take_messages();
        self.sent.extend_from_slice(&sent);
        for _ in 0..reached.min(sent.len()) {
            let message = sent.swap_remove(self.random.below(sent.len()));
            self.deliver(&message)?;
        }
        Ok(())
    }

    /// Delivers a random half of the earlier messages that `is_wanted` selects.
    fn deliver_late(&mut self, is_wanted: &dyn Fn(&Envelope<Message>) -> bool) -> Check {
        for at in 0..self.sent.len() {
            if is_wanted(&self.sent[at]) && self.random.below(2) == 0 {
                self.deliver(&self.sent[at].clone())?;
            }
        }
        Ok(())
    }

    fn deliver(&mut self, envelope: &Envelope<Message>) -> Check {
        self.world.deliver(envelope)?;
        let to = receiver(envelope);
        match &envelope.message {
            Message::Prepare(proposal) => {
                for answer in self.world.take_messages() {
                    self.world.deliver(&answer)?;
                    self.steps
                        .entry(*proposal)
                        .or_default()
                        .push(self.world.steps());
                    self.sent.push(answer);
                }
            }
            Message::Accept(proposal, value) if self.world.node(to).has_accepted => {
                let by = self.accepted.entry((*proposal, value.clone())).or_default();
                if by.insert(to) {
                    self.steps
                        .entry(*proposal)
                        .or_default()
                        .push(self.world.steps());
                }
                if 2 * by.len() > self.acceptors().len() {
                    self.record_chosen(*proposal, value)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Records that a majority has accepted `value`, and fails if another value was chosen before.
    fn record_chosen(&mut self, number: ProposalNumber, value: &Value) -> Check {
        let (first_number, first_value) =
            self.chosen.get_or_insert((number, value.clone())).clone();
        if first_value == *value {
            return Ok(());
        }

        for proposal in [first_number, number] {
            for &step in &self.steps[&proposal] {
                self.world.mark(step);
            }
        }
        let acceptors = self.acceptors();
        let [first, now] = [&first_value, value].map(text);
        let message = format!(
            "values chosen by the acceptors {acceptors:?}: got {first} and {now}, expected at most \
             one (1.6). The other nodes propose. {KEY}"
        );
        Err(message.into())
    }
}

fn receiver(envelope: &Envelope<Message>) -> u64 {
    let (_, to) = envelope.link();
    to
}
