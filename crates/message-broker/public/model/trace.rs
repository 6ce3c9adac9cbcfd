//! A record of calls that another thread can read while the broker hangs.

use std::sync::{Arc, Mutex};

/// The calls of the current run, as a failure shows them.
#[derive(Clone, Default)]
pub struct Trace(Arc<Mutex<String>>);

impl Trace {
    pub fn restart(&self, heading: String) {
        *self.0.lock().unwrap() = heading;
    }

    pub fn push(&self, text: &str) {
        self.0.lock().unwrap().push_str(text);
    }

    pub fn text(&self) -> String {
        self.0.lock().unwrap().clone()
    }
}
