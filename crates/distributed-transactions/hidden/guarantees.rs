//! Checks a coordinator's essential rules against what has really happened on the network.

use super::BrokenRule;
use super::fate::Request;
use super::network::{Network, Transaction};
use crate::{TwoPCError, TwoPCPhase};

const SAME_OUTCOME: &str = "All participants must reach the same outcome, and the result of \
    `execute` must agree with that outcome. (1.4)";
const COMMIT_NEEDS_ALL_VOTES: &str = "A transaction may commit only if all participants have \
    voted yes. A missing answer counts as a no. (1.4)";
const COMMIT_NEEDS_RECORD: &str =
    "`resume` may commit a transaction only if the log has a `Commit` record for it. (1.4)";
const TELL_ALL: &str = "Every participant must be told the decision, so `resume` may return \
    `true` only when all of them have confirmed it. (1.4)";
const TELL_REACHABLE: &str = "The coordinator must tell the decision to every participant that it \
    can reach, even if others are unreachable. (1.4)";

/// Checks that all participants and the caller see the same, valid outcome for each transaction.
pub(super) fn check_one_outcome(network: &Network) -> Result<(), BrokenRule> {
    for (txn, transaction) in &network.state().transactions {
        let result = check_validity(txn, transaction, network.participants)
            .and_then(|()| check_agreement(txn, transaction));
        if result.is_err() {
            network.record(|traffic| traffic.mark_outcomes(txn));
            return result;
        }
    }
    Ok(())
}

/// Whether a participant or the caller has been told that the transaction commits.
fn is_commit_announced(transaction: &Transaction) -> bool {
    !transaction.told_commit.is_empty() || transaction.result == Some(Ok(()))
}

/// Checks that a commit is backed by all votes, or by the decision of an earlier process.
fn check_validity(
    txn: &str,
    transaction: &Transaction,
    participants: usize,
) -> Result<(), BrokenRule> {
    if !is_commit_announced(transaction) {
        return Ok(());
    }

    let voted_yes = &transaction.voted_yes;
    let (found, rule) = match transaction.left_behind {
        None if voted_yes.len() == participants => return Ok(()),
        None => (
            format!("commit, although only the participants {voted_yes:?} voted yes"),
            COMMIT_NEEDS_ALL_VOTES,
        ),
        Some(TwoPCPhase::Commit) => return Ok(()),
        Some(phase) => (
            format!("commit, although its last record in the log is {phase:?}"),
            COMMIT_NEEDS_RECORD,
        ),
    };
    Err(BrokenRule {
        what: format!("the outcome of {txn}"),
        found,
        expected: "abort".to_owned(),
        rule,
    })
}

/// Checks that the transaction has not both committed and aborted.
fn check_agreement(txn: &str, transaction: &Transaction) -> Result<(), BrokenRule> {
    let Transaction {
        left_behind,
        told_commit,
        told_abort,
        result,
        ..
    } = transaction;
    let has_committed =
        is_commit_announced(transaction) || *left_behind == Some(TwoPCPhase::Commit);

    let found = if has_committed && !told_abort.is_empty() {
        let returned = match result {
            Some(Ok(())) => "Ok",
            _ => "an error or nothing",
        };
        format!(
            "commit for {told_commit:?} and abort for {told_abort:?}, while execute returned \
             {returned}"
        )
    } else if *result == Some(Err(TwoPCError::Aborted)) && !told_commit.is_empty() {
        "commit for the participants and Aborted for the caller".to_owned()
    } else {
        return Ok(());
    };
    Err(BrokenRule {
        what: format!("the outcome of {txn}"),
        found,
        expected: "the same outcome for all participants and the caller".to_owned(),
        rule: SAME_OUTCOME,
    })
}

/// The participants that must no longer be waiting for a decision.
#[derive(Clone, Copy)]
pub(super) enum Recipients {
    /// Those that the coordinator could reach during its last call.
    Reachable,
    /// All of them, because `resume` has returned `true`.
    All,
}

/// Checks that none of the `recipients` is still waiting for any decision.
pub(super) fn check_all_told(network: &Network, recipients: Recipients) -> Result<(), BrokenRule> {
    let transactions: Vec<String> = network.state().transactions.keys().cloned().collect();
    for txn in transactions {
        check_told(network, &txn, recipients)?;
    }
    Ok(())
}

/// Checks that none of the `recipients` is still waiting for the decision on `txn`.
pub(super) fn check_told(
    network: &Network,
    txn: &str,
    recipients: Recipients,
) -> Result<(), BrokenRule> {
    let waiting = waiting_for(network, txn, recipients);
    if waiting.is_empty() {
        return Ok(());
    }

    network.record(|traffic| traffic.mark_waiting(txn, &waiting));
    let (what, rule) = match recipients {
        Recipients::Reachable => ("reachable participants that were not told", TELL_REACHABLE),
        Recipients::All => (
            "participants that are still waiting after resume returned true",
            TELL_ALL,
        ),
    };
    Err(BrokenRule {
        what: format!("for the decision on {txn}, the list of {what}"),
        found: format!("{waiting:?}"),
        expected: "[]".to_owned(),
        rule,
    })
}

/// The `recipients` that are still waiting for the decision on `txn`.
pub(super) fn waiting_for(network: &Network, txn: &str, recipients: Recipients) -> Vec<usize> {
    let state = network.state();
    let transaction = &state.transactions[txn];
    let mut waiting: Vec<usize> = (0..network.participants)
        .filter(|&participant| is_waiting(transaction, participant))
        .collect();
    if let Recipients::Reachable = recipients {
        // A decision that could not be logged is not sent, and `resume` is called again.
        if state.is_in_doubt || state.unwritable.contains(txn) {
            return Vec::new();
        }
        waiting.retain(|&participant| state.fate(txn, participant, Request::Commit).arrives());
    }
    waiting
}

fn is_waiting(transaction: &Transaction, participant: usize) -> bool {
    // In a transaction of an earlier process, any participant may have voted yes.
    let has_voted_yes =
        transaction.voted_yes.contains(&participant) || transaction.left_behind.is_some();
    let is_told = transaction.told_commit.contains(&participant)
        || transaction.told_abort.contains(&participant);
    has_voted_yes && !is_told
}
