//! A store in memory whose content the table can show.

use std::collections::BTreeSet;
use std::sync::Mutex;

use node_kit::{Bounds, MemoryStore, Pairs, Store, StoreError, Writes, bounds};
use testbed::lock;

use super::products::named_in;

#[derive(Debug)]
pub(super) struct Disk {
    pub(super) store: MemoryStore,
    /// A store cannot list its tables, but a node reads them when it starts.
    tables: Mutex<BTreeSet<String>>,
}

impl Disk {
    pub(super) fn new(store: MemoryStore) -> Self {
        Self {
            store,
            tables: Mutex::default(),
        }
    }

    pub(super) fn products(&self) -> Vec<&'static str> {
        let tables = lock(&self.tables);
        let pairs = tables.iter().flat_map(|table| {
            let whole = bounds::<&[u8]>(..);
            self.store.range(table, whole).unwrap_or_default()
        });
        pairs.flat_map(|(_, value)| named_in(&value)).collect()
    }
}

impl Store for Disk {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        lock(&self.tables).insert(table.to_owned());
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        self.store.commit(writes)
    }
}
