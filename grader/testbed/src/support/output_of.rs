//! One compiled copy of a runtime's `block_on` for all futures of a suite.

use std::pin::Pin;

/// The output of `work`, which `run` must poll to its end: `output_of(work, |work| runtime.block_on(work))`.
///
/// # Panics
///
/// If `run` returns earlier.
pub fn output_of<T>(
    work: impl Future<Output = T>,
    run: impl FnOnce(Pin<Box<dyn Future<Output = ()> + '_>>),
) -> T {
    let mut output = None;
    run(Box::pin(async { output = Some(work.await) }));
    output.expect("the future was polled to its end")
}
