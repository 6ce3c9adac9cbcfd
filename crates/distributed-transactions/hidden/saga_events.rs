//! Criterion "saga events": which events a saga logs, and what `rebuild_state` makes of them.

use std::sync::Arc;

use testbed::{MANY, Step, check_eq, check_items, race};

use super::journeys::{Event, Kind, SAGAS, Sagas, calls, text};
use super::reference;
use super::sagas::{reference_side, submission_side};
use crate::{EventLog, SagaEvent, SagaEventStore, rebuild_state};

#[test]
fn the_log_says_what_begins_and_what_has_ended() {
    testbed::compare("saga events", 150, calls, |calls| {
        let mut reference = Sagas::<reference_side::Tested>::new();
        let mut submission = Sagas::<submission_side::Tested>::new();
        testbed::lockstep_with(calls, |call, right, found| {
            let ran = (reference.apply(call), submission.apply(call));
            let (Some(expected), Some(shown)) = ran else {
                return Step::Compare;
            };
            // Wrong actions are graded under "sagas". Here they count only if the saga did nothing
            // at all.
            if expected.actions() != shown.actions() && !shown.diary.is_empty() {
                return Step::Open;
            }
            let name = "the log, with [actions] between the events,";
            let rule = match expected.result {
                Some(Err(reference::SagaError::Timeout)) if expected.has_started_a_step() => {
                    "A saga logs the start of each action or compensation before it runs, and the outcome right \
                     afterwards. An action that returns `Timeout` has no outcome to log. (1.7)"
                }
                _ => {
                    "A saga logs the start of each action or compensation before it runs, and the outcome right \
                     afterwards. (1.7)"
                }
            };
            right.equal(name, format_args!("{}", text(&expected.diary)), rule);
            found.equal(name, format_args!("{}", text(&shown.diary)), rule);
            Step::Compare
        })
    });
}

/// Whether `is_in_doubt` is unspecified, because compensation began while the last step was in
/// doubt.
fn is_doubt_open(events: &[Event], saga: &str) -> bool {
    let mut kinds = events.iter().filter(|event| event.saga == saga);
    let last = kinds.rfind(|event| {
        matches!(
            event.kind,
            Kind::StepStarted | Kind::StepCompleted | Kind::StepFailed
        )
    });
    let is_compensated = events
        .iter()
        .any(|event| event.saga == saga && event.kind == Kind::CompensationStarted);
    last.is_some_and(|event| event.kind == Kind::StepStarted) && is_compensated
}

#[test]
fn each_saga_has_a_state_of_its_own() {
    testbed::compare("saga states", 60, calls, |calls| {
        let mut sagas = Sagas::<reference_side::Tested>::new();
        let store = SagaEventStore::default();
        let (mut known, mut told) = (Vec::new(), Vec::new());
        testbed::lockstep_with(calls, |call, right, found| {
            sagas.apply(call);
            let events = sagas.events();
            // A crash may cut the log after any event.
            for end in known.len() + 1..=events.len() {
                let last = &events[end - 1];
                known.push(reference_side::event(last.clone()));
                told.push(submission_side::event(last.clone()));
                let stored = store.append(submission_side::event(last.clone()));
                stored.expect("the store is in memory");
                let recent: Vec<String> = events[end.saturating_sub(8)..end]
                    .iter()
                    .map(|event| format!("{event} of {:?}", event.saga))
                    .collect();
                let recent = recent.join(", ");
                for saga in SAGAS.into_iter().chain(["other"]) {
                    let name = format!("rebuild_state() of {saga:?} (the log ends with {recent})");
                    let expected = reference::rebuild_state(&known, saga);
                    let shown = rebuild_state(&told, saga);
                    let part = |part: &str| format!("{part} in {name}");
                    // A step that is compensated may stay in `done`.
                    let is_undone = |step: &String| {
                        let mut events = events[..end].iter();
                        events.any(|it| {
                            it.kind == Kind::CompensationCompleted
                                && it.saga == saga
                                && it.step == *step
                        })
                    };
                    for (view, done) in [(&mut *right, &expected.done), (&mut *found, &shown.done)]
                    {
                        let done = done
                            .iter()
                            .filter(|step| !(expected.is_failed && is_undone(step)));
                        view.equal(
                            part("done, without compensated steps,"),
                            Vec::from_iter(done),
                            "`done` lists the steps of the given saga that have started and not failed, in the order \
                             in which they started. (1.2, 1.6)",
                        );
                    }
                    let rule = "`is_failed` becomes true at the given saga's first `StepFailed` or \
                                `CompensationStarted`, and then stays true. (1.2, 1.6)";
                    right.equal(part("is_failed"), expected.is_failed, rule);
                    found.equal(part("is_failed"), shown.is_failed, rule);
                    if !is_doubt_open(&events[..end], saga) {
                        let rule = "`is_in_doubt` is true when the given saga's last step has started, but has \
                                    neither completed nor failed. (1.2, 1.6)";
                        right.equal(part("is_in_doubt"), expected.is_in_doubt, rule);
                        found.equal(part("is_in_doubt"), shown.is_in_doubt, rule);
                    }
                }
            }
            let shown = store.events().into_iter().map(submission_side::neutral);
            let rule = "The store must keep every event of every saga, in the order in which they were appended. (1.2)";
            right.equal("SagaEventStore::events()", &events, rule);
            found.equal("SagaEventStore::events()", shown.collect::<Vec<_>>(), rule);
            Step::Compare
        })
    });
}

#[test]
fn the_store_keeps_every_event() {
    let rule = "The store must keep every event of every saga, in the order in which they were appended. (1.2)";
    let started = |saga: usize| SagaEvent::StepStarted {
        saga_id: saga.to_string(),
        step: String::new(),
    };
    let store = SagaEventStore::default();
    let mut expected = Vec::from_iter((0..MANY).map(started));
    // A `resume` may log this event again.
    expected.resize(
        MANY + 2,
        SagaEvent::CompensationStarted {
            saga_id: "1".to_owned(),
            step: String::new(),
        },
    );
    expected
        .iter()
        .for_each(|event| drop(store.append(event.clone())));
    check_items("SagaEventStore::events()", &store.events(), &expected, rule);
    for saga in [0, MANY - 1] {
        let done = rebuild_state(&expected, &saga.to_string()).done;
        check_eq(
            &format!("`done` of saga {saga} of {MANY}, which has started a step"),
            done,
            vec![String::new()],
            "A step that has started may have taken effect, so `rebuild_state` must list it in `done`. (1.6)",
        );
    }
    let store = Arc::new(SagaEventStore::default());
    let shared = store.clone();
    let rounds = race("append", 200, rule, move |thread, round| {
        drop(shared.append(started(2 * round + thread)))
    });
    check_eq(
        "the number of events that two threads have appended",
        store.events().len(),
        rounds[0] + rounds[1],
        rule,
    );
}
