//! Paxos whose value is the whole log. A proposer appends its waiting requests to the log that it
//! finds in the first phase.

use std::collections::{BTreeMap, VecDeque};

use testbed::sim::{Boot, Io, NodeId, RequestId, Service, ms};

use super::{QUORUM, Request, apply};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Mistake {
    ForgetsPromise,
    PromisesBeforeSync,
    AcceptsBeforeSync,
    AcceptKeepsOldPromise,
    CountsRepeatedPromises,
    CountsOldPromises,
    CountsOldAcceptances,
}

pub const MISTAKES: &[Mistake] = &[
    Mistake::ForgetsPromise,
    Mistake::PromisesBeforeSync,
    Mistake::AcceptsBeforeSync,
    Mistake::AcceptKeepsOldPromise,
    Mistake::CountsRepeatedPromises,
    Mistake::CountsOldPromises,
    Mistake::CountsOldAcceptances,
];

/// A round, its proposer, and how often that proposer has restarted.
type Ballot = (u64, NodeId, u64);

#[derive(Debug, Clone, Default)]
pub struct Proposal {
    ballot: Ballot,
    log: Vec<(RequestId, Request)>,
}

#[derive(Debug, Clone)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Proposal),
    Accept(Proposal),
    Accepted(Ballot),
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    NewRound,
    Synced,
}

#[derive(Clone, Default)]
pub struct Acceptor {
    promised: Ballot,
    accepted: Proposal,
}

#[derive(Default)]
struct Round {
    promises: Vec<NodeId>,
    acceptances: Vec<NodeId>,
    /// The latest proposal that any promise has reported or, in the second phase, the node's own.
    proposal: Proposal,
}

#[derive(Default)]
pub struct Node {
    mistake: Option<Mistake>,
    acceptor: Acceptor,
    /// For each pending sync, the reply to send after it, or `None` if it was sent early.
    unsynced: VecDeque<Option<(NodeId, Message)>>,
    ballot: Ballot,
    round: Option<Round>,
    /// The client requests that this node has not answered yet.
    waiting: BTreeMap<RequestId, Request>,
}

impl Node {
    pub fn boot(mut boot: Boot<Vec<Acceptor>>, mistake: Option<Mistake>) -> Self {
        let mut acceptor = boot.durable.pop().unwrap_or_default();
        if mistake == Some(Mistake::ForgetsPromise) {
            acceptor.promised = acceptor.accepted.ballot;
        }
        Self {
            mistake,
            acceptor,
            ballot: (0, boot.id, boot.restarts),
            ..Self::default()
        }
    }

    fn makes(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }

    /// Saves the acceptor's state, and replies once it is synced. A node that makes the mistake
    /// `early_reply` replies immediately instead.
    fn save_and_reply(
        &mut self,
        to: NodeId,
        reply: Message,
        early_reply: Mistake,
        io: &mut Io<'_, Self>,
    ) {
        io.write(self.acceptor.clone());
        io.sync(Timer::Synced);
        if self.makes(early_reply) {
            io.send(to, reply);
            self.unsynced.push_back(None);
        } else {
            self.unsynced.push_back(Some((to, reply)));
        }
    }

    fn start_round(&mut self, io: &mut Io<'_, Self>) {
        if self.waiting.is_empty() {
            self.round = None;
            return;
        }

        self.round = Some(Round::default());
        self.ballot.0 = self.ballot.0.max(self.acceptor.promised.0) + 1;
        for node in 1..=io.nodes() {
            io.send(node, Message::Prepare(self.ballot));
        }

        let timeout = ms(80 + io.random() % 120);
        io.set_timer(Timer::NewRound, timeout);
    }

    fn on_promise(&mut self, from: NodeId, accepted: Proposal, io: &mut Io<'_, Self>) {
        let counts_repeats = self.makes(Mistake::CountsRepeatedPromises);
        let Some(round) = &mut self.round else { return };
        let is_repeated = round.promises.contains(&from) && !counts_repeats;
        if round.promises.len() == QUORUM || is_repeated {
            return;
        }

        round.promises.push(from);
        if accepted.ballot > round.proposal.ballot {
            round.proposal = accepted;
        }

        // Once a majority has promised, add the waiting requests to the latest log and propose it.
        if round.promises.len() == QUORUM {
            round.proposal.ballot = self.ballot;
            for entry in self.waiting.clone() {
                if !round.proposal.log.contains(&entry) {
                    round.proposal.log.push(entry);
                }
            }
            for node in 1..=io.nodes() {
                io.send(node, Message::Accept(round.proposal.clone()));
            }
        }
    }

    fn on_accepted(&mut self, from: NodeId, io: &mut Io<'_, Self>) {
        let Some(round) = &mut self.round else { return };
        if round.promises.len() == QUORUM && !round.acceptances.contains(&from) {
            round.acceptances.push(from);
        }

        // Once a majority has accepted, the log is chosen. Replay it to compute the responses.
        if round.acceptances.len() == QUORUM {
            let mut value = 0;
            for (id, request) in &round.proposal.log {
                let response = apply(&mut value, request);
                if self.waiting.remove(id).is_some() {
                    io.respond(*id, response);
                }
            }
            self.start_round(io);
        }
    }
}

impl Service for Node {
    type Request = Request;
    type Response = u64;
    type Message = Message;
    type Timer = Timer;
    type Record = Acceptor;

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        self.waiting.insert(id, request);
        if self.round.is_none() {
            self.start_round(io);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, io: &mut Io<'_, Self>) {
        match message {
            Message::Prepare(ballot) if ballot > self.acceptor.promised => {
                self.acceptor.promised = ballot;
                let reply = Message::Promise(ballot, self.acceptor.accepted.clone());
                self.save_and_reply(from, reply, Mistake::PromisesBeforeSync, io);
            }
            Message::Accept(proposal) if proposal.ballot >= self.acceptor.promised => {
                if !self.makes(Mistake::AcceptKeepsOldPromise) {
                    self.acceptor.promised = proposal.ballot;
                }
                let reply = Message::Accepted(proposal.ballot);
                self.acceptor.accepted = proposal;
                self.save_and_reply(from, reply, Mistake::AcceptsBeforeSync, io);
            }
            Message::Promise(ballot, accepted)
                if ballot == self.ballot || self.makes(Mistake::CountsOldPromises) =>
            {
                self.on_promise(from, accepted, io);
            }
            Message::Accepted(ballot)
                if ballot == self.ballot || self.makes(Mistake::CountsOldAcceptances) =>
            {
                self.on_accepted(from, io);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        match timer {
            Timer::NewRound => self.start_round(io),
            Timer::Synced => {
                if let Some((to, reply)) = self.unsynced.pop_front().flatten() {
                    io.send(to, reply);
                }
            }
        }
    }
}
