//! Repeats a scenario with different seeds, on paused time.

use std::time::Duration;

use test_kit::Run;

const MAX_PAUSED_TIME: Duration = Duration::from_secs(120);

/// Plays `scenario` once for each seed below `count`.
pub(super) fn for_seeds(count: u64, scenario: impl AsyncFn(&Run)) {
    test_kit::for_seeds(count, |run| play(run, &scenario));
}

#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn play(run: &Run, scenario: impl AsyncFn(&Run)) {
    let outcome = tokio::time::timeout(MAX_PAUSED_TIME, scenario(run)).await;
    assert!(
        outcome.is_ok(),
        "every call should return, even if other nodes never answer (1.9){run}"
    );
}

/// Lets time pass, as a step of the run.
pub(super) async fn wait(run: &Run, millis: u64) {
    run.step(format!("{millis} ms pass"));
    tokio::time::sleep(Duration::from_millis(millis)).await;
}
