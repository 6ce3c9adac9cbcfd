//! All states of three correct replicas of PBFT and a faulty replica that is the primary of each
//! view, for one sequence number of the log and two requests.
//!
//! A message that was sent once may arrive at any time, so the state of the network is all that the
//! replicas have done.

use std::collections::HashMap;

use testbed::Steps;

use super::cast::{CORRECT, Cast, Table};
use super::faulty::{FaultyReplica, NAMES, Report, VIEWS, X, Y, new_view, request_named};
use super::pbft_steps::{Action, Input, Votes, ballots, react};
use crate::PbftReplica;

/// The members that have voted, as bits, by view and request.
type Voters = [[u8; NAMES.len()]; VIEWS.len()];

#[derive(Debug, Clone, Copy, Default, Hash)]
pub(super) struct State {
    pub(super) members: [usize; CORRECT],
    /// The request that a correct replica has executed.
    executed: Option<usize>,
}

/// A step of the search: an input turns one member into another.
#[derive(Debug, Clone, Copy)]
pub(super) struct Move {
    pub(super) before: usize,
    pub(super) view: usize,
    pub(super) input: Input,
    pub(super) after: usize,
}

/// A member executes `request` once the commits for `voted` have arrived.
pub(super) struct Execution {
    /// The member's index in the state.
    pub(super) at: usize,
    pub(super) view: usize,
    pub(super) voted: usize,
    pub(super) commits: Votes,
    pub(super) request: usize,
}

/// All that the faulty primary can build a `NewView` from.
#[derive(PartialEq, Eq, Hash)]
struct Proofs {
    view: usize,
    /// The reports of the correct replicas that have asked for this view.
    reports: [Option<Report>; CORRECT],
    /// For each view and request, whether there are enough prepares to prove it.
    is_proven: [[bool; NAMES.len()]; VIEWS.len()],
}

/// A view, and view-changes for it: senders and what they report.
type Reports = (usize, Vec<(u64, Report)>);

pub(super) struct Pbft {
    views: usize,
    is_symmetric: bool,
    faulty: FaultyReplica,
    cast: Cast<PbftReplica, Action>,
    /// The cache of [`Self::execution`].
    executions: Table<Option<usize>>,
    /// The cache of [`Self::starts`].
    starts: HashMap<Proofs, Vec<Option<usize>>>,
    /// The cache of [`Self::accepted`].
    accepted: HashMap<Reports, Vec<Option<usize>>>,
}

impl Pbft {
    /// Prepares a search of the first `views` of `VIEWS`. With `is_symmetric`, states that differ
    /// only by swapping replicas, or by swapping x and y, count as one.
    pub(super) fn new(views: usize, is_symmetric: bool) -> (Self, State) {
        let pbft = Self {
            views,
            is_symmetric,
            faulty: FaultyReplica::new(),
            cast: Cast::new(PbftReplica::new(1, 4)),
            executions: Table::default(),
            starts: HashMap::new(),
            accepted: HashMap::new(),
        };
        (pbft, State::default())
    }

    /// The state in which a correct replica can just execute x in the first view, and the others
    /// know as little as possible; and the moves that lead there.
    pub(super) fn after_execution(&mut self, mut state: State) -> (State, [Move; 4]) {
        let one_other_vote = (1, false);
        let inputs = [
            (0, Input::PrePrepare(X)),
            (1, Input::PrePrepare(X)),
            (0, Input::Prepares(X, one_other_vote)),
            (1, Input::Prepares(X, one_other_vote)),
        ];
        let moves = inputs.map(|(at, input)| {
            let before = state.members[at];
            let after = self.react(before, 0, input);
            state.members[at] = after;
            Move {
                before,
                view: 0,
                input,
                after,
            }
        });
        (state, moves)
    }

    /// The requests that correct replicas have executed, or can execute now.
    pub(super) fn executed(&mut self, state: &State) -> Vec<usize> {
        let mut executed = Vec::from_iter(state.executed);
        for Execution { request, .. } in self.executions(state) {
            if !executed.contains(&request) {
                executed.push(request);
            }
        }
        executed
    }

    /// What the members can execute now.
    pub(super) fn executions(&mut self, state: &State) -> Vec<Execution> {
        let mut executions = Vec::new();
        let commits = self.voters(state, |action| match action {
            Action::Commits(view, request) => Some((view, request)),
            _ => None,
        });
        for (at, &member) in state.members.iter().enumerate() {
            for view in 0..self.views {
                for voted in 0..NAMES.len() {
                    let commits = others(&commits, at, view, voted);
                    let found = self.execution(member, view, voted, commits);
                    executions.extend(found.map(|request| Execution {
                        at,
                        view,
                        voted,
                        commits,
                        request,
                    }));
                }
            }
        }
        executions
    }

    /// What the member does in this move.
    pub(super) fn actions(&self, step: &Move) -> &[Action] {
        &self.cast.past(step.after)[self.cast.past(step.before).len()..]
    }

