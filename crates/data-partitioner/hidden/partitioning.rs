//! Criterion "partitioning": keys, rows, columns and hot partitions.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};

use super::{check, check_eq, check_items};
use crate::{HorizontalPartition, HotSpotDetector, PartitionKey, PartitionStrategy, Partitioner};

struct Number(i64);

impl PartitionKey for Number {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

#[derive(Clone)]
enum Call {
    Range {
        boundaries: Vec<i64>,
        key: Vec<u8>,
    },
    Hash {
        num_partitions: u32,
        key: Vec<u8>,
    },
    /// Divides a table by its rows.
    Rows {
        boundaries: Vec<i64>,
        keys: Vec<i64>,
    },
    /// Calls `join_row`. There is one flag for each partition, which says whether it has the row.
    Columns(Vec<bool>),
    Watch(u32),
    Access(u32),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Range { boundaries, key } => write!(
                f,
                "Range with the boundaries {boundaries:?}, for the key bytes {key:?}"
            ),
            Self::Hash {
                num_partitions,
                key,
            } => write!(
                f,
                "Hash with {num_partitions} partitions, for the key bytes {key:?}"
            ),
            Self::Rows { boundaries, keys } => write!(
                f,
                "split_rows of the keys {keys:?}, by the boundaries {boundaries:?}"
            ),
            Self::Columns(has_row) => {
                let with_row: Vec<usize> = (0..has_row.len()).filter(|at| has_row[*at]).collect();
                write!(
                    f,
                    "join_row of {} partitions with two columns each, of which {with_row:?} have \
                     the row",
                    has_row.len()
                )
            }
            Self::Watch(partition) => write!(f, "watch({partition})"),
            Self::Access(partition) => write!(f, "record_access({partition})"),
        }
    }
}

testbed::sides!("partitioning_side.rs");

/// Generates keys of many lengths, and keys at or next to a boundary.
fn key() -> BoxedStrategy<Vec<u8>> {
    let number = select(vec![i64::MIN, -1, 0, 1, 99, 100, 101, i64::MAX]);
    prop_oneof![
        number.prop_map(|number| number.to_be_bytes().to_vec()),
        vec(any::<u8>(), 0..12),
        edge::or(
            edge::bytes(Just(b"order/17".to_vec())),
            vec![vec![1], vec![7; 300]]
        ),
    ]
}

fn boundaries() -> BoxedStrategy<Vec<i64>> {
    let boundary = select(vec![i64::MIN, -1, 0, 1, 100, 200, 1 << 56, i64::MAX]);
    vec(boundary, 0..5).prop_map(|mut boundaries| {
        boundaries.sort_unstable();
        boundaries.dedup();
        boundaries
    })
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let row = select(vec![i64::MIN, 0, 0, 1, 100, 150, i64::MAX]);
    let call = prop_oneof![
        4 => (boundaries(), key()).prop_map(|(boundaries, key)| Call::Range { boundaries, key }),
        3 => (edge::or(0..9_u32, vec![256, 70_000, u32::MAX]), key())
            .prop_map(|(num_partitions, key)| Call::Hash { num_partitions, key }),
        2 => (boundaries(), vec(row, 0..8))
            .prop_map(|(boundaries, keys)| Call::Rows { boundaries, keys }),
        2 => vec(any::<bool>(), 0..6).prop_map(Call::Columns),
    ];
    vec(call, 1..6)
}

#[test]
fn placement_agrees_with_the_reference_and_many_rows_keep_their_order() {
    testbed::compare_sides!("partitioning", 300, calls, Tables::new(1.5));
    many_rows_keep_their_order();
}

fn many_rows_keep_their_order() {
    const RANGES: i64 = 300;
    const WIDTH: i64 = 14;
    const ROWS: i64 = RANGES * WIDTH;

    let boundaries = (1..RANGES).map(|number| number * WIDTH).collect();
    let partitioner = Partitioner::new(PartitionStrategy::Range { boundaries }, RANGES as u32);
    // Multiplying by a prime shuffles the keys.
    let keys = (0..ROWS).map(|number| number * 1_009 % ROWS);
    let rows = keys.clone().map(Number).collect();

    let mut found = Vec::new();
    for partition in HorizontalPartition::split_rows(rows, &partitioner) {
        for Number(key) in &partition.data {
            found.push((i64::from(partition.partition_id), *key));
        }
    }

    let mut expected: Vec<_> = keys.map(|key| (key / WIDTH, key)).collect();
    expected.sort_by_key(|&(partition, _)| partition);
    check_items(
        "(partition, key) after `split_rows` of 4,200 shuffled rows into 300 ranges",
        &found,
        &expected,
        "`split_rows` must return the partitions in ascending order of id, and keep the rows of \
         each partition in their original order. (1.3)",
    );
}

#[test]
fn the_same_partitions_are_hot() {
    let calls = || {
        let call = prop_oneof![
            1 => (0..5_u32).prop_map(Call::Watch),
            6 => select(vec![0, 0, 0, 1, 2, u32::MAX]).prop_map(Call::Access),
        ];
        vec(call, 1..30)
    };
    for ratio in [1.5, 0.5, 1.0, 2.0] {
        testbed::compare_sides!("hot partitions", 45, calls, Tables::new(ratio));
    }
    the_threshold_is_exact_with_many_partitions();
}

