//! The seed decides what happens, and nothing else does.

use super::rig::{Rig, SECOND, in_time, one_second_fault};
use super::syllabus::lost_messages;
use crate::{
    Failpoint, FailpointAction, FailpointCondition, FailpointRegistry, FaultSpec, FaultTarget,
    FaultType, NetworkConfig, NetworkSimulator, ScenarioBuilder,
};

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn another_seed_loses_other_messages() {
    for seed in 1..=3 {
        let next = seed + 1;
        assert_ne!(
            in_time(lost_messages(seed)).await,
            in_time(lost_messages(next)).await,
            "the seeds {seed} and {next} should not lose the same messages out of 100"
        );
    }
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_ping_on_another_link_changes_no_loss() {
    let config = NetworkConfig {
        base_drop_rate: 0.1,
        ..NetworkConfig::default()
    };
    let network = NetworkSimulator::new(config, Some(42));
    let [a, b, c] = ["a", "b", "c"].map(String::from);
    let _ = in_time(network.send(&c, &a, "ping")).await;
    let mut lost = Vec::new();
    for number in 0..100 {
        let sent = in_time(network.send(&a, &b, number)).await;
        if sent.is_err() {
            lost.push(number);
        }
    }
    assert_eq!(
        lost,
        in_time(lost_messages(42)).await,
        "the link from a to b should lose the same messages with and without a ping from c to a"
    );
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_second_run_crashes_the_same_nodes() {
    let rig = Rig::new().await;
    let states = rig
        .probe(|nodes, _| async move { nodes.map(|node| node.state()) })
        .await;
    let scenario = || {
        let crash = FaultSpec {
            target: FaultTarget::Random { count: 1 },
            ..one_second_fault(FaultType::ProcessCrash, &[])
        };
        ScenarioBuilder::new("random crashes").repeat(10, |round| {
            round.inject(crash).action("probe").wait(2 * SECOND)
        })
    };
    rig.run(scenario()).await;
    let first = states.take();
    assert_eq!(first.len(), 10, "each of the ten rounds should probe once");
    rig.run(scenario()).await;
    assert_eq!(
        states.take(),
        first,
        "the states of a, b and c in each round should be those of the first run"
    );
}

/// Returns which of 50 hits act in a registry that has its own seed.
async fn hits_with_own_seed(seed: u64) -> Vec<bool> {
    let registry = FailpointRegistry::with_seed(seed);
    let point = Failpoint {
        name: "point".to_owned(),
        action: FailpointAction::Return("error".to_owned()),
        condition: Some(FailpointCondition::WithProbability(0.5)),
        count: None,
    };
    registry.register(point).await;

    let mut acted = Vec::new();
    for _ in 0..50 {
        acted.push(registry.check("point").await.is_err());
    }
    acted
}

/// Section 1.4, hints 2 and 3.
#[test_kit::test(start_paused = true)]
async fn a_registry_follows_its_own_seed() {
    let first = hits_with_own_seed(1).await;
    assert_eq!(
        hits_with_own_seed(1).await,
        first,
        "two registries with the seed 1 should act at the same hits"
    );
    assert_ne!(
        hits_with_own_seed(2).await,
        first,
        "registries with the seeds 1 and 2 should act at different hits"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test(start_paused = true)]
async fn a_slow_computer_does_not_change_a_simulated_run() {
    let rig = Rig::new().await;
    rig.probe(|_, _| tokio::time::advance(5 * SECOND)).await;
    let report = rig
        .run(ScenarioBuilder::new("slow").action("probe").wait(SECOND))
        .await;
    assert_eq!(
        report.duration, SECOND,
        "the 5 s of real time that the action takes should not move a simulated clock"
    );
}
