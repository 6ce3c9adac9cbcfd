//! A saga without failures.

use std::sync::{Arc, Mutex};

use crate::{EventLog, SagaEventStore, SagaOrchestrator};

/// Section 1.6, hint 2.
#[test_kit::test]
async fn the_steps_run_in_their_order() {
    let log = Arc::new(SagaEventStore::default());
    let mut saga = SagaOrchestrator::new("saga-1", log.clone());
    let executed = Arc::new(Mutex::new(Vec::new()));
    for name in ["flight", "hotel"] {
        let executed = executed.clone();
        let action = move || {
            executed.lock().expect("no test panics here").push(name);
            Ok(())
        };
        saga.add_step(name, action, || Ok(()));
    }

    assert_eq!(
        saga.execute().await,
        Ok(()),
        "the saga should succeed, because all of its steps succeed"
    );
    assert_eq!(
        *executed.lock().expect("no test panics here"),
        ["flight", "hotel"],
        "each action should run once, in the order in which the steps were added"
    );
    assert_eq!(
        log.events().len(),
        4,
        "the log should have `StepStarted` and `StepCompleted` for each of the two steps"
    );
}
