//! Criterion "ranges": partitions that split, merge and move.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::Steps;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

use self::submission_side::{ONE_PARTITION, covers_each_key_once};
use super::{check_eq, check_items, key_text};
use crate::{DynamicPartition, DynamicPartitionScheme};

/// `at` is an index into `partitions()`. An index past the end stands for an unknown id.
#[derive(Clone)]
enum Call {
    /// Starts a new table with this `split_threshold` and `merge_threshold`.
    New(usize, usize),
    /// Adds a row for each key from `first` to `last`.
    Insert {
        first: i64,
        last: i64,
    },
    Remove {
        first: i64,
        last: i64,
    },
    Split {
        at: usize,
    },
    Merge {
        at: usize,
    },
    Move {
        at: usize,
        to: &'static str,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let keys = |first, last| format!("{}..={}", key_text(first), key_text(last));
        let id = |at| format!("id of partitions()[{at}], or an unknown one");
        match *self {
            Self::New(split, merge) => {
                write!(f, "new(split_threshold: {split}, merge_threshold: {merge})")
            }
            Self::Insert { first, last } => {
                write!(f, "insert of each key of {}", keys(first, last))
            }
            Self::Remove { first, last } => {
                write!(f, "remove of each key of {}", keys(first, last))
            }
            Self::Split { at } => write!(f, "maybe_split({})", id(at)),
            Self::Merge { at } => write!(f, "maybe_merge({})", id(at)),
            Self::Move { at, to } => write!(f, "move_partition({}, {to:?})", id(at)),
        }
    }
}

testbed::sides!("ranges_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    // Rows are close together, so that their median is far from the middle of the range. Often all
    // of them are added or removed at once, which lets partitions split or merge.
    let keys = || {
        let few = (0..12_i64, 0..6_i64).prop_map(|(first, more)| (first, first + more));
        let at_the_ends = select(vec![
            (i64::MIN, i64::MIN),
            (i64::MIN, i64::MIN + 2),
            (-3, 0),
            (i64::MAX, i64::MAX),
            (i64::MAX - 1, i64::MAX),
        ]);
        prop_oneof![4 => few, 4 => Just((0, 11)), 2 => at_the_ends]
    };
    let at = || select(vec![0, 0, 1, 1, 2, 2, 9]);
    let node = select(vec!["node-0", "node-1", ""]);
    let call = prop_oneof![
        5 => keys().prop_map(|(first, last)| Call::Insert { first, last }),
        4 => keys().prop_map(|(first, last)| Call::Remove { first, last }),
        7 => at().prop_map(|at| Call::Split { at }),
        7 => at().prop_map(|at| Call::Merge { at }),
        2 => (at(), node).prop_map(|(at, to)| Call::Move { at, to }),
    ];
    let split_threshold = select(vec![4, 4, 0, 1, 2, 5, 7, 7, 11, 12, usize::MAX]);
    let merge_threshold = select(vec![3, 0, 1, 1, 2, 2, usize::MAX]);
    (split_threshold, merge_threshold, vec(call, 1..60))
        .prop_map(|(split, merge, calls)| [vec![Call::New(split, merge)], calls].concat())
}

/// Three neighbours with up to four rows each, perhaps on different nodes. The middle one is asked
/// to merge.
fn merges() -> BoxedStrategy<Vec<Call>> {
    ([0..5_i64, 0..4, 0..5], 0..8_usize, 2..5_usize).prop_map(|(sizes, moved, merge)| {
        // Make four partitions of four rows each, and shrink the first three to their sizes.
        let mut calls = vec![Call::New(7, merge), Call::Insert { first: 0, last: 15 }];
        calls.extend([0, 1, 0].map(|at| Call::Split { at }));
        for (start, size) in [0, 4, 8].into_iter().zip(sizes) {
            if size < 4 {
                calls.push(Call::Remove {
                    first: start + size,
                    last: start + 3,
                });
            }
        }

        calls.push(Call::Move {
            at: moved,
            to: "node-1",
        });
        calls.push(Call::Merge { at: 1 });
        calls
    })
}

