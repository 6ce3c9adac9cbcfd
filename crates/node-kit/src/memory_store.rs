//! An in-memory store with fault injection.

use std::collections::BTreeMap;
use std::io;
use std::ops::Bound;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::store::{Bounds, Change, Pairs, Store, StoreError, Writes};

/// A [`Store`] in memory. Clones are the same store.
#[derive(Debug, Clone, Default)]
pub struct MemoryStore {
    inner: Arc<Mutex<Inner>>,
}

type Tables = BTreeMap<String, BTreeMap<Vec<u8>, Vec<u8>>>;

#[derive(Debug, Default)]
struct Inner {
    tables: Tables,
    /// The last commit, if it failed. Reads do not show it, but a crash may still apply it.
    in_doubt: Option<Writes>,
    commits: u64,
    /// All commits from this number on fail.
    fails_at: Option<u64>,
    is_full: bool,
    is_off: bool,
}

impl MemoryStore {
    /// Creates an empty store.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Simulates a power cut, and returns the store that a restart finds. If the last commit
    /// failed, it takes effect when `seed` is odd. All further calls to the old store fail.
    #[must_use]
    pub fn crash(&self, seed: u64) -> Self {
        let mut inner = self.inner();
        inner.is_off = true;
        let mut tables = std::mem::take(&mut inner.tables);
        if let Some(writes) = inner.in_doubt.take().filter(|_| seed % 2 == 1) {
            apply(&mut tables, writes);
        }
        let after = Self::new();
        after.inner().tables = tables;
        after.inner().is_full = inner.is_full;
        after
    }

    /// Makes the `n`th commit from now fail, counting from 1. All later commits fail too, until
    /// [`mend`](Self::mend) is called.
    pub fn fail_at(&self, n: u64) {
        let mut inner = self.inner();
        inner.fails_at = Some(inner.commits + n);
    }

    /// Stops the failures that [`fail_at`](Self::fail_at) has scheduled.
    pub fn mend(&self) {
        self.inner().fails_at = None;
    }

    /// Whether a commit has failed because of [`fail_at`](Self::fail_at).
    #[must_use]
    pub fn has_failed(&self) -> bool {
        let inner = self.inner();
        inner.fails_at.is_some_and(|at| inner.commits >= at)
    }

    /// Sets whether the disk is full. While it is, commits fail.
    pub fn fill_up(&self, is_full: bool) {
        self.inner().is_full = is_full;
    }

    /// The number of non-empty commits so far, including those that failed.
    #[must_use]
    pub fn commits(&self) -> u64 {
        self.inner().commits
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // Poisoning means that a test has already panicked, and a second panic would not help.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Inner {
    fn is_on(&self) -> Result<(), StoreError> {
        if self.is_off {
            return Err(failure("its machine has crashed"));
        }
        Ok(())
    }
}

impl Store for MemoryStore {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        let inner = self.inner();
        inner.is_on()?;
        let Some(pairs) = inner.tables.get(table).filter(|_| !is_empty(&range)) else {
            return Ok(Vec::new());
        };
        let pairs = pairs.range(range);
        Ok(pairs
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect())
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        let mut inner = self.inner();
        inner.is_on()?;
        if writes.is_empty() {
            return Ok(());
        }
        inner.commits += 1;
        let fails = inner.fails_at.is_some_and(|at| inner.commits >= at);
        if fails || inner.is_full {
            inner.in_doubt = Some(writes);
            let full = io::Error::new(io::ErrorKind::StorageFull, "no space left on the disk");
            return Err(if fails {
                failure("it does not answer")
            } else {
                StoreError::Disk(full)
            });
        }
        inner.in_doubt = None;
        apply(&mut inner.tables, writes);
        Ok(())
    }
}

fn failure(why: &str) -> StoreError {
    StoreError::Disk(io::Error::other(why))
}

fn apply(tables: &mut Tables, writes: Writes) {
    for (table, change) in writes.changes {
        let pairs = tables.entry(table).or_default();
        match change {
            Change::Put(key, value) => drop(pairs.insert(key, value)),
            Change::Remove(range) if is_empty(&range) => {}
            Change::Remove(range) => {
                let gone: Vec<_> = pairs.range(range).map(|(key, _)| key.clone()).collect();
                for key in gone {
                    pairs.remove(&key);
                }
            }
        }
    }
}

/// Whether the range is empty. `BTreeMap::range` panics on some empty ranges.
fn is_empty(range: &Bounds) -> bool {
    match range {
        (Bound::Included(start), Bound::Included(end)) => start > end,
        (Bound::Included(start) | Bound::Excluded(start), Bound::Excluded(end))
        | (Bound::Excluded(start), Bound::Included(end)) => start >= end,
        _ => false,
    }
}
