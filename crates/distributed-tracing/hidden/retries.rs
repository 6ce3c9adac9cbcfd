//! Which failures are retried, and when (1.9). The clock is paused.

use std::cell::{Cell, RefCell};
use std::future::{pending, ready};
use std::sync::Arc;
use std::time::Duration;

use testbed::{MANY, ms};
use tokio::time::{Instant, sleep, timeout};
use tonic::{Code, Status};

use super::waiting::HOUR;
use super::{check, check_eq};
use crate::{RetryPolicy, retry};

const POLICY: RetryPolicy = RetryPolicy {
    initial_backoff: Duration::from_millis(100),
    max_backoff: Duration::from_millis(1000),
    timeout: Duration::from_secs(120),
};

/// The value that a successful attempt returns.
const ANSWER: u32 = 7;

fn error_codes() -> impl Iterator<Item = Code> {
    (1..=16).map(Code::from_i32)
}

/// Lets the first two attempts fail with `status`. Returns the result and the number of attempts.
async fn after_two_failures(status: Status) -> (Result<u32, String>, u32) {
    let attempts = Cell::new(0);
    let result = retry(POLICY, || {
        attempts.set(attempts.get() + 1);
        ready(if attempts.get() <= 2 {
            Err(status.clone())
        } else {
            Ok(ANSWER)
        })
    });
    (result.await.map_err(|error| error.0), attempts.get())
}

