//! Polls futures without a runtime, so that a test decides when each one continues.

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

/// Runs a call as far as it can get, and returns `None` if it blocks.
pub(super) fn try_to_finish<F: Future>(future: &mut Pin<&mut F>) -> Option<F::Output> {
    let mut context = Context::from_waker(Waker::noop());
    (0..MAX_POLLS).find_map(|_| match future.as_mut().poll(&mut context) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    })
}

/// A call in words, and its future.
pub(super) type Call<'a> = (&'static str, Pin<Box<dyn Future<Output = ()> + 'a>>);

pub(super) fn call<'a>(name: &'static str, future: impl Future + 'a) -> Call<'a> {
    (
        name,
        Box::pin(async {
            future.await;
        }),
    )
}

/// Begins the calls while the test holds `lock`, and then lets them take turns. The locks are fair,
/// so the others get in wherever a call releases a lock or asks for another. Returns the calls in
/// words, and whether all have ended.
pub(super) fn overlap(mut calls: Vec<Call<'_>>, lock: impl Sized) -> (String, bool) {
    let names = Vec::from_iter(calls.iter().map(|call| call.0)).join(", ");
    let mut lock = Some(lock);
    for _ in 0..1_000 {
        calls.retain_mut(|call| {
            call.1
                .as_mut()
                .poll(&mut Context::from_waker(Waker::noop()))
                .is_pending()
        });
        lock.take();
        if calls.is_empty() {
            break;
        }
    }
    (format!("the overlapping calls {names}"), calls.is_empty())
}