#[test]
fn the_map_agrees_with_the_reference_and_splits_and_merges_hundreds_of_times() {
    testbed::compare_sides!("ranges", 120, calls, Table::new());
    testbed::compare_sides!("merges", 150, merges, Table::new());
    a_large_table_splits_evenly_and_merges_again();
}

fn a_large_table_splits_evenly_and_merges_again() {
    let mut scheme = large_table();
    let found: Vec<_> = scheme
        .partitions()
        .iter()
        .map(|each| (each.range_start.max(0), each.size))
        .collect();
    let expected: Vec<_> = (0..LARGE_ROWS)
        .step_by(ROWS_PER_PARTITION)
        .map(|first| (first, ROWS_PER_PARTITION))
        .collect();
    check_items(
        &format!("{LARGE}; the first row and the size of each"),
        &found,
        &expected,
        "A partition must split at its median row: the lower half of its rows stay, and the new \
         partition begins at the key of the next row. (1.4)",
    );

    for key in 0..LARGE_ROWS {
        scheme.remove(key);
    }
    let mut merges = 0;
    for id in 1..LARGE_PARTITIONS {
        if scheme.maybe_merge(id) {
            merges += 1;
        }
    }
    let splits = u64::from(LARGE_PARTITIONS) - 1;
    check_eq(
        &format!(
            "{LARGE}, and then emptied; how many of the ids 1 to 511 merge, and the last epoch"
        ),
        (merges, scheme.partition_of(0).epoch),
        (splits, 2 * splits),
        "An empty partition must merge with an empty neighbour on the same node. Every split or \
         merge gets the next epoch. (1.4)",
    );
}

const SPLIT_ROUNDS: u32 = 9;
const LARGE_PARTITIONS: u32 = 1 << SPLIT_ROUNDS;
const ROWS_PER_PARTITION: usize = 9;
const LARGE_ROWS: i64 = LARGE_PARTITIONS as i64 * ROWS_PER_PARTITION as i64;
const LARGE: &str =
    "in `new(10, 1)` with the rows 0 to 4,607, every partition is split, nine rounds in a row";

fn large_table() -> DynamicPartitionScheme {
    let mut scheme = DynamicPartitionScheme::new(10, 1);
    for key in 0..LARGE_ROWS {
        scheme.insert(key);
    }
    for _ in 0..SPLIT_ROUNDS {
        let ids: Vec<u32> = scheme.partitions().iter().map(|each| each.id).collect();
        for id in ids {
            scheme.maybe_split(id);
        }
    }
    scheme
}

/// How many changes are made in every order.
const CHANGES: u8 = 5;
const MAX_STATES: usize = 100_000;

/// The rows of the table that is explored. The keys in between must have a partition too.
fn spaced_rows() -> impl Iterator<Item = i64> {
    (0..=150).step_by(10)
}

/// A state of the exhaustive search.
#[derive(Clone)]
struct State {
    scheme: DynamicPartitionScheme,
    changes: u8,
}

/// Epochs are left out: they only say how many changes there were.
impl Hash for State {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.changes.hash(state);
        for partition in self.scheme.partitions() {
            let range = (partition.range_start, partition.range_end);
            (partition.id, range, partition.size, &partition.node).hash(state);
        }
    }
}

impl State {
    /// A change that panics counts as doing nothing, since that leaves no key without a partition.
    fn after<T>(&self, change: impl FnOnce(&mut DynamicPartitionScheme) -> T) -> Self {
        let mut next = self.clone();
        if catch_unwind(AssertUnwindSafe(|| change(&mut next.scheme))).is_err() {
            next = self.clone();
        }
        next.changes += 1;
        next
    }

    /// Adds the steps that split, merge, move or empty a partition.
    fn add_changes(&self, partition: &DynamicPartition, steps: &mut Steps<Self>) {
        let id = partition.id;
        let split = self.after(|scheme| scheme.maybe_split(id));
        steps.add(split, || format!("maybe_split({id})"));
        let merged = self.after(|scheme| scheme.maybe_merge(id));
        steps.add(merged, || format!("maybe_merge({id})"));
        let moved = self.after(|scheme| scheme.move_partition(id, "node-1"));
        steps.add(moved, || format!("move_partition({id}, \"node-1\")"));

        let (first, last) = (partition.range_start, partition.range_end);
        let emptied = self.after(|scheme| {
            for key in spaced_rows().filter(|key| (first..=last).contains(key)) {
                scheme.remove(key);
            }
        });
        steps.add(emptied, || {
            format!("remove() of all rows from {first} to {last}")
        });
    }
}

