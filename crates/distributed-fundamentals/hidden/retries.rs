//! Criterion "retries": a retry helps one caller, but too many of them overload a service.

use std::fmt;
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::Instant;

use super::calls::{OVERFLOWING_TRIES, pauses_do_not_overflow};
use super::check;
use crate::{Caller, NetworkError, PartialFailureHandler, Reply, Request, RetryBudget, Transport};

#[derive(Clone)]
enum Action {
    Backoff {
        pauses: Pauses,
        attempt: u32,
    },
    /// Calls `with_retry` on an operation whose first `failures` tries fail.
    WithRetry {
        retry_count: u32,
        pauses: Pauses,
        failures: u32,
        try_takes_ms: u64,
    },
    NewBudget {
        burst: u64,
    },
    OnCall {
        times: u32,
    },
    MayRetry {
        times: u32,
    },
}

#[derive(Clone, Copy)]
struct Pauses {
    backoff_base_ms: u64,
    max_backoff_ms: u64,
}

impl Pauses {
    /// The upper limit of the pause after try number `attempt`, counting from 0.
    fn longest(self, attempt: u32) -> Duration {
        let retries = super::reference::PartialFailureHandler {
            backoff_base_ms: self.backoff_base_ms,
            max_backoff: Duration::from_millis(self.max_backoff_ms),
            ..Default::default()
        };
        retries.backoff(attempt)
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Backoff { pauses, attempt } => write!(f, "backoff({attempt}) with {pauses:?}"),
            Self::WithRetry {
                retry_count,
                pauses,
                failures,
                try_takes_ms,
            } => write!(
                f,
                "with_retry() with retry_count {retry_count}, {pauses:?}; each try takes \
                 {try_takes_ms} ms and returns its number, the first {failures} as Err"
            ),
            Self::NewBudget { burst } => write!(f, "RetryBudget::new({burst})"),
            Self::OnCall { times } => write!(f, "{times} x on_call()"),
            Self::MayRetry { times } => write!(f, "{times} x may_retry()"),
        }
    }
}

impl fmt::Debug for Pauses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "backoff_base_ms {} and max_backoff {} ms",
            self.backoff_base_ms, self.max_backoff_ms
        )
    }
}

testbed::sides!("retries_side.rs");

