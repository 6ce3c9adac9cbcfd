//! The reference's simulated time, in cases that the hidden tests do not grade.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use chaos_framework::{
    ChaosConfig, ChaosRunner, ClockSimulator, FailpointRegistry, FaultSpec, FaultTarget, FaultType,
    NetworkConfig, NetworkSimulator, NodeSpec, ScenarioBuilder, SimulationMode,
};

const SECOND: Duration = Duration::from_secs(1);
/// One round has too few turns to count as idle, but all of them together have enough.
const ROUNDS: u32 = 20;
const TURNS_PER_ROUND: u32 = 4;

async fn yield_for_one_round() {
    for _ in 0..TURNS_PER_ROUND {
        tokio::task::yield_now().await;
    }
}

fn simulated_runner(clock: Arc<ClockSimulator>) -> ChaosRunner {
    let config = ChaosConfig {
        seed: Some(42),
        mode: SimulationMode::Simulated,
        enable_tracing: false,
        check_invariants: false,
    };
    let network = NetworkSimulator::new(NetworkConfig::default(), None);
    ChaosRunner::new(
        config,
        network.into(),
        clock,
        FailpointRegistry::new().into(),
    )
}

#[tokio::test(start_paused = true)]
async fn each_step_restarts_the_count_of_idle_turns() {
    let runner = simulated_runner(Arc::new(ClockSimulator::new(0.0)));
    runner.register_node("a", NodeSpec::default()).await;
    let action = || async {
        yield_for_one_round().await;
        Ok(())
    };
    runner.register_action("yield", action).await;

    let fault = FaultSpec {
        id: "full".to_owned(),
        fault_type: FaultType::DiskFull,
        target: FaultTarget::All,
        duration: Some(SECOND),
        probability: 1.0,
    };
    let scenario = ScenarioBuilder::new("steps")
        .inject(fault)
        .repeat(ROUNDS, |round| round.action("yield"));
    let report = runner.run(scenario.build()).await.unwrap();

    assert_eq!(
        report.duration,
        Duration::ZERO,
        "the time should not jump to the fault's end while steps keep finishing"
    );
}

#[tokio::test(start_paused = true)]
async fn each_new_sleep_restarts_the_count_of_idle_turns() {
    let clock = Arc::new(ClockSimulator::new(0.0));
    let runner = simulated_runner(Arc::clone(&clock));
    let action = move || {
        let clock = Arc::clone(&clock);
        async move {
            for _ in 0..ROUNDS {
                tokio::select! {
                    biased;
                    () = clock.sleep(SECOND) => {}
                    () = yield_for_one_round() => {}
                }
            }
            Ok(())
        }
    };
    runner.register_action("work with timeouts", action).await;

    let scenario = ScenarioBuilder::new("sleeps").action("work with timeouts");
    let report = runner.run(scenario.build()).await.unwrap();

    assert_eq!(
        report.duration,
        Duration::ZERO,
        "the time should not jump to the deadline of a sleep that has just begun"
    );
}

#[tokio::test(start_paused = true)]
async fn a_task_that_keeps_restarting_its_timeout_does_not_stop_the_time() {
    let clock = Arc::new(ClockSimulator::new(0.0));
    let runner = simulated_runner(Arc::clone(&clock));
    let server = tokio::spawn(async move {
        for _request in 0..100_000 {
            tokio::select! {
                () = clock.sleep(SECOND / 3) => {}
                () = yield_for_one_round() => {}
            }
        }
    });

    let scenario = ScenarioBuilder::new("wait").wait(SECOND);
    let report = runner.run(scenario.build()).await.unwrap();

    assert!(!server.is_finished(), "the run should not wait for it");
    assert_eq!(report.duration, SECOND);
}

#[tokio::test(start_paused = true)]
async fn a_sleep_of_less_than_a_real_nanosecond_returns() {
    const MAX_POLLS: u32 = 10;
    let clock = ClockSimulator::new(4.0);
    let duration = Duration::from_nanos(1);

    // A task that spins keeps tokio's paused clock from moving, so a timeout would never fire.
    let mut sleep = pin!(clock.sleep(duration));
    let mut polls = 0;
    poll_fn(|cx| {
        polls += 1;
        assert!(polls <= MAX_POLLS, "the sleep should wait, but it spins");
        sleep.as_mut().poll(cx)
    })
    .await;

    let elapsed = clock.now().await - ClockSimulator::START;
    assert!(
        elapsed >= duration,
        "the sleep should last at least {duration:?}; got {elapsed:?}"
    );
}
