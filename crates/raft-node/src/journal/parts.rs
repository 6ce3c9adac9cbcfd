//! Beyond the handout: a snapshot is stored in parts, and counts once a last commit names it. A solution may store a
//! snapshot like any other entry.

use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use node_kit::{Store, StoreError, Writes, bounds};

use super::{Journal, LOG, decode, encode, migration};
use crate::catalogue::Catalogue;
use crate::restartable_raft::Entry;

/// Which snapshot counts: its number, and how many parts it has.
const SNAPSHOT: &str = "snapshot";
const CURRENT: &[u8] = b"current";
/// The parts of snapshots, by number and place. Each has a commit of its own, so that a large snapshot does not
/// hold up other commits.
const PARTS: &str = "parts of snapshots";
const PART_BYTES: usize = 256 << 10;
/// The longest pause after a part, for stores that hang.
const MOST_PAUSE: Duration = Duration::from_millis(100);

/// A snapshot whose parts are stored.
#[derive(Debug)]
pub(crate) struct StoredSnapshot {
    number: u64,
    parts: usize,
    pub(crate) entry: Entry<Catalogue>,
}

impl StoredSnapshot {
    /// Stores the parts of a snapshot, beside whatever else is committed meanwhile. Half of the time belongs to the
    /// others: a lock often goes to the thread that has just released it.
    pub(crate) fn write(
        store: &dyn Store,
        number: u64,
        entry: Entry<Catalogue>,
    ) -> Result<Self, StoreError> {
        let bytes = encode(&entry);
        let mut parts = 0;
        for part in bytes.chunks(PART_BYTES) {
            let mut writes = Writes::new();
            writes.put(PARTS, part_key(number, parts), part);
            let start = Instant::now();
            store.commit(writes)?;
            sleep(start.elapsed().min(MOST_PAUSE));
            parts += 1;
        }
        Ok(Self {
            number,
            parts,
            entry,
        })
    }

    fn is(&self, entry: &Entry<Catalogue>) -> bool {
        self.entry.index == entry.index && Arc::ptr_eq(&self.entry.command, &entry.command)
    }
}

fn part_key(number: u64, part: usize) -> Vec<u8> {
    [number.to_be_bytes(), (part as u64).to_be_bytes()].concat()
}

impl Journal {
    /// The snapshot that counts, its number, and the number of the next one.
    pub(super) fn snapshot(store: &dyn Store) -> Result<(Option<Vec<u8>>, u64, u64), StoreError> {
        let parts = store.range(PARTS, bounds::<&[u8]>(..))?;
        let number = |key: &[u8]| {
            key.first_chunk()
                .map_or(0, |number| u64::from_be_bytes(*number))
        };
        let last = parts.last().map_or(0, |(key, _)| number(key));
        let Some(current) = store.get(SNAPSHOT, CURRENT)? else {
            return Ok((migration::read_snapshot(store)?, 0, last + 1));
        };
        let (current, count): (u64, usize) = decode(&current, "the number of the snapshot")?;
        let parts = parts.into_iter().filter(|(key, _)| number(key) == current);
        let parts: Vec<_> = parts.map(|(_, part)| part).collect();
        if parts.len() != count {
            return Err(StoreError::Damaged(
                "parts of the snapshot are missing".to_owned(),
            ));
        }
        Ok((Some(parts.concat()), current, last.max(current) + 1))
    }

    /// A number for a snapshot that is about to be stored.
    pub(crate) fn number_snapshot(&mut self) -> u64 {
        self.next_snapshot += 1;
        self.next_snapshot - 1
    }

    /// The next [`save`](Self::save) finds this snapshot in the log.
    pub(crate) fn prepare(&mut self, snapshot: StoredSnapshot) {
        self.prepared = Some(snapshot);
    }

    /// Replaces the beginning of the stored log by this snapshot.
    pub(crate) fn shorten(
        &mut self,
        store: &dyn Store,
        snapshot: &StoredSnapshot,
    ) -> Result<(), StoreError> {
        let mut writes = Writes::new();
        writes.remove_range(LOG, ..=snapshot.entry.index.to_be_bytes());
        self.make_current(snapshot, &mut writes);
        store.commit(writes)
    }

    /// Lets a snapshot count, and removes all earlier ones.
    fn make_current(&mut self, snapshot: &StoredSnapshot, writes: &mut Writes) {
        self.current = snapshot.number;
        let current = (snapshot.number, snapshot.parts);
        writes.put(SNAPSHOT, CURRENT, encode(&current));
        migration::remove_snapshot(writes);
        writes.remove_range(PARTS, ..part_key(snapshot.number, 0));
    }

    /// Lets a leader's snapshot count with `writes`. Its parts are stored now, unless they were prepared.
    pub(super) fn save_snapshot(
        &mut self,
        store: &dyn Store,
        entry: Entry<Catalogue>,
        writes: &mut Writes,
    ) -> Result<(), StoreError> {
        let prepared = self.prepared.take();
        let snapshot = match prepared.filter(|prepared| prepared.is(&entry)) {
            // The parts of an earlier one may be gone.
            Some(prepared) if prepared.number > self.current => prepared,
            _ => StoredSnapshot::write(store, self.number_snapshot(), entry)?,
        };
        self.make_current(&snapshot, writes);
        Ok(())
    }
}
