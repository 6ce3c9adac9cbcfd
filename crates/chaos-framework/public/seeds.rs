//! The seed decides what happens, and nothing else does.

use super::rig::{Rig, SECOND, fault, in_time};
use super::syllabus::lost_messages;
use crate::{FaultSpec, FaultTarget, FaultType, NetworkConfig, NetworkSimulator, ScenarioBuilder};

/// Section 1.4.
#[tokio::test(start_paused = true)]
async fn another_seed_loses_other_messages() {
    assert_ne!(
        in_time(lost_messages(1)).await,
        in_time(lost_messages(2)).await,
        "the seeds 1 and 2 should not lose the same messages out of 100"
    );
}

/// Section 1.4.
#[tokio::test(start_paused = true)]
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
        lost.extend(sent.is_err().then_some(number));
    }
    assert_eq!(
        lost,
        in_time(lost_messages(42)).await,
        "the link from a to b should lose the same messages with and without a ping from c to a"
    );
}

/// Section 1.4.
#[tokio::test(start_paused = true)]
async fn a_second_run_crashes_the_same_nodes() {
    let rig = Rig::new().await;
    let states = rig
        .probe(|nodes, _| async move { nodes.map(|node| node.state()) })
        .await;
    let scenario = || {
        let crash = FaultSpec {
            target: FaultTarget::Random { count: 1 },
            ..fault(FaultType::ProcessCrash, &[])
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
