//! An ordered set of deadlines.

use std::collections::{BTreeSet, HashMap};
use std::time::Instant;

use crate::LockId;

/// At most one deadline for each lock. Both fields hold the same pairs: one finds the locks that are
/// due without visiting the others, and the other finds the deadline of a lock.
#[derive(Default)]
pub(crate) struct Deadlines {
    by_time: BTreeSet<(Instant, LockId)>,
    by_lock: HashMap<LockId, Instant>,
}

impl Deadlines {
    /// Sets the deadline of the lock, in place of the one that it had.
    pub(crate) fn set(&mut self, lock_id: &LockId, deadline: Instant) {
        self.cancel(lock_id);
        self.by_time.insert((deadline, lock_id.clone()));
        self.by_lock.insert(lock_id.clone(), deadline);
    }

    /// Removes the deadline of the lock, and returns whether it had one.
    pub(crate) fn cancel(&mut self, lock_id: &LockId) -> bool {
        match self.by_lock.remove(lock_id) {
            Some(deadline) => self.by_time.remove(&(deadline, lock_id.clone())),
            None => false,
        }
    }

    pub(crate) fn earliest(&self) -> Option<Instant> {
        self.by_time.first().map(|(deadline, _)| *deadline)
    }

    /// Removes the deadlines up to and including `now`, and returns their locks.
    pub(crate) fn take_due(&mut self, now: Instant) -> Vec<LockId> {
        let mut due = Vec::new();
        while let Some((deadline, lock_id)) = self.by_time.first().cloned()
            && deadline <= now
        {
            self.cancel(&lock_id);
            due.push(lock_id);
        }
        due
    }
}
