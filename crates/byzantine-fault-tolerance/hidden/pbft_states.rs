//! All states of three correct replicas of PBFT and a faulty replica that is the primary of each
//! view, for one sequence number of the log and two requests.
//!
//! A replica's state is identified by its history, the list of actions that it has taken. A message
//! that was sent once may arrive at any time, so the histories are also the state of the network.
//!
//! Receiving commits makes a replica send nothing, so it is not a step. Instead, the search asks in
//! each state what the replicas would execute if all commits arrived.

use testbed::Steps;

use super::cast::{CORRECT, Cast, Table};
use super::faulty::{
    FaultyReplica, NAMES, Report, RequestIndex, VIEWS, ViewIndex, X, Y, request_named,
};
use super::pbft_new_views::{Evidence, NewViews};
use super::pbft_steps::{self, Action, Input, Votes, ballots, votes_number};
use super::pbft_tally::{ReplicaIndex, Tally};
use crate::PbftReplica;

/// The number that [`Cast`] has given to a history.
type HistoryId = usize;

/// The view in which the replicas start, without a timeout or a `NewView`.
const FIRST_VIEW: ViewIndex = 0;

#[derive(Debug, Clone, Copy, Default, Hash)]
pub(super) struct State {
    /// The history of each correct replica.
    pub(super) members: [HistoryId; CORRECT],
    /// The request that a correct replica could execute in an earlier state.
    executed: Option<RequestIndex>,
}

/// A step of the search: a replica gets an input, and its reaction extends its history.
#[derive(Debug, Clone, Copy)]
pub(super) struct Move {
    pub(super) before: HistoryId,
    pub(super) view: ViewIndex,
    pub(super) input: Input,
    pub(super) after: HistoryId,
}

/// The replica `at` executes `request` once the `commits` for `voted` have arrived. The two
/// requests differ only in a wrong solution.
pub(super) struct Execution {
    pub(super) at: ReplicaIndex,
    pub(super) view: ViewIndex,
    pub(super) voted: RequestIndex,
    pub(super) commits: Votes,
    pub(super) request: RequestIndex,
}

