//! Erases the type of a future, so that a test suite compiles its runtime's `block_on` only once.

use std::pin::Pin;

/// Lets `run` drive `work` to completion, and returns its output:
/// `output_of(work, |work| runtime.block_on(work))`.
///
/// # Panics
///
/// If `run` returns before the future has completed.
pub fn output_of<T>(
    work: impl Future<Output = T>,
    run: impl FnOnce(Pin<Box<dyn Future<Output = ()> + '_>>),
) -> T {
    let mut output = None;
    run(Box::pin(async { output = Some(work.await) }));
    output.expect("the future was polled to its end")
}
