//! The essential rules of failpoints, the network and invariants.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::{Holds, failpoint, failures, id, losses, network, partition, setup};
use crate::LatencyConfig::{Exponential, Fixed, Normal, Uniform};
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::SimulationMode::{RealTime, Simulated};
use crate::{ChaosStep, DropRule, FailpointAction, FailpointRegistry, LatencyConfig, LatencyRule};
use crate::{NetworkConfig, NetworkSimulator, ScenarioBuilder};

/// Awaits calls that a solution need not have written in order to pass. A panic gives `None`.
async fn if_written<T: 'static>(calls: impl Future<Output = T> + 'static) -> Option<T> {
    let tasks = tokio::task::LocalSet::new();
    tasks.run_until(tasks.spawn_local(calls)).await.ok()
}

fn drop_rule(drop_rate: f64, corrupt_rate: f64) -> DropRule {
    DropRule {
        from: Some(id("a")),
        to: Some(id("b")),
        drop_rate,
        corrupt_rate,
    }
}

fn latency_rule(latency: LatencyConfig, probability: f64) -> LatencyRule {
    LatencyRule {
        from: Some(id("a")),
        to: Some(id("b")),
        latency,
        probability,
    }
}

/// Section 1.1.
#[test_kit::test]
async fn a_failpoint_makes_its_hits_fail() {
    let registry = FailpointRegistry::new();
    let action = FailpointAction::Return("error".to_owned());
    registry.register(failpoint("p", action)).await;
    let failed = failures(&registry, "p", 3).await;
    assert_eq!(failed, 3, "the failures in three hits of a `Return`");
}

/// Section 1.2.
#[test_kit::test(start_paused = true)]
async fn partitions_cut_exactly_their_links() {
    let nodes = ["node1", "node2", "node3", "node4", "node5"];
    let (a, b) = (&nodes[..2], &nodes[2..4]);
    let network = network();
    for kind in [Bidirectional, AsymmetricAtoB, AsymmetricBtoA] {
        network.heal_all().await;
        network.partition(partition(a, b, kind)).await;
        let second = partition(&["node5"], &["node1"], Bidirectional);
        network.partition(second).await;

        let links = nodes.iter().flat_map(|from| nodes.map(|to| (*from, to)));
        for (from, to) in links.filter(|(from, to)| from != to) {
            let is_cut = (kind != AsymmetricBtoA && a.contains(&from) && b.contains(&to))
                || (kind != AsymmetricAtoB && b.contains(&from) && a.contains(&to))
                || matches!((from, to), ("node1", "node5") | ("node5", "node1"));
            let is_open = network.can_communicate(&id(from), &id(to)).await;
            let arrives = network.send(&id(from), &id(to), 0).await.is_ok();
            let case = format!(
                "{from} to {to}, after heal_all, {kind:?} of {a:?} and {b:?}, and Bidirectional \
                 of node5 and node1"
            );
            assert_eq!(is_open, !is_cut, "can_communicate from {case}");
            assert_eq!(arrives, !is_cut, "whether a message gets from {case}");
        }
    }
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn rules_delay_and_drop_messages() {
    let network = network();
    let rule = latency_rule(Fixed(Duration::from_millis(100)), 1.0);
    network.add_latency(rule).await;
    let actual = network.get_latency(&id("a"), &id("b")).await;
    let rule = "under a rule of 100 ms, the latency must be at least that";
    assert!(actual.as_millis() >= 100, "{rule}, but is {actual:?}");

    network.add_drop_rule(drop_rule(1.0, 0.0)).await;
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

/// Section 1.7.
#[test_kit::test]
async fn a_failed_check_counts_wherever_it_is() {
    let check = || ChaosStep::CheckInvariant(id("sum"));
    let wait = || ChaosStep::Wait(Duration::from_millis(1));
    for mode in [Simulated, RealTime] {
        let looped = ChaosStep::Loop {
            count: 3,
            steps: vec![check()],
        };
        let first_branch = ChaosStep::Parallel(vec![check(), wait()]);
        let last_branch = ChaosStep::Parallel(vec![wait(), check()]);
        for step in [check(), looped, first_branch, last_branch] {
            let (runner, ..) = setup(mode, 1.0);
            // Only the first check fails.
            let has_failed = Arc::new(AtomicBool::new(false));
            let flag = Arc::clone(&has_failed);
            let invariant = Holds("sum", move || flag.swap(true, Ordering::SeqCst));
            runner.register_invariant("sum", invariant).await;

            let mut scenario = ScenarioBuilder::new("nested").build();
            scenario.steps.push(step.clone());
            let result = if_written(async move { runner.run(scenario).await }).await;
            let is_success = matches!(result, Some(Ok(report)) if report.success);
            let case = format!("the run of {step:?} in {mode:?} mode");
            if has_failed.load(Ordering::SeqCst) {
                assert!(!is_success, "a check failed, but {case} was a success");
            } else {
                // A loop or a branch that is not run only costs points.
                let is_nested = !matches!(step, ChaosStep::CheckInvariant(_));
                assert!(is_nested, "{case} never checked the invariant");
            }
        }
    }
}

/// Describes the result and the link's latency for 100 messages from a to b, with the seed 7.
async fn trace(latency: Option<LatencyRule>, drops: Option<DropRule>) -> Vec<String> {
    let network = NetworkSimulator::new(NetworkConfig::default(), Some(7));
    if let Some(rule) = latency {
        network.add_latency(rule).await;
    }
    if let Some(rule) = drops {
        network.add_drop_rule(rule).await;
    }
    let mut trace = Vec::new();
    for number in 0..100 {
        let result = network.send(&id("a"), &id("b"), number).await;
        let latency = network.get_latency(&id("a"), &id("b")).await;
        trace.push(format!("{result:?}, and then a latency of {latency:?}"));
    }
    trace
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

    let [min, mean, max, std_dev] = [10, 20, 30, 2].map(Duration::from_millis);
    for (latency, drops) in [
        (None, None),
        (None, Some(drop_rule(0.3, 0.3))),
        (Some(latency_rule(Fixed(mean), 0.5)), None),
        (Some(latency_rule(Uniform { min, max }, 1.0)), None),
        (Some(latency_rule(Normal { mean, std_dev }, 1.0)), None),
        (Some(latency_rule(Exponential { mean }, 1.0)), None),
    ] {
        let case = format!("two networks with the seed 7 and the rules {latency:?} and {drops:?}");
        let first = if_written(trace(latency.clone(), drops.clone())).await;
        let second = if_written(trace(latency, drops)).await;
        for (first, second) in first.iter().flatten().zip(second.iter().flatten()) {
            assert_eq!(first, second, "the same message on {case}");
        }
    }
}
