//! The rule that a report quotes when a member differs from the reference. It is chosen from the
//! reference's step, so that it covers only the case at hand.

use super::observed::{Appended, Input, Step};

pub(super) const REQUEST_VOTES: &str = "A candidate must send every other member a RequestVote \
                                        with the index and term of the last entry in its own log. \
                                        (1.4)";
pub(super) const APPLY_ONCE: &str =
    "A member must apply every committed entry exactly once, in the order of the log. (1.9)";
const OLD_TERM: &str = "A message from an older term must not change the member's state. (1.3)";

/// The term of the message that the member has received, or `None` for a timeout or a command.
fn message_term(step: &Step<'_>) -> Option<u64> {
    match step.input {
        Input::RequestVote(ask) => Some(ask.term),
        Input::VoteOf(_, vote) => Some(vote.term),
        Input::AppendEntries(append) => Some(append.term),
        Input::AnswerOf(_, answer) => Some(answer.term),
        Input::ElectionTimeout | Input::HeartbeatTimeout | Input::Propose(_) => None,
    }
}

fn is_outdated(step: &Step<'_>) -> bool {
    message_term(step).is_some_and(|term| term < step.before.term)
}

fn has_accepted(step: &Step<'_>) -> bool {
    let answer = step.outputs.appended.as_ref();
    answer.is_some_and(|answer| answer.success)
}

