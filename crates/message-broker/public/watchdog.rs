//! Runs a test on its own thread, so that a call that never returns fails the test.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{panic, thread};

use super::model::trace::Trace;

/// A call hangs if the trace stays the same for this many seconds.
const MAX_IDLE_SECS: u32 = 60;

/// Fails if `test` returns an error, panics, or stops adding to its trace.
#[track_caller]
pub fn watch(test: impl FnOnce(&Trace) -> Result<(), String> + Send + 'static) {
    let trace = Trace::default();
    let shared = trace.clone();
    let (sender, receiver) = mpsc::channel();
    let worker = thread::spawn(move || sender.send(test(&shared)));

    let mut last_text = String::new();
    let mut idle_secs = 0;
    while idle_secs < MAX_IDLE_SECS {
        match receiver.recv_timeout(Duration::from_secs(1)) {
            Ok(Ok(())) => return,
            Ok(Err(failure)) => panic!("{failure}"),
            Err(RecvTimeoutError::Disconnected) => {
                eprintln!("{}", trace.text());
                panic::resume_unwind(worker.join().unwrap_err());
            }
            Err(RecvTimeoutError::Timeout) => {
                let text = trace.text();
                idle_secs = if text == last_text { idle_secs + 1 } else { 0 };
                last_text = text;
            }
        }
    }
    panic!("every call should return, but the broker hangs at the end of this run\n{last_text}");
}
