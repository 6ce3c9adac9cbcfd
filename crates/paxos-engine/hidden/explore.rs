//! All states that some proposals and three acceptors can reach when messages are lost, duplicated
//! or late.
//!
//! A message that was sent once may arrive at any time, so the state of the network is the set of
//! all sent messages: how far each proposal is, and what each acceptor has answered.
//!
//! Each proposer makes one proposal, and `index` always means the position of both, from 0 to `N`.
//! Messages and the states of acceptors are interned, which keeps a `State` small and cheap to
//! hash.

use std::collections::{BTreeSet, HashMap};

use testbed::{Interner, Steps};

use crate::{Acceptor, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

pub(super) const ACCEPTORS: usize = 3;
const QUORUM: usize = ACCEPTORS / 2 + 1;
/// The id of the initial `Member`, which has received no messages.
pub(super) const FRESH: usize = 0;

/// A value with the number under which it was accepted.
type Accepted = Option<(ProposalNumber, Value)>;

/// The answers that the proposer at `index` may have received.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Heard {
    index: usize,
    /// For each acceptor that has promised, the id of its report in `Paxos::reports`.
    reports: [Option<usize>; ACCEPTORS],
    /// The greatest number that a `Nack` could name.
    refusal: Option<ProposalNumber>,
}

/// A proposer that has sent its `Prepare`, and has received no answer yet.
struct Prepared {
    number: ProposalNumber,
    proposer: Proposer,
}

/// A proposer's message to an acceptor.
#[derive(Clone, Copy)]
enum Request {
    Prepare,
    /// The `Accept` with this id in `Paxos::sent`.
    Accept(usize),
}

/// How far a proposal has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Phase {
    Planned,
    Prepared,
    /// The proposer has sent the `Accept` with this id in `Paxos::sent`.
    Sent(usize),
}

/// An acceptor: what is on its disk, and what it has answered to each of `N` proposals.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Member<const N: usize> {
    promised: Option<ProposalNumber>,
    accepted: Accepted,
    /// For each proposal that the acceptor has promised, the id of its report in `Paxos::reports`.
    promises: [Option<usize>; N],
    has_accepted: [bool; N],
}

#[derive(Clone, Copy, Hash)]
pub(super) struct State<const N: usize> {
    proposals: [Phase; N],
    /// The state of each acceptor, as an id in `Paxos::members`.
    acceptors: [usize; ACCEPTORS],
}

/// A step from one state to the next, for the diagram. Acceptors are identified by `Member` id.
pub(super) enum Move {
    Prepare {
        proposer: u64,
        proposal: ProposalNumber,
    },
    /// A proposer receives these answers, and sends its `Accept`.
    Accept {
        proposer: u64,
        promises: Vec<(usize, Phase1Message)>,
        refusal: Option<Phase1Message>,
        proposal: ProposalNumber,
        value: Value,
    },
    Deliver {
        proposer: u64,
        proposal: ProposalNumber,
        before: usize,
        after: usize,
        reaction: Reaction,
    },
}

pub(super) enum Reaction {
    Promises(Phase1Message),
    Accepts {
        value: Value,
        /// Whether this acceptance is the one that completes a majority.
        is_majority: bool,
    },
    /// The acceptor neither promises nor accepts, but its state changes. `value` is `Some` if the
    /// message was an `Accept`.
    ChangesDisk {
        value: Option<Value>,
        promised: Option<ProposalNumber>,
        accepted: Accepted,
    },
}

/// An `Accept` that a proposer sends after the promises of these acceptors, and perhaps a refusal.
struct Choice {
    promises: Vec<(usize, Phase1Message)>,
    refusal: Option<Phase1Message>,
    accept: (ProposalNumber, Value),
}

/// The search over `N` proposals. It caches how acceptors and proposers react, so that the
/// submission runs only once for each situation.
pub(super) struct Paxos<const N: usize> {
    proposers: [Prepared; N],
    /// The values that each proposer may propose.
    own_values: [Vec<Value>; N],
    is_symmetric: bool,
    /// The sent `Accept` messages: numbers and values.
    sent: Interner<(ProposalNumber, Value)>,
    reports: Interner<Accepted>,
    members: Interner<Member<N>>,
    /// A cache of `run_acceptor`, with a row for each message and a column for each member.
    transitions: Vec<Vec<Option<usize>>>,
    /// A cache of the `Accept` messages that a proposer may send, given what it may have heard.
    choices: HashMap<Heard, BTreeSet<usize>>,
}

