//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use distributed_transactions::{
    EventLog, SagaError, SagaEvent, SagaEventStore, SagaOrchestrator, ThreePCState,
    ThreePhaseParticipant,
};
use tokio::time::Instant;

/// A log that refuses one append, and accepts all others.
struct FlakyLog {
    store: SagaEventStore,
    appends: AtomicUsize,
    refused_append: usize,
}

impl FlakyLog {
    fn refusing(refused_append: usize) -> Arc<Self> {
        Arc::new(Self {
            store: SagaEventStore::default(),
            appends: AtomicUsize::new(0),
            refused_append,
        })
    }
}

impl EventLog for FlakyLog {
    fn append(&self, event: SagaEvent) -> Result<(), SagaError> {
        if self.appends.fetch_add(1, Ordering::Relaxed) == self.refused_append {
            return Err(SagaError::Log);
        }
        self.store.append(event)
    }

    fn events(&self) -> Vec<SagaEvent> {
        self.store.events()
    }
}

fn succeed() -> Result<(), SagaError> {
    Ok(())
}

fn fail() -> Result<(), SagaError> {
    Err(SagaError::Failed("sold out".to_owned()))
}

#[test]
fn a_commit_needs_a_pre_commit_which_may_be_repeated() {
    let mut participant = ThreePhaseParticipant::restore(ThreePCState::Ready);
    participant.do_commit();
    assert_eq!(participant.state(), ThreePCState::Ready);
    assert!(participant.pre_commit());
    assert!(participant.pre_commit());
    participant.do_commit();
    assert_eq!(participant.state(), ThreePCState::Committed);
}

#[tokio::test(start_paused = true)]
async fn a_saga_stops_as_soon_as_its_log_fails() {
    // The two steps and the one compensation each log their start and their end.
    for refused in 0..6 {
        let log = FlakyLog::refusing(refused);
        let mut saga = SagaOrchestrator::new("trip", log.clone());
        saga.add_step("flight", succeed, succeed);
        saga.add_step("hotel", fail, succeed);
        assert_eq!(saga.execute().await, Err(SagaError::Log), "at {refused}");
        assert_eq!(log.events().len(), refused);
    }
}

#[tokio::test(start_paused = true)]
async fn a_saga_that_stopped_between_two_steps_resumes_with_the_second() {
    let mut saga = SagaOrchestrator::new("trip", FlakyLog::refusing(2));
    saga.add_step("flight", succeed, succeed);
    saga.add_step("hotel", succeed, succeed);
    assert_eq!(saga.execute().await, Err(SagaError::Log));
    assert_eq!(saga.resume().await, Ok(()));
}

#[tokio::test(start_paused = true)]
async fn a_failed_compensation_is_retried_after_a_pause() {
    let is_retry = AtomicBool::new(false);
    let mut saga = SagaOrchestrator::new("trip", Arc::new(SagaEventStore::default()));
    saga.add_step("flight", succeed, move || {
        if is_retry.swap(true, Ordering::Relaxed) {
            succeed()
        } else {
            fail()
        }
    });
    saga.add_step("hotel", fail, succeed);
    let start = Instant::now();
    assert_eq!(saga.execute().await, fail());
    assert!(!start.elapsed().is_zero(), "expected a pause");
}