fn agree<S>(name: &str, sequences: u32, action: impl FnOnce() -> S + Send + 'static)
where
    S: Strategy<Value = Action>,
{
    let calls = || vec(action(), 1..12);
    testbed::compare_sides!(name, sequences, calls, Retries::default());
}

const BASES_MS: [u64; 5] = [0, 1, 100, 250, 60_000];

fn pauses(bases_ms: &[u64]) -> BoxedStrategy<Pauses> {
    let base = select(bases_ms.to_vec());
    let limit = select(vec![0, 150, 60_000, 86_400_000]);
    (base, limit).prop_map(|(backoff_base_ms, max_backoff_ms)| Pauses {
        backoff_base_ms,
        max_backoff_ms,
    })
}

#[test]
fn each_pause_is_twice_as_long_up_to_a_limit() {
    the_defaults_match_the_prototype();
    doubling_continues_under_a_high_limit();
    agree("backoff", 200, || {
        (pauses(&BASES_MS), 0..16_u32)
            .prop_map(|(pauses, attempt)| Action::Backoff { pauses, attempt })
    });
}

fn the_defaults_match_the_prototype() {
    let retries = PartialFailureHandler::default();
    let actual = (
        retries.retry_count,
        retries.backoff_base_ms,
        retries.max_backoff,
        retries.try_timeout,
    );
    check_eq(
        "the default (retry_count, backoff_base_ms, max_backoff, try_timeout)",
        actual,
        (3, 100, Duration::from_secs(60), Duration::from_secs(1)),
        "By default there are 3 tries, the backoff grows from 100 ms up to 60 s, and each try may \
         take 1 s. (1.2)",
    );
}

fn doubling_continues_under_a_high_limit() {
    let retries = PartialFailureHandler {
        max_backoff: Duration::from_secs(1 << 32),
        ..PartialFailureHandler::default()
    };
    check_eq(
        "backoff(30) in seconds, with max_backoff 2^32 s",
        retries.backoff(30).as_secs(),
        (100 << 30) / 1_000,
        "`backoff` starts at `backoff_base_ms` (here 100 ms) and doubles with each try until it \
         reaches `max_backoff`. (1.4)",
    );
}

#[test]
fn there_are_pauses_between_tries_and_nowhere_else() {
    agree("with_retry", 60, || {
        let retry_count = select(vec![0, 1, 2, 3, 5, 15]);
        let failures = select(vec![0, 1, 2, 4, 20]);
        let try_takes_ms = select(vec![0, 5, 7_200_000]);
        (retry_count, pauses(&BASES_MS), failures, try_takes_ms).prop_map(
            |(retry_count, pauses, failures, try_takes_ms)| Action::WithRetry {
                retry_count,
                pauses,
                failures,
                try_takes_ms,
            },
        )
    });
}

#[test]
fn a_budget_saves_up_no_more_than_its_burst() {
    agree("budgets", 200, || {
        let burst = select(vec![0, 1, 2, 3, 100, 1 << 32]);
        let times = || select(vec![1, 2, 5, 9, 10, 11, 100, 4_200]);
        prop_oneof![
            1 => burst.prop_map(|burst| Action::NewBudget { burst }),
            4 => times().prop_map(|times| Action::OnCall { times }),
            4 => times().prop_map(|times| Action::MayRetry { times }),
        ]
    });
    a_full_budget_saves_nothing();
}

fn a_full_budget_saves_nothing() {
    let mut budget = RetryBudget::new(1);
    let mut allowed = Vec::new();
    for calls in [100, 9, 1] {
        for _ in 0..calls {
            budget.on_call();
        }
        allowed.push(budget.may_retry());
    }
    check_eq(
        "may_retry() with a burst of 1, after 100 calls, 9 more and 1 more",
        allowed,
        vec![true, false, true],
        "A budget never holds more than `burst` retries, so calls that are made while it is full \
         add nothing. Ten calls pay for one retry. (1.4)",
    );
}

/// The other tests of `backoff` and of the budget leave extreme values to this one.
#[test]
fn nothing_overflows_after_many_tries_or_at_the_greatest_values() {
    agree("limits", 200, || {
        let attempt = prop_oneof![0..70_u32, select(vec![32, 64, 128, 1_000, u32::MAX])];
        let backoff = (pauses(&[100, 0, 1, 60_000, u64::MAX]), attempt);
        let with_retry = pauses(&[100, u64::MAX]).prop_map(|pauses| Action::WithRetry {
            retry_count: OVERFLOWING_TRIES as u32,
            pauses,
            failures: OVERFLOWING_TRIES as u32,
            try_takes_ms: 0,
        });
        prop_oneof![
            40 => backoff.prop_map(|(pauses, attempt)| Action::Backoff { pauses, attempt }),
            1 => with_retry,
            6 => Just(Action::NewBudget { burst: u64::MAX }),
            6 => Just(Action::OnCall { times: 11 }),
            6 => Just(Action::MayRetry { times: 100 }),
        ]
    });
}

/// A service that refuses every connection.
struct RefusingService;

impl Transport for RefusingService {
    fn send(&self, _: Request) -> Reply {
        Box::pin(ready(Err(NetworkError::ConnectionRefused)))
    }
}

/// The function whose pause is measured.
#[derive(Clone, Copy)]
enum Retrier {
    WithRetry,
    CallerWithKeyZero,
    /// Each caller uses its id as both the seed and the first key.
    CallerWithSeedAsKey,
}

impl Retrier {
    fn name(self) -> &'static str {
        match self {
            Self::WithRetry => "`with_retry`",
            Self::CallerWithKeyZero => "`Caller::call`, with 0 as `first_key`,",
            Self::CallerWithSeedAsKey => "`Caller::call`, with the seed as `first_key`,",
        }
    }

    /// Lets every try fail at once, and returns how many milliseconds that takes.
    async fn time_failing_tries(self, retries: PartialFailureHandler) -> u128 {
        let start = Instant::now();
        let key = match self {
            Self::WithRetry => {
                let _: Result<(), ()> = retries.with_retry(|| async { Err(()) }).await;
                return start.elapsed().as_millis();
            }
            Self::CallerWithKeyZero => 0,
            Self::CallerWithSeedAsKey => retries.seed,
        };
        let budget = RetryBudget::new(10);
        let mut caller = Caller::new(Arc::new(RefusingService), retries, budget, key);
        let _ = caller.call(b"tea", Duration::from_secs(60)).await;
        start.elapsed().as_millis()
    }
}

