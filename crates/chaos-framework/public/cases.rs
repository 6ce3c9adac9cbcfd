//! Runs a test once for each seed or case, with the generator of `rand`.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

/// Calls `test` with each seed below `count`, and with a generator that starts from that seed.
pub(super) fn for_seeds(count: usize, test: impl Fn(usize, &mut StdRng)) {
    test_kit::for_seeds(count as u64, |run| {
        test(run.seed() as usize, &mut StdRng::seed_from_u64(run.seed()));
    });
}

/// Runs `test` for each case, in a tokio runtime whose clock is paused. A case's index is its seed.
pub(super) fn simulate<T: Clone>(
    cases: impl IntoIterator<Item = T>,
    test: impl AsyncFn(T, &mut StdRng),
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
