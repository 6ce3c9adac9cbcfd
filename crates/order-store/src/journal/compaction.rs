//! Beyond the handout: when a node's log is compacted, and to what. A solution may let its log
//! grow.

use super::{Journal, Record};
use crate::item::Item;

/// A log with fewer bytes is not compacted.
pub(super) const MIN_BYTES: u64 = 1 << 18;

impl Journal {
    /// Replaces a long log by one record, if that takes at most half of its bytes. `contents`
    /// returns all items that the node keeps, and the last id that it is known to have given.
    pub(crate) fn compact_if_due(&mut self, contents: impl FnOnce() -> (Vec<Item>, u64)) {
        if self.log.len() < self.compact_at {
            return;
        }
        let (items, last_id) = contents();
        let mut all = vec![Record::Disk(self.disk), Record::Items(items)];
        if self.is_recovered {
            all.push(Record::Recovered(last_id));
        }
        let all = serde_json::to_vec(&Record::Snapshot(all));
        let disk = serde_json::to_vec(&Record::Disk(self.disk));
        let (Ok(all), Ok(disk)) = (all, disk) else {
            return;
        };
        let length = all.len() as u64;
        if 2 * length <= self.log.len() {
            // After a failure the old log stays valid, and is compacted once it has grown further.
            let _ = self.log.replace(&all, &disk);
        }
        let grown = self.log.len() + MIN_BYTES / 2;
        self.compact_at = MIN_BYTES.max(3 * length).max(grown);
    }
}
