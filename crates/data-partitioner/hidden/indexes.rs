//! Criterion "indexes": a query on a secondary index finds the same rows as a full scan.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{Difference, MANY, check_eq, check_items};

use crate::{GlobalSecondaryIndex, LocalSecondaryIndex};

const FULL_SCAN: &str =
    "A query on an index must find exactly the rows that a search of all rows would find. (1.7)";
const COLLISION: &str = "the number of rows that `query` finds for a key that is not indexed, but \
    has the same hash as one that is";

/// Rows are numbers, and the indexed column has a few letters.
#[derive(Clone)]
enum Call {
    Index {
        partition: u32,
        key: char,
        row: u32,
    },
    Remove {
        partition: u32,
        key: char,
        row: u32,
    },
    Update {
        partition: u32,
        old: char,
        new: char,
        row: u32,
    },
    /// The rows from `first` on go to another partition.
    Move {
        from: u32,
        to: u32,
        first: u32,
    },
}

const KEYS: [char; 3] = ['a', 'b', 'c'];
const PARTITIONS: [u32; 3] = [0, 1 << 16, u32::MAX];
const ROWS: u32 = 3;

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Index {
                partition,
                key,
                row,
            } => write!(f, "index({partition}, {key:?}, {row})"),
            Self::Remove {
                partition,
                key,
                row,
            } => write!(f, "remove({partition}, {key:?}, {row})"),
            Self::Update {
                partition,
                old,
                new,
                row,
            } => write!(f, "update({partition}, {old:?}, {new:?}, {row})"),
            Self::Move { from, to, first } => {
                write!(f, "move_rows({from}, {to}, |row| row >= {first})")
            }
        }
    }
}

testbed::sides!("indexes_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let key = || (0..KEYS.len()).prop_map(|key| KEYS[key]);
    let partition = || select(PARTITIONS.to_vec());
    let place = || (partition(), 0..ROWS);
    let call = prop_oneof![
        5 => (place(), key())
            .prop_map(|((partition, row), key)| Call::Index { partition, key, row }),
        3 => (place(), key())
            .prop_map(|((partition, row), key)| Call::Remove { partition, key, row }),
        4 => (place(), key(), key())
            .prop_map(|((partition, row), old, new)| Call::Update { partition, old, new, row }),
        2 => (partition(), partition(), 0..ROWS)
            .prop_map(|(from, to, first)| Call::Move { from, to, first }),
    ];
    vec(call, 1..25)
}

#[test]
fn a_local_index_answers_as_the_reference() {
    testbed::compare_sides!("local index", 75, calls, Local::default());
}

#[test]
fn a_global_index_answers_as_the_reference() {
    testbed::compare_sides!("global index", 75, calls, Global::default());
}

/// The result of a query, as `(partition, row)` pairs.
type Rows = BTreeSet<(u32, u32)>;

/// The model of an index: a flat set of `(key, partition, row)` entries.
#[derive(Default)]
struct Table {
    entries: BTreeSet<(char, u32, u32)>,
}

impl Table {
    fn apply(&mut self, call: &Call) {
        match *call {
            Call::Index {
                partition,
                key,
                row,
            } => {
                self.entries.insert((key, partition, row));
            }
            Call::Remove {
                partition,
                key,
                row,
            } => {
                self.entries.remove(&(key, partition, row));
            }
            Call::Update {
                partition,
                old,
                new,
                row,
            } => {
                self.entries.remove(&(old, partition, row));
                self.entries.insert((new, partition, row));
            }
            Call::Move { from, to, first } => {
                for (key, mut partition, row) in std::mem::take(&mut self.entries) {
                    if partition == from && row >= first {
                        partition = to;
                    }
                    self.entries.insert((key, partition, row));
                }
            }
        }
    }

    fn scan(&self, wanted: char) -> Rows {
        self.entries
            .iter()
            .filter(|(key, ..)| *key == wanted)
            .map(|&(_, partition, row)| (partition, row))
            .collect()
    }
}

/// Keys that differ, although their hashes are equal.
#[derive(Clone, PartialEq, Eq)]
struct Colliding(u8);

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// In the large index, partition 0 has the rows up to this one, and each later row has a partition
/// of its own.
const LAST_ROW_OF_PARTITION_0: u32 = 3_900;
const OTHER_KEYS: usize = 1_100;
const REMOVED_ROW: u32 = 3_000;

/// Indexes many rows under the key `a`, and one row under many other keys. Then moves all of
/// partition 0 to partition 1, and removes a row there.
fn large_calls() -> Vec<Call> {
    let rows = (0..MANY as u32).map(|row| Call::Index {
        partition: row.saturating_sub(LAST_ROW_OF_PARTITION_0),
        key: 'a',
        row,
    });
    let keys = ('b'..).take(OTHER_KEYS).map(|key| Call::Index {
        partition: 0,
        key,
        row: 0,
    });
    rows.chain(keys)
        .chain([
            Call::Move {
                from: 0,
                to: 1,
                first: 0,
            },
            Call::Remove {
                partition: 1,
                key: 'a',
                row: REMOVED_ROW,
            },
        ])
        .collect()
}

