//! All states that some proposals and three acceptors can reach when messages are lost, duplicated
//! or late.
//!
//! A message that was sent once may arrive at any time, so the state of the network is the set of
//! all sent messages: how far each proposal is, and what each acceptor has answered.

use std::collections::{BTreeSet, HashMap};

use testbed::{Interner, Steps};

use crate::{Acceptor, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

pub(super) const ACCEPTORS: usize = 3;
/// The id of the initial `Member`, which has received no messages.
pub(super) const FRESH: usize = 0;

/// A value with the number under which it was accepted.
type Accepted = Option<(ProposalNumber, Value)>;

/// What a proposer may have heard: the index of its proposal, each acceptor's promise, and the
/// greatest number that a `Nack` could name.
type Heard = (usize, [Option<usize>; ACCEPTORS], Option<ProposalNumber>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Proposal {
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
    proposals: [Proposal; N],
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
    proposers: [(ProposalNumber, Proposer); N],
    /// The values that each proposer may propose.
    wishes: [Vec<Value>; N],
    is_symmetric: bool,
    /// The sent `Accept` messages: numbers and values.
    sent: Interner<(ProposalNumber, Value)>,
    reports: Interner<Accepted>,
    members: Interner<Member<N>>,
    /// The next state of each member for each message.
    answers: Vec<Vec<Option<usize>>>,
    /// A cache of the `Accept` messages that a proposer may send, given what it may have heard.
    choices: HashMap<Heard, BTreeSet<usize>>,
}

impl<const N: usize> Paxos<N> {
    /// Returns the search and its initial state. `wishes` lists the values that each proposer may
    /// propose. With `is_symmetric`, states that differ only in the order of the acceptors are
    /// merged.
    pub(super) fn new(wishes: [Vec<Value>; N], is_symmetric: bool) -> (Self, State<N>) {
        // This gives the numbers (1,N-1), (2,0), (2,1) and so on, so that some differ in the round
        // and others only in the proposer.
        let proposers = std::array::from_fn(|at| {
            let mut proposer = Proposer::restore(Self::id(at), at.min(1) as u64);
            match proposer.prepare() {
                Phase1Message::Prepare { proposal } => (proposal, proposer),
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
            proposals: [Proposal::Planned; N],
            acceptors: [fresh; ACCEPTORS],
        };
        let paxos = Self {
            proposers,
            wishes,
            is_symmetric,
            sent: Interner::default(),
            reports: Interner::default(),
            members,
            answers: Vec::new(),
            choices: HashMap::new(),
        };
        (paxos, start)
    }

    fn id(at: usize) -> u64 {
        ((at + N - 1) % N) as u64
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State<N>, steps: &mut Steps<State<N>, Move>) {
        for at in 0..N {
            let send = |proposal| {
                let mut next = *state;
                next.proposals[at] = proposal;
                next
            };
            let proposal = state.proposals[at];
            match proposal {
                Proposal::Planned => {
                    steps.add(send(Proposal::Prepared), || Move::Prepare {
                        proposer: Self::id(at),
                        proposal: self.proposers[at].0,
                    });
                    continue;
                }
                Proposal::Prepared => {
                    for message in self.choices(at, state) {
                        let sent = Proposal::Sent(message);
                        steps.add(send(sent), || self.accept_move(at, state, message));
                    }
                }
                Proposal::Sent(_) => self.deliver(at, proposal, state, steps),
            }
            self.deliver(at, Proposal::Prepared, state, steps);
        }
    }

    /// Adds a step for each acceptor whose state would change on receiving the message.
    fn deliver(
        &mut self,
        at: usize,
        question: Proposal,
        state: &State<N>,
        steps: &mut Steps<State<N>, Move>,
    ) {
        for place in 0..ACCEPTORS {
            let before = state.acceptors[place];
            let after = self.answer(before, at, question);
            if after != before {
                let mut next = *state;
                next.acceptors[place] = after;
                if self.is_symmetric {
                    next.acceptors.sort_unstable();
                }
                steps.add(next, || {
                    self.delivery_move(state, (before, after), at, question)
                });
            }
        }
    }

    fn answer(&mut self, member: usize, at: usize, question: Proposal) -> usize {
        let place = match question {
            Proposal::Sent(message) => N * (message + 1) + at,
            _ => at,
        };
        if self.answers.len() <= place {
            self.answers.resize_with(place + 1, Vec::new);
        }
        if self.answers[place].len() <= member {
            self.answers[place].resize(member + 1, None);
        }
        if let Some(known) = self.answers[place][member] {
            return known;
        }
        let after = self.ask(member, at, question);
        self.answers[place][member] = Some(after);
        after
    }

    fn ask(&mut self, member: usize, at: usize, question: Proposal) -> usize {
        let mut after = self.members.get(member).clone();
        let number = self.proposers[at].0;
        // Restart the acceptor before every message, so that it can rely only on its disk.
        let mut acceptor = Acceptor::restore(0, after.promised, after.accepted.clone());
        // Two kinds of message can be skipped. A repeat gets the same answer, as another test
        // checks, and a promise has no effect once the proposal's `Accept` has been sent.
        match question {
            Proposal::Sent(message) if !after.has_accepted[at] => {
                let (number, value) = self.sent.get(message).clone();
                let answer = acceptor.receive_accept(number, value);
                after.has_accepted[at] = matches!(answer, Phase2Message::Accepted { .. });
            }
            Proposal::Prepared if after.promises[at].is_none() && !after.has_accepted[at] => {
                let answer = acceptor.receive_prepare(number);
                if let Phase1Message::Promise { accepted, .. } = answer {
                    after.promises[at] = Some(self.reports.id(accepted));
                }
            }
            _ => {}
        }
        (after.promised, after.accepted) = (acceptor.promised(), acceptor.accepted());
        self.members.id(after)
    }

    fn heard(&self, at: usize, state: &State<N>) -> Heard {
        let members = state.acceptors.map(|member| self.members.get(member));
        let promises = members.map(|member| member.promises[at]);
        // The `Prepare` may arrive late, or again, at an acceptor that has since promised a greater
        // number.
        let promised = members.iter().filter_map(|member| member.promised).max();
        let refusal = promised.filter(|promised| *promised > self.proposers[at].0);
        (at, promises, refusal)
    }

    /// The `Accept` messages that a proposer may send, depending on the received promises and on
    /// its own value.
    fn choices(&mut self, at: usize, state: &State<N>) -> BTreeSet<usize> {
        let heard = self.heard(at, state);
        if let Some(known) = self.choices.get(&heard) {
            return known.clone();
        }
        let choices = self.run_proposer(heard).into_iter();
        let choices: BTreeSet<usize> = choices.map(|choice| self.sent.id(choice.accept)).collect();
        self.choices.insert(heard, choices.clone());
        choices
    }

    /// Gives the proposer each subset of the promises, without and with the refusal.
    fn run_proposer(&self, (at, reports, refusal): Heard) -> Vec<Choice> {
        let (proposal, fresh) = (self.proposers[at].0, &self.proposers[at].1);
        let refusal = refusal.map(|highest_seen| Phase1Message::Nack {
            proposal,
            highest_seen,
        });
        let mut choices = Vec::new();
        for arrived in 1..1 << ACCEPTORS {
            let mut proposer = fresh.clone();
            let mut promises = Vec::new();
            for (id, report) in reports.iter().enumerate() {
                if let Some(report) = report.filter(|_| arrived >> id & 1 == 1) {
                    let promise = self.promise(at, report);
                    proposer.receive_promise(id as u64, promise.clone());
                    promises.push((id, promise));
                }
            }
            let mut refused = proposer.clone();
            if let Some(refusal) = refusal.clone() {
                refused.receive_promise(ACCEPTORS as u64 - 1, refusal);
            }
            for (proposer, refusal) in [(&proposer, &None), (&refused, &refusal)] {
                for wish in &self.wishes[at] {
                    let message = proposer.accept(wish.clone(), ACCEPTORS);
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

    fn promise(&self, at: usize, report: usize) -> Phase1Message {
        Phase1Message::Promise {
            proposal: self.proposers[at].0,
            accepted: self.reports.get(report).clone(),
        }
    }

    /// The values that a majority has accepted under one number.
    pub(super) fn chosen(&self, state: &State<N>) -> BTreeSet<&Value> {
        let mut chosen = BTreeSet::new();
        for (at, proposal) in state.proposals.iter().enumerate() {
            if let Proposal::Sent(message) = proposal {
                let members = state
                    .acceptors
                    .iter()
                    .map(|&member| self.members.get(member));
                let accepted = members.filter(|member| member.has_accepted[at]).count();
                if 2 * accepted > ACCEPTORS {
                    chosen.insert(&self.sent.get(*message).1);
                }
            }
        }
        chosen
    }

    fn accept_move(&self, at: usize, state: &State<N>, message: usize) -> Move {
        let accept = self.sent.get(message);
        let mut choices = self.run_proposer(self.heard(at, state)).into_iter();
        // This may find nothing if the proposer depends on the iteration order of a `HashMap`.
        let choice = choices.find(|choice| choice.accept == *accept);
        let (mut promises, refusal) = choice
            .map(|choice| (choice.promises, choice.refusal))
            .unwrap_or_default();
        for (acceptor, _) in &mut promises {
            *acceptor = state.acceptors[*acceptor];
        }
        Move::Accept {
            proposer: Self::id(at),
            promises,
            refusal,
            proposal: accept.0,
            value: accept.1.clone(),
        }
    }

    fn delivery_move(
        &self,
        state: &State<N>,
        (before, after): (usize, usize),
        at: usize,
        question: Proposal,
    ) -> Move {
        let (old, new) = (self.members.get(before), self.members.get(after));
        let (proposal, value) = match question {
            Proposal::Sent(message) => (
                self.sent.get(message).0,
                Some(self.sent.get(message).1.clone()),
            ),
            _ => (self.proposers[at].0, None),
        };
        let has_accepted = |member: &&usize| self.members.get(**member).has_accepted[at];
        let reaction = match (value, new.promises[at]) {
            (None, Some(report)) if old.promises[at].is_none() => {
                Reaction::Promises(self.promise(at, report))
            }
            (Some(value), _) if new.has_accepted[at] && !old.has_accepted[at] => {
                Reaction::Accepts {
                    value,
                    is_majority: state.acceptors.iter().filter(has_accepted).count()
                        == ACCEPTORS / 2,
                }
            }
            (value, _) => Reaction::ChangesDisk {
                value,
                promised: new.promised,
                accepted: new.accepted.clone(),
            },
        };
        Move::Deliver {
            proposer: Self::id(at),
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
