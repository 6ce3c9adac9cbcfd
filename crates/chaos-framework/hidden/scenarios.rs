//! Criterion "scenarios": the order and the timing of steps.

use std::time::Duration;

use testbed::LONG;
use tokio::time::Instant;

use super::failures::unknown_nodes_and_invariants_are_refused;
use super::lab::{HOLDS, Lab, check_notes};
use super::played::{self, Topic};
use super::{
    check, check_eq, describe, fault, lasting, ms, on, quiet_network, real_time, scenario, untraced,
};
use crate::{ChaosStep, FaultType};

#[tokio::test(start_paused = true)]
async fn a_simulated_runner_freezes_its_clock() {
    let lab = Lab::with(untraced(42), quiet_network(), 1.0, &[]).await;
    let before = lab.clock.now().await;
    tokio::time::sleep(ms(5_000)).await;
    lab.clock.advance(ms(7)).await;
    let moved = lab.clock.now().await.saturating_sub(before);
    check(
        moved == ms(7),
        "the time that passes on a simulated runner's clock during 5 s and one advance(7 ms)",
        &moved,
        "7 ms, because in simulated mode `ChaosRunner::new` freezes the clock, so only `advance` \
         moves it (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn simulated_waits_take_no_real_time() {
    const DAY: Duration = Duration::from_secs(86_400);
    let lab = Lab::plain().await;
    let start = Instant::now();
    let day = scenario().action("one").wait(DAY).action("two");
    let duration = lab.run(day).await.duration;
    let real = start.elapsed();
    check_notes(
        "actions before and after a wait of a day",
        &lab.notes(),
        &["0 ms: one", "86400000 ms: two"],
        "A `Wait` step must move the simulated time by exactly its duration. (1.8)",
    );
    check(
        real < ms(1_000) && duration == DAY,
        "tokio's time and report.duration",
        &(real, duration),
        "almost no real time, and a duration of one day (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn parallel_waits_are_exact_to_the_nanosecond() {
    // Neither a `u32` of milliseconds nor an `f64` of seconds can hold these times exactly.
    const MONTHS: Duration = Duration::from_millis(1 << 33);
    let lab = Lab::plain().await;
    lab.run(scenario().wait(ms(1))).await;
    // A finished `advance` must not keep later runs from moving the time.
    lab.clock.advance(ms(1)).await;

    let branches =
        (0..300).map(|number| vec![ChaosStep::Wait(MONTHS + Duration::from_nanos(number % 2))]);
    let duration = lab
        .run(scenario().parallel(branches.collect()))
        .await
        .duration;
    check_eq(
        "report.duration of 300 branches that wait for 2^33 ms and 0 or 1 ns, after an `advance`",
        duration,
        MONTHS + Duration::from_nanos(1),
        "The branches of a `Parallel` step run concurrently, and the step ends at the exact time \
         at which the last one ends. (1.8)",
    );
}

/// Enough turns for any runner to find the run idle.
const MANY_TURNS: u32 = 200;

async fn take_turns(turns: u32) -> String {
    for _ in 0..turns {
        tokio::task::yield_now().await;
    }
    format!("had {turns} turns")
}

#[tokio::test(start_paused = true)]
async fn scenarios_with_faults_and_invariants_follow_the_same_rules() {
    unknown_nodes_and_invariants_are_refused().await;
    a_fault_ends_on_a_fast_clock().await;
    each_check_restarts_the_count_of_idle_turns().await;
    paused_work_does_not_send_the_clock_to_infinity().await;
}

async fn each_check_restarts_the_count_of_idle_turns() {
    let lab = Lab::untraced(&["a"]).await;
    lab.invariant("sum", HOLDS).await;
    lab.probe_with("take turns", 4, take_turns).await;

    let steps = scenario()
        .inject(lasting(fault("full", FaultType::DiskFull, on("a")), 1_000))
        .repeat(20, |round| round.action("take turns"));
    check_eq(
        "report.duration of 20 actions that each yield four times, with an invariant and a fault \
         of 1 s",
        lab.run(steps).await.duration,
        Duration::ZERO,
        "The time moves only after 16 turns in which no step has had an effect and no invariant \
         was checked. (1.8)",
    );
}

async fn paused_work_does_not_send_the_clock_to_infinity() {
    let lab = Lab::untraced(&["a"]).await;
    let node = lab.node("a").await;
    lab.spawn(Box::pin(async move { describe(node.work(ms(10)).await) }));
    lab.probe_with("take turns", MANY_TURNS, take_turns).await;

    let pause = fault("pause", FaultType::ProcessPause, on("a"));
    let report = lab.run(scenario().inject(pause).action("take turns")).await;
    check(
        report.duration < LONG,
        "report.duration of an action that yields 200 times, while 10 ms of work are paused",
        &report.duration,
        "almost no time, because the time jumps only to the deadlines of sleeps (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_time_moves_while_an_action_waits_for_it() {
    let lab = Lab::untraced(&[]).await;
    lab.probe_link("send", "a", "b").await;
    lab.probe_with("give up", lab.clock.clone(), |clock| async move {
        tokio::select! {
            () = clock.sleep(ms(10_000)) => "slept".to_string(),
            () = clock.sleep(ms(10)) => "gave up".to_string(),
        }
    })
    .await;
    lab.probe_with("take turns", MANY_TURNS, take_turns).await;

    let run = scenario()
        .action("send")
        .action("give up")
        .action("take turns")
        .action("send");
    let report = lab.run(run.wait(ms(5))).await;
    check_notes(
        "a message of 1 ms, a sleep of 10 s that is dropped after 10 ms, 200 calls of yield_now, \
         another message",
        &lab.notes(),
        &[
            "1 ms: ok",
            "11 ms: gave up",
            "11 ms: had 200 turns",
            "12 ms: ok",
        ],
        "When every task is waiting, the time must jump to the next deadline of any sleep. A \
         sleep that was dropped has no deadline. (1.5, 1.8)",
    );

    let duration = report.duration;
    check(
        duration == ms(17),
        "report.duration of these actions and a wait of 5 ms",
        &duration,
        "17 ms",
    );
}

async fn a_fault_ends_on_a_fast_clock() {
    let lab = Lab::with(real_time(), quiet_network(), 2.0, &["a"]).await;
    lab.probe_with("look", lab.node("a").await, |node| async move {
        format!("{:?}", node.state())
    })
    .await;

    let crash = lasting(fault("crash", FaultType::ProcessCrash, on("a")), 1_200);
    let run = scenario()
        .inject(crash)
        .wait(ms(1_000))
        .action("look")
        .wait(ms(2_000));
    lab.run(run.action("look")).await;

    let states = lab.probe_results();
    check(
        states == ["Crashed", "Running"],
        "the state of node a, 1 s and 3 s after the beginning of a crash of 1.2 s",
        &states,
        "Crashed and then Running, because a fault ends with its duration in RealTime mode too \
         (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn real_time_waits_last() {
    let lab = Lab::with(real_time(), quiet_network(), 2.0, &[]).await;
    let start = Instant::now();
    let report = lab.run(scenario().wait(ms(1_000)).wait(ms(2_000))).await;
    let real = start.elapsed().as_millis();
    let reported = report.duration.as_millis();
    check(
        (1_500..1_600).contains(&real) && (3_000..3_200).contains(&reported),
        "the milliseconds of tokio's time, and report.duration in ms, for 3 s of waits at scale 2",
        &(real, reported),
        "about 1500 and 3000",
    );
}

#[test]
fn steps_agree_with_the_reference() {
    played::compare_with_reference("scenarios", 30, Topic::Steps);
}

#[test]
fn plain_steps_agree_with_the_reference() {
    played::compare_plain_steps("scenarios::plain", 20, Topic::Steps);
}