    /// Adds all possible next steps. `executed` is what `executed` returns for this state.
    pub(super) fn next(
        &mut self,
        state: &State,
        executed: Option<usize>,
        steps: &mut Steps<State, Move>,
    ) {
        let state = State { executed, ..*state };
        let prepares = self.voters(&state, |action| match action {
            Action::Prepares(view, request) => Some((view, request)),
            _ => None,
        });
        // Before the first vote, the two requests are interchangeable.
        let is_first = self.is_symmetric && prepares == Voters::default();
        let requests = if is_first { 1 } else { NAMES.len() };

        for view in 0..self.views {
            let starts = match view {
                0 => Vec::new(),
                _ => self.starts(&state, view, &prepares),
            };
            for at in 0..CORRECT {
                for request in 0..requests {
                    self.step(&state, at, view, Input::PrePrepare(request), steps);
                    let votes = others(&prepares, at, view, request);
                    self.step(&state, at, view, Input::Prepares(request, votes), steps);
                }
                for &start in &starts {
                    self.step(&state, at, view, Input::NewView(start), steps);
                }
                if view > 0 {
                    self.step(&state, at, view, Input::Timeout, steps);
                }
            }
        }
    }

    /// Adds the step in which the member at index `at` gets an input, unless it ignores that.
    fn step(
        &mut self,
        state: &State,
        at: usize,
        view: usize,
        input: Input,
        steps: &mut Steps<State, Move>,
    ) {
        let before = state.members[at];
        let after = self.react(before, view, input);
        if after == before {
            return;
        }

        let mut next = *state;
        next.members[at] = after;
        if self.is_symmetric {
            next.members.sort_unstable();
        }
        steps.add(next, || Move {
            before,
            view,
            input,
            after,
        });
    }

    /// The member after an input.
    fn react(&mut self, member: usize, view: usize, input: Input) -> usize {
        let number = input.number() * VIEWS.len() + view;
        let react = |replica: &PbftReplica| react(replica, view, input, &self.faulty);
        self.cast.react(member, number, react)
    }

    fn voters(&self, state: &State, vote: impl Fn(Action) -> Option<(usize, usize)>) -> Voters {
        let mut voters = Voters::default();
        for (at, &member) in state.members.iter().enumerate() {
            for (view, request) in self
                .cast
                .past(member)
                .iter()
                .filter_map(|&action| vote(action))
            {
                voters[view][request] |= 1 << at;
            }
        }
        voters
    }

    /// What a member executes once all commits for a request have arrived, that of the faulty
    /// replica included.
    fn execution(
        &mut self,
        member: usize,
        view: usize,
        request: usize,
        commits: Votes,
    ) -> Option<usize> {
        let number = Input::Prepares(request, commits).number() * VIEWS.len() + view;
        self.executions.get(member, number, || {
            let mut replica = self.cast.replica(member).clone();
            for (id, request) in ballots(request, commits, true) {
                replica.on_commit(&self.faulty.commits[view][request][id]);
            }
            let (_, executed) = replica.execute().into_iter().next()?;
            (0..NAMES.len()).find(|&request| executed == request_named(request))
        })
    }

    /// The requests with which the faulty primary can get a `NewView` accepted. `None` stands for a
    /// `NewView` that repeats nothing.
    fn starts(&mut self, state: &State, view: usize, prepares: &Voters) -> Vec<Option<usize>> {
        let mut reports = state.members.map(|member| {
            let mut actions = self.cast.past(member).iter();
            actions.find_map(|action| match *action {
                Action::Asks(at, report) if at == view => Some(report),
                _ => None,
            })
        });
        if reports == [None; CORRECT] {
            return Vec::new();
        }

        reports.sort_unstable();
        let is_proven = prepares.map(|of_view| of_view.map(|voters| voters.count_ones() >= 2));
        let key = Proofs {
            view,
            reports,
            is_proven,
        };
        if let Some(known) = self.starts.get(&key) {
            return known.clone();
        }
        let starts = self.try_new_views(&key);
        self.starts.insert(key, starts.clone());
        starts
    }

    fn try_new_views(&mut self, proofs: &Proofs) -> Vec<Option<usize>> {
        let view = proofs.view;
        // The faulty replica reports what it can prove, and also what it cannot.
        let mut claims = vec![Report::Nothing];
        for before in 0..view {
            for request in [X, Y] {
                claims.push(if proofs.is_proven[before][request] {
                    Report::Prepared(before, request)
                } else {
                    Report::Forged(before, request)
                });
            }
        }

        let reports: Vec<Report> = proofs.reports.into_iter().flatten().collect();
        let mut starts = Vec::new();
        for (at, &first) in reports.iter().enumerate() {
            for &claim in &claims {
                // Too few, then one of them twice, then enough.
                starts.extend(self.accepted(view, vec![(0, claim), (1, first)]));
                starts.extend(self.accepted(view, vec![(0, claim), (1, first), (1, first)]));
                for &second in &reports[at + 1..] {
                    starts.extend(self.accepted(view, vec![(0, claim), (1, first), (2, second)]));
                }
            }
        }
        starts.sort_unstable();
        starts.dedup();
        starts
    }

    /// The requests for which a new replica accepts a `NewView` with these view-changes.
    fn accepted(&mut self, view: usize, reports: Vec<(u64, Report)>) -> Vec<Option<usize>> {
        let key = (view, reports);
        if let Some(known) = self.accepted.get(&key) {
            return known.clone();
        }

        let (_, reports) = &key;
        let mut starts = vec![None, Some(X), Some(Y)];
        starts.retain(|&start| {
            let mut replica = PbftReplica::new(1, 4);
            replica.on_new_view(&new_view(view, reports, start));
            replica.view() == VIEWS[view]
        });
        self.accepted.insert(key, starts.clone());
        starts
    }
}

/// The votes of all but one member.
fn others(voters: &Voters, but: usize, view: usize, request: usize) -> Votes {
    let [others, opposed] = [request, 1 - request].map(|at| voters[view][at] & !(1 << but));
    (others.count_ones() as usize, opposed > 0)
}
