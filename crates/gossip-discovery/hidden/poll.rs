//! Polls futures without a runtime, so that a test decides when each one continues.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

/// A call may yield a few times. If it is still pending after this many polls, it is blocked.
const MAX_POLLS: usize = 100;

/// Runs a call that overlaps with no other, and fails the test if the call blocks.
pub(super) fn now<T>(future: impl Future<Output = T>) -> T {
    let Some(result) = try_to_finish(&mut pin!(future)) else {
        let message = "the last call has not returned, although no other call is running";
        panic!("{}", testbed::not_returned(message));
    };
    result
}

/// Like `now`, but ignores a panic. It is for the calls that a student need not implement to pass.
#[allow(dead_code, reason = "the campaign includes this file too")]
pub(super) fn attempt(future: impl Future<Output = ()>) {
    catch_unwind(AssertUnwindSafe(|| now(future))).ok();
}

/// Runs a call as far as it can get, and returns `None` if it blocks.
pub(super) fn try_to_finish<F: Future>(future: &mut Pin<&mut F>) -> Option<F::Output> {
    let mut context = Context::from_waker(Waker::noop());
    (0..MAX_POLLS).find_map(|_| match future.as_mut().poll(&mut context) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    })
}
