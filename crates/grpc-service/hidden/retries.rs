//! Criterion "retries": what a client does after a call has failed.

use std::future::{Future, pending};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{check, check_eq};
use tokio::time::{Instant, timeout};
use tonic::{Code, Response, Status};

use super::fleet::{Fleet, settings};
use super::service::TestService;
use crate::proto::taskservice::GetTaskRequest;
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::{ClientError, GrpcClient, GrpcClientConfig, RetryPolicy};

/// When each attempt was made, from the first on.
type Attempts = Vec<Duration>;

/// Makes a call whose attempts are answered by `answer`, which gets their number.
async fn attempts<Fut>(
    config: GrpcClientConfig,
    answer: impl Fn(usize) -> Fut + Clone,
) -> (Option<Result<String, ClientError>>, Attempts, Duration)
where
    Fut: Future<Output = Result<Response<String>, Status>>,
{
    let client: GrpcClient<()> = Fleet::start(&["a"], &TestService::default()).client_with(config);
    let made = Arc::new(Mutex::new(Vec::new()));
    let started = Instant::now();
    let seen = Arc::clone(&made);
    let call = client.call_with_retry("request".to_string(), move |request: String| {
        assert_eq!(request, "request");
        let mut seen = seen.lock().unwrap();
        seen.push(started.elapsed());
        answer(seen.len())
    });
    let result = timeout(Duration::from_secs(60_000), call).await.ok();
    let took = started.elapsed();
    let made = made.lock().unwrap().clone();
    (result, made, took)
}

fn policy(change: impl FnOnce(&mut RetryPolicy)) -> GrpcClientConfig {
    let mut config = settings(["a"].into_iter());
    change(&mut config.retry_policy);
    config
}

const OTHERS: [Code; 14] = [
    Code::Cancelled,
    Code::Unknown,
    Code::InvalidArgument,
    Code::NotFound,
    Code::AlreadyExists,
    Code::PermissionDenied,
    Code::ResourceExhausted,
    Code::FailedPrecondition,
    Code::Aborted,
    Code::OutOfRange,
    Code::Unimplemented,
    Code::Internal,
    Code::DataLoss,
    Code::Unauthenticated,
];

