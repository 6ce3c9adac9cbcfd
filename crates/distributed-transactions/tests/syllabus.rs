//! Tests the parts of the syllabus's API that are not graded. Its other tests are in `public/`.

use std::sync::Arc;
use std::time::Duration;

use distributed_transactions::{
    EventLog, Participant, ParticipantVote, Reply, SagaEvent, SagaEventStore, SagaOrchestrator,
    SagaType, ThreePCError, ThreePCPhase, ThreePCState, ThreePhaseCoordinator,
    ThreePhaseParticipant, TransactionLog, TwoPCError, TwoPCPhase, TwoPhaseCoordinator,
};

/// Three participants that have not been asked yet.
fn coordinator() -> ThreePhaseCoordinator {
    let participant = ThreePhaseParticipant::restore(ThreePCState::Working);
    ThreePhaseCoordinator::new(vec![participant; 3])
}

fn states(coordinator: &ThreePhaseCoordinator) -> Vec<ThreePCState> {
    let participants = coordinator.participants().iter();
    participants.map(ThreePhaseParticipant::state).collect()
}

#[tokio::test]
async fn three_phases_commit_what_all_participants_can_commit() {
    let mut coordinator = coordinator();
    assert_eq!(coordinator.execute(|_| true).await, Ok(()));
    assert_eq!(coordinator.phase(), ThreePCPhase::DoCommit);
    assert_eq!(states(&coordinator), [ThreePCState::Committed; 3]);
}

#[tokio::test]
async fn three_phases_abort_what_one_participant_cannot_commit() {
    let mut coordinator = coordinator();
    let result = coordinator.execute(|participant| participant != 1).await;
    assert_eq!(result, Err(ThreePCError::Aborted));
    assert_eq!(coordinator.phase(), ThreePCPhase::Abort);
    assert_eq!(states(&coordinator), [ThreePCState::Aborted; 3]);
}

#[test]
fn test_3pc_problems() {
    let problems = ThreePhaseCoordinator::known_limitations();
    assert!(problems.iter().any(|problem| problem.contains("partition")));
}

#[test]
fn test_saga_types() {
    assert_ne!(SagaType::Choreography, SagaType::Orchestration);
}

#[tokio::test]
async fn an_event_store_rebuilds_the_state_of_a_saga() {
    let store = Arc::new(SagaEventStore::default());
    let mut saga = SagaOrchestrator::new("journey", store.clone());
    saga.add_step("flight", || Ok(()), || Ok(()));
    saga.execute().await.unwrap();
    let hotel = SagaEvent::StepStarted {
        saga_id: "journey".to_owned(),
        step: "hotel".to_owned(),
    };
    store.append(hotel).unwrap();
    let state = store.rebuild_state("journey");
    assert_eq!(state.done, ["flight", "hotel"]);
    assert!(state.is_in_doubt, "the hotel has not answered");
}

/// A participant whose vote is always `Timeout`.
struct TimedOut;

impl Participant for TimedOut {
    fn prepare(&self, _: &str) -> Reply<ParticipantVote> {
        Box::pin(async { Some(ParticipantVote::Timeout) })
    }

    fn commit(&self, _: &str) -> Reply<()> {
        Box::pin(async { Some(()) })
    }

    fn abort(&self, _: &str) -> Reply<()> {
        Box::pin(async { Some(()) })
    }
}

/// A log that accepts every record, and keeps none.
struct NullLog;

impl TransactionLog for NullLog {
    fn log_phase(&self, _: &str, _: TwoPCPhase) -> bool {
        true
    }

    fn records(&self) -> Vec<(String, TwoPCPhase)> {
        Vec::new()
    }
}

#[tokio::test]
async fn a_timeout_counts_as_a_no() {
    let second = Duration::from_secs(1);
    let mut coordinator =
        TwoPhaseCoordinator::new(vec![Arc::new(TimedOut)], second, Arc::new(NullLog));
    assert_eq!(coordinator.execute("t").await, Err(TwoPCError::Aborted));
}
