//! Criterion "coordinators": one outcome, whatever crashes and whichever messages are lost.

use std::time::Duration;

use testbed::{Difference, Recording, Step, no_progress_if};
use tokio::time::timeout;

use super::cluster::{Cluster, Outcome};
use super::coordinator_calls::{Call, calls_with_interruptions, uninterrupted_calls};
use super::duties::check_execute;
use super::fate::Fate;
use super::guarantees::{Recipients, check_all_told, check_one_outcome, check_told};
use super::network::{Network, Plan};
use super::{BrokenRule, large_cases, links, until_broken};
use crate::TwoPCError;

/// A check that runs after each call.
type Check = fn(&Network, Outcome) -> Result<(), BrokenRule>;

#[test]
fn coordinators_agree_with_the_reference_and_handle_extreme_sizes_and_timeouts() {
    check_all_runs(|network, outcome| match outcome {
        Outcome::Executed { txn, result, took } => {
            check_execute(network, &txn, result.as_ref(), took)
        }
        _ => Ok(()),
    });
    a_timeout_of_zero_aborts_at_once();
}

#[test]
fn resume_repeats_the_decisions_and_reports_whether_all_have_confirmed() {
    check_all_runs(|network, outcome| match outcome {
        Outcome::Resumed { duties, result } => duties.check(network, result),
        _ => Ok(()),
    });
}

fn check_all_runs(check_duties: Check) {
    testbed::compare("coordinators", 150, uninterrupted_calls, move |calls| {
        let mut cluster = None;
        // Unlike `until_broken`, this treats a panic as a failure.
        testbed::lockstep_with(calls, |call, expected, actual| {
            if let Err(broken) = apply_and_check(&mut cluster, call, check_duties) {
                expected.text(&broken.what, broken.expected, broken.rule);
                actual.text(&broken.what, broken.found, broken.rule);
            }
            Step::Compare
        })
    });
    check_large_cases(check_duties);
}

fn a_timeout_of_zero_aborts_at_once() {
    let network = Network::new(1, Duration::ZERO);
    let mut coordinator = links::coordinator(&network);
    let silent = Plan {
        prepare: Fate::IsLost,
        ..Plan::YES
    };
    let txn = network.begin_execute(&[silent], None);

    let execute = async { timeout(Duration::from_millis(20), coordinator.execute(&txn)).await };
    let result = testbed::paused_runtime!().block_on(execute).ok();
    testbed::check_eq(
        "execute() after 20 ms, with a timeout of zero and a silent participant",
        result,
        Some(Err(TwoPCError::Aborted)),
        "The coordinator waits at most `timeout` for a vote, and counts a missing vote as a no. \
         (1.2)",
    );
}

#[test]
fn there_is_one_outcome_whatever_is_lost_and_whoever_crashes() {
    const CHECK: Check = |network, _| check_one_outcome(network);

    testbed::compare_with_picture(
        "one outcome",
        150,
        calls_with_interruptions,
        |calls| check_calls(calls, CHECK),
        |calls| record(calls, CHECK),
    );
    check_large_cases(CHECK);
}

#[test]
fn every_participant_is_told_the_decision() {
    const CHECK: Check = |network, outcome| match outcome {
        Outcome::SetUp | Outcome::Interrupted => Ok(()),
        // After a failed write, the coordinator may have left the decision to `resume`.
        Outcome::Executed {
            result: Some(Err(TwoPCError::InDoubt)),
            ..
        } if network.state().log_fails.is_some() => Ok(()),
        // Even a call that hangs must have told the participants.
        Outcome::Executed { txn, result, .. } => {
            check_told(network, &txn, Recipients::Reachable).map_err(stall_if(result.is_none()))
        }
        Outcome::Resumed {
            result: Some(true), ..
        } => check_all_told(network, Recipients::All),
        Outcome::Resumed { result, .. } => {
            check_all_told(network, Recipients::Reachable).map_err(stall_if(result.is_none()))
        }
    };

    testbed::compare_with_picture(
        "told",
        190,
        calls_with_interruptions,
        |calls| check_calls(calls, CHECK),
        |calls| record(calls, CHECK),
    );
    check_large_cases(CHECK);
}

/// Marks the failure as a stall if the call has not returned, since it might yet keep the rule.
fn stall_if(is_running: bool) -> impl Fn(BrokenRule) -> BrokenRule {
    move |broken| BrokenRule {
        what: no_progress_if(is_running, broken.what),
        ..broken
    }
}

fn check_calls(calls: &[Call], check: Check) -> Result<(), Difference> {
    let mut cluster = None;
    until_broken(calls, |call| apply_and_check(&mut cluster, call, check))
}

fn check_large_cases(check: Check) {
    for case in large_cases::all() {
        let mut cluster = None;
        for call in &case.calls {
            if let Err(broken) = apply_and_check(&mut cluster, call, check) {
                panic!(
                    "with {}: {} is {:.300}, expected {:.300}. {}",
                    case.description, broken.what, broken.found, broken.expected, broken.rule
                );
            }
        }
    }
}

/// Makes one call and checks its outcome. `cluster` is `None` until `Call::New` creates it.
fn apply_and_check(
    cluster: &mut Option<Cluster>,
    call: &Call,
    check: Check,
) -> Result<(), BrokenRule> {
    if let Call::New {
        participants,
        timeout,
    } = *call
    {
        *cluster = Some(Cluster::new(participants, timeout));
    }
    let Some(cluster) = cluster else {
        return Ok(());
    };

    let outcome = cluster.apply(call);
    check(&cluster.network, outcome)?;

    // The log recovers only now, because the check needs to know which aborts it has refused.
    if matches!(call, Call::Resume { .. }) {
        cluster.network.end_resume();
    }
    Ok(())
}

/// Repeats calls that have failed the check, and records them for a diagram.
fn record(calls: &[Call], check: Check) -> Option<Recording> {
    let mut cluster = None;
    let result = until_broken(calls, |call| {
        apply_and_check(&mut cluster, call, check)?;
        if let (Call::New { .. }, Some(cluster)) = (call, &cluster) {
            cluster.network.start_recording();
        }
        Ok(())
    });
    if result.is_ok() {
        return None;
    }
    cluster?.network.take_recording()
}
