//! Random histories of four replicas: messages are lost, late or duplicated, and two instances
//! share an id and equivocate.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use testbed::{Check, Envelope, Random, World};

use super::node::{Input, Node, TWIN, Wire, described};
use crate::PbftMessage;

/// Before a random delivery, all but this many of the latest messages are lost.
const MAX_IN_FLIGHT: usize = 40;
/// How many views may fail after the faults have ended. The faulty replica leads every fourth.
const MAX_FAILED_VIEWS: usize = 6;
/// More messages after one timeout mean that the replicas never come to an end.
const MAX_MESSAGES: usize = 5_000;

const KINDS: [&str; 5] = ["ViewChange", "NewView", "PrePrepare", "Prepare", "Commit"];

pub(super) struct Simulation<'a> {
    world: &'a mut World<Node>,
    random: Random,
    faulty: u64,
    messages: VecDeque<Envelope<Wire>>,
    /// The number of requests so far. Request n comes from client n.
    requests: u64,
    /// By sequence number: the first correct node that has executed it, the request, and the step.
    pub(super) executed: BTreeMap<u64, (u64, PbftMessage, u64)>,
    /// The first two executions that differ.
    pub(super) disagreement: Option<String>,
    /// For each correct node: the clients whose requests it has executed.
    served: BTreeMap<u64, BTreeSet<u64>>,
    /// The greatest view that a replica has asked for.
    last_view: u64,
    /// How many messages of each of the `KINDS` have arrived since the faults ended.
    received: [usize; KINDS.len()],
}

impl<'a> Simulation<'a> {
    fn new(world: &'a mut World<Node>, faulty: u64) -> Self {
        Self {
            random: Random::from_seed(world.seed()),
            world,
            faulty,
            messages: VecDeque::new(),
            requests: 0,
            executed: BTreeMap::new(),
            disagreement: None,
            served: (1..TWIN)
                .filter(|node| *node != faulty)
                .map(|node| (node, BTreeSet::new()))
                .collect(),
            last_view: 0,
            received: [0; KINDS.len()],
        }
    }

    pub(super) fn run(world: &'a mut World<Node>, faulty: u64) -> Check<Self> {
        let mut run = Self::new(world, faulty);
        for _ in 0..20 + run.random.below(300) {
            if run.disagreement.is_none() {
                run.step()?;
            }
        }
        Ok(run)
    }

    /// Lets each correct replica order the same request while it is the primary, and loses all of
    /// these pre-prepares. The view changes in between succeed.
    pub(super) fn lose_in_every_view(world: &'a mut World<Node>, faulty: u64) -> Check<Self> {
        let mut run = Self::new(world, faulty);
        run.requests = 1;
        for next_view in 1..=4 {
            run.input_at_correct_nodes(&Input::Request(1))?;
            run.messages.clear();
            run.input_at_correct_nodes(&Input::Timeout(next_view))?;
            run.deliver_all()?;
        }
        run.received = [0; KINDS.len()];
        Ok(run)
    }

    fn step(&mut self) -> Check {
        match self.random.below(12) {
            0 => self.send_request(),
            1 => self.time_out(),
            2 => self.deliver_in_order(),
            _ => self.deliver_at_random(),
        }
    }

    /// Sends a new request, which reaches about two thirds of the nodes.
    fn send_request(&mut self) -> Check {
        self.requests += 1;
        for node in 1..=TWIN {
            if self.random.below(3) > 0 {
                self.input(node, Input::Request(self.requests))?;
            }
        }
        Ok(())
    }

    fn time_out(&mut self) -> Check {
        let node = 1 + self.random.below(TWIN as usize) as u64;
        let view = self.last_view.max(self.world.node(node).replica.view()) + 1;
        self.input(node, Input::Timeout(view))
    }

    /// Delivers a dozen of the oldest messages, so that some requests get through all phases.
    fn deliver_in_order(&mut self) -> Check {
        for _ in 0..self.messages.len().min(12) {
            self.deliver(0)?;
            self.messages.pop_front();
        }
        Ok(())
    }

