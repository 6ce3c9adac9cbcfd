//! Checks the requests that a member sends. A member may send more than necessary, so they are not
//! compared with the reference's. Instead, each request must be consistent with the member's state,
//! and no required request may be missing.

use testbed::BrokenRule;

use super::observed::{Append, Appended, Ask, Input, Known, Role, Step, Topic};

/// Checks the requests to member `to` that are relevant to the step's topic.
pub(super) fn check(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    match step.topic {
        Topic::Elections => check_asks(step, to),
        Topic::Leading => check_appends(step, to),
        _ => Ok(()),
    }
}

fn check_asks(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    let state = step.state;
    let right = Ask {
        term: state.term,
        candidate: step.id,
        last: state.log.last().map_or((0, 0), |entry| (entry.0, entry.1)),
    };
    let sent = step.outputs.asks.iter().filter(|ask| ask.0 == to);
    let sent: Vec<&Ask> = sent.map(|ask| &ask.1).collect();
    let is_due = state.role == Role::Candidate && state.term > step.before.term;
    let (found, expected) = match sent.iter().find(|ask| ***ask != right) {
        _ if state.role == Role::Follower && !sent.is_empty() => {
            (sent[0].to_string(), "none from a follower".to_owned())
        }
        Some(wrong) => (wrong.to_string(), right.to_string()),
        None if is_due && sent.is_empty() => ("missing".to_owned(), right.to_string()),
        None => return Ok(()),
    };
    Err(BrokenRule {
        what: step.name(&format!("the RequestVote to member {to}")),
        found,
        expected,
        rule: "A candidate must send every other member a RequestVote with the index and term of the last entry \
               in its own log. (1.4)",
    })
}

fn check_appends(step: &Step<'_>, to: u64) -> Result<(), BrokenRule> {
    let sent: Vec<&Append> = step.outputs.appends_to(to).collect();
    let broken = |expected: String, rule| {
        let found: Vec<String> = sent.iter().map(ToString::to_string).collect();
        Err(BrokenRule {
            what: step.name(&format!("the AppendEntries to member {to}")),
            found: match found.is_empty() {
                true => "missing".to_owned(),
                false => found.join(" and "),
            },
            expected,
            rule,
        })
    };
    let state = step.state;
    if state.role != Role::Leader {
        return match sent.is_empty() {
            true => Ok(()),
            false => broken(
                format!("none from a {:?}", state.role),
                "Only the leader may send an AppendEntries. (1.8)",
            ),
        };
    }
    if !sent.iter().all(|append| is_from_log(step, append)) {
        let terms: Vec<u64> = state.log.iter().map(|entry| entry.1).collect();
        return broken(
            format!(
                "term {}, leader_id {}, a part of its log {terms:?} and a leader_commit of at most {}",
                state.term, step.id, state.commit
            ),
            "An AppendEntries must agree with the leader's own state. Its `entries` are consecutive entries of \
             the leader's log, and `prev_log_index` and `prev_log_term` describe the entry just before them. \
             (1.8)",
        );
    }
    let known = step.known.get(&to).copied().unwrap_or_default();
    match step.input {
        Input::HeartbeatTimeout if !is_heartbeat(&sent, known.next, step) => broken(
            match known.next > state.log.len() as u64 {
                true => format!("one with leader_commit {}", state.commit),
                false => format!(
                    "the entries {} to {}, and leader_commit {}",
                    known.next,
                    state.log.len(),
                    state.commit
                ),
            },
            "On a heartbeat, the leader must send every other member the commit index, and all the entries that \
             the member still needs as far as the leader knows. (1.8)",
        ),
        Input::AnswerOf(from, answer) if *from == to && answer.term == state.term => {
            let Some(next) = next_after_refusal(answer, &state.log, known) else {
                return Ok(());
            };
            // The refusal answers the reference's message. If the submission's own message already
            // started far enough back, it need not send another.
            let is_due = known.first_sent.is_some_and(|first| first > next);
            if !is_due || sent.iter().any(|append| append.prev.0 < next) {
                return Ok(());
            }
            broken(
                format!("one with a prev_log_index of at most {}", next - 1),
                "When a follower refuses an AppendEntries, the leader must at once send again, starting at the \
                 refusal's `conflict_index`. The leader may skip its own entries of `conflict_term`. (1.8)",
            )
        }
        _ => Ok(()),
    }
}

/// Whether the messages together have all entries from `next` on, and the commit index.
fn is_heartbeat(sent: &[&Append], next: u64, step: &Step<'_>) -> bool {
    let is_sent = |index| {
        let mut sent = sent.iter();
        sent.any(|append| append.prev.0 < index && index <= append.end())
    };
    let has_commit = |append: &&Append| append.commit == step.state.commit;
    sent.iter().any(has_commit) && (next..=step.state.log.len() as u64).all(is_sent)
}

/// Whether the request is consistent with the leader's state, for some value of *next*.
fn is_from_log(step: &Step<'_>, append: &Append) -> bool {
    let state = step.state;
    let (index, term) = append.prev;
    let place = usize::try_from(index).unwrap_or(usize::MAX);
    let shared = match place.checked_sub(1) {
        None => Some(0),
        Some(before) => state.log.get(before).map(|entry| entry.1),
    };
    let rest = state.log.iter().skip(place).take(append.entries.len());
    let rest = rest.map(|entry| (entry.1, entry.2));
    (append.term, append.leader) == (state.term, step.id)
        && append.commit <= state.commit
        && shared == Some(term)
        && rest.eq(append.entries.iter().copied())
}

/// Returns the greatest *next* that a leader may have after this refusal. Returns `None` for a
/// success, or for a refusal that a later success has made obsolete.
pub(super) fn next_after_refusal(
    answer: &Appended,
    log: &[(u64, u64, u32)],
    known: Known,
) -> Option<u64> {
    let index = answer.index;
    let index = index.filter(|index| !answer.success && *index > known.matched)?;
    let mut log = log.iter();
    let shared = log.rfind(|entry| Some(entry.1) == answer.conflict_term);
    Some(shared.map_or(index, |entry| index.max(entry.0 + 1)))
}
