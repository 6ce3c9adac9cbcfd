//! Criterion "coordinators": one outcome, whatever crashes and whichever messages are lost.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use testbed::strategy::BoxedStrategy;
use testbed::{Difference, Recording, Step, check_eq, in_setup, no_progress, no_progress_if};
use tokio::time::{sleep, timeout};

use super::cluster::{Cluster, Outcome};
use super::coordinator_calls::{Call, calls_with_interruptions, executions, uninterrupted_calls};
use super::duties::{check_execute, check_voting};
use super::fate::Fate;
use super::guarantees::{Recipients, check_all_told, check_one_outcome, check_told};
use super::network::{Network, Plan};
use super::{BrokenRule, large_cases, links, until_broken};
use crate::{TwoPCError, TwoPCPhase};

/// A check that runs after each call.
type Check = fn(&Network, Outcome) -> Result<(), BrokenRule>;
type Calls = fn() -> BoxedStrategy<Vec<Call>>;

const JOB: &str = "Once all messages arrive again, every call must return, `resume` must return \
    `true`, and a transaction in which all vote yes must commit. (1.4)";

#[test]
fn the_votes_decide_a_transaction() {
    check_runs(executions, |network, outcome| match outcome {
        Outcome::Executed { txn, result, took } => {
            check_voting(network, &txn, result.as_ref(), took)
        }
        _ => Ok(()),
    });
}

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
    check_runs(uninterrupted_calls, check_duties);
    check_large_cases(check_duties);
}

