//! Waiting for effects on other threads, with a guard against hangs.

use std::fmt::Debug;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use testbed::{no_progress_if, not_returned};

/// How long a test waits for an effect that takes milliseconds.
pub const GUARD: Duration = Duration::from_secs(4);
/// A timeout or delay that no test reaches.
pub const HOUR: Duration = Duration::from_secs(3600);

/// Waits up to [`GUARD`] until `observe` returns `expected`, and fails otherwise. A smaller value
/// is reported as a lack of progress, and a larger one as a wrong value.
#[track_caller]
pub fn eventually<T: Debug + PartialOrd>(
    what: &str,
    observe: impl FnMut() -> T,
    expected: T,
    rule: &str,
) {
    let found = last_observed(observe, &expected);
    let what = no_progress_if(found < expected, what);
    super::check_eq(&what, found, expected, rule);
}

/// Like [`eventually`], for a list. A prefix of `expected` is reported as a lack of progress.
#[track_caller]
pub fn eventually_lists<T: Debug + PartialEq>(
    what: &str,
    observe: impl FnMut() -> Vec<T>,
    expected: Vec<T>,
    rule: &str,
) {
    let found = last_observed(observe, &expected);
    let what = no_progress_if(expected.starts_with(&found), what);
    super::check_eq(&what, found, expected, rule);
}

fn last_observed<T: PartialEq>(mut observe: impl FnMut() -> T, expected: &T) -> T {
    let started = Instant::now();
    while observe() != *expected && started.elapsed() < GUARD {
        thread::sleep(Duration::from_millis(2));
    }
    observe()
}

/// Pauses so that other threads can act, usually before a test checks that they have not. It sleeps
/// on a series of new threads, which makes the pause longer on a busy machine.
pub fn let_threads_run() {
    for _ in 0..6 {
        thread::spawn(|| thread::sleep(Duration::from_millis(10)))
            .join()
            .unwrap();
    }
}

/// Waits up to a second until `holds`, and never fails. Use it for a setup step that an unrelated
/// bug could prevent.
pub fn wait_briefly(holds: impl Fn() -> bool) {
    let started = Instant::now();
    while !holds() && started.elapsed() < GUARD / 4 {
        thread::sleep(Duration::from_millis(2));
    }
}

/// A call that may block, on a thread of its own.
pub struct Background<T> {
    result: Receiver<T>,
    thread: JoinHandle<()>,
    limit: Duration,
}

impl<T: Send + 'static> Background<T> {
    pub fn start(call: impl FnOnce() -> T + Send + 'static) -> Self {
        let (sender, result) = mpsc::channel();
        let thread = thread::spawn(move || drop(sender.send(call())));
        Self {
            result,
            thread,
            limit: GUARD,
        }
    }

    /// Replaces the time limit of [`GUARD`], for a call that has a lot of work to do.
    pub fn with_limit(self, limit: Duration) -> Self {
        Self { limit, ..self }
    }

    pub fn has_returned(&self) -> bool {
        self.thread.is_finished()
    }

    /// Waits a limited time for the result. A hang fails the test, but is not reported as breaking
    /// the test's essential rule.
    #[track_caller]
    pub fn result(self, what: &str, rule: &str) -> T {
        self.must_return(&not_returned(what), rule)
    }

    /// Like [`result`](Self::result), for a test whose essential rule is that this call returns.
    #[track_caller]
    pub fn must_return(self, what: &str, rule: &str) -> T {
        let limit = self.limit;
        match self.result.recv_timeout(limit) {
            Ok(result) => result,
            Err(RecvTimeoutError::Disconnected) => resume_unwind(self.thread.join().unwrap_err()),
            Err(RecvTimeoutError::Timeout) => {
                panic!("{what}: still running after {limit:?}, expected it to return. {rule}")
            }
        }
    }
}

/// Calls `work(round)` on two threads, which begin each round together. On a busy machine that is
/// slow, so they stop waiting for each other after a while.
pub fn in_step(rounds: usize, work: impl Fn(usize) + Sync) {
    let begun = AtomicUsize::new(0);
    let started = Instant::now();
    let run = || {
        for round in 0..rounds {
            begun.fetch_add(1, SeqCst);
            while begun.load(SeqCst) < 2 * (round + 1) && started.elapsed() < GUARD / 16 {
                std::hint::spin_loop();
            }
            work(round);
        }
    };
    thread::scope(|scope| {
        scope.spawn(run);
        run();
    });
}
