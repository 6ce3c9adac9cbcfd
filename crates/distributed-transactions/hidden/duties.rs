//! Checks what a call of the coordinator sends and returns. The handout allows decisions to be sent
//! in any order, and allows extra messages.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::BrokenRule;
use super::fate::Request;
use super::network::{Delivery, Network, State};
use crate::{TwoPCError, TwoPCPhase};

/// The timers of tokio are precise to a millisecond.
const TIMER_SLACK: Duration = Duration::from_millis(2);

const NEVER_RETURNS: &str = "a call that never returns";

const ABORTED_WITHOUT_RECORD: &str = "If the log fails before any participant has been asked, \
    `execute` must return `Aborted`. (1.4)";
const ABORTED_WITHOUT_VOTE: &str = "If any participant votes no or does not answer within the \
    timeout, `execute` must return `Aborted`. (1.4)";
const IN_DOUBT: &str = "If all participants vote yes but writing the `Commit` record fails, \
    `execute` must return `InDoubt`. The record may or may not be on disk. (1.4)";
const COMMITTED: &str = "If all participants vote yes within the timeout and `Commit` is logged, \
    `execute` must return `Ok`. (1.4)";
const SEND_DECISION: &str = "The coordinator must tell every participant the decision, whether it \
    is commit or abort. (1.4)";
const SEND_NOTHING: &str = "If writing the `Commit` record fails, the record may or may not be on \
    disk. The coordinator must then send neither a commit nor an abort. (1.4)";

/// Like [`check_voting`], but also checks that each record was logged before its request was sent.
pub(super) fn check_execute(
    network: &Network,
    txn: &str,
    result: Option<&Result<(), TwoPCError>>,
    took: Duration,
) -> Result<(), BrokenRule> {
    check_voting(network, txn, result, took)?;
    check_logged_first(&network.state())
}

/// Checks the result, duration and messages of a call of `execute`. `result` is `None` if the call
/// did not return.
pub(super) fn check_voting(
    network: &Network,
    txn: &str,
    result: Option<&Result<(), TwoPCError>>,
    took: Duration,
) -> Result<(), BrokenRule> {
    let state = network.state();
    let all_vote_yes = (0..network.participants)
        .map(|participant| state.plan(participant))
        .all(|plan| plan.able && plan.prepare.is_answered());
    let (expected, rule) = if log_fails_at(&state, TwoPCPhase::Prepare) {
        (Err(TwoPCError::Aborted), ABORTED_WITHOUT_RECORD)
    } else if !all_vote_yes {
        (Err(TwoPCError::Aborted), ABORTED_WITHOUT_VOTE)
    } else if log_fails_at(&state, TwoPCPhase::Commit) {
        (Err(TwoPCError::InDoubt), IN_DOUBT)
    } else {
        (Ok(()), COMMITTED)
    };
    if result != Some(&expected) {
        return Err(BrokenRule {
            what: "execute()".to_owned(),
            found: result.map_or(NEVER_RETURNS.to_owned(), |result| format!("{result:?}")),
            expected: format!("{expected:?}"),
            rule,
        });
    }

    check_asked_at_once(&state)?;
    check_duration(&state, network.timeout, took)?;
    match expected {
        Ok(()) => check_decision_sent(&state, network.participants, txn, Request::Commit),
        Err(TwoPCError::Aborted) => {
            check_decision_sent(&state, network.participants, txn, Request::Abort)
        }
        Err(TwoPCError::InDoubt) => check_no_decision_sent(&state, txn),
    }
}

fn log_fails_at(state: &State, phase: TwoPCPhase) -> bool {
    state.log_fails.is_some_and(|failure| failure.at == phase)
}

fn check_asked_at_once(state: &State) -> Result<(), BrokenRule> {
    let spread = match (state.asked.values().min(), state.asked.values().max()) {
        (Some(first), Some(last)) => *last - *first,
        _ => Duration::ZERO,
    };
    if spread <= 3 * TIMER_SLACK {
        return Ok(());
    }
    Err(BrokenRule {
        what: "the time between the first and the last prepare request".to_owned(),
        found: format!("{spread:?}"),
        expected: "none".to_owned(),
        rule: "The coordinator must send `prepare` to all participants at the same time, without \
               waiting for an answer in between. (1.4)",
    })
}

/// Allows a whole timeout for each request, because decisions may be sent one after the other.
fn check_duration(state: &State, timeout: Duration, took: Duration) -> Result<(), BrokenRule> {
    let requests = state.requests;
    let limit = (timeout + TIMER_SLACK) * (requests + 1);
    if took <= limit {
        return Ok(());
    }
    Err(BrokenRule {
        what: format!("the duration of execute(), which sent {requests} requests,"),
        found: format!("{took:?}"),
        expected: format!("at most {limit:?}"),
        rule: "The coordinator waits at most `timeout` for each answer. (1.2)",
    })
}

fn check_decision_sent(
    state: &State,
    participants: usize,
    txn: &str,
    decision: Request,
) -> Result<(), BrokenRule> {
    let mut due = BTreeSet::new();
    // If logging `Prepare` failed, no participant was asked, so none needs a decision.
    if !log_fails_at(state, TwoPCPhase::Prepare) {
        for participant in 0..participants {
            if state.plan(participant).decision.arrives() && !state.has_refused(txn, participant) {
                due.insert((txn.to_owned(), participant, decision));
            }
        }
    }
    let is_allowed = |(name, _, sent): &Delivery| name != txn || *sent == decision;
    check_deliveries(state, &due, is_allowed, SEND_DECISION)
}