impl<const N: usize> Paxos<N> {
    /// Returns the search and its initial state. `own_values` lists the values that each proposer
    /// may propose. With `is_symmetric`, states that differ only in the order of the acceptors are
    /// merged.
    pub(super) fn new(own_values: [Vec<Value>; N], is_symmetric: bool) -> (Self, State<N>) {
        // This gives the numbers (1,N-1), (2,0), (2,1) and so on, so that some differ in the round
        // and others only in the proposer.
        let proposers = std::array::from_fn(|index| {
            let last_round = if index == 0 { 0 } else { 1 };
            let mut proposer = Proposer::restore(Self::proposer_id(index), last_round);
            match proposer.prepare() {
                Phase1Message::Prepare { proposal } => Prepared {
                    number: proposal,
                    proposer,
                },
                other => panic!(
                    "{}: got {other:?}, expected a `Prepare`",
                    testbed::in_setup("prepare")
                ),
            }
        });

        let mut members = Interner::default();
        let fresh = members.id(Member {
            promised: None,
            accepted: None,
            promises: [None; N],
            has_accepted: [false; N],
        });
        let start = State {
            proposals: [Phase::Planned; N],
            acceptors: [fresh; ACCEPTORS],
        };
        let paxos = Self {
            proposers,
            own_values,
            is_symmetric,
            sent: Interner::default(),
            reports: Interner::default(),
            members,
            transitions: Vec::new(),
            choices: HashMap::new(),
        };
        (paxos, start)
    }

    fn proposer_id(index: usize) -> u64 {
        ((index + N - 1) % N) as u64
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State<N>, steps: &mut Steps<State<N>, Move>) {
        for index in 0..N {
            let advance = |phase| {
                let mut next = *state;
                next.proposals[index] = phase;
                next
            };
            match state.proposals[index] {
                Phase::Planned => {
                    steps.add(advance(Phase::Prepared), || Move::Prepare {
                        proposer: Self::proposer_id(index),
                        proposal: self.proposers[index].number,
                    });
                    continue;
                }
                Phase::Prepared => {
                    for message in self.choices(index, state) {
                        let sent = Phase::Sent(message);
                        steps.add(advance(sent), || self.accept_move(index, state, message));
                    }
                }
                Phase::Sent(message) => self.deliver(index, Request::Accept(message), state, steps),
            }
            // The `Prepare` may still arrive after the `Accept` has been sent.
            self.deliver(index, Request::Prepare, state, steps);
        }
    }

    /// Adds a step for each acceptor whose state would change on receiving the message.
    fn deliver(
        &mut self,
        index: usize,
        request: Request,
        state: &State<N>,
        steps: &mut Steps<State<N>, Move>,
    ) {
        for acceptor in 0..ACCEPTORS {
            let before = state.acceptors[acceptor];
            let after = self.transition(before, index, request);
            if after != before {
                let mut next = *state;
                next.acceptors[acceptor] = after;
                if self.is_symmetric {
                    next.acceptors.sort_unstable();
                }
                steps.add(next, || {
                    self.delivery_move(state, before, after, index, request)
                });
            }
        }
    }

    /// Returns the state of an acceptor after a request, from the cache if possible.
    fn transition(&mut self, member: usize, index: usize, request: Request) -> usize {
        // The first `N` rows are for the `Prepare`s, and each `Accept` has `N` more.
        let row = match request {
            Request::Prepare => index,
            Request::Accept(message) => N * (message + 1) + index,
        };
        if self.transitions.len() <= row {
            self.transitions.resize_with(row + 1, Vec::new);
        }
        if self.transitions[row].len() <= member {
            self.transitions[row].resize(member + 1, None);
        }

        if let Some(known) = self.transitions[row][member] {
            return known;
        }
        let after = self.run_acceptor(member, index, request);
        self.transitions[row][member] = Some(after);
        after
    }

    fn run_acceptor(&mut self, member: usize, index: usize, request: Request) -> usize {
        let mut after = self.members.get(member).clone();
        let number = self.proposers[index].number;
        // Restart the acceptor before every message, so that it can rely only on its disk.
        let mut acceptor = Acceptor::restore(0, after.promised, after.accepted.clone());

        // Two kinds of message can be skipped. A repeat gets the same answer, as another test
        // checks, and a promise has no effect once the proposal's `Accept` has been sent.
        match request {
            Request::Accept(message) if !after.has_accepted[index] => {
                let (number, value) = self.sent.get(message).clone();
                let answer = acceptor.receive_accept(number, value);
                after.has_accepted[index] = matches!(answer, Phase2Message::Accepted { .. });
            }
            Request::Prepare if after.promises[index].is_none() && !after.has_accepted[index] => {
                let answer = acceptor.receive_prepare(number);
                if let Phase1Message::Promise { accepted, .. } = answer {
                    after.promises[index] = Some(self.reports.id(accepted));
                }
            }
            _ => {}
        }

        after.promised = acceptor.promised();
        after.accepted = acceptor.accepted();
        self.members.id(after)
    }

    fn heard(&self, index: usize, state: &State<N>) -> Heard {
        let members = state.acceptors.map(|member| self.members.get(member));
        let reports = members.map(|member| member.promises[index]);
        // The `Prepare` may arrive late, or again, at an acceptor that has since promised a greater
        // number.
        let promised = members.iter().filter_map(|member| member.promised).max();
        let refusal = promised.filter(|promised| *promised > self.proposers[index].number);
        Heard {
            index,
            reports,
            refusal,
        }
    }

