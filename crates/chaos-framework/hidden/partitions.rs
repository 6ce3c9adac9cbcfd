//! Criterion "partitions". The test of `heal_all` during a run counts towards "faults".

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};
use tokio::time::Instant;

use super::driver::links::Rule;
use super::lab::Lab;
use super::{
    PausedTime, check, check_eq, driver, fault, id, ms, network, on, quiet_network, scenario,
};
use crate::{FaultType, NetworkPartition, NetworkSimulator, PartitionType};

pub(super) fn partition(a: &[&str], b: &[&str], partition_type: PartitionType) -> NetworkPartition {
    NetworkPartition {
        group_a: a.iter().copied().map(id).collect(),
        group_b: b.iter().copied().map(id).collect(),
        partition_type,
        duration: None,
        created_at: Instant::now().into_std(),
    }
}

async fn reaches(network: &NetworkSimulator, from: &str, to: &str) -> bool {
    network.send(&id(from), &id(to), 1).await.is_ok()
}

#[test]
fn each_kind_cuts_its_directions_and_no_others() {
    PausedTime::new().run(async {
        one_partition_cuts_its_directions().await;
        overlapping_partitions_each_cut_their_directions().await;
    });
    driver::links::check(Rule::Partitions, 0..19);
}

async fn one_partition_cuts_its_directions() {
    let kinds = [
        (PartitionType::Bidirectional, [false, false]),
        (PartitionType::AsymmetricAtoB, [false, true]),
        (PartitionType::AsymmetricBtoA, [true, false]),
    ];
    for (kind, expected) in kinds {
        let network = network(quiet_network());
        let groups = partition(&["a1", "a2"], &["b1", "b2"], kind);
        network.partition(groups).await;

        for (a, b) in [("a1", "b1"), ("a1", "b2"), ("a2", "b1"), ("a2", "b2")] {
            let actual = [reaches(&network, a, b).await, reaches(&network, b, a).await];
            let action = format!("{kind:?} of a1, a2 and b1, b2: {a} reaches {b}, {b} reaches {a}");
            check(
                actual == expected,
                &action,
                &actual,
                &format!("{expected:?}"),
            );
        }

        for (from, to) in [
            ("a1", "a2"),
            ("b2", "b1"),
            ("a1", "c"),
            ("c", "a1"),
            ("b2", "c"),
            ("c", "b2"),
        ] {
            let actual = reaches(&network, from, to).await;
            let action = format!("{kind:?} of a1, a2 and b1, b2: {from} reaches {to}");
            check(
                actual,
                &action,
                &actual,
                "true, because a partition cuts only the links between its two groups (1.6)",
            );
        }
    }
}

async fn overlapping_partitions_each_cut_their_directions() {
    let network = network(quiet_network());
    for (peer, kind, duration) in [
        ("b", PartitionType::AsymmetricAtoB, Some(ms(25_000))),
        ("b", PartitionType::AsymmetricBtoA, Some(ms(15_000))),
        ("c", PartitionType::AsymmetricAtoB, None),
    ] {
        let mut cut = partition(&["a"], &[peer], kind);
        cut.duration = duration;
        network.partition(cut).await;
    }
    tokio::time::sleep(ms(10_000)).await;

    for (from, to) in [("a", "b"), ("b", "a"), ("a", "c"), ("c", "a")] {
        check_eq(
            &format!(
                "whether {from} reaches {to}, 10 s after partitions from a to b for 25 s, from b \
                 to a for 15 s, and from a to c without an end"
            ),
            reaches(&network, from, to).await,
            from == "c",
            "Each partition cuts its own directions, and no others. (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn heal_all_heals_the_partitions_of_faults_too() {
    let lab = Lab::untraced(&["a", "b"]).await;
    lab.probe_link("send", "a", "b").await;
    lab.action_with("heal", lab.network.clone(), |network| async move {
        network.heal_all().await;
    })
    .await;

    let cut = FaultType::NetworkPartition(PartitionType::Bidirectional);
    let steps = scenario().inject(fault("cut", cut, on("a"))).action("send");
    lab.run(steps.action("heal").action("send")).await;
    check_eq(
        "whether a message crosses the partition of a fault, before and after heal_all()",
        lab.arrivals(),
        vec![false, true],
        "`heal_all` removes all partitions, including those that faults have created. (1.6)",
    );
}

const NODES: [&str; 4] = ["a", "b", "c", "d"];

#[derive(Debug, Clone)]
enum Call {
    Partition {
        group_a: Vec<&'static str>,
        group_b: Vec<&'static str>,
        kind: Kind,
        duration_s: Option<u64>,
        /// How long ago it began.
        age_s: u64,
    },
    HealAll,
    HealExpired,
    /// Lets `s` seconds pass.
    Pass {
        s: u64,
    },
}

#[derive(Debug, Clone, Copy)]
enum Kind {
    Bidirectional,
    AsymmetricAtoB,
    AsymmetricBtoA,
}

testbed::sides!("partitions_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let kind = select(vec![
        Kind::Bidirectional,
        Kind::AsymmetricAtoB,
        Kind::AsymmetricBtoA,
    ]);
    // Durations end between two calls, which come at whole multiples of 10 s.
    let duration = option::weighted(0.7, select(vec![0, 5, 15, 25, 45, 86_405]));
    // Each node is in group A (0), in group B (1), or in neither (2).
    let sides = vec(0..3_u8, NODES.len());
    let partition = (sides, kind, duration, select(vec![0, 0, 10, 30]));
    let partition = partition.prop_map(|(sides, kind, duration_s, age_s)| {
        let group = |side| {
            let nodes = NODES.iter().zip(&sides);
            nodes
                .filter(|(_, chosen)| **chosen == side)
                .map(|(node, _)| *node)
                .collect()
        };
        Call::Partition {
            group_a: group(0),
            group_b: group(1),
            kind,
            duration_s,
            // Whether a partition acts at the very instant of its end is unspecified.
            age_s: if duration_s == Some(0) { 10 } else { age_s },
        }
    });

    let call = prop_oneof![
        5 => partition,
        1 => Just(Call::HealAll),
        2 => Just(Call::HealExpired),
        4 => select(vec![10, 20, 40, 86_400]).prop_map(|s| Call::Pass { s }),
    ];
    vec(call, 1..12)
}

#[test]
fn partitions_agree_with_the_reference() {
    testbed::compare_sides!("partitions", 60, calls, Network::default());
}

#[test]
fn can_communicate_follows_partitions_that_expire() {
    testbed::compare_sides!("partitions::timed", 30, calls, Network::without_messages());
}

/// Generates partitions that last until `heal_all`.
fn untimed_calls() -> BoxedStrategy<Vec<Call>> {
    calls().prop_map(|mut calls| {
        calls.retain_mut(|call| match call {
            Call::Partition { duration_s, .. } => {
                *duration_s = None;
                true
            }
            Call::HealAll => true,
            Call::HealExpired | Call::Pass { .. } => false,
        });
        calls
    })
}

#[test]
fn can_communicate_follows_overlapping_partitions() {
    testbed::compare_sides!(
        "partitions::untimed",
        30,
        untimed_calls,
        Network::without_messages()
    );
}
