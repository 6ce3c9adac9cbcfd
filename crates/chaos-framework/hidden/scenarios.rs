//! Criterion "scenarios": steps in their order and in their time.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::played::{self, Topic};
use super::{Lab, check, check_notes, fault, lasting, ms, on, quiet_network, scenario, simulated};
use crate::{ChaosConfig, ChaosStep, FaultType, SimulationMode};

#[tokio::test(start_paused = true)]
async fn a_simulated_runner_freezes_its_clock() {
    let lab = Lab::with(simulated(42), quiet_network(), 1.0, &["a"]).await;
    let before = lab.clock.now().await;
    tokio::time::sleep(ms(5_000)).await;
    lab.clock.advance(ms(7)).await;
    let moved = lab.clock.now().await.saturating_sub(before);
    check(
        moved == ms(7),
        "the time that passes on a simulated runner's clock during 5 s and one advance(7 ms)",
        &moved,
        "7 ms, because in simulated mode `ChaosRunner::new` freezes the clock, so only `advance` moves it (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn simulated_waits_take_no_real_time() {
    let lab = Lab::with_actions().await;
    let start = Instant::now();
    let day = scenario().action("one").wait(ms(86_400_000)).action("two");
    let duration = lab.run(day).await.duration;
    let real = start.elapsed();
    check_notes(
        "actions before and after a wait of a day",
        &lab.notes(),
        &["0 ms: one", "86400000 ms: two"],
        "A `Wait` step must move the simulated time by exactly its duration. (1.8)",
    );
    check(
        real < ms(1_000) && duration == ms(86_400_000),
        "tokio's time and report.duration",
        &(real, duration),
        "almost no real time, and a duration of one day (1.8)",
    );
    lab.clock.advance(ms(1)).await;
    let branches = (0..300).map(|number| {
        vec![ChaosStep::Wait(
            ms(1 << 33) + Duration::from_nanos(number % 2),
        )]
    });
    let duration = lab
        .run(scenario().parallel(branches.collect()))
        .await
        .duration;
    testbed::check_eq(
        "report.duration of 300 branches that wait for 2^33 ms and 0 or 1 ns, after an `advance`",
        duration,
        ms(1 << 33) + Duration::from_nanos(1),
        "The branches of a `Parallel` step run concurrently, and the step ends at the exact time at which the \
         last one ends. (1.8)",
    );
}

#[tokio::test]
async fn the_time_moves_while_an_action_waits_for_it() {
    let lab = Lab::new(&["a", "b"]).await;
    lab.probe_way("send", "a", "b").await;
    let clock = Arc::clone(&lab.clock);
    lab.probe("give up", move || {
        let clock = Arc::clone(&clock);
        Box::pin(async move {
            tokio::select! {
                () = clock.sleep(ms(10_000)) => "slept".to_string(),
                () = clock.sleep(ms(10)) => "gave up".to_string(),
            }
        })
    })
    .await;
    lab.probe("take turns", || {
        Box::pin(async {
            for _ in 0..200 {
                tokio::task::yield_now().await;
            }
            "had 200 turns".to_string()
        })
    })
    .await;
    let run = scenario()
        .action("send")
        .action("give up")
        .action("take turns")
        .action("send");
    let report = lab.run(run.wait(ms(5))).await;
    check_notes(
        "a message of 1 ms, a sleep of 10 s that is dropped after 10 ms, 200 calls of yield_now, another message",
        &lab.notes(),
        &[
            "1 ms: ok",
            "11 ms: gave up",
            "11 ms: had 200 turns",
            "12 ms: ok",
        ],
        "When every task is waiting, the time must jump to the next deadline of any sleep. A sleep that was \
         dropped has no deadline. (1.5, 1.8)",
    );
    let duration = report.duration;
    check(
        duration == ms(17),
        "report.duration of these actions and a wait of 5 ms",
        &duration,
        "17 ms",
    );
}

#[tokio::test(start_paused = true)]
async fn real_time_waits_last() {
    let config = ChaosConfig {
        mode: SimulationMode::RealTime,
        ..simulated(1)
    };
    let lab = Lab::with(config, quiet_network(), 2.0, &["a"]).await;
    let node = lab.node("a").await;
    let state = move || {
        let state = node.state();
        Box::pin(async move { format!("{state:?}") }) as super::Boxed
    };
    lab.probe("look", state).await;
    let crash = lasting(fault("crash", FaultType::ProcessCrash, on("a")), 1_200);
    let start = Instant::now();
    let run = scenario()
        .inject(crash)
        .wait(ms(1_000))
        .action("look")
        .wait(ms(2_000));
    let report = lab.run(run.action("look")).await;
    let real = start.elapsed().as_millis();
    let states = lab.probe_results();
    check(
        states == ["Crashed", "Running"],
        "the state of node a, 1 s and 3 s after the beginning of a crash of 1.2 s",
        &states,
        "Crashed and then Running, because a fault ends with its duration in RealTime mode too (1.9)",
    );
    let came = (real, report.duration.as_millis());
    check(
        (1_500..1_600).contains(&came.0) && (3_000..3_200).contains(&came.1),
        "the milliseconds of tokio's time, and report.duration in ms, for 3 s of waits at scale 2",
        &came,
        "about 1500 and 3000",
    );
}

#[test]
fn steps_agree_with_the_reference() {
    played::agrees("scenarios", 30, Topic::Steps);
}
