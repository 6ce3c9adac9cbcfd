//! Criterion "routing": what clients know of the partitions.

use std::fmt;

use testbed::Random;
use testbed::strategy::{Strategy, edge, prop_oneof, vec};

use super::{STARTS, check_eq, key_text, moved, range_of};
use crate::{
    DynamicPartition, FixedPartitionScheme, PartitionMap, PartitionRouter, PartitionStrategy,
    Partitioner,
};

#[derive(Clone)]
enum Call {
    /// Gives a partition of the fixed scheme to a node.
    Assign(u32, &'static str),
    /// Tells the router of a node.
    Update(u32, &'static str),
    /// Tells the map of a partition with these keys and this epoch.
    Learn((i64, i64), u64),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assign(partition, node) => write!(f, "assign_partition({partition}, {node:?})"),
            Self::Update(partition, node) => write!(f, "update_routing({partition}, {node:?})"),
            Self::Learn((first, last), epoch) => write!(
                f,
                "learn(keys {}..={} with epoch {epoch})",
                key_text(*first),
                key_text(*last)
            ),
        }
    }
}

testbed::sides!("routing_side.rs");

#[test]
fn fixed_partitions_are_found_at_their_nodes() {
    let calls = || {
        let node = || edge::text(&["a", "n10", "n9"]);
        let call = prop_oneof![
            (edge::or(0..6_u32, vec![256, u32::MAX]), node())
                .prop_map(|(partition, node)| Call::Assign(partition, node)),
            (0..4_u32, node()).prop_map(|(partition, node)| Call::Update(partition, node)),
        ];
        vec(call, 1..12)
    };
    testbed::compare_sides!("fixed partitions", 120, calls, Fixed::default());

    let mut scheme = FixedPartitionScheme::new(70_000);
    let mut router = PartitionRouter::new(Partitioner::new(
        PartitionStrategy::Hash {
            num_partitions: 70_000,
        },
        70_000,
    ));
    let ids = || (0..70_000).step_by(64);
    for id in ids() {
        scheme.assign_partition(id, id.to_string());
        router.update_routing(id, id.to_string());
    }
    let right = ids().filter(|id| scheme.get_node(*id) == Some(&id.to_string()));
    check_eq(
        "every 64th of 70,000 partitions gets a node of its own: the number of correct answers from `get_node`, \
         and the length of `all_nodes`",
        [right.count(), router.all_nodes().len()],
        [ids().count(); 2],
        "`get_node` must return the node that was last assigned to the partition. `all_nodes` must list every \
         recorded node once. (1.5)",
    );
}

#[test]
fn a_map_has_the_newest_partition_of_each_key() {
    let calls = || {
        let partition = (
            0..STARTS.len(),
            0..STARTS.len(),
            edge::number(0..6_u64, u64::MAX),
        );
        vec(partition, 1..10).prop_map(|partitions| {
            let mut known: Vec<((i64, i64), u64)> = Vec::new();
            for (one, other, epoch) in partitions {
                let keys = range_of(one, other);
                // The halves of a split have one epoch. A range that would overlap one of its epoch becomes a duplicate.
                let earlier = known
                    .iter()
                    .find(|(old, same)| *same == epoch && old.0 <= keys.1 && keys.0 <= old.1);
                known.push(earlier.copied().unwrap_or((keys, epoch)));
            }
            known
                .into_iter()
                .map(|(keys, epoch)| Call::Learn(keys, epoch))
                .collect::<Vec<_>>()
        })
    };
    testbed::compare_sides!("partition maps", 200, calls, Ranges::default());
}

/// In each round, the map learns of 200 small partitions in any order, and then of a newer one into which many of
/// them were merged.
#[test]
fn a_map_of_hundreds_of_partitions_has_the_newest_of_each_key() {
    let mut map = PartitionMap::new();
    for key in 0..1_100 {
        map.learn(&DynamicPartition {
            id: key as u32,
            range_start: key,
            range_end: key,
            epoch: key as u64,
            ..moved(0)
        });
    }
    check_eq(
        "the keys that `lookup` finds after `learn` of 1,100 partitions with one key each",
        (0..1_100).filter_map(|key| map.lookup(key)).count(),
        1_100,
        "A `PartitionMap` must remember each key's partition until `learn` is given a partition with a greater \
         epoch for the same key. (1.5)",
    );

    const KEYS: usize = 600;
    let mut random = Random::of("routing::hundreds_of_partitions");
    let (mut map, mut newest) = (PartitionMap::new(), [None; KEYS]);
    for round in 0..6 {
        for step in 0..=200 {
            let (width, rank) = match step {
                200 => (100 + random.below(200), 1_000),
                _ => (random.below(3), random.below(1_000)),
            };
            let first = random.below(KEYS - width);
            let epoch = (round * 2_000_000 + rank * 1_000 + step) as u64;
            map.learn(&DynamicPartition {
                id: epoch as u32,
                range_start: first as i64,
                range_end: (first + width) as i64,
                epoch,
                ..moved(0)
            });
            for known in &mut newest[first..=first + width] {
                *known = Some(epoch).max(*known);
            }
            if step >= 199 {
                let epoch_of = |key: usize| map.lookup(key as i64).map(|known| known.epoch);
                let key = (0..KEYS).find(|&key| epoch_of(key) != newest[key]);
                let key = key.unwrap_or(0);
                let learned = round * 201 + step + 1;
                check_eq(
                    &format!("the epoch of lookup({key}) after {learned} calls of learn()"),
                    epoch_of(key),
                    newest[key],
                    "`lookup` must return the partition with the greatest epoch among all learned partitions \
                     that include the key. (1.5)",
                );
            }
        }
    }
}
