//! Criterion "partitions".

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};
use tokio::time::Instant;

use super::{check, id, network, quiet_network};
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

        for (from, to) in [("a1", "a2"), ("b2", "b1"), ("a1", "c"), ("c", "b2")] {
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
    Pass {
        seconds: u64,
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
        4 => select(vec![10, 20, 40, 86_400]).prop_map(|seconds| Call::Pass { seconds }),
    ];
    vec(call, 1..12)
}

#[test]
fn partitions_agree_with_the_reference() {
    testbed::compare_sides!("partitions", 60, calls, Network::default());
}
