//! Checks the requests that a member sends. A member may send more than necessary, so they are not
//! compared with the reference's. Instead, each request must be consistent with the member's state,
//! and no required request may be missing.

use testbed::BrokenRule;

use super::observed::{Append, Appended, Ask, Input, Known, State, Step, Topic};
use super::rules;

/// What a member should have sent instead, and why.
struct Mismatch {
    expected: String,
    rule: &'static str,
}

/// Checks the requests to member `to` that are relevant to the step's topic.
pub(super) fn check(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    match step.topic {
        Topic::Elections => check_vote_requests(step, to),
        Topic::Leading => check_appends(step, to),
        _ => Ok(()),
    }
}

fn check_vote_requests(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    let state = step.state;
    let end = state.log_end();
    let correct = Ask {
        term: state.term,
        candidate: step.id,
        last: (end.index, end.term),
    };
    let sent: Vec<&Ask> = step.outputs.asks_to(to).collect();
    let starts_election = state.is_candidate() && state.term > step.before.term;

    let (found, expected) = if state.is_follower() && !sent.is_empty() {
        (sent[0].to_string(), "none from a follower".to_owned())
    } else if let Some(wrong) = sent.iter().find(|&&ask| *ask != correct) {
        (wrong.to_string(), correct.to_string())
    } else if starts_election && sent.is_empty() {
        ("missing".to_owned(), correct.to_string())
    } else {
        return Ok(());
    };
    Err(BrokenRule {
        what: step.name(&format!("the RequestVote to member {to}")),
        found,
        expected,
        rule: rules::REQUEST_VOTES,
    })
}

fn check_appends(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    let sent: Vec<&Append> = step.outputs.appends_to(to).collect();
    let result = if step.state.is_leader() {
        check_leader(step, to, &sent)
    } else if sent.is_empty() {
        Ok(())
    } else {
        Err(Mismatch {
            expected: format!("none from a {}", step.state.role),
            rule: "Only the leader may send an AppendEntries. (1.8)",
        })
    };

    result.map_err(|Mismatch { expected, rule }| {
        let requests: Vec<String> = sent.iter().map(ToString::to_string).collect();
        BrokenRule {
            what: step.name(&format!("the AppendEntries to member {to}")),
            found: if requests.is_empty() {
                "missing".to_owned()
            } else {
                requests.join(" and ")
            },
            expected,
            rule,
        }
    })
}

fn check_leader(step: &Step<'_>, to: u64, sent: &[&Append]) -> Result<(), Mismatch> {
    let state = step.state;
    if !sent.iter().all(|append| is_from_log(step, append)) {
        return Err(Mismatch {
            expected: format!(
                "term {}, leader_id {}, a part of its log {:?} and a leader_commit of at most {}",
                state.term,
                step.id,
                state.terms(),
                state.commit
            ),
            rule: "An AppendEntries must agree with the leader's own state. Its `entries` are \
                   consecutive entries of the leader's log, and `prev_log_index` and \
                   `prev_log_term` describe the entry just before them. (1.8)",
        });
    }

    let known = step.known.get(&to).copied().unwrap_or_default();
    match step.input {
        Input::HeartbeatTimeout => check_heartbeat(state, known.next, sent),
        Input::AnswerOf(from, answer) if *from == to && answer.term == state.term => {
            check_retry(state, known, answer, sent)
        }
        _ => Ok(()),
    }
}

/// Checks that the requests together carry the commit index and all entries from `next` on.
fn check_heartbeat(state: &State, next: u64, sent: &[&Append]) -> Result<(), Mismatch> {
    let last = state.log.len() as u64;
    let commit = state.commit;
    let is_sent = |index| {
        sent.iter()
            .any(|append| append.prev_index() < index && index <= append.end())
    };
    if sent.iter().any(|append| append.commit == commit) && (next..=last).all(is_sent) {
        return Ok(());
    }
    Err(Mismatch {
        expected: if next > last {
            format!("one with leader_commit {commit}")
        } else {
            format!("the entries {next} to {last}, and leader_commit {commit}")
        },
        rule: "On a heartbeat, the leader must send every other member the commit index, and all \
               the entries that the member still needs as far as the leader knows. (1.8)",
    })
}

/// Checks that the leader sends earlier entries if `answer` is a refusal.
fn check_retry(
    state: &State,
    known: Known,
    answer: &Appended,
    sent: &[&Append],
) -> Result<(), Mismatch> {
    let Some(next) = next_after_refusal(answer, &state.log, known) else {
        return Ok(());
    };
    // The refusal answers the reference's message. If the submission's own message already
    // started far enough back, it need not send another.
    let must_retry = known.first_sent.is_some_and(|first| first > next);
    if !must_retry || sent.iter().any(|append| append.prev_index() < next) {
        return Ok(());
    }
    Err(Mismatch {
        expected: format!("one with a prev_log_index of at most {}", next - 1),
        rule: "When a follower refuses an AppendEntries, the leader must at once send again, \
               starting at the refusal's `conflict_index`. The leader may skip its own entries of \
               `conflict_term`. (1.8)",
    })
}

/// Whether the request is consistent with the leader's state, for some value of *next*.
fn is_from_log(step: &Step<'_>, append: &Append) -> bool {
    let state = step.state;
    let (prev_index, prev_term) = append.prev;
    let Some((before, after)) = state.log.split_at_checked(prev_index as usize) else {
        return false;
    };
    let entries = after
        .iter()
        .take(append.entries.len())
        .map(|&(_, term, command)| (term, command));

    append.term == state.term
        && append.leader == step.id
        && append.commit <= state.commit
        && prev_term == before.last().map_or(0, |&(_, term, _)| term)
        && entries.eq(append.entries.iter().copied())
}

/// Returns the greatest *next* that a leader may have after this refusal. Returns `None` for a
/// success, or for a refusal that a later success has made obsolete.
pub(super) fn next_after_refusal(
    answer: &Appended,
    log: &[(u64, u64, u32)],
    known: Known,
) -> Option<u64> {
    let conflict_index = answer.index?;
    if answer.success || conflict_index <= known.matched {
        return None;
    }
    // The leader may skip its own entries of the conflicting term.
    let shared = log
        .iter()
        .rfind(|&&(_, term, _)| Some(term) == answer.conflict_term);
    Some(shared.map_or(conflict_index, |&(index, ..)| conflict_index.max(index + 1)))
}
