//! The stored position of a follower.

use node_kit::{Store, StoreError, Writes};
use serde::{Deserialize, Serialize};

use crate::feed::{from_json, to_json};

const POSITION: &str = "position";
const APPLIED: &[u8] = b"applied";

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// Always committed together with the records, which therefore include exactly the changes up
    /// to this one.
    pub(crate) last_change_id: Option<String>,
    pub(crate) changes_applied: u64,
}

impl Progress {
    /// `None` if this node has never followed.
    pub(crate) fn load(store: &dyn Store) -> Result<Option<Self>, StoreError> {
        let stored = store.get(POSITION, APPLIED)?;
        stored.map(|bytes| from_json(&bytes)).transpose()
    }

    pub(crate) fn save(&self, writes: &mut Writes) {
        writes.put(POSITION, APPLIED, to_json(self));
    }

    pub(crate) fn forget(writes: &mut Writes) {
        writes.remove(POSITION, APPLIED);
    }
}
