//! The lesson's worked examples, with its own numbers.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::basics::runner_on;
use super::histories::{read, write};
use super::model::{fault, id, lasting, on, quiet_network};
use super::rig::{Rig, SECOND, in_time};
use crate::ChaosStep::{Action, InjectFault, Wait};
use crate::{
    ChaosError, ClockSimulator, Failpoint, FailpointAction, FailpointCondition, FailpointRegistry,
    FaultType, History, LinearizabilityChecker, NetworkConfig, NetworkSimulator, RegisterModel,
    RegisterRet, ScenarioBuilder, Verdict,
};

/// Section 1.5, hint 6.
#[test_kit::test(start_paused = true)]
async fn a_skew_of_five_seconds_is_added_to_the_time() {
    let clock = ClockSimulator::new(0.0);
    clock.set_clock_skew(&id("a"), 5_000).await;
    assert_eq!(
        clock.now_for_node(&id("a")).await,
        ClockSimulator::START + 5 * SECOND,
        "a node with a skew of 5,000 ms should be five seconds ahead of a clock that stands still"
    );
}

/// Section 1.6, hint 6.
#[test_kit::test(start_paused = true)]
async fn three_messages_queue_on_a_slow_link() {
    let config = NetworkConfig {
        bandwidth: Some(1_000),
        ..quiet_network()
    };
    let network = NetworkSimulator::new(config, Some(42));
    let start = Instant::now();
    let send = async || {
        let sent = in_time(network.send_sized(&id("a"), &id("b"), (), 500)).await;
        sent.expect("a network without losses should deliver the message");
        start.elapsed().as_millis() / 100
    };
    let mut tenths: [u128; 3] = tokio::join!(send(), send(), send()).into();
    tenths.sort_unstable();
    assert_eq!(
        tenths,
        [5, 10, 15],
        "the tenths of a second after which three messages of 500 bytes arrive, if they are sent \
         together at 1,000 bytes per second"
    );
}

/// Section 1.13, hints 1 and 8.
#[test_kit::test]
async fn only_the_third_hit_fails() {
    let failpoint = Failpoint {
        name: "index".to_owned(),
        action: FailpointAction::Return("crash".to_owned()),
        condition: Some(FailpointCondition::AfterCount(2)),
        count: Some(1),
    };
    let registry = FailpointRegistry::new();
    registry.register(failpoint).await;
    for hit in 1..=5 {
        assert_eq!(
            registry.check("index").await.is_err(),
            hit == 3,
            "whether hit {hit} fails, with `AfterCount(2)` and a `count` of 1"
        );
    }
}

/// Section 1.8, hints 1, 2 and 6.
#[test_kit::test(start_paused = true)]
async fn two_waits_overlap_and_a_message_follows() {
    let network = Arc::new(NetworkSimulator::new(quiet_network(), None));
    let runner = runner_on(Arc::clone(&network));
    let send = move || {
        let network = Arc::clone(&network);
        async move {
            let sent = network.send(&id("a"), &id("b"), ()).await;
            sent.map_err(|error| error.to_string())
        }
    };
    runner.register_action("send", send).await;

    let waits = vec![vec![Wait(3 * SECOND)], vec![Wait(5 * SECOND)]];
    let scenario = ScenarioBuilder::new("night").parallel(waits).action("send");
    let result = in_time(runner.run(scenario.build())).await;
    assert_eq!(
        result.expect("the run should return a report").duration,
        Duration::from_millis(5_001),
        "the duration of parallel waits of 3 s and 5 s, and then a message that takes 1 ms"
    );
}

/// Section 1.8, hint 5.
#[test_kit::test(start_paused = true)]
async fn an_action_that_fails_in_a_branch_ends_the_run() {
    let runner = runner_on(Arc::new(NetworkSimulator::new(quiet_network(), None)));
    let fail = || async { Err("no money".to_owned()) };
    runner.register_action("fail", fail).await;

    let branches = vec![vec![Wait(SECOND)], vec![Action("fail".to_owned())]];
    let result =
        in_time(runner.run(ScenarioBuilder::new("night").parallel(branches).build())).await;
    assert!(
        matches!(&result, Err(ChaosError::ScenarioFailed(text)) if text.contains("no money")),
        "expected `ScenarioFailed` with the action's error, \"no money\"; got {result:?}"
    );
}

/// Section 1.7, hint 8.
#[test_kit::test(start_paused = true)]
async fn a_job_is_slower_while_it_has_half_the_processor() {
    let half = |id| {
        InjectFault(lasting(
            fault(id, FaultType::CpuThrottle(0.5), on("a")),
            4_000,
        ))
    };
    for (ids, seconds) in [(vec!["one"], 12), (vec!["one", "two"], 13)] {
        let rig = Rig::new().await;
        rig.probe(|[a, ..], _| async move { a.work(10 * SECOND).await })
            .await;

        let mut faults = vec![Wait(2 * SECOND)];
        faults.extend(ids.iter().copied().map(half));
        let branches = vec![vec![Action("probe".to_owned())], faults];
        let report = rig
            .run(ScenarioBuilder::new("job").parallel(branches))
            .await;
        assert!(
            report.duration.abs_diff(seconds * SECOND) < SECOND / 100,
            "10 s of work should end at second {seconds}, if each of the faults {ids:?} halves the \
             processor from second 2 to 6; got {:?}",
            report.duration
        );
    }
}

/// Section 1.12, hints 1 and 2.
#[test_kit::test]
fn cy_must_not_read_0_after_ben_has_read_7() {
    let history = History::new();
    let ann = history.invoke(1, write("x", 7));
    history.ok(history.invoke(2, read("x")), RegisterRet::Value(7));
    history.ok(history.invoke(3, read("x")), RegisterRet::Value(0));
    history.ok(ann, RegisterRet::Written);

    let verdict = LinearizabilityChecker::new(RegisterModel { initial: 0 }).check(&history);
    assert!(
        matches!(verdict, Verdict::Violation { .. }),
        "expected a violation: Ann's write took effect before Ben's read returned; got {verdict:?}"
    );
}
