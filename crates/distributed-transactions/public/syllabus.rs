//! The scenarios of the syllabus that concern the prototype.

use std::sync::{Arc, Mutex};

use super::decisions::{Company, Disk, coordinator};
use crate::ParticipantVote::{VoteAbort, VoteCommit};
use crate::{
    EventLog, ParticipantVote, SagaEvent, SagaEventStore, SagaOrchestrator, ThreePCState,
    ThreePhaseParticipant, TwoPCError,
};

async fn execute_with(votes: [ParticipantVote; 2]) -> Result<(), TwoPCError> {
    let companies = votes.map(|vote| Company::new(Some(vote)));
    coordinator(&companies, Disk::default())
        .execute("journey")
        .await
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_coordinator_commits_if_all_say_yes() {
    assert_eq!(
        execute_with([VoteCommit, VoteCommit]).await,
        Ok(()),
        "the transaction should commit: both participants have voted yes"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_coordinator_aborts_if_one_says_no() {
    assert_eq!(
        execute_with([VoteCommit, VoteAbort]).await,
        Err(TwoPCError::Aborted),
        "the transaction should abort: the second participant has voted no"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_participant_commits_in_three_phases() {
    let mut participant = ThreePhaseParticipant::restore(ThreePCState::Working);
    participant.can_commit(true);
    let first = participant.state();
    participant.pre_commit();
    let second = participant.state();
    participant.do_commit();
    assert_eq!(
        [first, second, participant.state()],
        [
            ThreePCState::Ready,
            ThreePCState::PreCommitted,
            ThreePCState::Committed
        ],
        "`can_commit`, `pre_commit` and `do_commit` should each lead to the next state"
    );
}

/// Section 1.6, hint 3.
#[test_kit::test]
async fn sagas_that_succeed_compensate_nothing() {
    let calls = Arc::new(Mutex::new(Vec::new()));
    let record = |name: &'static str| {
        let calls = Arc::clone(&calls);
        move || {
            calls.lock().expect("no test panics here").push(name);
            Ok(())
        }
    };
    let mut saga = SagaOrchestrator::new("saga-1", Arc::new(SagaEventStore::default()));
    saga.add_step("step1", record("action1"), record("compensation1"));
    assert_eq!(
        saga.execute().await,
        Ok(()),
        "the saga should succeed, because its only step succeeds"
    );
    assert_eq!(
        *calls.lock().expect("no test panics here"),
        ["action1"],
        "the action should run once, and its compensation should not run"
    );
}

/// Section 1.6, hint 6.
#[test_kit::test]
fn the_event_store_of_sagas_keeps_an_event() {
    let store = SagaEventStore::default();
    let started = SagaEvent::StepStarted {
        saga_id: "saga-1".into(),
        step: "step1".into(),
    };
    let appended = store.append(started.clone());
    appended.expect("a store in memory should accept an event");
    assert_eq!(
        store.events(),
        [started],
        "the store should have exactly the event that was appended"
    );
}