/// Computes the steps of the search, and caches the submission's reactions.
pub(super) struct Pbft {
    views: usize,
    is_symmetric: bool,
    faulty: FaultyReplica,
    cast: Cast<PbftReplica, Action>,
    new_views: NewViews,
    /// The results of [`Self::deliver_commits`].
    commit_cache: Table<Option<RequestIndex>>,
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
            new_views: NewViews::default(),
            commit_cache: Table::default(),
        };
        (pbft, State::default())
    }

    /// Lets two correct replicas commit x in the first view, which is just enough to execute it.
    /// Returns the resulting state, and the moves that lead there.
    pub(super) fn after_execution(&mut self, mut state: State) -> (State, [Move; 4]) {
        let other_voters = 1;
        let is_mixed = false;
        let prepares = Input::Prepares(X, (other_voters, is_mixed));
        let inputs = [
            (0, Input::PrePrepare(X)),
            (1, Input::PrePrepare(X)),
            (0, prepares),
            (1, prepares),
        ];
        let moves = inputs.map(|(replica, input)| {
            let step = self.deliver(state.members[replica], FIRST_VIEW, input);
            state.members[replica] = step.after;
            step
        });
        (state, moves)
    }

    /// The requests that correct replicas have executed, or can execute now.
    pub(super) fn executed_requests(&mut self, state: &State) -> Vec<RequestIndex> {
        let mut requests: Vec<_> = state.executed.into_iter().collect();
        for Execution { request, .. } in self.possible_executions(state) {
            if !requests.contains(&request) {
                requests.push(request);
            }
        }
        requests
    }

    /// Every way in which the commits that were sent so far can make a replica execute a request.
    pub(super) fn possible_executions(&mut self, state: &State) -> Vec<Execution> {
        let tally = Tally::of(self.histories(state));
        let mut executions = Vec::new();
        for (replica, &history) in state.members.iter().enumerate() {
            for view in 0..self.views {
                for voted in [X, Y] {
                    let commits = tally.commits.seen_by(replica, view, voted);
                    if let Some(request) = self.deliver_commits(history, view, voted, commits) {
                        executions.push(Execution {
                            at: replica,
                            view,
                            voted,
                            commits,
                            request,
                        });
                    }
                }
            }
        }
        executions
    }

    /// What the replica does in this move.
    pub(super) fn actions(&self, step: &Move) -> &[Action] {
        let earlier = self.cast.past(step.before).len();
        &self.cast.past(step.after)[earlier..]
    }

    /// Adds all possible next steps. `executed` is the first of this state's
    /// [`executed_requests`](Self::executed_requests), which the next states remember.
    pub(super) fn next(
        &mut self,
        state: &State,
        executed: Option<RequestIndex>,
        steps: &mut Steps<State, Move>,
    ) {
        let state = State { executed, ..*state };
        let prepares = Tally::of(self.histories(&state)).prepares;
        // Before the first vote, the two requests are interchangeable.
        let requests: &[RequestIndex] = if self.is_symmetric && prepares.is_empty() {
            &[X]
        } else {
            &[X, Y]
        };

        for view in 0..self.views {
            let new_views = if view == FIRST_VIEW {
                Vec::new()
            } else {
                let reports = self
                    .histories(&state)
                    .map(|history| report_for(view, history));
                self.new_views
                    .possible_with(Evidence::new(view, reports, &prepares))
            };

            for replica in 0..CORRECT {
                let mut add_step = |input| self.add_step(state, replica, view, input, steps);
                for &request in requests {
                    add_step(Input::PrePrepare(request));
                    let votes = prepares.seen_by(replica, view, request);
                    add_step(Input::Prepares(request, votes));
                }
                for &repeated in &new_views {
                    add_step(Input::NewView(repeated));
                }
                if view != FIRST_VIEW {
                    add_step(Input::Timeout);
                }
            }
        }
    }

    /// Adds the step in which `replica` gets an input, unless it ignores that.
    fn add_step(
        &mut self,
        mut state: State,
        replica: ReplicaIndex,
        view: ViewIndex,
        input: Input,
        steps: &mut Steps<State, Move>,
    ) {
        let step = self.deliver(state.members[replica], view, input);
        if step.after == step.before {
            return;
        }

        state.members[replica] = step.after;
        if self.is_symmetric {
            state.members.sort_unstable();
        }
        steps.add(state, || step);
    }

    /// Gives an input to a replica with the history `before`.
    fn deliver(&mut self, before: HistoryId, view: ViewIndex, input: Input) -> Move {
        let key = cache_key(view, input.number());
        let after = self.cast.react(before, key, |replica| {
            pbft_steps::react(replica, view, input, &self.faulty)
        });
        Move {
            before,
            view,
            input,
            after,
        }
    }

    /// Gives a replica with this history the `commits` for `voted`, and that of the faulty replica.
    /// Returns the request that it then executes.
    fn deliver_commits(
        &mut self,
        history: HistoryId,
        view: ViewIndex,
        voted: RequestIndex,
        commits: Votes,
    ) -> Option<RequestIndex> {
        let key = cache_key(view, votes_number(voted, commits));
        self.commit_cache.get(history, key, || {
            let mut replica = self.cast.replica(history).clone();
            let with_faulty = true;
            for (sender, request) in ballots(voted, commits, with_faulty) {
                replica.on_commit(&self.faulty.commits[view][request][sender]);
            }
            let (_, executed) = replica.execute().into_iter().next()?;
            (0..NAMES.len()).find(|&request| executed == request_named(request))
        })
    }

    fn histories(&self, state: &State) -> [&[Action]; CORRECT] {
        state.members.map(|history| self.cast.past(history))
    }
}

/// Combines a view, and the number of what is delivered in it, into a column of a [`Table`].
fn cache_key(view: ViewIndex, number: usize) -> usize {
    number * VIEWS.len() + view
}

/// What a replica reported when it asked for `view`, or `None` if it has not asked.
fn report_for(view: ViewIndex, history: &[Action]) -> Option<Report> {
    history.iter().find_map(|action| match *action {
        Action::Asks(asked, report) if asked == view => Some(report),
        _ => None,
    })
}
