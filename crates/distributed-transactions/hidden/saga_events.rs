//! Criterion "saga events": which events a saga logs, and what `rebuild_state` makes of them.

use std::sync::Arc;

use testbed::{MANY, Step, View, check_eq, check_items, race};

use super::orchestrators::{Sagas, join_lines};
use super::reference;
use super::saga_calls::{Calls, Kind, SAGAS, calls, executions};
use super::sagas::{reference_side, submission_side};
use super::services::Event;
use crate::{EventLog, SagaEvent, SagaEventStore, rebuild_state};

const LOG_START_AND_OUTCOME: &str = "A saga logs the start of each action or compensation before \
    it runs, and the outcome right afterwards. (1.7)";
const TIMEOUT_HAS_NO_OUTCOME: &str = "A saga logs the start of each action or compensation before \
    it runs, and the outcome right afterwards. An action that returns `Timeout` has no outcome to \
    log. (1.7)";
const KEEP_EVERY_EVENT: &str = "The store must keep every event of every saga, in the order in \
    which they were appended. (1.2)";
const DONE: &str = "`done` lists the steps of the given saga that have started and not failed, in \
    the order in which they started. (1.2, 1.6)";
const IS_FAILED: &str = "`is_failed` becomes true at the given saga's first `StepFailed` or \
    `CompensationStarted`, and then stays true. (1.2, 1.6)";
const IS_IN_DOUBT: &str = "`is_in_doubt` is true when the given saga's last step has started, but \
    has neither completed nor failed. (1.2, 1.6)";

/// How many events from the end of the log a failure message shows.
const MAX_SHOWN_EVENTS: usize = 8;

#[test]
fn execute_logs_what_begins_and_what_has_ended() {
    compare_logs(executions);
}

#[test]
fn the_log_says_what_begins_and_what_has_ended() {
    compare_logs(calls);
}

fn compare_logs(calls: Calls) {
    testbed::compare("saga events", 150, calls, |calls| {
        let mut reference = Sagas::<reference_side::Tested>::new();
        let mut submission = Sagas::<submission_side::Tested>::new();
        testbed::lockstep_with(calls, |call, expected_view, actual_view| {
            let expected = reference.apply(call);
            let actual = submission.apply(call);
            let (Some(expected), Some(actual)) = (expected, actual) else {
                return Step::Compare;
            };

            // Wrong actions are graded under "sagas". Here they count only if the saga did nothing
            // at all.
            if expected.actions() != actual.actions() && !actual.diary.is_empty() {
                return Step::Open;
            }

            let has_timed_out = expected.result == Some(Err(reference::SagaError::Timeout));
            let rule = if has_timed_out && expected.has_started_a_step() {
                TIMEOUT_HAS_NO_OUTCOME
            } else {
                LOG_START_AND_OUTCOME
            };
            let name = "the log, with [actions] between the events,";
            expected_view.text(name, join_lines(&expected.diary), rule);
            actual_view.text(name, join_lines(&actual.diary), rule);
            Step::Compare
        })
    });
}

#[test]
fn each_saga_has_a_state_of_its_own() {
    testbed::compare("saga states", 60, calls, |calls| {
        // The reference writes the log, so a bug in the submission's orchestrator does not count.
        let mut sagas = Sagas::<reference_side::Tested>::new();
        let store = SagaEventStore::default();
        let mut log = Log::default();
        testbed::lockstep_with(calls, |call, expected_view, actual_view| {
            sagas.apply(call);
            let events = sagas.events();

            // A crash may cut the log after any event, so compare the states after each new one.
            for event in &events[log.events.len()..] {
                log.push(event);
                let appended = store.append(submission_side::event(event.clone()));
                appended.expect("the store is in memory");
                log.compare_states(expected_view, actual_view);
            }

            let stored: Vec<_> = store
                .events()
                .into_iter()
                .map(submission_side::neutral)
                .collect();
            expected_view.equal("SagaEventStore::events()", events, KEEP_EVERY_EVENT);
            actual_view.equal("SagaEventStore::events()", stored, KEEP_EVERY_EVENT);
            Step::Compare
        })
    });
    rebuild_state_reads_both_ends_of_a_long_log();
}

/// A log of events, with a copy in the types of each side.
#[derive(Default)]
struct Log {
    events: Vec<Event>,
    for_reference: Vec<reference::SagaEvent>,
    for_submission: Vec<SagaEvent>,
}

impl Log {
    fn push(&mut self, event: &Event) {
        self.events.push(event.clone());
        self.for_reference
            .push(reference_side::event(event.clone()));
        self.for_submission
            .push(submission_side::event(event.clone()));
    }