/// The largest number of pauses that are within 20 ms of each other.
fn largest_cluster(pauses_ms: &[u128]) -> usize {
    let cluster_from = |&first: &u128| {
        let window = first..first + 20;
        pauses_ms.iter().filter(|ms| window.contains(ms)).count()
    };
    pauses_ms.iter().map(cluster_from).max().unwrap_or(0)
}

/// Lets 100 callers with different seeds retry once. How their pauses are drawn is not graded, as
/// long as they differ.
fn pauses_are_spread_out(retrier: Retrier) {
    let runtime = testbed::paused_runtime!();
    // The second base exceeds `max_backoff`, so jitter that is added before the cap would be lost.
    for backoff_base_ms in [1_000, 8_000] {
        let pause = |seed| {
            runtime.block_on(retrier.time_failing_tries(PartialFailureHandler {
                seed,
                backoff_base_ms,
                max_backoff: Duration::from_secs(1),
                retry_count: 2,
                ..PartialFailureHandler::default()
            }))
        };
        let pauses: Vec<u128> = (0..100).map(pause).collect();

        let together = largest_cluster(&pauses);
        check(
            together <= 75,
            &format!(
                "the largest number of pauses of {} that are within 20 ms of each other, for the \
                 seeds 0 to 99, `backoff_base_ms` {backoff_base_ms} and `max_backoff` 1 s",
                retrier.name()
            ),
            &together,
            "at most 75, because each pause must be drawn at random, using `seed`, between \
             `backoff` / 2 and `backoff`, even when `backoff` has reached `max_backoff` (1.4)",
        );
    }
}

#[test]
fn who_fails_together_does_not_return_together() {
    pauses_are_spread_out(Retrier::WithRetry);
}

/// This is the only test of the criterion that needs a `Caller`, which the lesson introduces later.
#[test]
fn the_pauses_of_a_call_are_random_and_never_overflow() {
    pauses_are_spread_out(Retrier::CallerWithKeyZero);
    pauses_are_spread_out(Retrier::CallerWithSeedAsKey);
    pauses_do_not_overflow();
}

#[test]
fn a_budget_keeps_layers_from_multiplying() {
    /// A call through the layers above a service that always fails. Each layer tries three times.
    fn call(layers: &mut [RetryBudget], reached: &mut u64) {
        let Some((layer, below)) = layers.split_first_mut() else {
            *reached += 1;
            return;
        };
        layer.on_call();
        call(below, reached);
        for _ in 0..2 {
            if layer.may_retry() {
                call(below, reached);
            }
        }
    }

    let mut layers = vec![RetryBudget::new(0); 5];
    let mut reached = 0;
    for _ in 0..10_000 {
        call(&mut layers, &mut reached);
    }

    check(
        (15_500..=16_200).contains(&reached),
        "the number of calls that reach a failing service through five layers with retry budgets, \
         when the top layer gets 10,000 calls",
        &reached,
        "15,500 to 16,200, because each layer may add only one retry for every ten calls. Five \
         layers then multiply the number of calls by 1.1^5, instead of 3^5 = 243. (1.4)",
    );
}
