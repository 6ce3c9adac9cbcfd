//! A node's in-memory log, whose entries have consecutive LSNs from 1.

use crate::record::{Epoch, LogEntry, Lsn};

/// The limit on record data in one append, which keeps the append well within a frame.
const BATCH_BYTES: u64 = 1 << 20;
/// The limit on entries in one append.
const BATCH_ENTRIES: usize = 512;

#[derive(Debug, Default)]
pub(crate) struct Log {
    entries: Vec<LogEntry>,
    /// The running total of data bytes after each entry, which gives a replica's lag in O(1).
    ends: Vec<u64>,
}

impl Log {
    pub(crate) fn last_lsn(&self) -> Lsn {
        self.entries.last().map_or(Lsn(0), |entry| entry.record.lsn)
    }

    pub(crate) fn get(&self, lsn: Lsn) -> Option<&LogEntry> {
        let index = usize::try_from(lsn.0.checked_sub(1)?).ok()?;
        self.entries.get(index)
    }

    /// Returns the epoch of the entry at `lsn`. LSN 0 has epoch 0, so all logs match there.
    pub(crate) fn epoch_at(&self, lsn: Lsn) -> Option<Epoch> {
        if lsn == Lsn(0) {
            Some(Epoch(0))
        } else {
            self.get(lsn).map(|entry| entry.epoch)
        }
    }

    /// Appends an entry. The caller has checked that it has the next LSN.
    pub(crate) fn push(&mut self, entry: LogEntry) {
        let end = self.ends.last().unwrap_or(&0) + entry.record.data.len() as u64;
        self.entries.push(entry);
        self.ends.push(end);
    }

    /// Removes the entry at `lsn` and all later ones.
    pub(crate) fn truncate_from(&mut self, lsn: Lsn) {
        self.entries.truncate(index_of(lsn));
        self.ends.truncate(index_of(lsn));
    }

    /// Sets the epoch of all entries from `lsn` on.
    pub(crate) fn set_epoch_from(&mut self, epoch: Epoch, lsn: Lsn) {
        for entry in self.entries.iter_mut().skip(index_of(lsn)) {
            entry.epoch = epoch;
        }
    }

    /// Returns the LSN that a primary should probe after a mismatch at `lsn`. This skips the whole
    /// conflicting epoch (Raft §5.3), or is the last LSN if the log is too short.
    pub(crate) fn before_epoch_of(&self, lsn: Lsn) -> Lsn {
        let Some(conflicting) = self.epoch_at(lsn) else {
            return self.last_lsn();
        };
        // Epochs never decrease along a log, so a binary search works.
        let older = |entry: &LogEntry| entry.epoch < conflicting;
        Lsn(self.entries.partition_point(older) as u64)
    }

    /// Returns the entries for one append, starting at `lsn`. An entry that exceeds `BATCH_BYTES`
    /// is sent alone.
    pub(crate) fn batch_from(&self, lsn: Lsn) -> Vec<LogEntry> {
        let ends = self.ends.get(index_of(lsn)..).unwrap_or_default();
        let limit = self.bytes_up_to(lsn.before()) + BATCH_BYTES;
        let fitting = ends.partition_point(|&end| end <= limit);
        let batch = self.from(lsn).iter().take(fitting.clamp(1, BATCH_ENTRIES));
        batch.cloned().collect()
    }

    /// The entries from `lsn` on.
    pub(crate) fn from(&self, lsn: Lsn) -> &[LogEntry] {
        self.entries.get(index_of(lsn)..).unwrap_or_default()
    }

    /// The total size of the record data after `lsn`.
    pub(crate) fn bytes_after(&self, lsn: Lsn) -> u64 {
        self.bytes_up_to(self.last_lsn()) - self.bytes_up_to(lsn)
    }

    fn bytes_up_to(&self, lsn: Lsn) -> u64 {
        let count = usize::try_from(lsn.0).unwrap_or(usize::MAX);
        let ends = &self.ends[..count.min(self.ends.len())];
        ends.last().copied().unwrap_or(0)
    }
}

/// Converts an LSN to an index into the entries.
fn index_of(lsn: Lsn) -> usize {
    usize::try_from(lsn.before().0).unwrap_or(usize::MAX)
}