fn check_no_decision_sent(state: &State, txn: &str) -> Result<(), BrokenRule> {
    let is_allowed = |(name, _, _): &Delivery| name != txn;
    check_deliveries(state, &BTreeSet::new(), is_allowed, SEND_NOTHING)
}

/// What the next `resume` must do, according to the log and to the confirmations so far.
pub(super) struct ResumeDuties {
    decisions: BTreeMap<String, Request>,
    /// The decisions that must arrive.
    due: BTreeSet<Delivery>,
    /// The expected result, or `None` if either is acceptable. That happens when the only missing
    /// confirmations are from participants that voted no, which need not be told.
    result: Option<bool>,
}

impl ResumeDuties {
    pub(super) fn new(network: &Network) -> Self {
        let state = network.state();
        let mut decisions = BTreeMap::new();
        for (txn, phase) in &state.records {
            let decision = decisions.entry(txn.clone()).or_insert(Request::Abort);
            if *phase == TwoPCPhase::Commit {
                *decision = Request::Commit;
            }
        }

        // A transaction whose abort cannot be logged waits for the next call.
        let mut may_succeed = !decisions.keys().any(|txn| state.unwritable.contains(txn));
        decisions.retain(|txn, _| !state.unwritable.contains(txn));

        let mut due = BTreeSet::new();
        let mut lacks_optional_confirmation = false;
        for (txn, &decision) in &decisions {
            for participant in 0..network.participants {
                if state.has_confirmed(txn, participant) {
                    continue;
                }
                let fate = state.plan(participant).decision;
                if state.has_refused(txn, participant) {
                    lacks_optional_confirmation |= !fate.is_answered();
                    continue;
                }
                may_succeed &= fate.is_answered();
                if fate.arrives() {
                    due.insert((txn.clone(), participant, decision));
                }
            }
        }

        let result = if may_succeed && lacks_optional_confirmation {
            None
        } else {
            Some(may_succeed)
        };
        Self {
            decisions,
            due,
            result,
        }
    }

    /// Checks the messages and result of `resume`. `result` is `None` if the call did not return.
    pub(super) fn check(&self, network: &Network, result: Option<bool>) -> Result<(), BrokenRule> {
        let is_allowed = |(txn, _, told): &Delivery| {
            *told == self.decisions.get(txn).copied().unwrap_or(Request::Abort)
        };
        let rule = "`resume` must send every logged decision again, and abort each transaction \
                    that has no decision in the log. (1.4)";
        let state = network.state();
        check_deliveries(&state, &self.due, is_allowed, rule)?;
        check_logged_first(&state)?;

        if result.is_some() && (self.result.is_none() || result == self.result) {
            return Ok(());
        }
        Err(BrokenRule {
            what: "resume()".to_owned(),
            found: result.map_or(NEVER_RETURNS.to_owned(), |result| result.to_string()),
            expected: self
                .result
                .map_or("a result".to_owned(), |result| result.to_string()),
            rule: "`resume` must return `true` if every participant has confirmed every decision \
                   within the timeout, and `false` otherwise. A reply of `None` is not a \
                   confirmation. (1.4)",
        })
    }
}

/// Checks that all decisions in `due` have arrived during the call, and only allowed ones besides.
fn check_deliveries(
    state: &State,
    due: &BTreeSet<Delivery>,
    is_allowed: impl Fn(&Delivery) -> bool,
    rule: &'static str,
) -> Result<(), BrokenRule> {
    let arrived: BTreeSet<Delivery> = state.arrived.iter().cloned().collect();
    if due.is_subset(&arrived) && arrived.iter().all(is_allowed) {
        return Ok(());
    }
    Err(BrokenRule {
        what: "the list of decisions that the participants received".to_owned(),
        found: describe(&arrived),
        expected: describe(due),
        rule,
    })
}

fn check_logged_first(state: &State) -> Result<(), BrokenRule> {
    let unlogged: Vec<_> = state.unlogged.iter().collect();
    if unlogged.is_empty() {
        return Ok(());
    }
    Err(BrokenRule {
        what: "the list of records that were not in the log when their request was sent".to_owned(),
        found: format!("{unlogged:?}"),
        expected: "none".to_owned(),
        rule: "The coordinator must log `Prepare` before it asks for votes, and `Commit` before \
               it sends a commit. In `resume`, the coordinator must also log `Abort` before it \
               sends an abort. (1.4)",
    })
}

/// Formats decisions with the participants that got them, as in `"Commit of trip at 0-2"`.
fn describe(deliveries: &BTreeSet<Delivery>) -> String {
    if deliveries.is_empty() {
        return "nothing".to_owned();
    }

    let mut by_decision: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (txn, to, request) in deliveries {
        by_decision
            .entry(format!("{request:?} of {txn}"))
            .or_default()
            .push(*to);
    }
    let lines = by_decision.into_iter().map(|(decision, to)| {
        let runs = to.chunk_by(|one, next| one + 1 == *next);
        let runs = runs.map(|run| match run {
            [one] => one.to_string(),
            _ => format!("{}-{}", run[0], run[run.len() - 1]),
        });
        format!("{decision} at {}", runs.collect::<Vec<_>>().join(", "))
    });
    format!("\"{}\"", lines.collect::<Vec<_>>().join("; "))
}
