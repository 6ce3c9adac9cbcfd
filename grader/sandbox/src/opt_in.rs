//! Whether this program may be started again as a sandbox worker.

use std::sync::atomic::{AtomicBool, Ordering};

#[cfg(target_os = "linux")]
use super::error::SandboxError;

/// Whether `main` called `become_worker_if_asked`. If it did not, a copy of this program started as a
/// worker would do the program's own work again.
static DONE: AtomicBool = AtomicBool::new(false);

/// Records the call.
pub(super) fn record() {
    DONE.store(true, Ordering::Relaxed);
}

/// # Errors
///
/// [`SandboxError::NotPrepared`] without that call.
#[cfg(target_os = "linux")]
pub(super) fn check() -> Result<(), SandboxError> {
    if DONE.load(Ordering::Relaxed) {
        Ok(())
    } else {
        Err(SandboxError::NotPrepared)
    }
}
