//! Records in a Raft node's store whose it is and how far it has got, since the file may be copied
//! without its folder. With another node's store or an older one, a node would forget its votes.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use node_kit::{Bounds, Pairs, Store, StoreError, Writes};

const TABLE: &str = "splitbrain/owner";
const ID: &[u8] = b"id";
const COMMITS: &[u8] = b"commits";

/// A store that belongs to one node, and counts its commits.
#[derive(Debug)]
pub(super) struct OwnedStore {
    /// Locked during a commit, so that the stored count never goes back.
    store: Mutex<Arc<dyn Store>>,
    commits: Arc<AtomicU64>,
}

impl OwnedStore {
    /// Claims `store` for a node, and keeps `commits` at its number of durable commits.
    pub(super) fn open(
        store: Arc<dyn Store>,
        node_id: u32,
        commits: Arc<AtomicU64>,
    ) -> Result<Self, StoreError> {
        let id = node_id.to_string();
        match store.get(TABLE, ID)? {
            Some(owner) if owner == id.as_bytes() => {}
            Some(owner) => {
                return Err(StoreError::Damaged(format!(
                    "the file belongs to node {}, but this is node {id}",
                    String::from_utf8_lossy(&owner)
                )));
            }
            None => {
                let mut writes = Writes::new();
                writes.put(TABLE, ID, id);
                store.commit(writes)?;
            }
        }
        let count = store.get(TABLE, COMMITS)?.unwrap_or_default();
        let count = count.try_into().map_or(0, u64::from_be_bytes);
        commits.store(count, Ordering::SeqCst);
        let store = Mutex::new(store);
        Ok(Self { store, commits })
    }
}

impl Store for OwnedStore {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        let store = self.store.lock().unwrap_or_else(PoisonError::into_inner);
        store.range(table, range)
    }

    fn commit(&self, mut writes: Writes) -> Result<(), StoreError> {
        if writes.is_empty() {
            return Ok(());
        }
        let store = self.store.lock().unwrap_or_else(PoisonError::into_inner);
        let count = self.commits.load(Ordering::SeqCst) + 1;
        writes.put(TABLE, COMMITS, count.to_be_bytes());
        store.commit(writes)?;
        self.commits.store(count, Ordering::SeqCst);
        Ok(())
    }
}
