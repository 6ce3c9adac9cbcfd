//! Holds the simulated time at each instant until the run has checked its invariants there.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use tokio::sync::Notify;

/// The clock records each of its moves here, and the run each check. A check is due while the two
/// counts differ, and neither the driver nor `advance` moves the time then.
#[derive(Default)]
pub(crate) struct CheckBarrier {
    /// Set during a simulated run that has invariants to check. Moves are counted only then.
    enabled: AtomicBool,
    moves: AtomicU64,
    /// The value of `moves` when the last completed check began.
    checked_moves: AtomicU64,
    moved: Notify,
    checked: Notify,
}

impl CheckBarrier {
    pub(crate) fn begin(&self) {
        self.enabled.store(true, Ordering::Release);
    }

    /// Stops counting moves, and releases the tasks that still wait for a check.
    pub(crate) fn end(&self) {
        self.enabled.store(false, Ordering::Release);
        self.record_check(self.moves());
    }

    pub(crate) fn record_move(&self) {
        if self.enabled.load(Ordering::Acquire) {
            self.moves.fetch_add(1, Ordering::AcqRel);
            self.moved.notify_one();
        }
    }

    pub(crate) fn moves(&self) -> u64 {
        self.moves.load(Ordering::Acquire)
    }

    pub(crate) fn record_check(&self, moves: u64) {
        self.checked_moves.store(moves, Ordering::Release);
        self.checked.notify_waiters();
    }

    pub(crate) fn is_check_due(&self) -> bool {
        self.checked_moves.load(Ordering::Acquire) != self.moves()
    }

    pub(crate) async fn wait_for_move(&self) {
        self.moved.notified().await;
    }

    pub(crate) async fn wait_until_checked(&self) {
        loop {
            // Created before the test, so that it does not miss a check that ends in between.
            let checked = self.checked.notified();
            if !self.is_check_due() {
                return;
            }
            checked.await;
        }
    }
}
