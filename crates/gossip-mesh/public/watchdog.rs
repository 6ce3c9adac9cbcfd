//! Turns a call that never returns into a failure that names the call.

use std::sync::mpsc::{self, TryRecvError};
use std::time::Duration;
use std::{panic, thread};

use super::model::driver::Runs;

const SEED: u64 = 1;
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// Polls are counted instead of seconds, so that a pause of the whole machine is not a hang.
const MAX_IDLE_POLLS: u32 = 500;

/// Runs `check` on another thread, and fails if it stops making calls.
pub fn watch(check: fn(&Runs)) {
    let (sender, events) = mpsc::channel();
    let runs = Runs {
        seed: SEED,
        observer: Some(sender),
    };
    let worker = thread::spawn(move || check(&runs));

    let mut last_event = None;
    let mut idle_polls = 0;
    while idle_polls < MAX_IDLE_POLLS {
        match events.try_recv() {
            Ok(event) => {
                last_event = Some(event);
                idle_polls = 0;
            }
            Err(TryRecvError::Empty) => {
                thread::sleep(POLL_INTERVAL);
                idle_polls += 1;
            }
            Err(TryRecvError::Disconnected) => match worker.join() {
                Ok(()) => return,
                Err(failure) => panic::resume_unwind(failure),
            },
        }
    }
    let call = last_event.map_or("the first Sync".to_owned(), |event| event.to_string());
    panic!("every call should return at once (1.3), but m1 hangs at: {call} (seed {SEED})");
}
