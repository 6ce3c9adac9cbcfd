//! Small tools for state that tasks share.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex, even a poisoned one: no update in this crate can panic halfway.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Counts the calls that are in progress. A call counts until its guard is dropped, so the count
/// stays right when a future is cancelled.
#[derive(Default)]
pub(crate) struct InProgress {
    active: AtomicU32,
    begun: AtomicU32,
}

pub(crate) struct InProgressGuard<'a>(&'a AtomicU32);

impl InProgress {
    pub(crate) fn enter(&self) -> InProgressGuard<'_> {
        self.active.fetch_add(1, Ordering::AcqRel);
        self.begun.fetch_add(1, Ordering::AcqRel);
        InProgressGuard(&self.active)
    }

    /// How many calls have begun, including those that have ended. The count may wrap around.
    pub(crate) fn begun(&self) -> u32 {
        self.begun.load(Ordering::Acquire)
    }

    pub(crate) fn any(&self) -> bool {
        self.active.load(Ordering::Acquire) > 0
    }
}

impl Drop for InProgressGuard<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::AcqRel);
    }
}
