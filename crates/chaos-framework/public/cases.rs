//! Runs a test once for each seed, and turns a hang into a failure.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{panic, thread};

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

/// One seed takes milliseconds, so even a busy machine stays far below this limit.
const MAX_TIME_PER_SEED: Duration = Duration::from_secs(30);

/// Calls `test` with each seed below `count`, and with a generator that starts from that seed.
pub(super) fn for_seeds(count: usize, test: impl Fn(usize, &mut StdRng) + Send + 'static) {
    let (finished, progress) = mpsc::channel();
    let name = thread::current().name().unwrap_or("test").to_owned();
    let worker = thread::Builder::new().name(name).spawn(move || {
        for seed in 0..count {
            test(seed, &mut StdRng::seed_from_u64(seed as u64));
            let _ = finished.send(());
        }
    });
    let worker = worker.expect("the test's thread should start");

    for seed in 0..count {
        match progress.recv_timeout(MAX_TIME_PER_SEED) {
            Ok(()) => {}
            Err(RecvTimeoutError::Timeout) => {
                panic!("seed {seed}: a call never returned; look for a deadlock or an endless loop")
            }
            Err(RecvTimeoutError::Disconnected) => {
                eprintln!("The test failed with seed {seed}.");
                break;
            }
        }
    }
    if let Err(failure) = worker.join() {
        panic::resume_unwind(failure);
    }
}

/// Runs `test` for each case, in a tokio runtime whose clock is paused. A case's index is its seed.
pub(super) fn simulate<T: Clone + Send + 'static>(
    cases: impl IntoIterator<Item = T>,
    test: impl AsyncFn(T, &mut StdRng) + Send + 'static,
) {
    let cases: Vec<T> = cases.into_iter().collect();
    for_seeds(cases.len(), move |seed, rng| {
        let mut builder = tokio::runtime::Builder::new_current_thread();
        let runtime = builder.enable_time().start_paused(true).build();
        runtime
            .expect("the runtime should start")
            .block_on(test(cases[seed].clone(), rng));
    });
}

pub(super) fn pick<T: Clone>(rng: &mut StdRng, options: &[T]) -> T {
    options[rng.random_range(0..options.len())].clone()
}