    /// Compares the result of `rebuild_state` for each saga, and for one that has no events.
    fn compare_states(&self, expected_view: &mut View, actual_view: &mut View) {
        let end = self.describe_end();
        for saga in SAGAS.into_iter().chain(["other"]) {
            let mut expected = reference::rebuild_state(&self.for_reference, saga);
            let mut actual = rebuild_state(&self.for_submission, saga);
            let call = format!("rebuild_state() of {saga:?} (the log ends with {end})");

            // A compensated step may or may not stay in `done`.
            if expected.is_failed {
                expected.done.retain(|step| !self.is_undone(saga, step));
                actual.done.retain(|step| !self.is_undone(saga, step));
            }
            let name = format!("done, without compensated steps, in {call}");
            expected_view.equal(&name, &expected.done, DONE);
            actual_view.equal(&name, &actual.done, DONE);

            let name = format!("is_failed in {call}");
            expected_view.equal(&name, expected.is_failed, IS_FAILED);
            actual_view.equal(&name, actual.is_failed, IS_FAILED);

            if !self.is_doubt_unspecified(saga) {
                let name = format!("is_in_doubt in {call}");
                expected_view.equal(&name, expected.is_in_doubt, IS_IN_DOUBT);
                actual_view.equal(&name, actual.is_in_doubt, IS_IN_DOUBT);
            }
        }
    }

    fn describe_end(&self) -> String {
        let first = self.events.len().saturating_sub(MAX_SHOWN_EVENTS);
        let events: Vec<String> = self.events[first..]
            .iter()
            .map(|event| format!("{event} of {:?}", event.saga))
            .collect();
        events.join(", ")
    }

    fn is_undone(&self, saga: &str, step: &str) -> bool {
        self.events.iter().any(|event| {
            event.kind == Kind::CompensationCompleted && event.saga == saga && event.step == step
        })
    }

    /// Whether compensation began while the last step was in doubt. The handout does not say
    /// whether that ends the doubt.
    fn is_doubt_unspecified(&self, saga: &str) -> bool {
        let mut is_in_doubt = false;
        let mut is_compensating = false;
        for event in self.events.iter().filter(|event| event.saga == saga) {
            match event.kind {
                Kind::StepStarted => is_in_doubt = true,
                Kind::StepCompleted | Kind::StepFailed => is_in_doubt = false,
                Kind::CompensationStarted => is_compensating = true,
                Kind::CompensationCompleted => {}
            }
        }
        is_in_doubt && is_compensating
    }
}

#[test]
fn the_store_keeps_every_event() {
    let mut events: Vec<_> = (0..MANY).map(step_started).collect();
    // `resume` may log this event again, and the store must keep both copies.
    let repeated = SagaEvent::CompensationStarted {
        saga_id: "1".to_owned(),
        step: String::new(),
    };
    events.extend([repeated.clone(), repeated]);

    a_long_log_is_stored_whole(&events);
    concurrent_appends_are_all_stored();
}

fn step_started(saga: usize) -> SagaEvent {
    SagaEvent::StepStarted {
        saga_id: saga.to_string(),
        step: String::new(),
    }
}

fn a_long_log_is_stored_whole(events: &[SagaEvent]) {
    let store = SagaEventStore::default();
    for event in events {
        // A failed append is reported below, as a missing event.
        let _ = store.append(event.clone());
    }
    check_items(
        "SagaEventStore::events()",
        &store.events(),
        events,
        KEEP_EVERY_EVENT,
    );
}

fn rebuild_state_reads_both_ends_of_a_long_log() {
    let events: Vec<_> = (0..MANY).map(step_started).collect();
    for saga in [0, MANY - 1] {
        let done = rebuild_state(&events, &saga.to_string()).done;
        check_eq(
            &format!("`done` of saga {saga} of {MANY}, which has started a step"),
            done,
            vec![String::new()],
            "A step that has started may have taken effect, so `rebuild_state` must list it in \
             `done`. (1.6)",
        );
    }
}

fn concurrent_appends_are_all_stored() {
    let store = Arc::new(SagaEventStore::default());
    let shared = store.clone();
    let rounds = race("append", 200, KEEP_EVERY_EVENT, move |thread, round| {
        let _ = shared.append(step_started(2 * round + thread));
    });
    check_eq(
        "the number of events that two threads have appended",
        store.events().len(),
        rounds[0] + rounds[1],
        KEEP_EVERY_EVENT,
    );
}