fn the_threshold_is_exact_with_many_partitions() {
    let mut detector = HotSpotDetector::new(2.0);
    check_eq(
        "`detect_hot_spots` of a new detector",
        detector.detect_hot_spots(),
        vec![],
        "No partition is hot before any access has been recorded. (1.3)",
    );

    // These counts put the threshold between 146 and 147 accesses.
    (0..70_000).for_each(|_| detector.record_access(0));
    for partition in 1..1_100 {
        detector.watch(partition);
        let count = match partition {
            1..=70 => 147,
            71 => 146,
            _ => 0,
        };
        (0..count).for_each(|_| detector.record_access(partition));
    }
    check_items(
        "the hot partitions among 1,100, with a ratio of 2, after 70,000 accesses to partition 0, \
         147 to each of 1 to 70, and 146 to partition 71",
        &detector.detect_hot_spots(),
        &Vec::from_iter(0..=70),
        "A partition is hot if it has more than `threshold_ratio` times the average number of \
         accesses. Here twice the average is 146.2. (1.3)",
    );
}

/// Returns the partition that `ConsistentHash` gives each key from 0 up to `keys`.
fn owners(keys: usize, virtual_nodes: u32, partitions: u32) -> Vec<u32> {
    let strategy = PartitionStrategy::ConsistentHash { virtual_nodes };
    let partitioner = Partitioner::new(strategy, partitions);
    (0..keys as i64)
        .map(|key| partitioner.partition_for_key(&Number(key)))
        .collect()
}

const FEW_KEYS: usize = 200;
/// Enough keys to measure a partition's share.
const KEYS: usize = 2_000;
/// The number of virtual nodes for which the handout demands even shares.
const VIRTUAL_NODES: u32 = 100;

#[test]
fn with_consistent_hashing_keys_move_only_to_the_new_partition() {
    a_count_of_zero_is_treated_as_one();
    no_key_moves_between_old_partitions();
    all_partitions_get_a_share();
    a_new_partition_takes_its_share();
}

fn a_count_of_zero_is_treated_as_one() {
    let rule = "A count of 0 partitions or 0 virtual nodes must be treated as 1. (1.3)";
    check_items(
        "the partitions of 200 keys with `ConsistentHash` and 0 partitions",
        &owners(FEW_KEYS, VIRTUAL_NODES, 0),
        &[0; FEW_KEYS],
        rule,
    );
    check_items(
        "the partitions of 200 keys with 0 virtual nodes, compared with 1",
        &owners(FEW_KEYS, 0, 5),
        &owners(FEW_KEYS, 1, 5),
        rule,
    );
}

fn no_key_moves_between_old_partitions() {
    let small_rings = (1..40).map(|count| (1, count));
    let large_rings = [(VIRTUAL_NODES, 41), (20, 256)];
    for (virtual_nodes, count) in small_rings.chain(large_rings) {
        let before = owners(FEW_KEYS, virtual_nodes, count);
        let after = owners(FEW_KEYS, virtual_nodes, count + 1);
        let stray = before
            .into_iter()
            .zip(after)
            .find(|&(from, to)| from >= count || (to != from && to != count));
        check_eq(
            &format!(
                "a key that moves (from, to) to a partition other than the new one when partition \
                 {count} is added, with {virtual_nodes} virtual nodes"
            ),
            stray,
            None,
            "With `ConsistentHash`, adding a partition may move keys only to that new partition. \
             (1.3)",
        );
    }
}

fn all_partitions_get_a_share() {
    let found = owners(KEYS, VIRTUAL_NODES, 20);
    let counts: Vec<usize> = (0..20)
        .map(|partition| found.iter().filter(|other| **other == partition).count())
        .collect();
    // The bounds are wider than the handout's, to allow for sampling error.
    check(
        counts.iter().all(|count| (30..=250).contains(count)),
        "how many of 2,000 keys each of 20 partitions gets, with 100 virtual nodes",
        &counts,
        "about 100 each, because all partitions must get about the same share (1.3)",
    );

    let greatest = owners(FEW_KEYS, 10, 400).into_iter().max();
    check(
        greatest > Some(300),
        "the highest of 400 partitions that gets any of 200 keys",
        &greatest,
        "a partition above 300, because every partition must get a share of the keys (1.3)",
    );
}

fn a_new_partition_takes_its_share() {
    for num_partitions in [1, 4, 9] {
        let before = owners(KEYS, VIRTUAL_NODES, num_partitions);
        let after = owners(KEYS, VIRTUAL_NODES, num_partitions + 1);
        let moved: Vec<u32> = std::iter::zip(&before, &after)
            .filter(|(before, after)| before != after)
            .map(|(_, &after)| after)
            .collect();

        let others = moved.iter().filter(|&&to| to != num_partitions).count();
        check(
            others == 0,
            &format!(
                "with `ConsistentHash`, the number of keys that move between old partitions when \
                 partition {num_partitions} is added"
            ),
            &others,
            "0, because keys may move only to the new partition (1.3)",
        );

        let share = KEYS / (num_partitions as usize + 1);
        check(
            (share / 2..=share * 2).contains(&moved.len()),
            &format!(
                "with `ConsistentHash`, the number of {KEYS} keys that move to the added partition \
                 {num_partitions}"
            ),
            &moved.len(),
            &format!("about {share}, because all partitions must get about the same share (1.3)"),
        );
    }
}
