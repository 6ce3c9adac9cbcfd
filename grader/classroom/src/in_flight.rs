//! Keeps two workers from grading the same sources at the same time.

use std::collections::HashSet;
use std::sync::{Condvar, Mutex, PoisonError};

/// The fingerprints that workers are currently grading.
#[derive(Debug, Default)]
pub(crate) struct InFlight {
    taken: Mutex<HashSet<String>>,
    freed: Condvar,
}

/// A lock on one fingerprint, which is released on drop.
#[derive(Debug)]
pub(crate) struct Guard<'a> {
    in_flight: &'a InFlight,
    fingerprint: String,
}

impl InFlight {
    /// Locks `fingerprint`, waiting for any other worker that holds it.
    pub(crate) fn take(&self, fingerprint: &str) -> Guard<'_> {
        let taken = self.taken.lock().unwrap_or_else(PoisonError::into_inner);
        let mut taken = self
            .freed
            .wait_while(taken, |taken| taken.contains(fingerprint))
            .unwrap_or_else(PoisonError::into_inner);
        taken.insert(fingerprint.to_owned());
        Guard {
            in_flight: self,
            fingerprint: fingerprint.to_owned(),
        }
    }
}

impl Drop for Guard<'_> {
    fn drop(&mut self) {
        let mut taken = self
            .in_flight
            .taken
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        taken.remove(&self.fingerprint);
        self.in_flight.freed.notify_all();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::InFlight;

    #[test]
    fn only_one_worker_holds_a_fingerprint_at_a_time() {
        let in_flight = InFlight::default();
        let inside = AtomicUsize::new(0);
        let graded = AtomicUsize::new(0);
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| {
                    let _turn = in_flight.take("the same");
                    assert_eq!(inside.fetch_add(1, Ordering::SeqCst), 0);
                    std::thread::yield_now();
                    graded.fetch_add(1, Ordering::SeqCst);
                    inside.fetch_sub(1, Ordering::SeqCst);
                });
            }
        });
        assert_eq!(graded.into_inner(), 8);
    }
}
