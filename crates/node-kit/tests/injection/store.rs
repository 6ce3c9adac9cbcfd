//! A store whose commits fail at random.

use std::io;

use node_kit::{Bounds, MemoryStore, Pairs, Store, StoreError, Writes};
use testbed::campaign::{Fault, Injector};

#[derive(Debug)]
pub struct FaultyStore {
    pub store: MemoryStore,
    pub node: usize,
    pub faults: Injector,
}

impl Store for FaultyStore {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.store.range(table, range)
    }

    /// A commit that fails has taken effect, or may still do so at the next crash.
    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        if writes.is_empty() {
            return self.store.commit(writes);
        }
        let step = format!("a commit of node {}", self.node);
        let Some(mut injection) = self.faults.at(step, &[Fault::DiskError]) else {
            return self.store.commit(writes);
        };
        self.store.fill_up(injection.below(2) == 0);
        let committed = self.store.commit(writes);
        self.store.fill_up(false);
        committed?;
        self.faults.note("  the commit takes effect all the same");
        Err(StoreError::Disk(io::Error::other("the sync has failed")))
    }
}
