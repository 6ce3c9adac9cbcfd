//! What one correct replica of PBFT does with an input, and with its own messages.

use super::faulty::{
    FaultyReplica, Report, RequestIndex, VIEWS, ViewIndex, ballot_of, new_view, place_of, report_of,
};
use crate::{PbftMessage, PbftReplica};

/// What a replica does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Action {
    Prepares(ViewIndex, RequestIndex),
    Commits(ViewIndex, RequestIndex),
    Asks(ViewIndex, Report),
    Enters(ViewIndex),
}

/// What happens to a replica in a view.
#[derive(Debug, Clone, Copy)]
pub(super) enum Input {
    PrePrepare(RequestIndex),
    /// The prepares of others for a request arrive.
    Prepares(RequestIndex, Votes),
    Timeout,
    /// The view starts, and repeats a request or nothing.
    NewView(Option<RequestIndex>),
}

/// How many other replicas have voted for a request, and whether one has voted for the other
/// request.
pub(super) type Votes = (usize, bool);

/// Lists the votes as `(sender, request)`. They come from the correct replicas 2 and 3, and
/// optionally from the faulty replica 0.
pub(super) fn ballots(
    request: RequestIndex,
    (count, is_mixed): Votes,
    with_faulty: bool,
) -> Vec<(usize, usize)> {
    let opposed = is_mixed.then_some((3, 1 - request));
    let faulty = with_faulty.then_some((0, request));
    let others = [2, 3].into_iter().take(count).map(|id| (id, request));
    opposed.into_iter().chain(faulty).chain(others).collect()
}

impl Input {
    /// A small number that differs for each input, as the key of the cache.
    pub(super) fn number(self) -> usize {
        match self {
            Self::PrePrepare(request) => request,
            Self::Timeout => 2,
            Self::NewView(None) => 3,
            Self::NewView(Some(request)) => 4 + request,
            Self::Prepares(request, votes) => 6 + votes_number(request, votes),
        }
    }
}

/// A small number that differs for each combination of a request and its votes.
pub(super) fn votes_number(request: RequestIndex, (count, is_mixed): Votes) -> usize {
    request + 2 * (usize::from(is_mixed) + 2 * count)
}

/// Gives a copy of the replica an input. Returns the copy and its actions, or `None` if it takes
/// none.
pub(super) fn react(
    replica: &PbftReplica,
    view: ViewIndex,
    input: Input,
    faulty: &FaultyReplica,
) -> Option<(PbftReplica, Vec<Action>)> {
    match input {
        Input::PrePrepare(request) => perform(replica, |replica| {
            Vec::from_iter(replica.on_pre_prepare(&faulty.pre_prepares[view][request]))
        }),
        Input::Prepares(request, votes) => {
            let deliver = |votes, with_faulty| {
                perform(replica, |replica| {
                    let mut answers = Vec::new();
                    for (id, request) in ballots(request, votes, with_faulty) {
                        answers.extend(replica.on_prepare(&faulty.prepares[view][request][id]));
                    }
                    answers
                })
            };
            let after = deliver(votes, true)?;
            // If the valid votes suffice, keep the copy that has seen only those. It will stand for
            // every replica with the same history.
            let (count, _) = votes;
            deliver((count, false), false).or(Some(after))
        }
        Input::Timeout => perform(replica, |replica| {
            Vec::from_iter(replica.start_view_change(VIEWS[view]))
        }),
        Input::NewView(start) => {
            let report = start.map_or(Report::Nothing, |request| Report::Prepared(0, request));
            let reports = [(0, report), (1, Report::Nothing), (2, Report::Nothing)];
            let message = new_view(view, &reports, start);
            perform(replica, |replica| replica.on_new_view(&message))
        }
    }
}

/// Makes a call on a copy of the replica, and delivers the copy's own votes to it.
fn perform(
    replica: &PbftReplica,
    call: impl FnOnce(&mut PbftReplica) -> Vec<PbftMessage>,
) -> Option<(PbftReplica, Vec<Action>)> {
    let mut after = replica.clone();
    let mut messages = call(&mut after);
    let mut actions = Vec::new();
    if after.view() != replica.view() {
        actions.push(Action::Enters(place_of(after.view())?));
    }

    while let Some(message) = messages.pop() {
        actions.push(match &message {
            PbftMessage::Prepare { .. } => {
                let (view, request) = ballot_of(&message)?;
                messages.extend(after.on_prepare(&message));
                Action::Prepares(view, request)
            }
            PbftMessage::Commit { .. } => {
                let (view, request) = ballot_of(&message)?;
                after.on_commit(&message);
                Action::Commits(view, request)
            }
            PbftMessage::ViewChange {
                new_view, prepared, ..
            } => Action::Asks(place_of(*new_view)?, report_of(prepared)),
            _ => return None,
        });
    }
    (!actions.is_empty()).then_some((after, actions))
}
