//! Checks what a call of the coordinator sends and returns. The handout allows decisions to be sent
//! in any order, and allows extra messages.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::BrokenRule;
use super::fate::Request;
use super::network::{Network, State};
use crate::{TwoPCError, TwoPCPhase};

/// A delivered decision, as (transaction, participant, decision).
type Told = (String, usize, Request);

/// The timers of tokio are precise to a millisecond.
const TIMER_SLACK: Duration = Duration::from_millis(2);

fn require(
    holds: bool,
    what: &str,
    found: String,
    expected: String,
    rule: &'static str,
) -> Result<(), BrokenRule> {
    match holds {
        true => Ok(()),
        false => Err(BrokenRule {
            what: what.to_owned(),
            found,
            expected,
            rule,
        }),
    }
}

/// Checks the result, duration and messages of a call of `execute`. `result` is `None` if the call
/// did not return.
pub(super) fn check_execute(
    network: &Network,
    txn: &str,
    result: Option<&Result<(), TwoPCError>>,
    took: Duration,
) -> Result<(), BrokenRule> {
    let state = network.state();
    let all = || 0..network.participants;
    let fails_at = state.log_fails.map(|failure| failure.at);
    let all_vote_yes = all().all(|at| state.plan(at).able && state.plan(at).prepare.is_answered());
    let (expected, decision, rule) = match (fails_at, all_vote_yes) {
        (Some(TwoPCPhase::Prepare), _) => (
            Err(TwoPCError::Aborted),
            Some(Request::Abort),
            "If the log fails before any participant has been asked, `execute` must return `Aborted`. (1.4)",
        ),
        (_, false) => (
            Err(TwoPCError::Aborted),
            Some(Request::Abort),
            "If any participant votes no or does not answer within the timeout, `execute` must return `Aborted`. (1.4)",
        ),
        (Some(TwoPCPhase::Commit), true) => (
            Err(TwoPCError::InDoubt),
            None,
            "If all participants vote yes but writing the `Commit` record fails, `execute` must return \
             `InDoubt`. The record may or may not be on disk. (1.4)",
        ),
        (_, true) => (
            Ok(()),
            Some(Request::Commit),
            "If all participants vote yes within the timeout and `Commit` is logged, `execute` must return `Ok`. (1.4)",
        ),
    };
    let found = result.map_or("a call that never returns".to_owned(), |result| {
        format!("{result:?}")
    });
    require(
        result == Some(&expected),
        "execute()",
        found,
        format!("{expected:?}"),
        rule,
    )?;
    let asked = || state.asked.values();
    let spread = asked().max().zip(asked().min());
    let spread = spread.map_or(Duration::ZERO, |(last, first)| *last - *first);
    require(
        spread <= 3 * TIMER_SLACK,
        "the time between the first and the last prepare request",
        format!("{spread:?}"),
        "none".to_owned(),
        "The coordinator must send `prepare` to all participants at the same time, without waiting for an answer \
         in between. (1.4)",
    )?;
    let limit = (network.timeout + TIMER_SLACK) * (state.requests + 1);
    require(
        took <= limit,
        &format!(
            "the duration of execute(), which sent {} requests,",
            state.requests
        ),
        format!("{took:?}"),
        format!("at most {limit:?}"),
        "The coordinator waits at most `timeout` for each answer. (1.2)",
    )?;
    let allowed = all().filter_map(|at| Some((txn.to_owned(), at, decision?)));
    let allowed: BTreeSet<Told> = allowed.collect();
    // If logging `Prepare` failed, no participant was asked, so none needs a decision.
    let is_due = |(txn, at, _): &Told| {
        fails_at != Some(TwoPCPhase::Prepare)
            && state.plan(*at).decision.arrives()
            && !state.has_refused(txn, *at)
    };
    let due = allowed
        .iter()
        .filter(|told| is_due(told))
        .cloned()
        .collect();
    let rule = match decision {
        Some(_) => {
            "The coordinator must tell every participant the decision, whether it is commit or abort. (1.4)"
        }
        None => {
            "If writing the `Commit` record fails, the record may or may not be on disk. The coordinator must then \
             send neither a commit nor an abort. (1.4)"
        }
    };
    check_told(
        &state,
        &due,
        |told| told.0 != txn || allowed.contains(told),
        rule,
    )
}

