//! The scenarios that the syllabus prints, and the tests of the essential rules.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::{Holds, failpoint, failures, id, losses, network, partition, setup};
use crate::FailpointAction::{Probability, Return};
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::{ClockSimulator, FailpointRegistry, FaultSpec, FaultTarget, FaultType};
use crate::{LatencyConfig, LatencyRule, ScenarioBuilder, SimulationMode};

/// Section 1.1.
#[test_kit::test]
async fn failpoint_basic() {
    let registry = FailpointRegistry::new();
    let point = failpoint("test::fail", Return("error".to_owned()));
    registry.register(point).await;
    let before = failures(&registry, "test::fail", 1).await;
    registry.disable("test::fail").await;
    let after = failures(&registry, "test::fail", 1).await;
    assert_eq!(before, 1, "the failures in one hit of a `Return`");
    assert_eq!(after, 0, "the failures in one hit after `disable`");
}

/// Section 1.1.
#[test_kit::test]
async fn failpoint_probability() {
    let registry = FailpointRegistry::new();
    let percent = 50;
    let action = Box::new(Return("error".to_owned()));
    let point = failpoint("maybe::fail", Probability { percent, action });
    registry.register(point).await;
    let count = failures(&registry, "maybe::fail", 100).await;
    let rule = "at 50%, between 21 and 79 of 100 hits must fail";
    assert!((21..80).contains(&count), "{rule}, but {count} did");
}

/// Section 1.2.
#[test_kit::test(start_paused = true)]
async fn network_partition() {
    let nodes = ["node1", "node2", "node3", "node4"];
    let (a, b) = (&nodes[..1], &nodes[1..3]);
    let network = network();
    for kind in [Bidirectional, AsymmetricAtoB, AsymmetricBtoA] {
        network.heal_all().await;
        network.partition(partition(a, b, kind)).await;
        let links = nodes.iter().flat_map(|from| nodes.map(|to| (*from, to)));
        for (from, to) in links.filter(|(from, to)| from != to) {
            let is_cut = (kind != AsymmetricBtoA && a.contains(&from) && b.contains(&to))
                || (kind != AsymmetricAtoB && b.contains(&from) && a.contains(&to));
            let is_open = network.can_communicate(&id(from), &id(to)).await;
            let arrives = network.send(&id(from), &id(to), 0).await.is_ok();
            let case = format!("{from} to {to}, after heal_all and {kind:?} of {a:?} and {b:?}");
            assert_eq!(is_open, !is_cut, "can_communicate from {case}");
            assert_eq!(arrives, !is_cut, "whether a message gets from {case}");
        }
    }
}

/// Section 1.3.
#[test_kit::test]
async fn latency_injection() {
    let network = network();
    let rule = LatencyRule {
        from: Some(id("slow_node")),
        to: None,
        latency: LatencyConfig::Fixed(Duration::from_millis(100)),
        probability: 1.0,
    };
    network.add_latency(rule).await;
    let actual = network.get_latency(&id("slow_node"), &id("any")).await;
    let rule = "under a rule of 100 ms, the latency must be at least that";
    assert!(actual.as_millis() >= 100, "{rule}, but is {actual:?}");
}

/// Section 1.4.
#[test_kit::test]
async fn clock_skew_and_simulation() {
    let clock = ClockSimulator::new(1.0);
    clock.set_clock_skew(&id("fast_node"), 5000).await;
    clock.set_clock_skew(&id("slow_node"), -5000).await;
    let base = clock.now().await;
    let fast = clock.now_for_node(&id("fast_node")).await;
    let slow = clock.now_for_node(&id("slow_node")).await;
    assert!(fast > base, "a skew of +5 s turns {base:?} into {fast:?}");
    assert!(slow < base, "a skew of -5 s turns {base:?} into {slow:?}");

    clock.advance(Duration::from_secs(10)).await;
    let passed = clock.now().await.saturating_sub(base);
    assert!(passed.as_secs() >= 10, "advancing by 10 s added {passed:?}");
}

/// Section 1.5.
#[test_kit::test]
fn scenario_builder() {
    let scenario = ScenarioBuilder::new("test_scenario")
        .wait(Duration::from_secs(1))
        .inject(FaultSpec {
            id: "partition1".to_owned(),
            fault_type: FaultType::NetworkPartition(Bidirectional),
            target: FaultTarget::Nodes(vec![id("a"), id("b")]),
            duration: Some(Duration::from_secs(5)),
            probability: 1.0,
        })
        .check_invariant("consistency")
        .remove_fault("partition1")
        .build();
    assert_eq!(scenario.name, "test_scenario", "the scenario's name");
    assert_eq!(scenario.steps.len(), 4, "the steps after four calls");
}

/// Section 1.7.
#[test_kit::test]
async fn chaos_runner_invariant() {
    let (runner, ..) = setup(SimulationMode::Simulated, 1.0);
    let value = Arc::new(tokio::sync::RwLock::new(100));
    let shared = value.clone();
    let invariant = Holds("consistency", move || *shared.blocking_read() == 100);
    runner.register_invariant("consistency", invariant).await;
    let result = runner.check_all_invariants().await;
    assert!(result.is_ok(), "the invariant holds, but got {result:?}");
    *value.write().await = 50;
    let result = runner.check_all_invariants().await;
    assert!(result.is_err(), "the invariant is broken, but got Ok");
}

/// Section 1.7.
#[test_kit::test]
async fn a_failed_check_fails_the_run() {
    for holds in [true, false] {
        let (runner, ..) = setup(SimulationMode::Simulated, 1.0);
        let state = AtomicBool::new(holds);
        let invariant = Holds("sum", move || state.swap(true, Ordering::SeqCst));
        runner.register_invariant("sum", invariant).await;
        let checks = ScenarioBuilder::new("checks").check_invariant("sum");
        let result = runner.run(checks.check_invariant("sum").build()).await;
        assert_eq!(
            result.as_ref().is_ok_and(|report| report.success),
            holds,
            "whether a run succeeds if its first check gives {holds}, and the rest true: {result:?}"
        );
    }
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn deterministic_simulation() {
    for seed in [12345, 67890] {
        let first = losses(seed, 100).await;
        let second = losses(seed, 100).await;
        assert_eq!(first, second, "the losses of two networks with seed {seed}");
    }
}
