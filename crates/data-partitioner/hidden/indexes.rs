//! Criterion "indexes": they find what a search of all rows finds.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{Difference, MANY, check_eq, check_items};

use crate::{GlobalSecondaryIndex, LocalSecondaryIndex};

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
        5 => (place(), key()).prop_map(|((partition, row), key)| Call::Index { partition, key, row }),
        3 => (place(), key()).prop_map(|((partition, row), key)| Call::Remove { partition, key, row }),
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

/// Each with its partition first.
type Rows = BTreeSet<(u32, u32)>;

/// The key, partition and row of each entry.
#[derive(Default)]
struct Table(BTreeSet<(char, u32, u32)>);

impl Table {
    fn change(&mut self, call: &Call) {
        match *call {
            Call::Index {
                partition,
                key,
                row,
            } => _ = self.0.insert((key, partition, row)),
            Call::Remove {
                partition,
                key,
                row,
            } => _ = self.0.remove(&(key, partition, row)),
            Call::Update {
                partition,
                old,
                new,
                row,
            } => {
                self.0.remove(&(old, partition, row));
                self.0.insert((new, partition, row));
            }
            Call::Move { from, to, first } => {
                let moved =
                    |&(key, at, row)| (key, if at == from && row >= first { to } else { at }, row);
                self.0 = self.0.iter().map(moved).collect();
            }
        }
    }

    /// Searches all rows.
    fn scan(&self, key: char) -> BTreeSet<(u32, u32)> {
        let found = self.0.iter().filter(|entry| entry.0 == key);
        found.map(|&(_, partition, row)| (partition, row)).collect()
    }
}

/// Keys that differ, although their hashes are equal.
#[derive(Clone, PartialEq, Eq)]
struct Colliding(u8);

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// Fills an index with many rows and partitions under the key `a`, and with many other keys. Then all of partition 0 moves.
fn large_calls() -> Vec<Call> {
    let rows = (0..MANY as u32).map(|row| Call::Index {
        partition: row.saturating_sub(3_900),
        key: 'a',
        row,
    });
    let keys = ('b'..).take(1_100).map(|key| Call::Index {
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
                row: 3_000,
            },
        ])
        .collect()
}

#[track_caller]
fn check_large(mut rows: Vec<u32>, in_partition_1: impl Fn(char) -> usize) {
    let action = "the rows 0 to 4,199, in 300 partitions, are indexed under one key, and partition 0 has 1,100 more keys; \
         the entries of partition 0 move to partition 1, and row 3,000 is removed";
    rows.sort_unstable();
    check_items(
        &format!("{action}; `query`, sorted"),
        &rows,
        &Vec::from_iter((0..MANY as u32).filter(|row| *row != 3_000)),
        FULL_SCAN,
    );
    check_eq(
        &format!("{action}; the entries of partition 1"),
        ('a'..).take(1_101).map(in_partition_1).sum(),
        5_001_usize,
        FULL_SCAN,
    );
}

const FULL_SCAN: &str =
    "A query on an index must find exactly the rows that a search of all rows would find. (1.7)";
const COLLISION: &str = "the number of rows that `query` finds for a key that is not indexed, but has the same \
    hash as one that is";

/// Fails unless `query` finds the same rows as a search of the table, after each change.
fn finds_all_rows<I>(
    calls: &[Call],
    mut index: I,
    apply: fn(&mut I, &Call),
    query: fn(&I, char) -> Result<Rows, String>,
) -> Result<(), Difference> {
    let mut table = Table::default();
    for (number, call) in calls.iter().enumerate() {
        table.change(call);
        apply(&mut index, call);
        for key in KEYS {
            let found = query(&index, key).map_err(|message| Difference {
                after: number + 1,
                message,
            })?;
            let expected = table.scan(key);
            if found != expected {
                let message = format!(
                    "a query for {key:?} finds the rows {found:?} (partition, row), expected {expected:?}. A \
                     query on an index must find exactly the rows that a search of all rows would find. (1.7)"
                );
                return Err(Difference {
                    after: number + 1,
                    message,
                });
            }
        }
    }
    Ok(())
}

#[test]
fn a_local_index_finds_what_a_full_scan_finds() {
    testbed::compare("local index and scan", 100, calls, |calls| {
        let query = |index: &LocalSecondaryIndex<char, u32>, key| {
            let found: BTreeSet<u32> = index.query(&key).into_iter().copied().collect();
            let rows = |partition| {
                let rows = index.query_partition(partition, &key).into_iter();
                rows.map(move |&row| (partition, row))
            };
            let rows: BTreeSet<(u32, u32)> = PARTITIONS.into_iter().flat_map(rows).collect();
            let by_partition: BTreeSet<u32> = rows.iter().map(|(_, row)| *row).collect();
            if found != by_partition {
                return Err(format!(
                    "`query({key:?})` finds the rows {found:?}, but `query_partition` finds {by_partition:?}, \
                     and they should be the same. {FULL_SCAN}"
                ));
            }
            Ok(rows)
        };
        finds_all_rows(
            calls,
            LocalSecondaryIndex::new(),
            |index, call| _ = submission_side::apply_local(index, call),
            query,
        )
    });

    let mut index = LocalSecondaryIndex::new();
    for call in large_calls() {
        submission_side::apply_local(&mut index, &call);
    }
    check_large(index.query(&'a').into_iter().copied().collect(), |key| {
        index.query_partition(1, &key).len()
    });
    let mut index = LocalSecondaryIndex::new();
    index.index(0, Colliding(1), 7_u32);
    check_eq(COLLISION, index.query(&Colliding(2)).len(), 0, FULL_SCAN);
}

#[test]
fn a_global_index_finds_what_a_full_scan_finds() {
    testbed::compare("global index and scan", 100, calls, |calls| {
        let query = |index: &GlobalSecondaryIndex<char, u32>, key| {
            Ok(index.query(&key).into_iter().flatten().copied().collect())
        };
        finds_all_rows(
            calls,
            GlobalSecondaryIndex::new(),
            |index, call| _ = submission_side::apply_global(index, call),
            query,
        )
    });

    let mut index = GlobalSecondaryIndex::new();
    for call in large_calls() {
        submission_side::apply_global(&mut index, &call);
    }
    let query = |key| index.query(&key).cloned().unwrap_or_default().into_iter();
    check_large(query('a').map(|entry| entry.1).collect(), |key| {
        query(key).filter(|entry| entry.0 == 1).count()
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