    /// The `Accept` messages that a proposer may send, depending on the received promises and on
    /// its own value.
    fn choices(&mut self, index: usize, state: &State<N>) -> BTreeSet<usize> {
        let heard = self.heard(index, state);
        if let Some(known) = self.choices.get(&heard) {
            return known.clone();
        }
        let choices = self.run_proposer(heard).into_iter();
        let choices: BTreeSet<usize> = choices.map(|choice| self.sent.id(choice.accept)).collect();
        self.choices.insert(heard, choices.clone());
        choices
    }

    /// Gives the proposer each subset of the promises, without and with the refusal.
    fn run_proposer(&self, heard: Heard) -> Vec<Choice> {
        let Heard {
            index,
            reports,
            refusal,
        } = heard;
        let proposal = self.proposers[index].number;
        let refusal = refusal.map(|highest_seen| Phase1Message::Nack {
            proposal,
            highest_seen,
        });

        let mut choices = Vec::new();
        // Each bit of `subset` says whether the promise of one acceptor arrives.
        for subset in 1..(1 << ACCEPTORS) {
            let mut proposer = self.proposers[index].proposer.clone();
            let mut promises = Vec::new();
            for (id, report) in reports.iter().enumerate() {
                let arrives = subset & (1 << id) != 0;
                if arrives && let Some(report) = *report {
                    let promise = self.promise(index, report);
                    proposer.receive_promise(id as u64, promise.clone());
                    promises.push((id, promise));
                }
            }

            let mut refused = proposer.clone();
            if let Some(refusal) = refusal.clone() {
                refused.receive_promise(ACCEPTORS as u64 - 1, refusal);
            }
            for (proposer, refusal) in [(&proposer, &None), (&refused, &refusal)] {
                for own in &self.own_values[index] {
                    let message = proposer.accept(own.clone(), ACCEPTORS);
                    if let Some(Phase2Message::Accept { proposal, value }) = message {
                        choices.push(Choice {
                            promises: promises.clone(),
                            refusal: refusal.clone(),
                            accept: (proposal, value),
                        });
                    }
                }
            }
        }
        choices
    }

    fn promise(&self, index: usize, report: usize) -> Phase1Message {
        Phase1Message::Promise {
            proposal: self.proposers[index].number,
            accepted: self.reports.get(report).clone(),
        }
    }

    /// The values that a majority has accepted under one number.
    pub(super) fn chosen(&self, state: &State<N>) -> BTreeSet<&Value> {
        let mut chosen = BTreeSet::new();
        for (index, proposal) in state.proposals.iter().enumerate() {
            if let Phase::Sent(message) = proposal {
                let (_, value) = self.sent.get(*message);
                if self.acceptances(index, state) >= QUORUM {
                    chosen.insert(value);
                }
            }
        }
        chosen
    }

    /// Counts the acceptors that have ever accepted a proposal.
    fn acceptances(&self, index: usize, state: &State<N>) -> usize {
        state
            .acceptors
            .iter()
            .filter(|&&member| self.members.get(member).has_accepted[index])
            .count()
    }

    /// Describes the sending of an `Accept`, with answers that lead to it.
    fn accept_move(&self, index: usize, state: &State<N>, message: usize) -> Move {
        let accept = self.sent.get(message);
        let mut choices = self.run_proposer(self.heard(index, state)).into_iter();
        // This may find nothing if the proposer depends on the iteration order of a `HashMap`.
        let choice = choices.find(|choice| choice.accept == *accept);
        let (mut promises, refusal) = choice
            .map(|choice| (choice.promises, choice.refusal))
            .unwrap_or_default();
        for (acceptor, _) in &mut promises {
            *acceptor = state.acceptors[*acceptor];
        }
        let (proposal, value) = accept.clone();
        Move::Accept {
            proposer: Self::proposer_id(index),
            promises,
            refusal,
            proposal,
            value,
        }
    }

    /// Describes a request that takes an acceptor from the state `before` to the state `after`.
    fn delivery_move(
        &self,
        state: &State<N>,
        before: usize,
        after: usize,
        index: usize,
        request: Request,
    ) -> Move {
        let old = self.members.get(before);
        let new = self.members.get(after);
        let (proposal, value) = match request {
            Request::Prepare => (self.proposers[index].number, None),
            Request::Accept(message) => {
                let (number, value) = self.sent.get(message).clone();
                (number, Some(value))
            }
        };

        let reaction = match (value, new.promises[index]) {
            (None, Some(report)) if old.promises[index].is_none() => {
                Reaction::Promises(self.promise(index, report))
            }
            (Some(value), _) if new.has_accepted[index] && !old.has_accepted[index] => {
                Reaction::Accepts {
                    value,
                    is_majority: self.acceptances(index, state) + 1 == QUORUM,
                }
            }
            (value, _) => Reaction::ChangesDisk {
                value,
                promised: new.promised,
                accepted: new.accepted.clone(),
            },
        };
        Move::Deliver {
            proposer: Self::proposer_id(index),
            proposal,
            before,
            after,
            reaction,
        }
    }
}

/// Formats a value for a failure message.
pub(super) fn text(value: &Value) -> String {
    match value.0.as_slice() {
        [] => "the empty value".to_owned(),
        bytes => String::from_utf8_lossy(bytes).into_owned(),
    }
}