#[tokio::test(start_paused = true)]
async fn a_call_whose_code_is_not_retryable_is_made_once() {
    // A server that passes on the status of a call of its own sends tonic's texts, but no source.
    for text in [
        "Timeout expired",
        "transport error",
        "h2 protocol error: connection reset",
    ] {
        for code in OTHERS {
            let answer = move |_| async move { Err(Status::new(code, text)) };
            let (_, made, _) = attempts(policy(|_| ()), answer).await;
            check_eq(
                &format!(
                    "the number of attempts of a call that a server answers with {code:?} and {text:?}"
                ),
                made.len(),
                1,
                "The client may retry a call only if its code is in `retryable_codes`, whatever the text of the \
                 status says. (1.10, essential)",
            );
        }
    }
    let rule =
        "The client may retry a call only if its code is in `retryable_codes`. (1.10, essential)";
    for (codes, most) in [
        (vec![], 1),
        (vec![Code::Aborted], 1),
        (vec![Code::Unavailable], 2),
    ] {
        let action = format!(
            "the number of attempts of a call that fails with Unavailable and then with DeadlineExceeded, if \
             {codes:?} are retryable"
        );
        let answer = |attempt| async move {
            Err(Status::new(
                if attempt == 1 {
                    Code::Unavailable
                } else {
                    Code::DeadlineExceeded
                },
                "no",
            ))
        };
        let made = attempts(policy(|policy| policy.retryable_codes = codes), answer)
            .await
            .1
            .len();
        check(
            made <= most,
            &action,
            &made,
            &format!("at most {most}. {rule}"),
        );
    }
    check_eq(
        "the number of attempts of a call that loses its connection, if only DeadlineExceeded is retryable",
        disturbed(Fleet::cut, None, Code::DeadlineExceeded).await.1,
        1,
        rule,
    );
    check_eq(
        "the number of attempts of a call that reaches its own deadline, if only Unavailable is retryable",
        disturbed(|_| (), Some(500), Code::Unavailable).await.1,
        1,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn retries_are_counted() {
    for max_retries in [0, 1, 5, 300] {
        let config = policy(|policy| {
            (
                policy.max_retries,
                policy.max_backoff_ms,
                policy.backoff_multiplier,
            ) = (max_retries, 10, 1.0)
        });
        let unavailable = |attempt: usize| async move {
            Err(Status::new(
                [Code::DeadlineExceeded, Code::Unavailable][attempt % 2],
                "no",
            ))
        };
        let (_, made, _) = attempts(config, unavailable).await;
        // Too few retries cost points in other tests, and break no essential rule.
        let most = max_retries as usize + 1;
        check(
            (1..=most).contains(&made.len()),
            &format!(
                "the number of attempts of a call that always fails, with `max_retries` {max_retries}"
            ),
            &made.len(),
            &format!(
                "between 1 and {most}. After the first attempt, the client may retry at most `max_retries` \
                 times. (1.10, essential)"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn no_attempt_outlives_the_deadline() {
    let mut config = policy(|policy| {
        policy.max_retries = 10_000;
        policy.max_backoff_ms = 700;
    });
    for (limit, hangs, delay) in [
        (3_000, false, 0),
        (3_000, true, 0),
        (3_000, false, 900),
        (0, true, 900),
    ] {
        config.request_timeout_ms = limit;
        let answer = move |attempt| async move {
            tokio::time::sleep(testbed::ms(delay)).await;
            if hangs && attempt == 3 {
                pending::<()>().await;
            }
            Err(Status::unavailable("no"))
        };
        let (result, made, took) = attempts(config.clone(), answer).await;
        let last = made.last().copied().unwrap_or_default();
        check(
            result.is_some()
                && took <= Duration::from_millis(limit + 5)
                && last < Duration::from_secs(3),
            &format!(
                "when the last attempt began and when the call ended, if attempts fail after {delay} ms and the \
                 deadline is {limit} ms"
            ),
            &(last, took),
            "both by the deadline. `request_timeout_ms` covers all attempts and pauses together, including an \
             attempt that hangs. (1.10, essential)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn pauses_grow_up_to_the_longest() {
    let config = policy(|policy| {
        policy.max_retries = 6;
        policy.max_backoff_ms = 1_000;
    });
    let unavailable = |_| async { Err(Status::unavailable("no")) };
    let (_, made, _) = attempts(config, unavailable).await;
    let pauses: Vec<u128> = made
        .windows(2)
        .map(|pair| (pair[1] - pair[0]).as_millis() / 10 * 10)
        .collect();
    check_eq(
        "the pauses in ms, with `max_retries` 6, `initial_backoff_ms` 100, a multiplier of 2 and `max_backoff_ms` 1,000",
        pauses,
        vec![100, 200, 400, 800, 1_000, 1_000],
        "The first pause lasts `initial_backoff_ms`. Each later pause is the previous pause times \
         `backoff_multiplier`, up to `max_backoff_ms`. (1.10)",
    );
    for (initial, multiplier, longest) in [(1_000, 1.5, 90_000), (0, 2.0, 1_000), (500, 1.0, 1_000)]
    {
        let mut config = policy(|policy| {
            *policy = RetryPolicy {
                max_retries: 300,
                initial_backoff_ms: initial,
                max_backoff_ms: longest,
                backoff_multiplier: multiplier,
                retryable_codes: vec![Code::Aborted],
            }
        });
        config.request_timeout_ms = 1 << 32;
        let action = format!(
            "attempts that end with Aborted after 200 ms, {:?}",
            config.retry_policy
        );
        let (_, made, _) = attempts(config, |_| async {
            tokio::time::sleep(testbed::ms(200)).await;
            Err(Status::aborted("no"))
        })
        .await;
        check_eq(
            &action,
            made.len(),
            301,
            "After the first attempt, the client must retry up to `max_retries` times. It may stop sooner only \
             if the code is not retryable or no time is left. (1.10)",
        );
        for (retry, pair) in (0..).zip(made.windows(2)) {
            let pause = (pair[1] - pair[0]).as_millis() as f64 - 200.0;
            let expected = (initial as f64 * multiplier.powi(retry)).min(longest as f64);
            check(
                (pause - expected).abs() < 10.0 + expected / 100.0,
                &format!("pause {retry} between {action}"),
                &pause,
                &format!(
                    "{expected} ms. Each pause is the previous one times `backoff_multiplier`, up to `max_backoff_ms`. (1.10)"
                ),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_result_says_how_the_call_ended() {
    let recovers = |attempt| async move {
        match attempt {
            1 => Err(Status::unavailable("not yet")),
            2 => Err(Status::deadline_exceeded("too slow")),
            _ => Ok(Response::new("done".to_string())),
        }
    };
    let (result, _, _) = attempts(policy(|_| ()), recovers).await;
    check(
        matches!(&result, Some(Ok(text)) if text == "done"),
        "a call that succeeds at its third attempt",
        &result,
        "the response of the third attempt (1.10)",
    );
    let unavailable = |_| async { Err(Status::unavailable("no")) };
    let (result, made, _) = attempts(policy(|_| ()), unavailable).await;
    check(
        matches!(result, Some(Err(ClientError::RetriesExhausted))),
        "a call that always fails with Unavailable",
        &result,
        "RetriesExhausted (1.10)",
    );
    check_eq(
        "the number of attempts of a call that always fails with Unavailable, with `max_retries` 3",
        made.len(),
        4,
        "After the first attempt, the client must retry up to `max_retries` times. It may stop sooner only if \
         the code is not retryable or no time is left. (1.10)",
    );
    let refused = |_| async { Err(Status::not_found("no task 7")) };
    let (result, _, _) = attempts(policy(|_| ()), refused).await;
    check(
        matches!(&result, Some(Err(ClientError::GrpcError(status))) if status.message() == "no task 7"),
        "a call that a server answers with NotFound",
        &result,
        "GrpcError with the server's status (1.10)",
    );
    let hangs = |_| pending();
    let (result, _, _) = attempts(policy(|_| ()), hangs).await;
    check(
        matches!(result, Some(Err(ClientError::Timeout))),
        "a call that hangs",
        &result,
        "Timeout (1.10)",
    );
    let not_retryable = "A code that is not in `retryable_codes` ends the call with `GrpcError`.";
    let none_left = "If an attempt fails with a retryable code and no retry is left, the result is `RetriesExhausted`.";
    let no_time = "If the next pause would reach the deadline, the result is `Timeout`.";
    for (max_retries, code, expected, rule) in [
        (0, Code::NotFound, ErrorKind::GrpcError, not_retryable),
        (0, Code::Unavailable, ErrorKind::RetriesExhausted, none_left),
        (
            1,
            Code::DeadlineExceeded,
            ErrorKind::RetriesExhausted,
            none_left,
        ),
        (2, Code::Unavailable, ErrorKind::Timeout, no_time),
    ] {
        let mut config = policy(|policy| policy.max_retries = max_retries);
        config.request_timeout_ms = 250;
        let client = Fleet::default().client_with(config);
        // Each call has its own retries, pauses and deadline.
        for round in 0..20 {
            let result = client
                .call_with_retry((), |()| async move {
                    Err::<Response<()>, _>(Status::new(code, "no"))
                })
                .await;
            let action = format!(
                "call {round} that always fails with {code:?}: `max_retries` {max_retries}, pauses of 100 and 200 ms, deadline 250 ms"
            );
            check(
                result.as_ref().is_err_and(|error| expected.matches(error)),
                &action,
                &result,
                &format!("{expected:?}. {rule} (1.10)"),
            );
        }
    }
}

/// A variant of `ClientError`, without its data.
#[derive(Debug, Clone, Copy)]
enum ErrorKind {
    GrpcError,
    RetriesExhausted,
    Timeout,
}

impl ErrorKind {
    fn matches(self, error: &ClientError) -> bool {
        match self {
            Self::GrpcError => matches!(error, ClientError::GrpcError(_)),
            Self::RetriesExhausted => matches!(error, ClientError::RetriesExhausted),
            Self::Timeout => matches!(error, ClientError::Timeout),
        }
    }
}

/// Calls a real handler that hangs at the first attempt and answers at the second.
async fn disturbed(
    disturb: fn(&Fleet),
    own_deadline: Option<u64>,
    retryable: Code,
) -> (bool, usize) {
    let service = TestService::default();
    let fleet = Fleet::start(&["a"], &service);
    let client = fleet.client_with(policy(|policy| policy.retryable_codes = vec![retryable]));
    let attempts = Mutex::new(0);
    let (client, attempts) = (&client, &attempts);
    let call = client.call_with_retry((), |()| async move {
        let attempt = {
            let mut attempts = attempts.lock().unwrap();
            *attempts += 1;
            *attempts
        };
        let id = if attempt == 1 { "hang" } else { "1" };
        let mut request = tonic::Request::new(GetTaskRequest { id: id.to_string() });
        if let Some(deadline) = own_deadline {
            request.set_timeout(Duration::from_millis(deadline));
        }
        TaskServiceClient::new(client.channel())
            .get_task(request)
            .await
    });
    let disturbance = async {
        super::await_handler(&service).await;
        disturb(&fleet);
    };
    let (result, ()) = tokio::join!(call, disturbance);
    let attempts = *attempts.lock().unwrap();
    (result.is_ok(), attempts)
}

#[tokio::test(start_paused = true)]
async fn a_lost_connection_counts_as_unavailable() {
    check_eq(
        "whether a call succeeds, and its number of attempts, when its connection breaks during the first attempt",
        disturbed(Fleet::cut, None, Code::Unavailable).await,
        (true, 2),
        "tonic reports a lost connection with various codes. The client must treat all of them as `Unavailable`, \
         and retry if that code is retryable. (1.10)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_deadline_that_tonic_calls_cancelled_is_retried() {
    check_eq(
        "whether a call succeeds, and its number of attempts, when the first attempt reaches the deadline of its request",
        disturbed(|_| (), Some(500), Code::DeadlineExceeded).await,
        (true, 2),
        "tonic's client reports an expired deadline as `Cancelled`. The client must treat that as \
         `DeadlineExceeded`, and retry if that code is retryable. (1.10)",
    );
}