#[tokio::test(start_paused = true)]
async fn only_the_six_temporary_codes_are_retried() {
    let temporary = [
        Code::Cancelled,
        Code::DeadlineExceeded,
        Code::Aborted,
        Code::OutOfRange,
        Code::Unavailable,
        Code::DataLoss,
    ];
    for code in error_codes() {
        let started = Instant::now();
        let found = after_two_failures(Status::new(code, "bad span")).await;
        let what =
            format!("the result and the number of attempts, if the first two fail with {code:?}");
        if temporary.contains(&code) {
            check_eq(
                &what,
                found,
                (Ok(ANSWER), 3),
                "`retry` must repeat an attempt that fails with `Cancelled`, `DeadlineExceeded`, \
                 `Aborted`, `OutOfRange`, `Unavailable` or `DataLoss`. (1.9)",
            );
        } else {
            let refused = matches!(&found, (Err(text), 1) if text.contains("bad span"));
            check(
                refused,
                &what,
                &found,
                "one attempt, and an error that contains the status's message. This code is final, \
                 so it must not be retried. (1.9)",
            );
            let what = format!("the time until `retry` returns {code:?}");
            check_eq(
                &what,
                started.elapsed(),
                Duration::ZERO,
                "After a status that is not retried, `retry` must return the error at once, \
                 without a backoff. (1.9)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_broken_connection_is_retried_under_any_code() {
    for code in error_codes() {
        let mut status = Status::new(code, "transport error");
        status.set_source(Arc::new(std::io::Error::other("connection reset")));
        check_eq(
            &format!(
                "the result and the number of attempts, if the first two fail with {code:?} and a \
                 `source()`"
            ),
            after_two_failures(status).await,
            (Ok(ANSWER), 3),
            "A status with a `source()` means that the connection broke, so `retry` must try again \
             whatever the code is. (1.9)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_timeout_covers_all_attempts_and_waits() {
    retry_keeps_trying_until_the_timeout().await;
    the_timeout_cuts_a_wait_or_an_attempt_short().await;
}

async fn retry_keeps_trying_until_the_timeout() {
    let policy = RetryPolicy {
        timeout: Duration::from_secs(10),
        ..POLICY
    };
    let cases = [
        (Some(0), "fail at once"),
        (Some(7), "fail after 7 s"),
        (None, "get no answer"),
    ];
    for (seconds, how) in cases {
        let started = Instant::now();
        let attempts = retry(policy, || async move {
            match seconds {
                Some(seconds) => sleep(Duration::from_secs(seconds)).await,
                None => pending().await,
            }
            Err::<(), _>(Status::unavailable("down"))
        });
        let failed = matches!(timeout(HOUR, attempts).await, Ok(Err(_)));
        let millis = started.elapsed().as_millis();
        check(
            failed && (9_000..=10_002).contains(&millis),
            &format!(
                "whether `retry` has failed, and after how many milliseconds, if attempts {how}"
            ),
            &(failed, millis),
            "an error at the timeout of 10 s, or at most one backoff earlier. The timeout covers \
             all attempts and waits. (1.9)",
        );
    }
}

async fn the_timeout_cuts_a_wait_or_an_attempt_short() {
    for limit in [0, 1_500].map(Duration::from_millis) {
        for is_answered in [true, false] {
            let policy = RetryPolicy {
                initial_backoff: HOUR,
                max_backoff: HOUR,
                timeout: limit,
            };
            let attempts = retry(policy, || async move {
                if !is_answered {
                    pending::<()>().await;
                }
                Err::<(), _>(Status::unavailable("down"))
            });
            let ended = timeout(limit + Duration::from_millis(5), attempts).await;
            check(
                matches!(ended, Ok(Err(_))),
                &format!("`retry` with {policy:?}"),
                &ended,
                "an error by the timeout (1.9)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn waits_double_up_to_the_limit_for_any_number_of_attempts() {
    let quick = RetryPolicy {
        timeout: 2_000 * HOUR,
        ..POLICY
    };
    let waits = measure_waits(quick, MANY, Duration::ZERO).await;
    check_waits(quick, &waits);

    // The backoff starts below a millisecond, and 70 doublings would overflow 64 bits.
    let slow = RetryPolicy {
        initial_backoff: Duration::from_micros(500),
        max_backoff: 2 * HOUR,
        ..quick
    };
    let waits = measure_waits(slow, 70, HOUR).await;
    check_waits(slow, &waits);
}

/// Lets attempts fail temporarily until number `count` is refused. Returns the waits between them.
async fn measure_waits(policy: RetryPolicy, count: usize, each_takes: Duration) -> Vec<Duration> {
    let started = Instant::now();
    let times = RefCell::new(Vec::new());
    let result = retry(policy, || {
        times.borrow_mut().push(started.elapsed());
        let attempts = times.borrow().len();
        async move {
            if !each_takes.is_zero() {
                sleep(each_takes).await;
            }
            // The code changes after every third attempt, which must not reset the backoff.
            let code = [Code::Unavailable, Code::Aborted][attempts / 3 % 2];
            Err::<(), _>(if attempts < count {
                Status::new(code, "down")
            } else {
                Status::internal("bad span")
            })
        }
    });
    let is_refused = result
        .await
        .is_err_and(|error| error.0.contains("bad span"));

    let times = times.into_inner();
    check_eq(
        &format!(
            "whether the error has the last message, the number of attempts, and the time of the \
             first, if each takes {each_takes:?} and number {count} is the first with a final \
             status"
        ),
        (is_refused, times.len(), times.first()),
        (true, count, Some(&Duration::ZERO)),
        "`retry` must make its first attempt at once, and keep trying until it gets a final \
         status. Only the timeout, here 2,000 h, limits the attempts. (1.9)",
    );
    times
        .windows(2)
        .map(|pair| (pair[1] - pair[0]).saturating_sub(each_takes))
        .collect()
}

fn check_waits(policy: RetryPolicy, waits: &[Duration]) {
    let mut backoff = policy.initial_backoff;
    for (index, &wait) in waits.iter().enumerate() {
        // tokio's timers have a resolution of 1 ms, to which a solution may raise the first
        // backoff.
        let max_wait = if policy.initial_backoff < ms(1) {
            policy.max_backoff.min(2 * backoff)
        } else {
            backoff
        };
        assert!(
            backoff / 2 <= wait + ms(1) && wait <= max_wait + ms(2),
            "wait {} with {policy:?}: got {wait:?}, expected between half of {backoff:?} and all \
             of it. The backoff starts at `initial_backoff` and doubles up to \
             `max_backoff`. (1.9)",
            index + 1
        );
        backoff = policy.max_backoff.min(backoff * 2);
    }
}
