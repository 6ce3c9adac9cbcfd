//! Waiting in tests.
//!
//! The helpers that need tokio are macros, for two reasons. They use the exercise's own tokio, so
//! other exercises need not compile it. They also panic at the test's line, which an async function
//! cannot do, and the grader uses that location to tell a failed assertion from a panic of the
//! submission.

use std::fmt::Display;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use crate::support::check::no_progress;

/// A tokio runtime on the caller's thread, whose time passes only while all tasks wait. It has no
/// I/O, and needs tokio's feature `test-util`.
#[macro_export]
macro_rules! paused_runtime {
    () => {
        ::tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .expect("a runtime without I/O can be built")
    };
}

/// Awaits `future`, and fails the test if that takes longer than `limit` on tokio's clock:
/// `within!(limit, "the reply to a ping", future)`.
#[macro_export]
macro_rules! within {
    ($limit:expr, $expected:expr, $future:expr $(,)?) => {{
        let limit = $limit;
        let ::core::result::Result::Ok(output) = ::tokio::time::timeout(limit, $future).await
        else {
            ::core::panic!("{}", $crate::timeout_message(limit, &$expected))
        };
        output
    }};
}

/// Evaluates `condition` every `pause` until it holds, and fails the test if it still does not
/// after `limit` on tokio's clock: `until!(limit, pause, "a leader", cluster.has_leader())`.
#[macro_export]
macro_rules! until {
    ($limit:expr, $pause:expr, $expected:expr, $condition:expr $(,)?) => {{
        let limit = $limit;
        let start = ::tokio::time::Instant::now();
        while !$condition {
            if start.elapsed() >= limit {
                ::core::panic!("{}", $crate::timeout_message(limit, &$expected));
            }
            ::tokio::time::sleep($pause).await;
        }
    }};
}

#[doc(hidden)]
#[must_use]
pub fn timeout_message(limit: Duration, expected: &dyn Display) -> String {
    no_progress(format_args!(
        "waited for {limit:?} in vain, expected {expected}"
    ))
}

/// Runs a future to completion without a runtime. It must not wait for timers or I/O.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut future = pin!(future);
    let mut context = Context::from_waker(Waker::noop());
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut context) {
            return output;
        }
        std::thread::yield_now();
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use tokio::time::{Instant, sleep};

    use crate::ms;

    #[test]
    fn waiting_ends_with_the_effect_and_takes_only_simulated_time() {
        paused_runtime!().block_on(async {
            let start = Instant::now();
            let reply = async {
                sleep(ms(3_600_000)).await;
                7
            };
            assert_eq!(within!(ms(3_600_001), "a reply", reply), 7);
            until!(ms(60), ms(20), "time", start.elapsed() > ms(3_600_050));
            assert_eq!(start.elapsed(), ms(3_600_060));
        });
    }

    #[test]
    #[should_panic(expected = "waited for 2s in vain, expected a reply")]
    fn a_future_that_takes_too_long_fails_the_test() {
        paused_runtime!().block_on(async { within!(ms(2_000), "a reply", pending::<()>()) });
    }

    #[test]
    #[should_panic(expected = "waited for 60ms in vain, expected a leader")]
    fn a_condition_that_holds_too_late_fails_the_test() {
        paused_runtime!().block_on(async {
            let start = Instant::now();
            until!(ms(60), ms(20), "a leader", start.elapsed() > ms(60));
        });
    }

    #[test]
    fn a_pending_future_is_polled_again() {
        super::block_on(tokio::task::yield_now());
    }
}
