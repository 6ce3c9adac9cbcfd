//! Random simulation: the network loses, duplicates and delays messages, and proposers and
//! acceptors restart.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Check, Envelope, Random, World};

use super::diagram::KEY;
use super::explore::text;
use super::node::{FIRST_ACCEPTOR, Message, Node, Request};
use crate::{ProposalNumber, Value};

pub(super) struct Storm<'a> {
    world: &'a mut World<Node>,
    random: Random,
    /// Every message sent so far. Any of them may still arrive, even repeatedly.
    sent: Vec<Envelope<Message>>,
    accepted: BTreeMap<(ProposalNumber, Value), BTreeSet<u64>>,
    /// The steps in which each proposal was answered or accepted, for highlighting in the diagram.
    steps: BTreeMap<ProposalNumber, Vec<u64>>,
    chosen: Option<(ProposalNumber, Value)>,
}

impl<'a> Storm<'a> {
    /// Runs one simulation, and returns whether a value was chosen.
    pub(super) fn run(world: &'a mut World<Node>) -> Check<bool> {
        let random = Random::from_seed(world.seed());
        let mut storm = Self {
            world,
            random,
            sent: Vec::new(),
            accepted: BTreeMap::new(),
            steps: BTreeMap::new(),
            chosen: None,
        };
        for _ in 0..8 {
            storm.step()?;
        }
        Ok(storm.chosen.is_some())
    }

    fn acceptors(&self) -> Vec<u64> {
        (FIRST_ACCEPTOR..=*self.world.ids().end()).collect()
    }

    fn step(&mut self) -> Check {
        let proposer = 1 + self.random.below(FIRST_ACCEPTOR as usize - 1) as u64;
        let acceptors = self.acceptors();
        let majority = acceptors.len() / 2 + 1;
        if self.random.below(5) == 0 {
            for id in [proposer, acceptors[self.random.below(acceptors.len())]] {
                self.world.crash(id);
                self.world.restart(id)?;
            }
        } else {
            self.request(proposer, Request::Prepare, majority)?;
        }
        if self.random.below(3) == 0 {
            self.deliver_late(&|it| it.link().1 == proposer)?;
        }
        let reached = [0, 1, 1, majority, majority][self.random.below(5)];
        // Each proposal has a value of its own.
        self.request(proposer, Request::Propose(self.sent.len()), reached)?;
        if self.random.below(if self.chosen.is_some() { 2 } else { 6 }) == 0 {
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
        let to = envelope.link().1;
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
                    self.choose((*proposal, value.clone()))?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn choose(&mut self, now: (ProposalNumber, Value)) -> Check {
        let first = self.chosen.get_or_insert(now.clone()).clone();
        if first.1 == now.1 {
            return Ok(());
        }
        for (proposal, _) in [&first, &now] {
            self.steps[proposal]
                .iter()
                .for_each(|step| self.world.mark(*step));
        }
        let (acceptors, first, now) = (self.acceptors(), text(&first.1), text(&now.1));
        let message = format!(
            "values chosen by the acceptors {acceptors:?}: got {first} and {now}, expected at most \
             one (1.6). The other nodes propose. {KEY}"
        );
        Err(message.into())
    }
}
