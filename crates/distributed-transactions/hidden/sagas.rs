//! Criterion "sagas": all steps take effect, or none.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Step, View, check};
use tokio::time::Instant;

use super::journeys::{Call, Fault, Kind, LogFails, Ran, Refusal, Sagas, Trouble, calls, text};
use super::{reference, until_broken};
use crate::{SagaError, SagaEventStore, SagaOrchestrator};

testbed::sides!(pub(super) "sagas_side.rs");

fn show(ran: Ran, view: &mut View) {
    let rule = match &ran.result {
        Some(Err(reference::SagaError::Log)) => {
            "If a write to the log fails, the saga stops at once and returns `Log`, even while it is compensating. (1.6)"
        }
        Some(Err(_)) if !ran.has_started_a_step() => {
            "If the log shows that the saga has failed, or does not show how its last step ended, `resume` compensates \
             the saga and returns `Timeout`. (1.6)"
        }
        Some(Err(_)) => {
            "When an action returns an error, the saga compensates its steps and then returns that same error. (1.6)"
        }
        _ => {
            "A saga returns `Ok` when all its steps have succeeded, in this call or an earlier one. (1.6)"
        }
    };
    match &ran.result {
        Some(result) => view.equal(ran.made, result, rule),
        None => view.equal(ran.made, format_args!("a call that never returns"), rule),
    }
    let actions = text(&ran.actions());
    let rule = match &ran.result {
        Some(Err(reference::SagaError::Log)) => {
            "A saga runs its steps in order, and compensates them in reverse order. If a write to the log fails, the \
             saga stops at once. (1.6)"
        }
        Some(Err(reference::SagaError::Failed(_))) => {
            "An action that returns `Failed` has done nothing. The saga compensates only the steps before it, in \
             reverse order. (1.6)"
        }
        Some(Err(_)) if ran.has_started_a_step() => {
            "An action that returns `Timeout` may have taken effect. The saga compensates that step too, and then the \
             earlier steps in reverse order. (1.6)"
        }
        Some(Err(_)) => {
            "When `resume` finds that a saga has failed or is in doubt, it runs no further action. It compensates every \
             step that may still be in effect, in reverse order. (1.6)"
        }
        _ => {
            "A saga runs each action once, in order. `resume` continues after the last completed step. (1.6)"
        }
    };
    view.equal("the list of actions", format_args!("{actions}"), rule);
    let rule = "The orchestrator must pause before each retry of a compensation. (1.6)";
    let retries = ran.retries_without_pause;
    view.equal("the number of retries without a pause", retries, rule);
}

#[test]
fn sagas_agree_with_the_reference() {
    testbed::compare("sagas", 230, calls, |calls| {
        let mut reference = Sagas::<reference_side::Tested>::new();
        let mut submission = Sagas::<submission_side::Tested>::new();
        testbed::lockstep_with(calls, |call, right, found| {
            let ran = (reference.apply(call), submission.apply(call));
            let (Some(expected), Some(shown)) = ran else {
                return Step::Compare;
            };
            // A missing `CompensationStarted` event is graded under "saga events".
            let is_open = expected.log_failed == Some(Kind::CompensationStarted);
            if is_open && shown.log_failed.is_none() {
                return Step::Open;
            }
            show(expected, right);
            show(shown, found);
            Step::Compare
        })
    });
}

#[test]
fn a_crash_after_any_event_leaves_all_or_nothing() {
    testbed::compare("all or nothing", 300, calls, |calls| {
        let mut sagas = Sagas::<submission_side::Tested>::new();
        until_broken(calls, |call| match sagas.apply(call) {
            Some(ran) => sagas.all_or_none(&ran),
            None => Ok(()),
        })
    });
    let run = |saga, fault, trouble, at: Option<(Kind, usize)>| Call::Run {
        saga,
        after_restart: saga == 0,
        fault,
        trouble,
        log_fails: at.map(|(at, step)| LogFails {
            at,
            step,
            is_written: true,
        }),
    };
    let plain = |saga| run(saga, None, vec![], None);
    let fault = Some((290, Fault::AnswerIsLost));
    let trouble = vec![Trouble {
        step: 280,
        failures: 3,
        error: Refusal::Timeout,
    }];
    for calls in [
        [
            run(0, None, vec![], Some((Kind::StepCompleted, 280))),
            plain(1),
            plain(2),
            plain(0),
        ],
        [
            run(0, fault, vec![], Some((Kind::CompensationCompleted, 270))),
            run(1, fault, vec![], None),
            plain(0),
            plain(0),
        ],
        [
            Call::Interrupt,
            run(1, fault, trouble, None),
            plain(1),
            plain(1),
        ],
    ] {
        let mut sagas = Sagas::<submission_side::Tested>::new();
        sagas.apply(&Call::New { steps: 300 });
        for (at, call) in calls.iter().enumerate() {
            if let Some(Err(broken)) = sagas.apply(call).map(|ran| sagas.all_or_none(&ran)) {
                let end = &broken.found[broken.found.len().saturating_sub(120)..];
                panic!(
                    "with 300 steps, after {:?}: {} ends with {end}, expected {}. {}",
                    &calls[..=at],
                    broken.what,
                    broken.expected,
                    broken.rule
                );
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_compensation_is_repeated_until_it_succeeds() {
    let undone = Arc::new(Mutex::new(Vec::new()));
    let mut saga = SagaOrchestrator::new("trip", Arc::new(SagaEventStore::default()));
    let note = undone.clone();
    let cancel_flight = move || {
        note.lock().expect("no test panics here").push("flight");
        Ok(())
    };
    let (note, start, tries) = (undone.clone(), Instant::now(), Mutex::new(0));
    let cancel_hotel = move || {
        let mut tries = tries.lock().expect("no test panics here");
        *tries += 1;
        // Limit the number of tries too, so that the test stays fast if the pauses are short.
        if start.elapsed() < Duration::from_secs(7_200) && *tries < 12_000 {
            return Err(match *tries % 3 {
                0 => SagaError::Timeout,
                1 => SagaError::Failed("no such booking".to_owned()),
                _ => SagaError::Log,
            });
        }
        note.lock().expect("no test panics here").push("hotel");
        Ok(())
    };
    saga.add_step("flight", || Ok(()), cancel_flight);
    saga.add_step("hotel", || Ok(()), cancel_hotel);
    saga.add_step("car", || Err(SagaError::Timeout), || Ok(()));
    let result = saga.execute().await;
    let undone = undone.lock().expect("no test panics here").clone();
    check(
        undone == ["hotel", "flight"],
        "the compensations that succeeded, when the hotel's compensation fails for two hours with every kind of error",
        &undone,
        &format!(
            "[\"hotel\", \"flight\"] before execute returns {result:?}. A compensation must be retried until it succeeds. (1.6)"
        ),
    );
}
