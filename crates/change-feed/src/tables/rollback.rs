//! Beyond the handout: rolls back a commit that has failed, for stores that show its data all the
//! same, at once or after the next commit. A solution may return the error and do nothing else.

use std::sync::{MutexGuard, PoisonError};

use node_kit::{Writes, bounds};

use super::{RECORDS, Tables, store_key};
use crate::PrkDbError;
use crate::feed::{Feed, OUTBOX};
use crate::wire::Record;

/// The tables and keys of a commit that is under way or has failed, each with its earlier value.
pub(super) type UndoLog = Vec<(&'static str, Vec<u8>, Option<Vec<u8>>)>;

impl Tables {
    /// Commits records with their changes. If that fails, it has no effect.
    pub(super) fn commit_or_undo(
        &self,
        feed: &mut Feed,
        records: &[Record],
    ) -> Result<(), PrkDbError> {
        self.undo_failed(feed)?;
        let keys = records.iter().map(|record| {
            let store_key = store_key(&record.collection, &record.key);
            (RECORDS, store_key.into_bytes())
        });
        // This commit may trim the last change from a short outbox, but a restart needs its number.
        let last_change = (OUTBOX, feed.last().to_be_bytes().to_vec());
        let before = keys.chain([last_change]).map(|(table, key)| {
            let value = self.store.get(table, &key)?;
            Ok((table, key, value))
        });
        let before = before.collect::<Result<_, PrkDbError>>()?;
        *self.undo_log() = before;

        let done = self.commit(feed, records);
        match done {
            Ok(()) => self.undo_log().clear(),
            // If the store still fails, this is done before the next commit or answer to a
            // follower.
            Err(_) => drop(self.undo_failed(feed)),
        }
        done
    }

    /// A record as the last successful commit has left it, even if the store shows the data of a
    /// later one.
    pub(super) fn committed_record(&self, key: &[u8]) -> Result<Option<Vec<u8>>, PrkDbError> {
        let undo_log = self.undo_log();
        let mut entries = undo_log.iter();
        match entries.find(|(table, written, _)| *table == RECORDS && written == key) {
            Some((.., before)) => Ok(before.clone()),
            None => Ok(self.store.get(RECORDS, key)?),
        }
    }

    /// Removes what a failed commit has left: a record without its change would never reach a
    /// follower.
    pub(super) fn undo_failed(&self, feed: &Feed) -> Result<(), PrkDbError> {
        let mut undo_log = self.undo_log();
        if undo_log.is_empty() {
            return Ok(());
        }
        let first_failed = (feed.last() + 1).to_be_bytes();
        let changes = self.store.range(OUTBOX, bounds(first_failed..))?;
        if !changes.is_empty() {
            let mut writes = Writes::new();
            writes.remove_range(OUTBOX, first_failed..);
            for (table, key, before) in &*undo_log {
                match before {
                    Some(value) => writes.put(table, key, &value[..]),
                    None => writes.remove(table, key),
                }
            }
            self.store.commit(writes)?;
        }
        undo_log.clear();
        Ok(())
    }

    fn undo_log(&self) -> MutexGuard<'_, UndoLog> {
        self.undo_log.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
