//! The essential rules in their simplest cases, and the seeds of a runner.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use super::faults::{MINUTE, fault};
use super::probe::arrives;
use super::{Holds, drop_everything, failpoint, failures, id, losses, network, setup};
use crate::FaultType::{ClockSkew, NetworkDrop};
use crate::LatencyConfig::Fixed;
use crate::SimulationMode::Simulated;
use crate::{ChaosEvent, ChaosEventType, FailpointAction, FailpointRegistry};
use crate::{LatencyRule, ScenarioBuilder};

/// Section 1.1.
#[test_kit::test]
async fn a_failpoint_makes_its_hits_fail() {
    let registry = FailpointRegistry::new();
    let action = FailpointAction::Return("error".to_owned());
    registry.register(failpoint("p", action)).await;
    let failed = failures(&registry, "p", 3).await;
    assert_eq!(failed, 3, "the failures in three hits of a `Return`");
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn rules_delay_and_drop_messages() {
    let network = network();
    let rule = LatencyRule {
        from: Some(id("a")),
        to: Some(id("b")),
        latency: Fixed(Duration::from_millis(100)),
        probability: 1.0,
    };
    network.add_latency(rule).await;
    let actual = network.get_latency(&id("a"), &id("b")).await;
    let rule = "under a rule of 100 ms, the latency must be at least that";
    assert!(actual.as_millis() >= 100, "{rule}, but is {actual:?}");

    network.add_drop_rule(drop_everything("a", "b")).await;
    let result = network.send(&id("a"), &id("b"), 7).await;
    let rule = "under a rule with a drop_rate of 1, `send` must fail";
    assert!(result.is_err(), "{rule}, but gave {result:?}");
}

/// Section 1.7.
#[test_kit::test]
async fn each_broken_invariant_is_noticed() {
    for broken in ["a", "b", "c"] {
        let (runner, ..) = setup(Simulated, 1.0);
        for name in ["a", "b", "c"] {
            let invariant = Holds(name, move || name != broken);
            runner.register_invariant(name, invariant).await;
        }
        let case = format!("of the invariants a, b and c, {broken} is broken");
        for run in ["first", "second"] {
            let scenario = ScenarioBuilder::new(run).check_invariant(broken);
            let result = runner.run(scenario.build()).await;
            let is_success = result.is_ok_and(|report| report.success);
            assert!(!is_success, "{case}, but the {run} run to check it passed");
        }
        let result = runner.check_all_invariants().await;
        assert!(result.is_err(), "{case}, but check_all_invariants gave Ok");
    }
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn the_seed_decides_every_random_choice() {
    let lost = async |seed| {
        let losses = losses(seed, 200).await.into_iter();
        losses.map(|(number, _)| number).collect::<Vec<_>>()
    };
    let case = "the messages that the seeds 1 and 2 lose at a base_drop_rate of 0.1";
    assert_ne!(lost(1).await, lost(2).await, "{case} must differ");

    let case = "on two runners with the same seed (1.8)";
    assert_eq!(
        injections().await,
        injections().await,
        "how many of 400 faults with a probability of 0.5 are injected {case}"
    );
    // However the faults of one link combine, they must do so in the same way each time.
    let rates = [0.5, 0.05, 0.1, 0.2, 0.3];
    for rates in [&rates[..1], &rates[..]] {
        assert_eq!(
            lost_to_faults(rates).await,
            lost_to_faults(rates).await,
            "which messages are lost to NetworkDrop faults with the rates {rates:?} {case}"
        );
    }
}

async fn injections() -> usize {
    let (runner, ..) = setup(Simulated, 1.0);
    let mut scenario = ScenarioBuilder::new("chances");
    for number in 0..400 {
        let mut spec = fault(&ClockSkew(60_000), ["a", "b"], None);
        spec.id = number.to_string();
        spec.probability = 0.5;
        scenario = scenario.inject(spec);
    }
    let report = runner.run(scenario.build()).await;
    let is_injection = |it: &&ChaosEvent| matches!(it.event_type, ChaosEventType::FaultInjected);
    report.map_or(0, |it| it.events.iter().filter(is_injection).count())
}

async fn lost_to_faults(rates: &[f64]) -> Option<[bool; 40]> {
    let (runner, network, clock) = setup(Simulated, 1.0);
    let lost = Arc::new(Mutex::new(None));
    let record = Arc::clone(&lost);
    let runtime = tokio::runtime::Handle::current();
    // A runner may check at any time, so the probe sends only once, when x's clock is ahead.
    let probe = Holds("probe", move || {
        let look = || {
            let skewed = runtime.block_on(clock.now_for_node(&id("x")));
            if skewed > runtime.block_on(clock.now()) + MINUTE / 2 {
                let mut record = record.lock().unwrap();
                record.get_or_insert_with(|| {
                    [(); 40].map(|()| arrives(&network, "a", "b") == Some(false))
                });
            }
        };
        std::thread::scope(|scope| scope.spawn(look).join().is_ok())
    });
    runner.register_invariant("probe", probe).await;

    let mut scenario = ScenarioBuilder::new("losses");
    for &rate in rates {
        let mut spec = fault(&NetworkDrop(rate), ["a", "b"], None);
        spec.id = format!("drop-{rate}");
        scenario = scenario.inject(spec);
    }
    let scenario = scenario
        .inject(fault(&ClockSkew(60_000), ["x", "y"], None))
        .check_invariant("probe");
    let _ = runner.run(scenario.build()).await;
    *lost.lock().unwrap()
}
