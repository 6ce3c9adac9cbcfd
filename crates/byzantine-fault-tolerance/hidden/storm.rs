//! Random histories of four replicas: messages are lost, late or duplicated, and two instances share an id and
//! equivocate.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use testbed::{Check, Envelope, Random, World};

use super::node::{Input, Node, TWIN, Wire, described};
use crate::PbftMessage;

/// How many messages can still arrive.
const RECENT: usize = 40;
/// How many views may fail after the storm before one makes progress: a faulty replica leads every fourth.
const PATIENCE: usize = 6;
/// More messages after one timeout mean that the replicas never come to an end.
const MOST_MESSAGES: usize = 5_000;

const KINDS: [&str; 5] = ["ViewChange", "NewView", "PrePrepare", "Prepare", "Commit"];

pub(super) struct Simulation<'a> {
    world: &'a mut World<Node>,
    random: Random,
    faulty: u64,
    messages: VecDeque<Envelope<Wire>>,
    /// The requests of the clients so far.
    requests: u64,
    /// By sequence number: the first correct node that has executed it, the request, and the step.
    pub(super) executed: BTreeMap<u64, (u64, PbftMessage, u64)>,
    /// The first two executions that differ.
    pub(super) disagreement: Option<String>,
    /// For each correct node: the clients whose requests it has executed.
    done: BTreeMap<u64, BTreeSet<u64>>,
    /// The greatest view that a replica has asked for.
    last_view: u64,
    /// How many messages of each of `KINDS` have arrived.
    sent: [usize; KINDS.len()],
}

impl<'a> Simulation<'a> {
    pub(super) fn run(world: &'a mut World<Node>, faulty: u64) -> Check<Self> {
        let mut storm = Self {
            random: Random::from_seed(world.seed()),
            world,
            faulty,
            messages: VecDeque::new(),
            requests: 0,
            executed: BTreeMap::new(),
            disagreement: None,
            done: (1..TWIN)
                .filter(|node| *node != faulty)
                .map(|node| (node, BTreeSet::new()))
                .collect(),
            last_view: 0,
            sent: [0; KINDS.len()],
        };
        for _ in 0..20 + storm.random.below(300) {
            if storm.disagreement.is_none() {
                storm.step()?;
            }
        }
        Ok(storm)
    }

    fn step(&mut self) -> Check {
        match self.random.below(12) {
            0 => {
                self.requests += 1;
                for node in 1..=TWIN {
                    if self.random.below(3) > 0 {
                        self.input(node, Input::Request(self.requests))?;
                    }
                }
            }
            1 => {
                let node = 1 + self.random.below(TWIN as usize) as u64;
                let view = self.last_view.max(self.world.node(node).replica.view()) + 1;
                self.input(node, Input::Timeout(view))?;
            }
            // The first ones arrive in their order.
            2 => {
                for _ in 0..self.messages.len().min(12) {
                    self.deliver(0)?;
                    self.messages.pop_front();
                }
            }
            _ if self.messages.is_empty() => {}
            _ => {
                self.messages
                    .drain(..self.messages.len().saturating_sub(RECENT));
                let at = self.random.below(self.messages.len());
                self.deliver(at)?;
                if self.random.below(6) > 0 {
                    self.messages.remove(at);
                }
            }
        }
        Ok(())
    }

    fn input(&mut self, node: u64, input: Input) -> Check {
        if let Input::Timeout(view) = input {
            self.last_view = self.last_view.max(view);
        }
        self.world.input(node, input)?;
        self.messages.extend(self.world.take_messages());
        Ok(())
    }

    fn deliver(&mut self, at: usize) -> Check {
        let node = self.messages[at].link().1;
        self.world.deliver(&self.messages[at])?;
        self.messages.extend(self.world.take_messages());
        let Some(done) = self.done.get_mut(&node) else {
            return Ok(());
        };
        for (seq, request) in std::mem::take(&mut self.world.node_mut(node).executed) {
            if let PbftMessage::Request { client_id, .. } = request {
                done.insert(client_id);
            }
            let (first, expected, step) =
                self.executed
                    .entry(seq)
                    .or_insert((node, request.clone(), self.world.steps()));
            if *expected != request && self.disagreement.is_none() {
                self.world.mark(*step);
                self.world.mark(self.world.steps());
                self.disagreement = Some(format!(
                    "sequence number {seq}: node {first} has executed {}, and node {node} {}; expected the same \
                     request (1.5). Node 4 is replica 0, the nodes {} and {TWIN} are the faulty replica, and r7 is the \
                     request of client 7.",
                    described(expected),
                    described(&request),
                    self.faulty
                ));
            }
        }
        Ok(())
    }

    /// The messages to the correct replicas arrive, also those that follow.
    fn deliver_all(&mut self) -> Check {
        for _ in 0..MOST_MESSAGES {
            let Some(next) = self.messages.front() else {
                break;
            };
            if self.done.contains_key(&next.link().1) {
                self.sent[match next.message.0 {
                    PbftMessage::ViewChange { .. } => 0,
                    PbftMessage::NewView { .. } => 1,
                    PbftMessage::PrePrepare { .. } => 2,
                    PbftMessage::Prepare { .. } => 3,
                    _ => 4,
                }] += 1;
                self.deliver(0)?;
            }
            self.messages.pop_front();
        }
        Ok(())
    }

    /// From now on all messages arrive, and the faulty replica is silent. Fails unless all requests are executed.
    pub(super) fn check_liveness(&mut self) -> Check {
        self.messages.clear();
        let correct = Vec::from_iter(self.done.keys().copied());
        for _ in 0..PATIENCE {
            self.deliver_all()?;
            for client in 1..=self.requests {
                correct
                    .iter()
                    .try_for_each(|&node| self.input(node, Input::Request(client)))?;
            }
            self.deliver_all()?;
            if self
                .done
                .values()
                .all(|done| done.len() as u64 == self.requests)
            {
                return Ok(());
            }
            let view = self.last_view + 1;
            correct
                .iter()
                .try_for_each(|&node| self.input(node, Input::Timeout(view)))?;
        }
        let done = Vec::from_iter(self.done.values().map(BTreeSet::len));
        let views = Vec::from_iter(
            correct
                .iter()
                .map(|&node| self.world.node(node).replica.view()),
        );
        let sent = self.sent.iter().zip(KINDS);
        let sent: Vec<String> = sent
            .map(|(count, kind)| format!("{count} {kind}"))
            .collect();
        Err(format!(
            "After a period of lost messages, the faulty replica is silent, and all messages between the three \
             correct replicas arrive. The clients repeat their requests, and the replicas ask for the next view \
             {PATIENCE} times. They receive {}, and end in the views {views:?}. The number of requests that each \
             has executed: got {done:?}, expected all {}, because three of four replicas are a quorum in every \
             phase (1.4, 1.5)",
            sent.join(", "),
            self.requests ).into())
    }
}
