//! One example for each section of the handout for which the syllabus has none.

use std::sync::Arc;
use std::time::Duration;

use super::histories::{read, write};
use super::model::{fault, lasting, on};
use crate::{
    ChaosConfig, ChaosError, ChaosEventType, ChaosRunner, ClockSimulator, FailpointRegistry,
    FaultTarget, FaultType, History, LinearizabilityChecker, NetworkConfig, NetworkSimulator,
    NodeError, NodeSpec, ProcessState, RegisterModel, RegisterRet, ScenarioBuilder, SimulationMode,
    Verdict,
};

fn runner() -> ChaosRunner {
    runner_on(Arc::new(NetworkSimulator::new(
        NetworkConfig::default(),
        None,
    )))
}

/// A runner without nodes, in simulated mode.
pub(super) fn runner_on(network: Arc<NetworkSimulator>) -> ChaosRunner {
    let config = ChaosConfig {
        seed: Some(1),
        mode: SimulationMode::Simulated,
        enable_tracing: true,
        check_invariants: true,
    };
    let clock = Arc::new(ClockSimulator::new(1.0));
    ChaosRunner::new(config, network, clock, Arc::new(FailpointRegistry::new()))
}

/// Section 1.8.
#[test_kit::test]
async fn a_simulated_day_takes_no_time() {
    let scenario = ScenarioBuilder::new("day")
        .wait(Duration::from_secs(86_400))
        .build();
    let report = runner()
        .run(scenario)
        .await
        .expect("the run should return a report, because the scenario is valid");
    assert!(
        report.success,
        "a run without a violated invariant should be a success; got {report:?}"
    );
    assert_eq!(
        report.duration,
        Duration::from_secs(86_400),
        "the run should last exactly the simulated day: the clock jumps to the end of the wait"
    );
}

/// Section 1.7, hints 2 and 5.
#[test_kit::test]
async fn a_crashed_node_refuses_to_write() {
    let runner = runner();
    let node = runner.register_node("a", NodeSpec::default()).await;
    assert_eq!(
        node.write("file", b"x").await,
        Ok(()),
        "a running node with room on its disk should accept the write"
    );
    runner
        .register_action("write while down", move || {
            let node = node.clone();
            async move {
                match node.write("file", b"y").await {
                    Err(NodeError::Crashed) => Ok(()),
                    other => Err(format!("{other:?}")),
                }
            }
        })
        .await;

    let crash = fault("crash", FaultType::ProcessCrash, on("a"));
    let scenario = ScenarioBuilder::new("crash")
        .inject(crash)
        .action("write while down")
        .build();
    let result = runner.run(scenario).await;
    assert!(
        result.is_ok(),
        "the run should succeed: its action expects `Crashed` from a write during the crash; got \
         {result:?}"
    );
}

/// Section 1.12, hints 1 and 2.
#[test_kit::test]
fn a_stale_read_is_not_linearizable() {
    let history = History::new();
    history.ok(history.invoke(1, write("x", 7)), RegisterRet::Written);
    history.ok(history.invoke(2, read("x")), RegisterRet::Value(0));

    let checker = LinearizabilityChecker::new(RegisterModel { initial: 0 });
    let verdict = checker.check(&history);
    assert!(
        matches!(verdict, Verdict::Violation { operation: 1, .. }),
        "expected a violation at operation 1: the read returned 0 after the write of 7 had \
         returned; got {verdict:?}"
    );
}

/// Section 1.9, hint 2.
#[test_kit::test]
async fn a_fault_ends_with_its_duration_and_is_in_the_report() {
    let runner = runner();
    let node = runner.register_node("a", NodeSpec::default()).await;
    runner
        .register_condition("a runs", move || node.state() == ProcessState::Running)
        .await;
    runner
        .register_action("complain", || async { Err("a is down".to_string()) })
        .await;

    let crash = fault("crash", FaultType::ProcessCrash, FaultTarget::All);
    let scenario = ScenarioBuilder::new("short crash")
        .inject(lasting(crash, 1_000))
        .wait(Duration::from_secs(2))
        .if_("a runs", |yes| yes, |no| no.action("complain"))
        .build();
    let report = runner
        .run(scenario)
        .await
        .expect("the run should succeed, because node a runs again after 1 s");

    let injected = |kind: &ChaosEventType| matches!(kind, ChaosEventType::FaultInjected);
    assert!(
        report
            .events
            .iter()
            .any(|event| injected(&event.event_type)),
        "the report should have a `FaultInjected` event for the crash, since tracing is on; got \
         {report:?}"
    );
}

/// Section 1.8, hint 4.
#[test_kit::test]
async fn a_scenario_with_an_unknown_action_is_refused() {
    let scenario = ScenarioBuilder::new("typo")
        .action("not registered")
        .build();
    let result = runner().run(scenario).await;
    assert!(
        matches!(result, Err(ChaosError::ScenarioFailed(_))),
        "expected `ScenarioFailed`, because the action is not registered; got {result:?}"
    );
}
