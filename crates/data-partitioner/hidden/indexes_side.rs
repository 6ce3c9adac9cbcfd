// Makes the calls of `indexes.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::{Call, KEYS, PARTITIONS};
use api::{GlobalSecondaryIndex, LocalSecondaryIndex};

pub struct Local(LocalSecondaryIndex<char, u32>);

#[allow(clippy::derivable_impls, reason = "a submission needs no `Default`")]
impl Default for Local {
    fn default() -> Self {
        Self(LocalSecondaryIndex::new())
    }
}

/// Makes a call on an index of either type. Returns whether `remove` found the row, if that was the
/// call.
macro_rules! apply {
    ($index:expr, $call:expr) => {
        match *$call {
            Call::Index {
                partition,
                key,
                row,
            } => {
                $index.index(partition, key, row);
                None
            }
            Call::Remove {
                partition,
                key,
                row,
            } => Some($index.remove(partition, &key, &row)),
            Call::Update {
                partition,
                old,
                new,
                row,
            } => {
                $index.update(partition, &old, new, row);
                None
            }
            Call::Move { from, to, first } => {
                $index.move_rows(from, to, |&row| row >= first);
                None
            }
        }
    };
}

pub fn apply_local(index: &mut LocalSecondaryIndex<char, u32>, call: &Call) -> Option<bool> {
    apply!(index, call)
}

pub fn apply_global(index: &mut GlobalSecondaryIndex<char, u32>, call: &Call) -> Option<bool> {
    apply!(index, call)
}

const REMOVED: &str = "`remove` must return `true` if the index had an entry with that partition, \
    key and row. Otherwise it must return `false`. (1.7)";

impl Side<Call> for Local {
    fn apply(&mut self, call: &Call, view: &mut View) {
        if let Some(removed) = apply_local(&mut self.0, call) {
            view.equal("remove()", removed, REMOVED);
        }
        for key in KEYS {
            let mut rows = self.0.query(&key);
            rows.sort_unstable();
            let rule = "`LocalSecondaryIndex::query` must return the rows that are currently \
                indexed under the key, from all partitions. A row that is indexed in two \
                partitions appears twice. (1.7)";
            view.equal(format!("query({key:?}), sorted,"), rows, rule);
            for partition in PARTITIONS {
                let mut rows = self.0.query_partition(partition, &key);
                rows.sort_unstable();
                let name = format!("query_partition({partition}, {key:?}), sorted,");
                view.equal(
                    name,
                    rows,
                    "`query_partition` must return each row that is currently indexed under the \
                     key in the given partition, exactly once. (1.7)",
                );
            }
        }
    }
}

pub struct Global(GlobalSecondaryIndex<char, u32>);

#[allow(clippy::derivable_impls, reason = "a submission needs no `Default`")]
impl Default for Global {
    fn default() -> Self {
        Self(GlobalSecondaryIndex::new())
    }
}

impl Side<Call> for Global {
    fn apply(&mut self, call: &Call, view: &mut View) {
        if let Some(removed) = apply_global(&mut self.0, call) {
            view.equal("remove()", removed, REMOVED);
        }
        for key in KEYS {
            let rows = self.0.query(&key).map(|rows| {
                let mut rows = rows.clone();
                rows.sort_unstable();
                rows
            });
            let rule = "`GlobalSecondaryIndex::query` must return each (partition, row) pair that \
                is currently indexed under the key, exactly once. If the key has no rows, the \
                result is `None`. (1.7)";
            view.equal(format!("query({key:?}), sorted,"), rows, rule);
        }
    }
}
