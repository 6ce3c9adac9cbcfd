//! Criterion "sagas": all steps take effect, or none.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Step, View, check, lock};
use tokio::time::Instant;

use super::orchestrators::{Outcome, Sagas, join_lines};
use super::saga_calls::{Call, Calls, Fault, Kind, LogFails, Refusal, Trouble, calls, executions};
use super::{reference, until_broken};
use crate::{SagaError, SagaOrchestrator};

testbed::sides!(pub(super) "sagas_side.rs");

/// The number of steps in a long saga. Its faults are beyond step 255, where a `u8` would wrap.
const LONG_SAGA: usize = 300;
/// One of the last steps takes effect, but times out.
const LATE_TIMEOUT: (usize, Fault) = (290, Fault::AnswerIsLost);

// The sagas of the long scenarios, as indices into `SAGAS`. Only `RESTARTED` gets a new
// orchestrator for each call.
const RESTARTED: usize = 0;
const SECOND: usize = 1;
const THIRD: usize = 2;

/// How many bytes from the end of a long history a failure message shows.
const MAX_HISTORY_LEN: usize = 120;

/// Returns the rule that explains the result of a call.
fn result_rule(outcome: &Outcome) -> &'static str {
    match &outcome.result {
        Some(Err(reference::SagaError::Log)) => {
            "If a write to the log fails, the saga stops at once and returns `Log`, even while it \
             is compensating. (1.6)"
        }
        Some(Err(_)) if !outcome.has_started_a_step() => {
            "If the log shows that the saga has failed, or does not show how its last step ended, \
             `resume` compensates the saga and returns `Timeout`. (1.6)"
        }
        Some(Err(_)) => {
            "When an action returns an error, the saga compensates its steps and then returns \
             that same error. (1.6)"
        }
        _ => {
            "A saga returns `Ok` when all its steps have succeeded, in this call or an earlier \
             one. (1.6)"
        }
    }
}

/// Returns the rule that explains which actions and compensations a call runs.
fn actions_rule(outcome: &Outcome) -> &'static str {
    match &outcome.result {
        Some(Err(reference::SagaError::Log)) => {
            "A saga runs its steps in order, and compensates them in reverse order. If a write to \
             the log fails, the saga stops at once. (1.6)"
        }
        Some(Err(reference::SagaError::Failed(_))) => {
            "An action that returns `Failed` has done nothing. The saga compensates only the \
             steps before it, in reverse order. (1.6)"
        }
        Some(Err(_)) if outcome.has_started_a_step() => {
            "An action that returns `Timeout` may have taken effect. The saga compensates that \
             step too, and then the earlier steps in reverse order. (1.6)"
        }
        Some(Err(_)) => {
            "When `resume` finds that a saga has failed or is in doubt, it runs no further \
             action. It compensates every step that may still be in effect, in reverse order. \
             (1.6)"
        }
        _ => {
            "A saga runs each action once, in order. `resume` continues after the last completed \
             step. (1.6)"
        }
    }
}

fn show_result(outcome: &Outcome, view: &mut View) {
    let result = match &outcome.result {
        Some(result) => format!("{result:?}"),
        None => "a call that never returns".to_owned(),
    };
    view.text(outcome.made, result, result_rule(outcome));
}

fn show_actions(outcome: &Outcome, view: &mut View) {
    let actions = join_lines(&outcome.actions());
    view.text("the list of actions", actions, actions_rule(outcome));

    let rule = "The orchestrator must pause before each retry of a compensation. (1.6)";
    let retries = outcome.retries_without_pause;
    view.equal("the number of retries without a pause", retries, rule);
}

#[test]
fn execute_agrees_with_the_reference() {
    compare(executions, Aspect::Actions);
}

#[test]
fn execute_returns_what_has_stopped_it() {
    compare(executions, Aspect::Result);
}

#[test]
fn sagas_agree_with_the_reference() {
    compare(calls, Aspect::Actions);
}

#[test]
fn a_saga_returns_what_has_stopped_it() {
    compare(calls, Aspect::Result);
}

#[derive(Clone, Copy)]
enum Aspect {
    Actions,
    Result,
}

fn compare(calls: Calls, aspect: Aspect) {
    testbed::compare("sagas", 230, calls, move |calls| {
        let mut reference = Sagas::<reference_side::Tested>::new();
        let mut submission = Sagas::<submission_side::Tested>::new();
        testbed::lockstep_with(calls, |call, expected_view, actual_view| {
            let expected = reference.apply(call);
            let actual = submission.apply(call);
            let (Some(expected), Some(actual)) = (expected, actual) else {
                return Step::Compare;
            };

            // A missing `CompensationStarted` event is graded under "saga events".
            let is_open = expected.log_failed == Some(Kind::CompensationStarted);
            if is_open && actual.log_failed.is_none() {
                return Step::Open;
            }

            // A result that follows from other actions, or other writes, is not a second mistake.
            let has_diverged =
                expected.actions() != actual.actions() || expected.log_failed != actual.log_failed;
            let show = match aspect {
                Aspect::Actions => show_actions,
                Aspect::Result if has_diverged && !actual.diary.is_empty() => return Step::Open,
                Aspect::Result => show_result,
            };
            show(&expected, expected_view);
            show(&actual, actual_view);
            Step::Compare
        })
    });
}

