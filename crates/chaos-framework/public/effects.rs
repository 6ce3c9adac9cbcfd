//! What faults do to their targets, and to no other node.

use super::model::{fault, lasting, on};
use super::rig::{CONFIG, Rig, SECOND, one_second_fault};
use crate::{
    ChaosStep, FaultSpec, FaultTarget, FaultType, NetworkConfig, NetworkError, NetworkPartition,
    NetworkSimulator, NodeError, PartitionType, ProcessState, ScenarioBuilder, SimNode,
};

/// Probes once while a fault of one second acts, and once after its end.
fn during_and_after(fault: FaultSpec) -> ScenarioBuilder {
    let during = ScenarioBuilder::new("fault").inject(fault).action("probe");
    during.wait(2 * SECOND).action("probe")
}

/// Section 1.9, hint 2.
#[test_kit::test(start_paused = true)]
async fn two_of_three_disks_are_full_for_a_second() {
    let rig = Rig::new().await;
    let writes = rig
        .probe(|[a, b, c], _| async move {
            [
                a.write("log", b"x").await,
                b.write("log", b"x").await,
                c.write("log", b"x").await,
            ]
        })
        .await;

    rig.run(during_and_after(one_second_fault(
        FaultType::DiskFull,
        &["a", "b"],
    )))
    .await;
    let full = Err(NodeError::DiskFull);
    assert_eq!(
        writes.take(),
        [[full, full, Ok(())], [Ok(()); 3]],
        "writes at a, b and c while the disks of a and b are full, and afterwards"
    );
}

/// Section 1.9, hint 1.
#[test_kit::test(start_paused = true)]
async fn the_targets_of_a_partition_stay_together() {
    let rig = Rig::new().await;
    let links = rig
        .probe(|[a, b, c], network| async move {
            [
                network.can_communicate(a.id(), b.id()).await,
                network.can_communicate(b.id(), c.id()).await,
            ]
        })
        .await;

    let partition = FaultType::NetworkPartition(PartitionType::Bidirectional);
    rig.run(during_and_after(one_second_fault(partition, &["a", "b"])))
        .await;
    assert_eq!(
        links.take(),
        [[true, false], [true, true]],
        "whether a reaches b and b reaches c, while a and b are cut off from c, and afterwards"
    );
}

/// Section 1.6, hint 4.
#[test_kit::test(start_paused = true)]
async fn a_crashed_node_is_off_the_network() {
    let rig = Rig::new().await;
    let sends = rig
        .probe(|[a, b, _], network| async move {
            [
                network.send(a.id(), b.id(), ()).await,
                network.send(b.id(), a.id(), ()).await,
            ]
        })
        .await;

    let crash = fault("crash", FaultType::ProcessCrash, on("a"));
    rig.run(ScenarioBuilder::new("crash").inject(crash).action("probe"))
        .await;
    let sends = sends.take();
    assert!(
        matches!(
            sends[..],
            [[Err(NetworkError::Timeout), Err(NetworkError::Timeout)]]
        ),
        "expected `Timeout` for a message from the crashed node and for one to it; got {sends:?}"
    );
}

/// Section 1.7, hints 1 and 2.
#[test_kit::test(start_paused = true)]
async fn work_does_not_outlive_a_short_crash() {
    let rig = Rig::new().await;
    let work = rig
        .probe(|[a, ..], _| async move { a.work(10 * SECOND).await })
        .await;

    let crash = vec![
        ChaosStep::Wait(3 * SECOND),
        ChaosStep::InjectFault(one_second_fault(FaultType::ProcessCrash, &["a"])),
        ChaosStep::Wait(2 * SECOND),
    ];
    let branches = vec![vec![ChaosStep::Action("probe".to_owned())], crash];
    rig.run(ScenarioBuilder::new("two crashes").repeat(2, |round| round.parallel(branches)))
        .await;
    assert_eq!(
        work.take(),
        [Err(NodeError::Crashed); 2],
        "in both rounds, a crash after 3 s should end the 10 s of work"
    );
}

/// Section 1.9, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_random_target_is_as_many_nodes_as_it_says() {
    let rig = Rig::new().await;
    let is_down = |node: &&SimNode| node.state() == ProcessState::Crashed;
    let counts = rig
        .probe(move |nodes, _| async move { nodes.iter().filter(is_down).count() })
        .await;

    for count in 1..=3 {
        let target = FaultTarget::Random { count };
        let crash = fault("crash", FaultType::ProcessCrash, target);
        rig.run(
            ScenarioBuilder::new("crashes").repeat(10, |round| round.inject(crash).action("probe")),
        )
        .await;
        assert_eq!(
            counts.take(),
            [count; 10],
            "each injection should end the previous crash, and crash {count} of the three nodes"
        );
    }
}

/// Section 1.6, hint 4.
#[test_kit::test(start_paused = true)]
async fn a_message_in_flight_does_not_reach_a_crashed_node() {
    let slow = NetworkConfig {
        base_latency: 10 * SECOND,
        ..NetworkConfig::default()
    };
    let rig = Rig::with(CONFIG, slow).await;
    let arrived = rig
        .probe(|[a, b, _], network| async move { network.send(b.id(), a.id(), ()).await.is_ok() })
        .await;

    let crash = lasting(fault("crash", FaultType::ProcessCrash, on("a")), 20_000);
    let branches = vec![
        vec![ChaosStep::Action("probe".to_owned())],
        vec![ChaosStep::Wait(SECOND), ChaosStep::InjectFault(crash)],
    ];
    rig.run(ScenarioBuilder::new("crash").parallel(branches))
        .await;
    assert_eq!(
        arrived.take(),
        [false],
        "a message that takes 10 s should fail if its receiver is down from 1 s to 21 s"
    );
}

/// Section 1.6, hints 1 and 2.
#[test_kit::test(start_paused = true)]
async fn overlapping_partitions_end_one_by_one() {
    let network = NetworkSimulator::new(NetworkConfig::default(), Some(42));
    let [a, b] = ["a", "b"].map(String::from);
    let created_at = tokio::time::Instant::now();

    // Durations count from `created_at`, and not from the later call of `partition`.
    tokio::time::sleep(2 * SECOND).await;
    for (partition_type, seconds) in [
        (PartitionType::AsymmetricAtoB, 5),
        (PartitionType::Bidirectional, 3),
    ] {
        let partition = NetworkPartition {
            group_a: [a.clone()].into(),
            group_b: [b.clone()].into(),
            partition_type,
            duration: Some(seconds * SECOND),
            created_at: created_at.into_std(),
        };
        network.partition(partition).await;
    }
    network.heal_expired().await;

    for (second, expected) in [(2, [false, false]), (4, [false, true]), (6, [true, true])] {
        tokio::time::sleep_until(created_at + second * SECOND).await;
        assert_eq!(
            [
                network.can_communicate(&a, &b).await,
                network.can_communicate(&b, &a).await
            ],
            expected,
            "whether a reaches b and b reaches a, {second} s after the `created_at` of partitions \
             from a to b for 5 s, and in both directions for 3 s"
        );
    }
}
