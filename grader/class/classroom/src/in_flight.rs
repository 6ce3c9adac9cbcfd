//! Keeps two workers from grading the same sources at the same time.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

/// A lock for each fingerprint, which a worker holds while it grades those sources.
#[derive(Debug, Default)]
pub(crate) struct InFlight(Mutex<HashMap<String, Arc<Mutex<()>>>>);

impl InFlight {
    pub(crate) fn lock_for(&self, fingerprint: &str) -> Arc<Mutex<()>> {
        let mut locks = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(locks.entry(fingerprint.to_owned()).or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::InFlight;

    #[test]
    fn only_one_worker_holds_a_fingerprint_at_a_time() {
        let in_flight = InFlight::default();
        let first = in_flight.lock_for("the same");
        let turn = first.lock().unwrap();
        assert!(in_flight.lock_for("the same").try_lock().is_err());
        assert!(in_flight.lock_for("another").try_lock().is_ok());
        drop(turn);
        assert!(in_flight.lock_for("the same").try_lock().is_ok());
    }
}
