//! Whether this program may be started again as a sandbox worker.

use std::sync::atomic::{AtomicBool, Ordering};

#[cfg(target_os = "linux")]
use super::error::SandboxError;

/// Whether `main` called `become_worker_if_asked`. If it did not, a copy of this program started as
/// a worker would do the program's own work again.
static OPTED_IN: AtomicBool = AtomicBool::new(false);

/// Records that `main` has called `become_worker_if_asked`.
pub(super) fn record() {
    OPTED_IN.store(true, Ordering::Relaxed);
}

/// Checks that this program can be started as a worker.
///
/// # Errors
///
/// Returns [`SandboxError::NotPrepared`] if `main` has not called `become_worker_if_asked`.
#[cfg(target_os = "linux")]
pub(super) fn check() -> Result<(), SandboxError> {
    if OPTED_IN.load(Ordering::Relaxed) {
        Ok(())
    } else {
        Err(SandboxError::NotPrepared)
    }
}