    fn deliver_at_random(&mut self) -> Check {
        if self.messages.is_empty() {
            return Ok(());
        }
        let lost = self.messages.len().saturating_sub(MAX_IN_FLIGHT);
        self.messages.drain(..lost);

        let index = self.random.below(self.messages.len());
        self.deliver(index)?;
        // One message in six stays in flight, and may arrive again.
        if self.random.below(6) > 0 {
            self.messages.remove(index);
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

    fn deliver(&mut self, index: usize) -> Check {
        let (_, node) = self.messages[index].link();
        self.world.deliver(&self.messages[index])?;
        self.messages.extend(self.world.take_messages());
        self.record_executions(node);
        Ok(())
    }

    /// Compares what a correct node has just executed with what the others have.
    fn record_executions(&mut self, node: u64) {
        let Some(served) = self.served.get_mut(&node) else {
            return;
        };
        for (seq, request) in std::mem::take(&mut self.world.node_mut(node).executed) {
            if let PbftMessage::Request { client_id, .. } = request {
                served.insert(client_id);
            }
            let (first, expected, step) =
                self.executed
                    .entry(seq)
                    .or_insert((node, request.clone(), self.world.steps()));
            if *expected != request && self.disagreement.is_none() {
                self.world.mark(*step);
                self.world.mark(self.world.steps());
                self.disagreement = Some(format!(
                    "sequence number {seq}: node {first} has executed {}, and node {node} {}; \
                     expected the same request (1.5). Node 4 is replica 0, the nodes {} and \
                     {TWIN} are the faulty replica, and r7 is the request of client 7.",
                    described(expected),
                    described(&request),
                    self.faulty
                ));
            }
        }
    }

    /// Delivers the messages to the correct replicas in order, including those that they cause.
    fn deliver_all(&mut self) -> Check {
        for _ in 0..MAX_MESSAGES {
            let Some(next) = self.messages.front() else {
                break;
            };
            let (_, receiver) = next.link();
            if self.served.contains_key(&receiver) {
                let kind = match next.message.0 {
                    PbftMessage::ViewChange { .. } => 0,
                    PbftMessage::NewView { .. } => 1,
                    PbftMessage::PrePrepare { .. } => 2,
                    PbftMessage::Prepare { .. } => 3,
                    _ => 4,
                };
                self.received[kind] += 1;
                self.deliver(0)?;
            }
            self.messages.pop_front();
        }
        Ok(())
    }

    /// From now on all messages arrive, and the faulty replica is silent. Fails unless all requests
    /// are executed.
    pub(super) fn check_liveness(&mut self) -> Check {
        self.messages.clear();
        for _ in 0..MAX_FAILED_VIEWS {
            self.deliver_all()?;
            for client in 1..=self.requests {
                self.input_at_correct_nodes(&Input::Request(client))?;
            }
            self.deliver_all()?;

            if self
                .served
                .values()
                .all(|served| served.len() as u64 == self.requests)
            {
                return Ok(());
            }
            self.input_at_correct_nodes(&Input::Timeout(self.last_view + 1))?;
        }
        Err(self.describe_stall().into())
    }

    fn input_at_correct_nodes(&mut self, input: &Input) -> Check {
        let correct: Vec<_> = self.served.keys().copied().collect();
        for node in correct {
            self.input(node, input.clone())?;
        }
        Ok(())
    }

    fn describe_stall(&self) -> String {
        let served: Vec<_> = self.served.values().map(BTreeSet::len).collect();
        let view_of = |&node| self.world.node(node).replica.view();
        let views: Vec<_> = self.served.keys().map(view_of).collect();
        let received = self.received.iter().zip(KINDS);
        let received: Vec<String> = received
            .map(|(count, kind)| format!("{count} {kind}"))
            .collect();
        format!(
            "After a period of lost messages, the faulty replica is silent, and all messages \
             between the three correct replicas arrive. The clients repeat their requests, and \
             the replicas ask for the next view {MAX_FAILED_VIEWS} times. They receive {}, and \
             end in the views {views:?}. The number of requests that each has executed: got \
             {served:?}, expected all {}, because three of four replicas are a quorum in every \
             phase (1.4, 1.5)",
            received.join(", "),
            self.requests
        )
    }
}
