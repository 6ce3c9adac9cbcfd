//! Sagas in which a step fails, or the orchestrator crashes.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::time::{Instant, timeout};

use crate::{
    EventLog, SagaError, SagaEvent, SagaEventStore, SagaOrchestrator, SagaState, rebuild_state,
};

const BOOKINGS: [&str; 3] = ["book flight", "book hotel", "book car"];

/// A call of an action or a compensation, such as "book hotel" or "cancel hotel".
#[derive(Clone)]
struct Call {
    name: String,
    /// What a crash during this call would leave behind.
    log: Vec<SagaEvent>,
}

/// The saga "rome", which books a flight, a hotel and a car.
struct Journey {
    saga: SagaOrchestrator,
    log: Arc<SagaEventStore>,
    calls: Arc<Mutex<Vec<Call>>>,
}

impl Journey {
    /// The log begins with `events`. Each call in `failures` fails the first time.
    fn new(events: Vec<SagaEvent>, failures: &[(&str, SagaError)]) -> Self {
        let log = Arc::new(SagaEventStore::default());
        for event in events {
            log.append(event)
                .expect("a store in memory should accept an event");
        }

        let calls = Arc::new(Mutex::new(Vec::new()));
        let service = |name: String| {
            let failure = failures.iter().find(|(call, _)| *call == name);
            let error = Mutex::new(failure.map(|(_, error)| error.clone()));
            let calls = Arc::clone(&calls);
            let log = Arc::clone(&log);
            move || {
                let call = Call {
                    name: name.clone(),
                    log: log.events(),
                };
                calls.lock().expect("no test panics here").push(call);
                let error = error.lock().expect("no test panics here").take();
                error.map_or(Ok(()), Err)
            }
        };

        let mut saga = SagaOrchestrator::new("rome", log.clone());
        for step in ["flight", "hotel", "car"] {
            saga.add_step(
                step,
                service(format!("book {step}")),
                service(format!("cancel {step}")),
            );
        }
        Self { saga, log, calls }
    }

    fn calls(&self) -> Vec<Call> {
        self.calls.lock().expect("no test panics here").clone()
    }

    fn history(&self) -> String {
        let names: Vec<_> = self.calls().into_iter().map(|call| call.name).collect();
        names.join(", ")
    }
}

async fn finish<T>(saga: impl Future<Output = T>) -> T {
    let result = timeout(Duration::from_secs(24 * 60 * 60), saga).await;
    result.expect("the saga should end: no call fails forever")
}

fn refused() -> SagaError {
    SagaError::Failed("refused".to_owned())
}

/// The log at the time of the call `name`, in a saga that gets no car.
async fn log_during(name: &str) -> Vec<SagaEvent> {
    let mut journey = Journey::new(Vec::new(), &[("book car", refused())]);
    let _ = finish(journey.saga.execute()).await;
    let Some(call) = journey.calls().into_iter().find(|call| call.name == name) else {
        panic!(
            "a saga that gets no car should {name}; got: {}",
            journey.history()
        );
    };
    call.log
}

/// Section 1.6, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_journey_is_cancelled_from_its_end() {
    let mut journey = Journey::new(
        Vec::new(),
        &[("book car", refused()), ("cancel hotel", refused())],
    );
    assert_eq!(
        finish(journey.saga.execute()).await,
        Err(refused()),
        "the saga should return the error of its failed step"
    );
    assert_eq!(
        journey.history(),
        "book flight, book hotel, book car, cancel hotel, cancel hotel, cancel flight",
        "there is no car, so the hotel should be cancelled (which takes two tries), and only then \
         the flight"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_silent_hotel_is_cancelled_too() {
    let mut journey = Journey::new(Vec::new(), &[("book hotel", SagaError::Timeout)]);
    assert_eq!(
        finish(journey.saga.execute()).await,
        Err(SagaError::Timeout),
        "the saga should return the timeout of its step"
    );
    assert_eq!(
        journey.history(),
        "book flight, book hotel, cancel hotel, cancel flight",
        "the hotel has timed out and may have booked the room, so it should be cancelled too"
    );
}

/// Section 1.6, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_cancellation_is_never_given_up() {
    const OUTAGE: Duration = Duration::from_secs(2 * 60 * 60);
    /// Ends the outage early, so that the test stays fast if the pauses are short.
    const MAX_TRIES: usize = 12_000;

    let start = Instant::now();
    let tries = AtomicUsize::new(0);
    let cancelled = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&cancelled);
    let cancel = move || {
        let tries = tries.fetch_add(1, Relaxed);
        if start.elapsed() < OUTAGE && tries < MAX_TRIES {
            return Err([refused(), SagaError::Timeout, SagaError::Log][tries % 3].clone());
        }
        count.fetch_add(1, Relaxed);
        Ok(())
    };

    let mut saga = SagaOrchestrator::new("rome", Arc::new(SagaEventStore::default()));
    saga.add_step("hotel", || Err(SagaError::Timeout), cancel);
    let _ = finish(saga.execute()).await;
    assert_eq!(
        cancelled.load(Relaxed),
        1,
        "a compensation should be retried until it succeeds, however long that takes and whatever \
         its error"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test(start_paused = true)]