fn check_runs(calls: Calls, check_duties: Check) {
    testbed::compare("coordinators", 150, calls, move |calls| {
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
    check_eq(
        "execute() after 20 ms, with a timeout of zero and a silent participant",
        result,
        Some(Err(TwoPCError::Aborted)),
        "The coordinator waits at most `timeout` for a vote, and counts a missing vote as a no. \
         (1.2)",
    );
}

/// Fails on a coordinator that asks no participant, or always panics, and so would break no rule.
fn check_that_votes_are_requested() {
    let mut cluster = Cluster::new(1, Duration::from_secs(1));
    cluster.apply(&Call::Execute {
        plans: vec![Plan::YES],
        log_fails: None,
        interruption: None,
    });
    let asked = cluster.network.state().asked.len();
    let action = in_setup("the number of participants, out of one, that execute() has asked");
    let rule = "`execute` asks every participant for its vote. (1.4)";
    check_eq(&action, asked, 1, rule);
}

#[test]
fn a_transaction_commits_only_if_all_vote_yes() {
    check_that_votes_are_requested();
    check_outcomes(60, executions);
}

#[test]
fn there_is_one_outcome_whatever_is_lost_and_whoever_crashes() {
    check_outcomes(150, calls_with_interruptions);
    check_large_cases(has_one_outcome);
}

fn check_outcomes(sequences: u32, calls: Calls) {
    let check = |calls: &[Call]| check_calls(calls, has_one_outcome);
    let draw = |calls: &[Call]| record(calls, has_one_outcome);
    testbed::compare_with_picture("one outcome", sequences, calls, check, draw);
}

fn has_one_outcome(network: &Network, _: Outcome) -> Result<(), BrokenRule> {
    check_one_outcome(network)
}

#[test]
fn execute_tells_every_participant_the_decision() {
    check_that_votes_are_requested();
    check_telling(60, executions);
}

#[test]
fn every_participant_is_told_the_decision() {
    check_telling(190, calls_with_interruptions);
    check_large_cases(has_told_all);
}

fn check_telling(sequences: u32, calls: Calls) {
    let check = |calls: &[Call]| check_calls(calls, has_told_all);
    let draw = |calls: &[Call]| record(calls, has_told_all);
    testbed::compare_with_picture("told", sequences, calls, check, draw);
}

fn has_told_all(network: &Network, outcome: Outcome) -> Result<(), BrokenRule> {
    match outcome {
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
    }
}

#[tokio::test(start_paused = true)]
async fn a_transaction_commits_once_all_messages_arrive_again() {
    for (network, answer) in networks_with_timely_answers() {
        commit_after_losses(&network, answer).await;
    }
}

/// Returns new networks of several sizes and timeouts, each with the way in which its participants
/// answer once the faults have stopped.
fn networks_with_timely_answers() -> Vec<(Arc<Network>, Fate)> {
    let mut networks = Vec::new();
    for participants in 1..=5 {
        for timeout in [1_000, 50].map(Duration::from_millis) {
            // Being somewhat impatient breaks no essential rule, so no answer comes near the limit.
            for answer in [Fate::AT_ONCE, Fate::AnsweredAfter { percent: 40 }] {
                networks.push((Network::new(participants, timeout), answer));
            }
        }
    }
    networks
}

fn describe_participants(network: &Network, answer: Fate) -> String {
    format!(
        "{} participants and a timeout of {:?}, where each request is {answer:?}",
        network.participants, network.timeout
    )
}

async fn commit_after_losses(network: &Arc<Network>, answer: Fate) {
    let mut coordinator = links::coordinator(network);
    for prepare in [Fate::AT_ONCE, Fate::IsLost] {
        let plan = Plan {
            able: true,
            prepare,
            decision: Fate::IsLost,
        };
        let txn = network.begin_execute(&[Plan::YES, plan], None);
        let call = format!("execute() with a participant that is {plan:?}");
        let _ = finish(network, &call, coordinator.execute(&txn)).await;
    }

    let plan = Plan {
        able: true,
        prepare: answer,
        decision: answer,
    };
    let txn = network.begin_execute(&[plan], None);
    let call = format!(
        "the third execute(), with {} and all vote yes",
        describe_participants(network, answer)
    );
    let result = finish(network, &call, coordinator.execute(&txn)).await;
    check_eq(&no_progress(&call), result, Ok(()), JOB);

    // The decision may be sent in the background.
    sleep(Duration::from_secs(60)).await;
    let committed = network.state().transactions[&txn].told_commit.len();
    let action = no_progress(format!("the number of participants that commit in {call}"));
    check_eq(&action, committed, network.participants, JOB);
}

#[tokio::test(start_paused = true)]
async fn recovery_ends_once_all_messages_arrive_again() {
    for (network, answer) in networks_with_timely_answers() {
        recover_after_losses(&network, answer).await;
    }
}

async fn recover_after_losses(network: &Arc<Network>, answer: Fate) {
    const MAX_CALLS: usize = 100;

    for last in [TwoPCPhase::Commit, TwoPCPhase::Prepare, TwoPCPhase::Abort] {
        network.leave_behind(last, false);
    }
    let mut coordinator = links::coordinator(network);
    network.begin_resume(&[Fate::AT_ONCE, Fate::IsLost]);
    let call = "resume() with a participant whose decisions are lost";
    finish(network, call, coordinator.resume()).await;

    network.begin_resume(&[answer]);
    let mut is_confirmed = false;
    for _ in 0..MAX_CALLS {
        is_confirmed = is_confirmed || finish(network, "resume()", coordinator.resume()).await;
    }
    let call = format!(
        "call {MAX_CALLS} of resume(), with {}",
        describe_participants(network, answer)
    );
    check_eq(&no_progress(call), is_confirmed, true, JOB);
}

/// Waits for a `call`. If it takes a minute, the network stops losing messages.
async fn finish<T>(network: &Network, name: &str, call: impl Future<Output = T>) -> T {
    let mut call = pin!(call);
    if let Ok(result) = timeout(Duration::from_secs(60), &mut call).await {
        return result;
    }
    network.begin_resume(&[Fate::AT_ONCE]);
    let Ok(result) = timeout(Duration::from_secs(24 * 60 * 60), call).await else {
        let name = no_progress(name);
        panic!("{name} has not returned a day after the last message was lost. {JOB}");
    };
    result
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
