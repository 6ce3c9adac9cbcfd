//! Simulated time skips no instant at which something happens.

use std::sync::Arc;

use tokio::sync::RwLock;

use super::rig::{Rig, SECOND, in_time};
use super::syllabus::sum_is_100;
use crate::{ClockSimulator, ScenarioBuilder};

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn heartbeats_keep_their_pace_during_an_advance() {
    let clock = Arc::new(ClockSimulator::new(0.0));
    let own_clock = Arc::clone(&clock);
    let heartbeats = tokio::spawn(async move {
        let mut seconds = [0; 3];
        for second in &mut seconds {
            own_clock.sleep(3 * SECOND).await;
            *second = (own_clock.now().await - ClockSimulator::START).as_secs();
        }
        seconds
    });
    // Lets the task begin its first sleep.
    tokio::time::sleep(SECOND).await;
    in_time(clock.advance(10 * SECOND)).await;
    let seconds = in_time(heartbeats)
        .await
        .expect("the task should not panic");
    assert_eq!(
        seconds,
        [3, 6, 9],
        "`advance` by 10 s should stop at the deadline of each sleep of 3 s"
    );
}

/// Section 1.10.
#[test_kit::test(start_paused = true)]
async fn money_that_is_missing_for_a_second_is_noticed() {
    let rig = Rig::new().await;
    let sum = Arc::new(RwLock::new(100));
    let invariant = sum_is_100(Arc::clone(&sum));
    rig.runner
        .register_invariant("consistency", invariant)
        .await;
    let clock = Arc::clone(&rig.clock);
    tokio::spawn(async move {
        clock.sleep(3 * SECOND).await;
        *sum.write().await -= 30;
        clock.sleep(SECOND).await;
        *sum.write().await += 30;
    });
    let report = rig
        .run(ScenarioBuilder::new("transfer").wait(10 * SECOND))
        .await;
    assert_eq!(
        (report.success, report.invariant_violations.len()),
        (false, 1),
        "expected no success and one violation: the sum is 70 from second 3 to second 4 of the wait"
    );
}
