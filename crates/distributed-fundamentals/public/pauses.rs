//! How long a caller pauses, and how often it may retry.

use crate::{PartialFailureHandler, RetryBudget};

/// Section 1.4, hints 1 and 2.
#[test_kit::test]
fn pauses_double_up_to_the_limit() {
    let retries = PartialFailureHandler::default();
    assert_eq!(
        [0, 1, 2, 10, 64, u32::MAX].map(|attempt| retries.backoff(attempt).as_millis()),
        [100, 200, 400, 60_000, 60_000, 60_000],
        "`backoff` of 0, 1, 2, 10, 64 and `u32::MAX` should double from 100 ms, and stay at 60 s"
    );
}

/// Section 1.4, hint 5.
#[test_kit::test(start_paused = true)]
async fn callers_that_fail_together_spread_out() {
    let mut pauses = Vec::new();
    for seed in 0..100 {
        let retries = PartialFailureHandler {
            seed,
            retry_count: 2,
            backoff_base_ms: 1_000,
            ..PartialFailureHandler::default()
        };
        let start = tokio::time::Instant::now();
        let _: Result<(), ()> = retries.with_retry(|| async { Err(()) }).await;
        pauses.push(start.elapsed().as_millis());
    }

    // The limits allow for timers, which round to whole milliseconds.
    pauses.sort_unstable();
    let (shortest, longest) = (pauses[0], pauses[99]);
    assert!(
        shortest >= 497 && longest <= 1_003 && longest - shortest >= 20,
        "with the seeds 0 to 99, the pauses should spread from 500 to 1000 ms; got {shortest} to \
         {longest} ms"
    );
}

/// Section 1.4, hint 6.
#[test_kit::test]
fn ten_calls_refill_the_budget() {
    let mut budget = RetryBudget::new(1);
    let mut may_retry_after = |calls: u32| {
        (0..calls).for_each(|_| budget.on_call());
        budget.may_retry()
    };
    assert!(
        may_retry_after(0),
        "a burst of 1 should allow a retry at once"
    );
    assert!(
        !may_retry_after(9),
        "the burst is spent, and nine calls should not pay for a retry"
    );
    assert!(may_retry_after(1), "the tenth call should pay for a retry");
    assert_eq!(
        [may_retry_after(100), may_retry_after(0)],
        [true, false],
        "a hundred calls should save up one retry only: the burst of 1 is the limit"
    );
}
