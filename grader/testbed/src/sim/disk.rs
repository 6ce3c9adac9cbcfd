//! A node's disk: a list of records, of which only the synced ones are sure to survive a crash.

use std::collections::VecDeque;
use std::time::Duration;

use super::seed::Generation;
use crate::random::draws::mix;
use crate::time::ms;

/// A disk gets one of these speeds each time that its node boots.
const SYNC_TIMES: [Duration; 3] = [ms(1), ms(5), ms(20)];
/// The least time between the ends of two syncs, which leaves room for a crash.
const MIN_GAP: Duration = Duration::from_micros(2);

pub(super) struct Disk<R, T> {
    records: Vec<R>,
    /// How many of the records are durable.
    synced: usize,
    syncs: VecDeque<PendingSync<T>>,
    seed: u64,
}

struct PendingSync<T> {
    /// How many records had been written when the sync started.
    records: usize,
    due: Duration,
    /// The timer that tells the service about the end of the sync.
    then: T,
}

impl<R, T> Disk<R, T> {
    pub(super) fn new(records: Vec<R>, seed: u64) -> Self {
        Self {
            synced: records.len(),
            records,
            syncs: VecDeque::new(),
            seed: mix(seed),
        }
    }

    pub(super) fn write(&mut self, record: R) {
        self.records.push(record);
    }

    pub(super) fn has_unsynced_records(&self) -> bool {
        self.records.len() > self.synced
    }

    /// Starts a sync. If it is the next to finish, returns how long it will take.
    pub(super) fn start_sync(
        &mut self,
        then: T,
        now: Duration,
        slowdown: Duration,
    ) -> Option<Duration> {
        let wait = SYNC_TIMES[(self.seed % 3) as usize] + slowdown;
        self.syncs.push_back(PendingSync {
            records: self.records.len(),
            due: now + wait,
            then,
        });
        (self.syncs.len() == 1).then_some(wait)
    }

    /// Finishes the next sync, or all of them in the first generation, and returns their timers.
    pub(super) fn finish_syncs(&mut self, generation: Generation) -> Vec<T> {
        let count = match generation {
            Generation::First => self.syncs.len(),
            Generation::Second => self.syncs.len().min(1),
        };
        let mut timers = Vec::new();
        for sync in self.syncs.drain(..count) {
            self.synced = sync.records;
            timers.push(sync.then);
        }
        timers
    }

    /// Returns how much longer the next sync will take, if one is pending.
    pub(super) fn next_wait(&self, now: Duration) -> Option<Duration> {
        Some(self.syncs.front()?.due.saturating_sub(now).max(MIN_GAP))
    }

    /// Returns the records that survive a crash. Three crashes in four lose all unsynced records,
    /// and the others keep the first few.
    pub(super) fn crash(mut self) -> Vec<R> {
        let bits = mix(self.seed ^ self.records.len() as u64);
        let unsynced = self.records.len() - self.synced;
        let kept = if bits.is_multiple_of(4) {
            (bits >> 8) as usize % (unsynced + 1)
        } else {
            0
        };
        self.records.truncate(self.synced + kept);
        self.records
    }
}