async fn the_log_shows_a_step_in_doubt() {
    let log = log_during("book hotel").await;
    assert_eq!(
        rebuild_state(&log, "rome"),
        SagaState {
            done: vec!["flight".to_owned(), "hotel".to_owned()],
            is_failed: false,
            is_in_doubt: true
        },
        "while the hotel's action runs, its step should be started and in doubt; the log was \
         {log:?}"
    );
}

/// Section 1.6, hints 2 and 6.
#[test_kit::test(start_paused = true)]
async fn a_crash_leaves_no_half_journey() {
    for call in ["book hotel", "cancel hotel"] {
        let log = log_during(call).await;
        let mut restarted = Journey::new(log.clone(), &[]);
        let result = finish(restarted.saga.resume()).await;
        assert_eq!(
            restarted.history(),
            "cancel hotel, cancel flight",
            "after a crash during \"{call}\", `resume` should cancel what may be booked, the last \
             step first; `execute` had logged {log:?}"
        );
        assert_eq!(
            result,
            Err(SagaError::Timeout),
            "`resume` should return `Timeout` when it has compensated the saga"
        );
    }
}

/// The log of another saga, whose steps have the same names, and which gets no hotel.
fn other_saga() -> Vec<SagaEvent> {
    let id = || "oslo".to_owned();
    let flight = || "flight".to_owned();
    let hotel = || "hotel".to_owned();
    vec![
        SagaEvent::StepStarted {
            saga_id: id(),
            step: flight(),
        },
        SagaEvent::StepCompleted {
            saga_id: id(),
            step: flight(),
        },
        SagaEvent::StepStarted {
            saga_id: id(),
            step: hotel(),
        },
        SagaEvent::StepFailed {
            saga_id: id(),
            step: hotel(),
            error: "full".to_owned(),
        },
        SagaEvent::CompensationStarted {
            saga_id: id(),
            step: flight(),
        },
        SagaEvent::CompensationCompleted {
            saga_id: id(),
            step: flight(),
        },
    ]
}

/// Section 1.6, hints 2 and 6.
#[test_kit::test(start_paused = true)]
async fn a_crash_at_any_moment_leaves_all_or_nothing() {
    for failing_call in ["book flight", "book hotel", "book car", "no call"] {
        for error in [refused(), SagaError::Timeout] {
            crash_after_each_event(failing_call, error).await;
        }
    }
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_saga_that_has_succeeded_is_not_undone() {
    let mut original = Journey::new(Vec::new(), &[]);
    let result = finish(original.saga.execute()).await;
    assert_eq!(
        result,
        Ok(()),
        "the result of a saga in which no call fails"
    );

    let mut restarted = Journey::new(original.log.events(), &[]);
    let result = finish(restarted.saga.resume()).await;
    assert_eq!(
        (result, restarted.history()),
        (Ok(()), String::new()),
        "the result and the calls of `resume`, if the log shows that every step was completed"
    );
}

/// Runs a saga in which `failing_call` returns `error`, and resumes from each prefix of its log.
async fn crash_after_each_event(failing_call: &str, error: SagaError) {
    let mut original = Journey::new(Vec::new(), &[(failing_call, error.clone())]);
    let _ = finish(original.saga.execute()).await;
    let log = original.log.events();

    for written in 0..=log.len() {
        let mut restarted = Journey::new([&log[..written], &other_saga()].concat(), &[]);
        let result = finish(restarted.saga.resume()).await;

        let mut effects = original.calls();
        effects.retain(|call| takes_effect_before_crash(call, written));
        // A refused booking has no effect, whereas one that has timed out may have.
        if error != SagaError::Timeout {
            effects.retain(|call| call.name != failing_call);
        }
        effects.extend(restarted.calls());

        let expected: &[&str] = if result.is_ok() { &BOOKINGS } else { &[] };
        assert_eq!(
            remaining_bookings(effects),
            expected,
            "all steps should be in effect once, or none: {failing_call} returns {error:?}, the \
             saga crashes with the log {:?}, another saga runs, and then `resume` calls [{}] and \
             returns {result:?}",
            &log[..written],
            restarted.history()
        );
    }
}

/// Whether `call` takes effect if the saga crashes with `written` events in its log. This assumes
/// the worst: a booking that the crash interrupts takes effect, but a cancellation does not.
fn takes_effect_before_crash(call: &Call, written: usize) -> bool {
    if call.name.starts_with("cancel") {
        call.log.len() < written
    } else {
        call.log.len() <= written
    }
}

/// Returns the bookings among `calls` that no later call cancels.
fn remaining_bookings(calls: Vec<Call>) -> Vec<String> {
    let mut booked = Vec::new();
    for Call { name, .. } in calls {
        match name.strip_prefix("cancel ") {
            Some(step) => booked.retain(|booking| *booking != format!("book {step}")),
            None => booked.push(name),
        }
    }
    booked
}
