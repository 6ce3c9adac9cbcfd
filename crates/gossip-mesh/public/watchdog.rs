//! Records the calls of a test for its failure message, and turns a hang into a failure.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{panic, thread};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
const MAX_IDLE_POLLS: u32 = 50;
const MAX_SHOWN_LINES: usize = 10;

#[derive(Clone, Default)]
pub struct Trace(Arc<Mutex<Vec<String>>>);

impl Trace {
    pub fn push(&self, line: String) {
        self.0.lock().unwrap().push(line);
    }

    /// Returns the last few relevant lines, oldest first.
    pub fn tail(&self, is_relevant: impl Fn(&str) -> bool) -> String {
        let mut lines = self.0.lock().unwrap().clone();
        lines.retain(|line| is_relevant(line));
        lines[lines.len().saturating_sub(MAX_SHOWN_LINES)..].join("\n  ")
    }
}

/// Runs `test` on another thread, and fails if its trace stops growing.
pub fn watch(name: String, test: impl FnOnce(Trace) + Send + 'static) {
    let trace = Trace::default();
    let shared = trace.clone();
    let (running, finished) = mpsc::channel::<()>();
    let worker = thread::Builder::new().name(name.clone()).spawn(move || {
        test(shared);
        drop(running);
    });
    let worker = worker.expect("the test's thread should start");

    let mut last_len = 0;
    let mut idle_polls = 0;
    while finished.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
        let len = trace.0.lock().unwrap().len();
        idle_polls = if len == last_len { idle_polls + 1 } else { 0 };
        last_len = len;
        assert!(
            idle_polls < MAX_IDLE_POLLS,
            "every call should return at once (1.3), but the last of these hangs ({name}):\n  {}",
            trace.tail(|_| true)
        );
    }
    if let Err(failure) = worker.join() {
        panic::resume_unwind(failure);
    }
}
