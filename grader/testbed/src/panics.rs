//! Helpers for code that keeps running after it has caught a panic.

use std::any::Any;
use std::sync::{Mutex, MutexGuard, PoisonError};

pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("without a message")
}

/// Runs `test`, and returns the message of its panic as an error.
#[cfg(test)]
pub(crate) fn outcome_of(test: impl FnOnce() + std::panic::UnwindSafe) -> Result<(), String> {
    std::panic::catch_unwind(test).map_err(|panic| panic_message(&*panic).to_owned())
}

/// Locks `mutex` even if it is poisoned, so that a second panic does not hide the submission's.
pub fn lock<T: ?Sized>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    #[test]
    fn a_poisoned_mutex_can_be_locked() {
        let mutex = Mutex::new(7);
        let _ = std::panic::catch_unwind(|| {
            let _guard = mutex.lock();
            panic!("while it is locked");
        });
        assert!(mutex.is_poisoned());
        assert_eq!(*super::lock(&mutex), 7);
    }
}
