//! Helpers for ordering threads, waiting for their effects, and making a call during a panic.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, Scope, ScopedJoinHandle};
use std::time::Duration;

/// A wait consists of many short ones, so that it stretches when the machine is busy.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(2);
/// How many polls a test waits for something that should happen at once.
pub(super) const PATIENCE: u32 = 1_000;

/// How many times a test begins a call while an export is stuck. The call's thread misses its
/// chance only if it is preempted within the first microseconds of the call, and it would have to
/// do so in every round.
pub(super) const ROUNDS: usize = 8;

/// How many turns a thread gets to return from a call or to block in it.
const TURNS_TO_BLOCK: usize = 16;

/// Starts and joins this many threads, so that other threads get time to run.
pub(super) fn let_other_threads_run(times: usize) {
    for _ in 0..times {
        let _ = thread::spawn(|| {}).join();
    }
}

/// Yields in the first turns of a waiting loop, and sleeps in later ones, so that the awaited
/// thread gets to run on a busy machine.
pub(super) fn give_way(turn: usize) {
    const YIELDING_TURNS: usize = 16;
    if turn < YIELDING_TURNS {
        thread::yield_now();
    } else {
        thread::sleep(Duration::from_micros(50));
    }
}

/// Runs `call` on a thread of its own, and gives it time to return or to block.
pub(super) fn begin_call<'scope, T: Send + 'scope>(
    scope: &'scope Scope<'scope, '_>,
    call: impl FnOnce() -> T + Send + 'scope,
) -> ScopedJoinHandle<'scope, T> {
    let has_begun = Arc::new(AtomicBool::new(false));
    let begins = Arc::clone(&has_begun);
    let thread = scope.spawn(move || {
        begins.store(true, Ordering::SeqCst);
        call()
    });
    // With a channel, this thread would wake up and preempt the other one just before its call.
    (0..)
        .take_while(|_| !has_begun.load(Ordering::SeqCst))
        .for_each(give_way);
    let_other_threads_run(TURNS_TO_BLOCK);
    thread
}

/// Waits for `condition`, and returns whether it came true within this many polls.
pub(super) fn poll(polls: u32, condition: impl Fn() -> bool) -> bool {
    for _ in 0..polls {
        if condition() {
            return true;
        }
        thread::sleep(POLL_INTERVAL);
    }
    condition()
}

/// Waits for a thread, and passes its panic on.
pub(super) fn join<T>(thread: ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic))
}

/// Drops `value` while the thread is unwinding from a panic.
pub(super) fn drop_in_a_panic<T>(value: T) {
    let _ = catch_unwind(AssertUnwindSafe(|| {
        let _value = value;
        // Unlike `panic!`, this is not reported as a failure of the test.
        resume_unwind(Box::new("a bug in the service"))
    }));
}
