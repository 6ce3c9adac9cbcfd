//! Runs seeded tests and futures without a runtime.

use std::iter;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

/// A future that is still pending after this many polls is taken to wait forever.
pub(super) const MAX_POLLS: usize = 10_000;

/// The result of a run. An error says what went wrong.
pub(super) type Outcome = Result<(), String>;

/// Calls `test` with a generator for each seed below `count`, and fails at the first error.
pub(super) fn for_seeds(count: u64, test: fn(&mut SmallRng) -> Outcome) {
    test_kit::for_seeds(count, |run| {
        if let Err(error) = test(&mut SmallRng::seed_from_u64(run.seed())) {
            panic!("{error}{run}");
        }
    });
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