/// What the next `resume` must do, according to the log and to the confirmations so far.
pub(super) struct Resume {
    decisions: BTreeMap<String, Request>,
    due: BTreeSet<Told>,
    /// The expected result, or `None` if either is acceptable. That happens when the only missing
    /// confirmations are from participants that voted no, which need not be told.
    result: Option<bool>,
}

impl Resume {
    pub(super) fn new(network: &Network) -> Self {
        let state = network.state();
        let mut decisions = BTreeMap::new();
        for (txn, phase) in &state.records {
            let decision = decisions.entry(txn.clone()).or_insert(Request::Abort);
            if *phase == TwoPCPhase::Commit {
                *decision = Request::Commit;
            }
        }
        let logged = decisions.len();
        decisions.retain(|txn, _| !state.unwritable.contains(txn));
        let (mut due, mut is_confirmed, mut is_open) =
            (BTreeSet::new(), logged == decisions.len(), false);
        for (txn, &decision) in &decisions {
            for at in (0..network.participants).filter(|&at| !state.has_confirmed(txn, at)) {
                let fate = state.plan(at).decision;
                if state.has_refused(txn, at) {
                    is_open |= !fate.is_answered();
                    continue;
                }
                is_confirmed &= fate.is_answered();
                due.extend(fate.arrives().then(|| (txn.clone(), at, decision)));
            }
        }
        let result = (!(is_confirmed && is_open)).then_some(is_confirmed);
        Self {
            decisions,
            due,
            result,
        }
    }

    /// Checks the messages and result of `resume`. `result` is `None` if the call did not return.
    pub(super) fn check(&self, network: &Network, result: Option<bool>) -> Result<(), BrokenRule> {
        let is_allowed = |(txn, _, told): &Told| {
            *told == self.decisions.get(txn).copied().unwrap_or(Request::Abort)
        };
        let rule = "`resume` must send every logged decision again, and abort each transaction that has no \
                    decision in the log. (1.4)";
        check_told(&network.state(), &self.due, is_allowed, rule)?;
        require(
            result.is_some() && (self.result.is_none() || result == self.result),
            "resume()",
            result.map_or("a call that never returns".to_owned(), |result| {
                result.to_string()
            }),
            self.result
                .map_or("a result".to_owned(), |result| result.to_string()),
            "`resume` must return `true` if every participant has confirmed every decision within the timeout, \
             and `false` otherwise. A reply of `None` is not a confirmation. (1.4)",
        )
    }
}

fn check_told(
    state: &State,
    due: &BTreeSet<Told>,
    is_allowed: impl Fn(&Told) -> bool,
    rule: &'static str,
) -> Result<(), BrokenRule> {
    let arrived: BTreeSet<Told> = state.arrived.iter().cloned().collect();
    require(
        due.is_subset(&arrived) && arrived.iter().all(is_allowed),
        "the list of decisions that the participants received",
        list(&arrived),
        list(due),
        rule,
    )?;
    require(
        state.unlogged.is_empty(),
        "the list of records that were not in the log when their request was sent",
        format!("{:?}", Vec::from_iter(&state.unlogged)),
        "none".to_owned(),
        "The coordinator must log `Prepare` before it asks for votes, and `Commit` before it sends a commit. In \
         `resume`, the coordinator must also log `Abort` before it sends an abort. (1.4)",
    )
}

/// Formats decisions with the participants that got them, as in `"Commit of trip at 0-2"`.
fn list(told: &BTreeSet<Told>) -> String {
    let mut by_decision: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (txn, to, request) in told {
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
    match told.is_empty() {
        true => "nothing".to_owned(),
        false => format!("\"{}\"", lines.collect::<Vec<_>>().join("; ")),
    }
}