pub(super) fn role(step: &Step<'_>) -> &'static str {
    match step.input {
        _ if is_outdated(step) => OLD_TERM,
        _ if message_term(step) > Some(step.before.term) => {
            "A member that receives a message with a newer term adopts that term and becomes a \
             follower. (1.3)"
        }
        Input::ElectionTimeout if step.before.is_leader() => {
            "A leader ignores an election timeout. (1.6)"
        }
        Input::ElectionTimeout => {
            "On an election timeout, a follower or candidate becomes a candidate in the next \
             term. (1.4)"
        }
        Input::AppendEntries(_) => {
            "An AppendEntries of the current term shows that its sender has won this term. The \
             receiver follows that leader, even if it was a candidate. (1.3)"
        }
        Input::VoteOf(..) if step.before.is_candidate() => {
            "A candidate becomes leader when a majority of the whole cluster has voted for it in \
             its current term. Each voter counts once. (1.4)"
        }
        Input::VoteOf(..) => {
            "Only a candidate counts votes. A follower or a leader ignores a late vote. (1.4)"
        }
        _ => {
            "This call has no newer term and decides no election, so the member keeps its role \
             and its term. (1.3)"
        }
    }
}

pub(super) fn vote(step: &Step<'_>) -> &'static str {
    let own = step.before.log_end();
    match step.input {
        _ if is_outdated(step) => {
            "A member refuses its vote to a candidate whose term is older than its own. (1.3)"
        }
        Input::RequestVote(ask) if ask.log_end().term < own.term => {
            "A member refuses its vote if the candidate's log ends in an older term than its own \
             log, however long the candidate's log is. (1.5)"
        }
        Input::RequestVote(ask) if ask.log_end() < own => {
            "If both logs end in the same term, a member refuses its vote to a candidate whose \
             log is shorter. (1.5)"
        }
        _ if step.outputs.grants_vote() => {
            "A member grants its vote if the candidate's log is at least as up to date as its \
             own, and it has not voted for anyone else in this term. (1.5)"
        }
        _ => {
            "A member votes for only one candidate in each term, and a candidate has voted for \
             itself. (1.5)"
        }
    }
}

pub(super) fn log(step: &Step<'_>) -> &'static str {
    match step.input {
        Input::AppendEntries(_) if is_outdated(step) => OLD_TERM,
        Input::AppendEntries(_) if !has_accepted(step) => {
            "A follower must not add a request's entries unless its own entry at `prev_log_index` \
             has the term `prev_log_term`. (1.7)"
        }
        Input::AppendEntries(_) if step.state.log.starts_with(&step.before.log) => {
            "A follower appends the entries that it lacks. None of its own entries conflicts with \
             this request, so it must keep all of them. (1.7)"
        }
        Input::AppendEntries(_) => {
            "If a follower's entry has a different term than the leader's entry at the same \
             index, the follower replaces it and all later entries with the leader's. (1.7)"
        }
        Input::Propose(_) if step.before.is_leader() => {
            "On the leader, `propose` appends one entry of the current term. (1.8)"
        }
        Input::Propose(_) => {
            "On a follower or candidate, `propose` leaves the log unchanged. (1.8)"
        }
        _ => "Only `propose` and `handle_append_entries` change a member's log. (1.7, 1.8)",
    }
}

pub(super) fn response(answer: &Appended) -> &'static str {
    match answer.index {
        _ if answer.success => {
            "The logs match at `prev_log_index`, so the follower accepts the request. It reports \
             the index at which the request ends in `conflict_index`. (1.7)"
        }
        None => {
            "A follower refuses a request from an older term, with `None` in both conflict \
             fields. (1.7)"
        }
        Some(_) => conflict(answer.conflict_term),
    }
}

/// The rule for a refusal with this `conflict_term`.
pub(super) fn conflict(conflict_term: Option<u64>) -> &'static str {
    match conflict_term {
        None => {
            "A follower refuses a request if its log ends before `prev_log_index`. It then sets \
             `conflict_index` to the index just after its last entry, and `conflict_term` to \
             `None`. (1.7)"
        }
        Some(_) => {
            "A follower refuses a request if its entry at `prev_log_index` has the wrong term. It \
             reports that entry's term in `conflict_term`, and the first index with that term in \
             `conflict_index`. (1.7)"
        }
    }
}

/// The rule that a follower breaks by confirming more than the reference does.
pub(super) fn confirmation(reference: &Step<'_>) -> &'static str {
    if is_outdated(reference) {
        "A follower must refuse a request from an older term. (1.3)"
    } else if has_accepted(reference) {
        "A follower confirms entries only up to the end of the request, because its later entries \
         may differ from the leader's. (1.7)"
    } else {
        "A follower may accept a request only if its entry at `prev_log_index` has the term \
         `prev_log_term`. (1.7)"
    }
}

pub(super) fn commit_index(step: &Step<'_>) -> &'static str {
    match step.input {
        _ if is_outdated(step) => OLD_TERM,
        Input::AppendEntries(_) if !has_accepted(step) => {
            "A follower that refuses a request leaves its commit index unchanged. (1.7)"
        }
        Input::AppendEntries(append) if append.commit.min(append.end()) < step.before.commit => {
            "A follower never lowers its commit index, and never commits beyond the end of a \
             request. (1.7, 1.9)"
        }
        Input::AppendEntries(_) => {
            "A follower that accepts a request raises its commit index to `leader_commit`, but \
             not beyond the end of the request. (1.7)"
        }
        _ if !step.state.is_leader() => {
            "On a follower or candidate, only an accepted AppendEntries changes the commit index. \
             (1.7, 1.9)"
        }
        _ if step.state.commit > step.before.commit => {
            "As soon as a majority has confirmed an entry of the leader's term, the leader \
             commits that entry and all before it. The leader counts itself. (1.9)"
        }
        _ => commit_limit(step),
    }
}

/// The rule that a member breaks by committing more than the reference does.
pub(super) fn commit_limit(step: &Step<'_>) -> &'static str {
    if step.before.is_leader() && !matches!(step.input, Input::AppendEntries(_)) {
        "A leader may commit only up to an entry of its own term that a majority has confirmed in \
         this term. (1.9)"
    } else {
        "A follower may commit only when it accepts a request, and only up to `leader_commit` or \
         the end of that request, whichever comes first. (1.7)"
    }
}

pub(super) fn heartbeat_timer(step: &Step<'_>) -> &'static str {
    match step.input {
        _ if !step.state.is_leader() => "Only a leader arms the heartbeat timer. (1.15)",
        _ if !step.before.is_leader() => {
            "A member that becomes leader must arm the heartbeat timer with `heartbeat_interval`. \
             (1.15)"
        }
        Input::HeartbeatTimeout => {
            "At each heartbeat, the leader must arm the heartbeat timer again with \
             `heartbeat_interval`. (1.15)"
        }
        _ => {
            "A leader restarts the heartbeat timer only when it sends a heartbeat to all other \
             members. (1.15)"
        }
    }
}

pub(super) fn election_timer(step: &Step<'_>) -> &'static str {
    let is_due = step.outputs.election_timer.is_some();
    match step.input {
        _ if step.state.is_leader() => "A leader does not arm the election timer. (1.6)",
        _ if step.before.is_leader() => {
            "A leader that steps down must arm its election timer, or it would never start an \
             election again. (1.6)"
        }
        _ if is_outdated(step) => {
            "A message from an older term must not restart the election timer. (1.6)"
        }
        Input::ElectionTimeout => {
            "A member that starts an election must arm its election timer, because the election \
             may have no winner. (1.6)"
        }
        Input::RequestVote(_) if is_due => {
            "A member restarts its election timer when it grants a vote. (1.6)"
        }
        Input::RequestVote(_) => {
            "A member that refuses a vote must not restart its election timer. Otherwise a \
             candidate that cannot win could keep all others from starting an election. (1.6)"
        }
        Input::AppendEntries(_) => {
            "Every AppendEntries from the current leader restarts the election timer, even if the \
             logs do not match. (1.6)"
        }
        _ => {
            "Responses, commands and heartbeat timeouts do not restart the election timer of a \
             follower or candidate. (1.6)"
        }
    }
}