fn check_all_or_nothing(calls: Calls) {
    testbed::compare("all or nothing", 300, calls, |calls| {
        let mut sagas = Sagas::<submission_side::Tested>::new();
        until_broken(calls, |call| match sagas.apply(call) {
            Some(outcome) => sagas.all_or_none(&outcome),
            None => Ok(()),
        })
    });
}

#[test]
fn execute_leaves_all_or_nothing() {
    check_long_sagas(&[run(SECOND)]);
    check_all_or_nothing(executions);
}

#[test]
fn a_crash_after_any_event_leaves_all_or_nothing() {
    check_all_or_nothing(calls);
    a_long_saga_resumes_after_others_have_run();
    a_long_compensation_resumes_after_a_log_failure();
    a_long_compensation_resumes_after_a_dropped_call();
}

fn a_long_saga_resumes_after_others_have_run() {
    let stops_between_steps = Call::Run {
        saga: RESTARTED,
        after_restart: true,
        fault: None,
        trouble: Vec::new(),
        log_fails: Some(LogFails {
            at: Kind::StepCompleted,
            step: 280,
            is_written: true,
        }),
    };
    check_long_sagas(&[stops_between_steps, run(SECOND), run(THIRD), run(RESTARTED)]);
}

fn a_long_compensation_resumes_after_a_log_failure() {
    let stops_between_compensations = Call::Run {
        saga: RESTARTED,
        after_restart: true,
        fault: Some(LATE_TIMEOUT),
        trouble: Vec::new(),
        log_fails: Some(LogFails {
            at: Kind::CompensationCompleted,
            step: 270,
            is_written: true,
        }),
    };
    check_long_sagas(&[
        stops_between_compensations,
        time_out(SECOND, Vec::new()),
        run(RESTARTED),
        run(RESTARTED),
    ]);
}

fn a_long_compensation_resumes_after_a_dropped_call() {
    // The call is dropped while it waits to retry this compensation.
    let trouble = Trouble {
        step: 280,
        failures: 3,
        error: Refusal::Timeout,
    };
    check_long_sagas(&[
        Call::Interrupt,
        time_out(SECOND, vec![trouble]),
        run(SECOND),
        run(SECOND),
    ]);
}

/// Returns a fault-free run of `saga`.
fn run(saga: usize) -> Call {
    Call::Run {
        saga,
        after_restart: saga == RESTARTED,
        fault: None,
        trouble: Vec::new(),
        log_fails: None,
    }
}

/// Returns a run of `saga` in which one of the last steps times out.
fn time_out(saga: usize, trouble: Vec<Trouble>) -> Call {
    Call::Run {
        saga,
        after_restart: saga == RESTARTED,
        fault: Some(LATE_TIMEOUT),
        trouble,
        log_fails: None,
    }
}

fn check_long_sagas(calls: &[Call]) {
    let mut sagas = Sagas::<submission_side::Tested>::new();
    sagas.apply(&Call::New { steps: LONG_SAGA });
    for (index, call) in calls.iter().enumerate() {
        let Some(outcome) = sagas.apply(call) else {
            continue;
        };
        if let Err(broken) = sagas.all_or_none(&outcome) {
            let end = &broken.found[broken.found.len().saturating_sub(MAX_HISTORY_LEN)..];
            panic!(
                "with {LONG_SAGA} steps, after {:?}: {} ends with {end}, expected {}. {}",
                &calls[..=index],
                broken.what,
                broken.expected,
                broken.rule
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_compensation_is_repeated_until_it_succeeds() {
    const OUTAGE: Duration = Duration::from_secs(2 * 60 * 60);
    /// Ends the outage early, so that the test stays fast if the pauses are short.
    const MAX_TRIES: u32 = 12_000;

    let undone = Arc::new(Mutex::new(Vec::new()));
    let cancel = |step: &'static str| {
        let undone = undone.clone();
        move || {
            lock(&undone).push(step);
            Ok(())
        }
    };

    let start = Instant::now();
    let tries = Mutex::new(0);
    let succeed = cancel("hotel");
    let cancel_hotel = move || {
        let mut tries = lock(&tries);
        *tries += 1;
        if start.elapsed() < OUTAGE && *tries < MAX_TRIES {
            return Err(match *tries % 3 {
                0 => SagaError::Timeout,
                1 => SagaError::Failed("no such booking".to_owned()),
                _ => SagaError::Log,
            });
        }
        succeed()
    };

    let mut saga = SagaOrchestrator::new("trip", Arc::new(submission_side::Log::default()));
    saga.add_step("flight", || Ok(()), cancel("flight"));
    saga.add_step("hotel", || Ok(()), cancel_hotel);
    saga.add_step("car", || Err(SagaError::Timeout), || Ok(()));
    let result = saga.execute().await;

    let undone = lock(&undone).clone();
    check(
        undone == ["hotel", "flight"],
        "the compensations that succeeded, when the hotel's compensation fails for two hours with \
         every kind of error",
        &undone,
        &format!(
            "[\"hotel\", \"flight\"] before execute returns {result:?}. A compensation must be \
             retried until it succeeds. (1.6)"
        ),
    );
}
