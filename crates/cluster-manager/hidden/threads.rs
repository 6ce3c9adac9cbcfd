//! Makes calls overlap on real threads, even on a busy machine.

use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// Runs `act` on this many threads at once, and passes each its index. Returns whether any two of
/// the calls overlapped.
pub(crate) fn at_once(threads: usize, act: impl Fn(usize) + Sync) -> bool {
    let start = Barrier::new(threads);
    let running = AtomicUsize::new(0);
    let has_overlapped = AtomicBool::new(false);
    let run = &|thread| {
        start.wait();
        let others = running.fetch_add(1, Ordering::SeqCst);
        has_overlapped.fetch_or(others > 0, Ordering::SeqCst);
        act(thread);
        running.fetch_sub(1, Ordering::SeqCst);
    };

    std::thread::scope(|scope| {
        for thread in 0..threads {
            scope.spawn(move || run(thread));
        }
    });
    has_overlapped.into_inner()
}

/// Repeats a race until its threads have overlapped `count` times, since a busy machine often runs
/// them one after the other. `race` gets the number of the round, and returns whether they
/// overlapped.
pub(crate) fn repeat_race(count: usize, mut race: impl FnMut(usize) -> bool) {
    // Calls may be too short ever to overlap, or very slow, so the rounds are limited.
    const MIN_ROUNDS: usize = 4;
    const MAX_ROUNDS_PER_OVERLAP: usize = 50;
    const TIME_LIMIT: Duration = Duration::from_secs(3);

    let start = Instant::now();
    let mut overlaps = 0;
    for round in 0..MAX_ROUNDS_PER_OVERLAP * count {
        if overlaps == count || (round >= MIN_ROUNDS && start.elapsed() > TIME_LIMIT) {
            return;
        }
        if race(round) {
            overlaps += 1;
        }
    }
}