/// Checks an index after [`large_calls`], given the rows that it finds for the key `a`.
#[track_caller]
fn check_large(mut rows: Vec<u32>, count_in_partition_1: impl Fn(char) -> usize) {
    let action = "the rows 0 to 4,199, in 300 partitions, are indexed under one key, and partition \
        0 has 1,100 more keys; the entries of partition 0 move to partition 1, and row 3,000 is \
        removed";
    rows.sort_unstable();
    let expected: Vec<u32> = (0..MANY as u32).filter(|row| *row != REMOVED_ROW).collect();
    check_items(
        &format!("{action}; `query`, sorted"),
        &rows,
        &expected,
        FULL_SCAN,
    );

    // The row that partition 1 already had makes up for the removed one.
    let moved_entries = LAST_ROW_OF_PARTITION_0 as usize + 1 + OTHER_KEYS;
    check_eq(
        &format!("{action}; the entries of partition 1"),
        ('a'..).take(1 + OTHER_KEYS).map(count_in_partition_1).sum(),
        moved_entries,
        FULL_SCAN,
    );
}

/// Checks after each call that `query` finds the same rows as a scan of the model.
fn compare_with_scan<I>(
    calls: &[Call],
    mut index: I,
    apply: fn(&mut I, &Call) -> Option<bool>,
    query: fn(&I, char) -> Result<Rows, String>,
) -> Result<(), Difference> {
    let mut table = Table::default();
    for (after, call) in (1..).zip(calls) {
        table.apply(call);
        apply(&mut index, call);

        for key in KEYS {
            let found = query(&index, key).map_err(|message| Difference { after, message })?;
            let expected = table.scan(key);
            if found != expected {
                let message = format!(
                    "a query for {key:?} finds the rows {found:?} (partition, row), expected \
                     {expected:?}. {FULL_SCAN}"
                );
                return Err(Difference { after, message });
            }
        }
    }
    Ok(())
}

/// Queries each partition. Fails if a query of the whole index finds different rows.
fn query_local(index: &LocalSecondaryIndex<char, u32>, key: char) -> Result<Rows, String> {
    let found: BTreeSet<u32> = index.query(&key).into_iter().copied().collect();
    let mut rows = Rows::new();
    for partition in PARTITIONS {
        for &row in index.query_partition(partition, &key) {
            rows.insert((partition, row));
        }
    }

    let by_partition: BTreeSet<u32> = rows.iter().map(|(_, row)| *row).collect();
    if found != by_partition {
        return Err(format!(
            "`query({key:?})` finds the rows {found:?}, but `query_partition` finds \
             {by_partition:?}, and they should be the same. {FULL_SCAN}"
        ));
    }
    Ok(rows)
}

fn query_global(index: &GlobalSecondaryIndex<char, u32>, key: char) -> Result<Rows, String> {
    Ok(index.query(&key).into_iter().flatten().copied().collect())
}

#[test]
fn a_local_index_finds_what_a_full_scan_finds() {
    testbed::compare("local index and scan", 100, calls, |calls| {
        compare_with_scan(
            calls,
            LocalSecondaryIndex::new(),
            submission_side::apply_local,
            query_local,
        )
    });

    let mut index = LocalSecondaryIndex::new();
    for call in large_calls() {
        submission_side::apply_local(&mut index, &call);
    }
    let rows = index.query(&'a').into_iter().copied().collect();
    check_large(rows, |key| index.query_partition(1, &key).len());

    let mut index = LocalSecondaryIndex::new();
    index.index(0, Colliding(1), 7_u32);
    check_eq(COLLISION, index.query(&Colliding(2)).len(), 0, FULL_SCAN);
}

#[test]
fn a_global_index_finds_what_a_full_scan_finds() {
    testbed::compare("global index and scan", 100, calls, |calls| {
        compare_with_scan(
            calls,
            GlobalSecondaryIndex::new(),
            submission_side::apply_global,
            query_global,
        )
    });

    let mut index = GlobalSecondaryIndex::new();
    for call in large_calls() {
        submission_side::apply_global(&mut index, &call);
    }
    let query = |key| index.query(&key).cloned().unwrap_or_default().into_iter();
    let rows = query('a').map(|(_, row)| row).collect();
    check_large(rows, |key| {
        query(key).filter(|&(partition, _)| partition == 1).count()
    });

    let mut index = GlobalSecondaryIndex::new();
    index.index(0, Colliding(1), 7_u32);
    check_eq(
        COLLISION,
        index.query(&Colliding(2)).map_or(0, Vec::len),
        0,
        FULL_SCAN,
    );
}
