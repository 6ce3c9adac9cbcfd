// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::cell::RefCell;
use std::ops::Range;
use std::time::Duration;

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Instant, sleep};

use super::super::{ROUNDING_MS, ms_between, show_pauses};
use super::{Action, Pauses};
use api::{PartialFailureHandler, RetryBudget};

/// Runs `with_retry` on failing operations, and exercises a retry budget.
pub struct Retries {
    runtime: Runtime,
    budget: RetryBudget,
    burst: u64,
}

impl Default for Retries {
    fn default() -> Self {
        Self {
            runtime: testbed::paused_runtime!(),
            budget: RetryBudget::new(3),
            burst: 3,
        }
    }
}

fn handler(retry_count: u32, pauses: Pauses) -> PartialFailureHandler {
    PartialFailureHandler {
        retry_count,
        backoff_base_ms: pauses.backoff_base_ms,
        max_backoff: Duration::from_millis(pauses.max_backoff_ms),
        ..PartialFailureHandler::default()
    }
}

impl Side<Action> for Retries {
    fn apply(&mut self, action: &Action, view: &mut View) {
        match *action {
            Action::Backoff { pauses, attempt } => {
                let seconds = handler(3, pauses).backoff(attempt).as_secs_f64();
                let rule = "`backoff` starts at `backoff_base_ms` and doubles with each try, but \
                            never exceeds `max_backoff`. (1.4)";
                view.near("backoff() in seconds", seconds, 1e-6, rule);
            }
            Action::WithRetry {
                retry_count,
                pauses,
                failures,
                try_takes_ms,
            } => {
                let handler = handler(retry_count, pauses);
                let run = self
                    .runtime
                    .block_on(Run::record(&handler, failures, try_takes_ms));
                run.show(pauses, view);
            }
            Action::NewBudget { burst } => {
                self.budget = RetryBudget::new(burst);
                self.burst = burst;
            }
            Action::OnCall { times } => {
                for _ in 0..times {
                    self.budget.on_call();
                }
            }
            Action::MayRetry { times } => {
                let mut allowed = 0;
                for _ in 0..times {
                    if self.budget.may_retry() {
                        allowed += 1;
                    }
                }
                let name = format!(
                    "with a `burst` of {}, the number of retries allowed",
                    self.burst
                );
                let rule = "A budget starts with `burst` retries, and every ten calls add one \
                            more. It holds at most `burst` retries, or at most one if `burst` is \
                            0. (1.4)";
                view.equal(name, allowed, rule);
            }
        }
    }
}

/// One call of `with_retry`.
struct Run {
    start: Instant,
    end: Instant,
    tries: Vec<Range<Instant>>,
    result: Result<u32, u32>,
}

impl Run {
    /// Retries an operation that returns the number of its try, the first `failures` times as an
    /// error.
    async fn record(handler: &PartialFailureHandler, failures: u32, try_takes_ms: u64) -> Self {
        let tries = RefCell::new(Vec::new());
        let operation = || async {
            let number = tries.borrow().len() as u32 + 1;
            // Record the try at once, so that it counts even if it is cancelled.
            tries.borrow_mut().push(Instant::now()..Instant::now());
            if try_takes_ms > 0 {
                sleep(Duration::from_millis(try_takes_ms)).await;
            }
            if let Some(last) = tries.borrow_mut().last_mut() {
                last.end = Instant::now();
            }
            if number > failures {
                Ok(number)
            } else {
                Err(number)
            }
        };

        let start = Instant::now();
        let result = handler.with_retry(operation).await;
        Self {
            start,
            end: Instant::now(),
            tries: tries.into_inner(),
            result,
        }
    }

    fn show(self, pauses: Pauses, view: &mut View) {
        let Self {
            start,
            end,
            tries,
            result,
        } = self;
        let rule = "`with_retry` tries until it either succeeds or has made `retry_count` tries. \
                    It returns the result of the last try. A `retry_count` of 0 counts as 1. (1.4)";
        view.equal("with_retry()", result, rule);
        view.equal("the number of tries", tries.len(), rule);

        let first = tries.first().map_or(end, |first| first.start);
        let rule = "The first try begins at once. `with_retry` pauses only before a retry. (1.4)";
        view.near(
            "the time until the first try, in ms,",
            ms_between(start, first),
            ROUNDING_MS,
            rule,
        );

        let between = tries.windows(2).zip(0..).map(|(pair, attempt)| {
            let pause_ms = ms_between(pair[0].end, pair[1].start);
            (pause_ms, pauses.longest(attempt))
        });
        show_pauses(
            between,
            "Each pause is a random time between `backoff` / 2 and `backoff`. (1.4)",
            view,
        );

        let last = tries.last().map_or(start, |last| last.end);
        let name = "the time from the end of the last try to the result, in ms,";
        let rule = "`with_retry` pauses only between two tries, so it must return as soon as its \
                    last try ends. (1.4)";
        view.near(name, ms_between(last, end), ROUNDING_MS, rule);
    }
}