/// Returns the first and last key of each partition.
fn ranges(scheme: &DynamicPartitionScheme) -> Vec<(i64, i64)> {
    scheme
        .partitions()
        .iter()
        .map(|partition| (partition.range_start, partition.range_end))
        .collect()
}

fn is_misplaced(scheme: &DynamicPartitionScheme, key: i64) -> bool {
    let found = scheme.partition_of(key);
    !(found.range_start..=found.range_end).contains(&key)
}

fn check_coverage(scheme: &DynamicPartitionScheme) -> Result<(), String> {
    let ranges = ranges(scheme);
    if !covers_each_key_once(ranges.clone()) {
        return Err(format!(
            "the partitions have the key ranges {ranges:?} (first and last key), but each key from \
             i64::MIN to i64::MAX must be in exactly one partition (1.4)"
        ));
    }
    for key in ranges.into_iter().flat_map(|(start, end)| [start, end]) {
        if is_misplaced(scheme, key) {
            let found = scheme.partition_of(key);
            return Err(format!(
                "partition_of({key}) returns {found:?}, expected the partition whose range \
                 contains the key (1.4)"
            ));
        }
    }
    Ok(())
}

#[test]
fn each_key_is_in_one_partition_after_any_five_changes() {
    let mut scheme = DynamicPartitionScheme::new(4, 16);
    for key in spaced_rows() {
        scheme.insert(key);
    }

    a_full_partition_splits(scheme.clone());
    every_order_of_changes_covers_all_keys(scheme);
    testbed::compare_bounds!("coverage", 60, finished_calls, Table::new());
    a_large_table_covers_all_keys();
}

/// Leaves out merges and moves if they are unfinished, because the essential rule needs neither.
fn finished_calls() -> BoxedStrategy<Vec<Call>> {
    let table = || DynamicPartitionScheme::new(4, 3);
    let can_merge = catch_unwind(|| table().maybe_merge(0)).is_ok();
    let can_move = catch_unwind(|| table().move_partition(0, "node-1")).is_ok();
    calls().prop_map(move |mut calls| {
        calls.retain(|call| match call {
            Call::Merge { .. } => can_merge,
            Call::Move { .. } => can_move,
            _ => true,
        });
        calls
    })
}

fn a_full_partition_splits(mut scheme: DynamicPartitionScheme) {
    scheme.maybe_split(scheme.partition_of(0).id);
    check_eq(
        "the number of partitions after `maybe_split`, in a new table with 16 rows and a \
         `split_threshold` of 4",
        scheme.partitions().len().min(2),
        2,
        "A partition with at least `split_threshold` rows must split. (1.4)",
    );
}

fn every_order_of_changes_covers_all_keys(scheme: DynamicPartitionScheme) {
    let setup = "the table is `new(4, 16)` with the rows 0, 10, …, 150";
    let start = State { scheme, changes: 0 };
    testbed::every_state(
        start,
        MAX_STATES,
        |state: &State, steps: &mut Steps<State>| {
            check_coverage(&state.scheme).map_err(|violation| format!("{violation}; {setup}"))?;
            if state.changes < CHANGES {
                for partition in state.scheme.partitions() {
                    state.add_changes(partition, steps);
                }
            }
            Ok(())
        },
    );
}

fn a_large_table_covers_all_keys() {
    let scheme = large_table();
    let has_gap_or_overlap = !covers_each_key_once(ranges(&scheme));
    let misplaced = (0..LARGE_ROWS).find(|&key| is_misplaced(&scheme, key));
    check_eq(
        &format!(
            "{LARGE}; whether the ranges have a gap or an overlap, and the first key that lies \
             outside the range of its `partition_of`"
        ),
        (has_gap_or_overlap, misplaced),
        (false, None),
        ONE_PARTITION,
    );
}
