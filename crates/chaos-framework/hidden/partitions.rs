//! Criterion "partitions".

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};
use tokio::time::Instant;

use super::{check, check_eq, id, ms, network, quiet_network};
use crate::{NetworkPartition, NetworkSimulator, PartitionType};

pub(super) fn partition(a: &[&str], b: &[&str], partition_type: PartitionType) -> NetworkPartition {
    NetworkPartition {
        group_a: a.iter().copied().map(id).collect(),
        group_b: b.iter().copied().map(id).collect(),
        partition_type,
        duration: None,
        created_at: Instant::now().into_std(),
    }
}

/// Returns whether a message arrives, and checks that `can_communicate` agrees.
async fn reaches(network: &NetworkSimulator, from: &str, to: &str) -> bool {
    let can_communicate = network.can_communicate(&id(from), &id(to)).await;
    let sent = network.send(&id(from), &id(to), 1).await;
    let action = format!("can_communicate and send from {from} to {to}");
    check(
        can_communicate == sent.is_ok(),
        &action,
        &(can_communicate, &sent),
        "the same answer from both (1.6)",
    );
    can_communicate
}

#[tokio::test(start_paused = true)]
async fn each_kind_cuts_its_directions_and_no_others() {
    one_partition_cuts_its_directions().await;
    overlapping_partitions_each_last_until_their_end().await;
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

async fn overlapping_partitions_each_last_until_their_end() {
    for calls_heal_expired in [false, true] {
        let network = network(quiet_network());
        let partitions = [
            ("b", PartitionType::AsymmetricAtoB, Some(ms(25_000))),
            ("b", PartitionType::Bidirectional, Some(ms(15_000))),
            ("c", PartitionType::AsymmetricAtoB, None),
        ]
        .map(|(peer, kind, duration)| NetworkPartition {
            duration,
            ..partition(&["a"], &[peer], kind)
        });
        let created_at = Instant::now();
        // Durations count from `created_at`, and not from the call of `partition`.
        tokio::time::sleep(ms(10_000)).await;
        for partition in partitions {
            network.partition(partition).await;
        }

        for (second, expected) in [
            (10, [false, false, false]),
            (20, [false, true, false]),
            (30, [true, true, false]),
        ] {
            tokio::time::sleep_until(created_at + ms(1_000) * second).await;
            if calls_heal_expired {
                network.heal_expired().await;
            }
            let actual = [
                reaches(&network, "a", "b").await,
                reaches(&network, "b", "a").await,
                reaches(&network, "a", "c").await,
            ];
            check_eq(
                &format!(
                    "whether a reaches b, b reaches a, and a reaches c, {second} s after the \
                     `created_at` of partitions from a to b for 25 s, between a and b for 15 s, \
                     and from a to c without an end (calling heal_expired: {calls_heal_expired})"
                ),
                actual,
                expected,
                "Each partition cuts its directions until its own duration is over. (1.6)",
            );
        }

        network.heal_all().await;
        check_eq(
            "whether a reaches c after heal_all()",
            reaches(&network, "a", "c").await,
            true,
            "`heal_all` ends every partition. (1.6)",
        );
    }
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
