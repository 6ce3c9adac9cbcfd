//! Runs seeded tests and futures without a runtime, and turns a hang into a failure.

use std::pin::{Pin, pin};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use std::{iter, panic, thread};

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

/// A future that is still pending after this many polls is taken to wait forever.
pub(super) const MAX_POLLS: usize = 10_000;

/// Only a run that blocks its thread should take this long.
const TIME_LIMIT: Duration = Duration::from_secs(30);

/// The result of a run. An error says what went wrong.
pub(super) type Outcome = Result<(), String>;

/// Calls `run` with each seed below `count`, and fails at the first error.
#[track_caller]
pub(super) fn for_seeds(count: u64, run: fn(&mut SmallRng) -> Outcome) {
    let (sender, outcomes) = mpsc::channel();
    let worker = thread::spawn(move || {
        for seed in 0..count {
            let outcome = run(&mut SmallRng::seed_from_u64(seed));
            let has_failed = outcome.is_err();
            let sent = sender.send(outcome);
            if has_failed || sent.is_err() {
                break;
            }
        }
    });

    for seed in 0..count {
        match outcomes.recv_timeout(TIME_LIMIT) {
            Ok(Ok(())) => {}
            Ok(Err(error)) => panic!("seed {seed}: {error}"),
            Err(RecvTimeoutError::Timeout) => panic!(
                "seed {seed}: every call should return (1.5), but one blocks its thread; look for \
                 an endless loop, or a `std::sync` lock that is held across an `.await`"
            ),
            Err(RecvTimeoutError::Disconnected) => {
                println!("the run with seed {seed} panicked");
                panic::resume_unwind(worker.join().unwrap_err());
            }
        }
    }
}

pub(super) fn pick<T: Copy>(random: &mut SmallRng, choices: &[T]) -> T {
    choices[random.random_range(0..choices.len())]
}

/// Picks one of the choices, with a probability in proportion to the weight before it.
pub(super) fn pick_weighted<T: Copy>(random: &mut SmallRng, choices: &[(usize, T)]) -> T {
    let repeated: Vec<T> = choices
        .iter()
        .flat_map(|&(weight, choice)| iter::repeat_n(choice, weight))
        .collect();
    pick(random, &repeated)
}

pub(super) fn poll_once<F: Future + ?Sized>(future: Pin<&mut F>) -> Poll<F::Output> {
    future.poll(&mut Context::from_waker(Waker::noop()))
}

/// Runs a call that overlaps with no other, and returns its result.
#[track_caller]
pub(super) fn finish<T>(call: impl Future<Output = T>) -> T {
    let mut call = pin!(call);
    for _ in 0..MAX_POLLS {
        if let Poll::Ready(result) = poll_once(call.as_mut()) {
            return result;
        }
    }
    panic!("this call should return (1.5), as no other is running: does it take a lock twice?");
}
