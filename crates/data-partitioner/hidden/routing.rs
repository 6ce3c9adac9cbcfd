//! Criterion "routing": what clients know of the partitions.

use std::fmt;

use testbed::Random;
use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, vec};

use self::submission_side::NEWEST_WINS;
use super::{STARTS, check_eq, key_text, moved, overlap, range_of};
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
    /// Tells the map of a partition with this first and last key, and this epoch.
    Learn((i64, i64), u64),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assign(partition, node) => write!(f, "assign_partition({partition}, {node:?})"),
            Self::Update(partition, node) => write!(f, "update_routing({partition}, {node:?})"),
            Self::Learn((first, last), epoch) => {
                let keys = format!("{}..={}", key_text(*first), key_text(*last));
                write!(f, "learn(keys {keys} with epoch {epoch})")
            }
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
    partition_ids_may_exceed_16_bits();
}

fn partition_ids_may_exceed_16_bits() {
    let num_partitions = 70_000;
    let partitioner = Partitioner::new(PartitionStrategy::Hash { num_partitions }, num_partitions);
    let mut scheme = FixedPartitionScheme::new(num_partitions);
    let mut router = PartitionRouter::new(partitioner);
    let ids = || (0..num_partitions).step_by(64);
    for id in ids() {
        scheme.assign_partition(id, id.to_string());
        router.update_routing(id, id.to_string());
    }

    let right = ids().filter(|id| scheme.get_node(*id) == Some(&id.to_string()));
    check_eq(
        "every 64th of 70,000 partitions gets a node of its own: the number of correct answers \
         from `get_node`, and the length of `all_nodes`",
        [right.count(), router.all_nodes().len()],
        [ids().count(); 2],
        "`get_node` must return the node that was last assigned to the partition. `all_nodes` must \
         list every recorded node once. (1.5)",
    );
}

fn map_updates() -> BoxedStrategy<Vec<Call>> {
    let partition = (
        0..STARTS.len(),
        0..STARTS.len(),
        edge::number(0..6_u64, u64::MAX),
    );
    vec(partition, 1..10).prop_map(|partitions| {
        let mut updates: Vec<Call> = Vec::new();
        for (one, other, epoch) in partitions {
            let keys = range_of(one, other);
            // Different partitions with the same epoch never overlap. If this one would, repeat the
            // earlier update instead.
            let earlier = updates.iter().find(|update| match **update {
                Call::Learn(old_keys, old_epoch) => old_epoch == epoch && overlap(old_keys, keys),
                _ => false,
            });
            updates.push(earlier.cloned().unwrap_or(Call::Learn(keys, epoch)));
        }
        updates
    })
}

#[test]
fn a_map_has_the_newest_partition_of_each_key() {
    testbed::compare_sides!("partition maps", 200, map_updates, Ranges::default());
}

#[test]
fn a_map_of_hundreds_of_partitions_has_the_newest_of_each_key() {
    no_partition_is_forgotten();
    a_merged_partition_replaces_many_small_ones();
}

fn partition(range_start: i64, range_end: i64, epoch: u64) -> DynamicPartition {
    DynamicPartition {
        id: epoch as u32,
        range_start,
        range_end,
        epoch,
        ..moved(0)
    }
}

fn no_partition_is_forgotten() {
    let mut map = PartitionMap::new();
    for key in 0..1_100 {
        map.learn(&partition(key, key, key as u64));
    }
    check_eq(
        "the keys that `lookup` finds after `learn` of 1,100 partitions with one key each",
        (0..1_100).filter_map(|key| map.lookup(key)).count(),
        1_100,
        "A `PartitionMap` must remember each key's partition until `learn` is given a partition \
         with a greater epoch for the same key. (1.5)",
    );
}

/// In each round, the map learns of many small partitions in any order, and then of a newer, wide
/// one.
fn a_merged_partition_replaces_many_small_ones() {
    const SMALL_PARTITIONS: usize = 200;
    const TOP_RANK: usize = 1_000;

    let mut random = Random::of("routing::hundreds_of_partitions");
    let mut map = ModelledMap {
        map: PartitionMap::new(),
        newest: [None; KEYS],
        calls: 0,
    };
    for round in 0..6 {
        // Epochs are ordered by round and then by rank. The step keeps them distinct.
        let epoch = |rank: usize, step: usize| (round * 2_000_000 + rank * 1_000 + step) as u64;

        for step in 0..SMALL_PARTITIONS {
            let width = random.below(3);
            let rank = random.below(TOP_RANK);
            let first = random.below(KEYS - width);
            map.learn(first, first + width, epoch(rank, step));
        }
        map.check();

        let width = 100 + random.below(200);
        let first = random.below(KEYS - width);
        map.learn(first, first + width, epoch(TOP_RANK, SMALL_PARTITIONS));
        map.check();
    }
}

const KEYS: usize = 600;

/// A map, together with the epoch that it should have for each key below [`KEYS`].
struct ModelledMap {
    map: PartitionMap,
    newest: [Option<u64>; KEYS],
    calls: usize,
}

impl ModelledMap {
    fn learn(&mut self, first: usize, last: usize, epoch: u64) {
        self.map.learn(&partition(first as i64, last as i64, epoch));
        self.calls += 1;
        for known in &mut self.newest[first..=last] {
            *known = Some(epoch).max(*known);
        }
    }

    fn check(&self) {
        let calls = self.calls;
        for (key, expected) in (0..).zip(self.newest) {
            check_eq(
                &format!("the epoch of lookup({key}) after {calls} calls of learn()"),
                self.map.lookup(key).map(|known| known.epoch),
                expected,
                NEWEST_WINS,
            );
        }
    }
}
