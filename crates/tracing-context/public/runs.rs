//! Runs scenarios in which each step should finish at once. A seed decides the random choices, but
//! not the timing of threads.

use std::panic::resume_unwind;
use std::thread::JoinHandle;
use std::time::Duration;

use test_kit::Run;

/// How long a test waits for something that should happen at once.
pub const LONG: Duration = Duration::from_secs(5);

pub fn for_each_seed(seeds: u64, scenario: fn(&Run)) {
    test_kit::for_seeds(seeds, |run| {
        let shared = run.clone();
        test_kit::watch_steps(LONG, || run.to_string(), move || scenario(&shared));
    });
}

/// Runs a scenario that makes no random choices.
pub fn run_once(scenario: fn(&Run)) {
    for_each_seed(1, scenario);
}

/// Waits for a thread, and passes its panic on with the original message.
pub fn join<T>(thread: JoinHandle<T>) -> T {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic))
}
