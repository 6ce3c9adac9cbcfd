//! Criterion "retries": what a client does after a call has failed.

use std::future::{Future, Ready, pending, ready};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{check, check_eq, ms};
use tokio::net::TcpSocket;
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Code, Response, Status};

use super::fleet::{Fleet, settings};
use super::service::{TestService, get_request};
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::proto::taskservice::task_service_server::TaskServiceServer;
use crate::{ClientError, GrpcClient, GrpcClientConfig, RetryPolicy};

const ONLY_RETRYABLE: &str =
    "The client may retry a call only if its code is in `retryable_codes`. (1.10, essential)";
const USES_ALL_RETRIES: &str = "After the first attempt, the client must retry up to `max_retries` \
    times. It may stop sooner only if the code is not retryable or no time is left. (1.10)";

type Answer = Result<Response<String>, Status>;

/// What happened during one `call_with_retry`.
struct RetriedCall {
    /// `None` if the call never returned.
    result: Option<Result<String, ClientError>>,
    /// When each attempt began, counted from the start of the call.
    attempts: Vec<Duration>,
    took: Duration,
}

/// Makes a call without a connection. `answer` gets the number of each attempt, starting at 1.
async fn scripted_call<Fut: Future<Output = Answer>>(
    config: GrpcClientConfig,
    answer: impl Fn(usize) -> Fut + Clone,
) -> RetriedCall {
    let client: GrpcClient<()> = Fleet::start(&["a"], &TestService::default()).client_with(config);
    let attempts = Arc::new(Mutex::new(Vec::new()));
    let started = Instant::now();
    let seen = Arc::clone(&attempts);
    let call = client.call_with_retry("request".to_string(), move |request: String| {
        assert_eq!(request, "request");
        let mut seen = seen.lock().unwrap();
        seen.push(started.elapsed());
        answer(seen.len())
    });
    let result = timeout(Duration::from_secs(60_000), call).await.ok();
    RetriedCall {
        result,
        attempts: attempts.lock().unwrap().clone(),
        took: started.elapsed(),
    }
}

fn always_unavailable(_attempt: usize) -> Ready<Answer> {
    ready(Err(Status::unavailable("no")))
}

fn default_config() -> GrpcClientConfig {
    settings(["a"].into_iter())
}

fn with_policy(change: impl FnOnce(&mut RetryPolicy)) -> GrpcClientConfig {
    let mut config = default_config();
    change(&mut config.retry_policy);
    config
}

/// The error codes that the default policy does not retry.
const NOT_RETRYABLE: [Code; 14] = [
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
    the_text_of_a_status_causes_no_retry().await;
    the_configured_codes_replace_the_defaults().await;
    transport_failures_follow_the_configured_codes().await;
}

async fn the_text_of_a_status_causes_no_retry() {
    // A server that passes on the status of a call of its own sends tonic's texts, but no source.
    for text in [
        "Timeout expired",
        "transport error",
        "h2 protocol error: connection reset",
    ] {
        for code in NOT_RETRYABLE {
            let answer = move |_| async move { Err(Status::new(code, text)) };
            let call = scripted_call(default_config(), answer).await;
            check_eq(
                &format!(
                    "the number of attempts of a call that a server answers with {code:?} and \
                     {text:?}"
                ),
                call.attempts.len(),
                1,
                "The client may retry a call only if its code is in `retryable_codes`, whatever \
                 the text of the status says. (1.10, essential)",
            );
        }
    }
}

async fn the_configured_codes_replace_the_defaults() {
    for (codes, max_attempts) in [
        (vec![], 1),
        (vec![Code::Aborted], 1),
        (vec![Code::Unavailable], 2),
    ] {
        let action = format!(
            "the number of attempts of a call that fails with Unavailable and then with \
             DeadlineExceeded, if {codes:?} are retryable"
        );
        let answer = |attempt| async move {
            match attempt {
                1 => Err(Status::unavailable("no")),
                _ => Err(Status::deadline_exceeded("no")),
            }
        };
        let config = with_policy(|policy| policy.retryable_codes = codes);
        let call = scripted_call(config, answer).await;
        check(
            call.attempts.len() <= max_attempts,
            &action,
            &call.attempts.len(),
            &format!("at most {max_attempts}. {ONLY_RETRYABLE}"),
        );
    }
}

async fn transport_failures_follow_the_configured_codes() {
    let call = interrupted_call(Interruption::LostConnection, Code::DeadlineExceeded).await;
    check_eq(
        "the number of attempts of a call that loses its connection, if only DeadlineExceeded is \
         retryable",
        call.attempts,
        1,
        ONLY_RETRYABLE,
    );

    let call = interrupted_call(Interruption::Deadline, Code::Unavailable).await;
    check_eq(
        "the number of attempts of a call that reaches its own deadline, if only Unavailable is \
         retryable",
        call.attempts,
        1,
        ONLY_RETRYABLE,
    );
}

#[tokio::test(start_paused = true)]
async fn retries_are_counted() {
    for max_retries in [0, 1, 5, 300] {
        let config = with_policy(|policy| {
            policy.max_retries = max_retries;
            policy.max_backoff_ms = 10;
            policy.backoff_multiplier = 1.0;
        });
        // The codes alternate, in case the client counts the retries for each code separately.
        let answer = |attempt: usize| async move {
            match attempt % 2 {
                0 => Err(Status::deadline_exceeded("no")),
                _ => Err(Status::unavailable("no")),
            }
        };
        let call = scripted_call(config, answer).await;

        // Too few retries cost points in other tests, and break no essential rule.
        let max_attempts = max_retries as usize + 1;
        check(
            (1..=max_attempts).contains(&call.attempts.len()),
            &format!(
                "the number of attempts of a call that always fails, with `max_retries` \
                 {max_retries}"
            ),
            &call.attempts.len(),
            &format!(
                "between 1 and {max_attempts}. After the first attempt, the client may retry at \
                 most `max_retries` times. (1.10, essential)"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn no_attempt_outlives_the_deadline() {
    let mut config = with_policy(|policy| {
        policy.max_retries = 10_000;
        policy.max_backoff_ms = 700;
    });
    for (limit, hanging_attempt, delay) in [
        (3_000, None, 0),
        (3_000, Some(3), 0),
        (3_000, None, 900),
        (0, Some(3), 900),
    ] {
        config.request_timeout_ms = limit;
        let answer = move |attempt| async move {
            sleep(ms(delay)).await;
            if hanging_attempt == Some(attempt) {
                pending::<()>().await;
            }
            Err(Status::unavailable("no"))
        };
        let call = scripted_call(config.clone(), answer).await;

        let last = call.attempts.last().copied().unwrap_or_default();
        // A client that finishes its last pause before it gives up breaks no essential rule.
        let pause = match hanging_attempt {
            Some(_) => 0,
            None => config.retry_policy.max_backoff_ms,
        };
        check(
            call.result.is_some() && call.took <= ms(limit + pause + 5) && last < ms(3_000),
            &format!(
                "when the last attempt began and when the call ended, if attempts fail after \
                 {delay} ms and the deadline is {limit} ms"
            ),
            &(last, call.took),
            "both by the deadline. `request_timeout_ms` covers all attempts and pauses together, \
             including an attempt that hangs. (1.10, essential)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn pauses_grow_up_to_the_longest() {
    pauses_double_until_the_cap().await;
    pauses_follow_the_policy_for_many_retries().await;
}

async fn pauses_double_until_the_cap() {
    let config = with_policy(|policy| {
        policy.max_retries = 6;
        policy.max_backoff_ms = 1_000;
    });
    let call = scripted_call(config, always_unavailable).await;

    // Round down to 10 ms, because timers may fire a little late.
    let pauses: Vec<u128> = call
        .attempts
        .windows(2)
        .map(|pair| (pair[1] - pair[0]).as_millis() / 10 * 10)
        .collect();
    check_eq(
        "the pauses in ms, with `max_retries` 6, `initial_backoff_ms` 100, a multiplier of 2 and \
         `max_backoff_ms` 1,000",
        pauses,
        vec![100, 200, 400, 800, 1_000, 1_000],
        "The first pause lasts `initial_backoff_ms`. Each later pause is the previous pause times \
         `backoff_multiplier`, up to `max_backoff_ms`. (1.10)",
    );
}

async fn pauses_follow_the_policy_for_many_retries() {
    const ATTEMPT_MS: u64 = 200;

    for (initial, multiplier, longest) in [(1_000, 1.5, 90_000), (0, 2.0, 1_000), (500, 1.0, 1_000)]
    {
        let mut config = with_policy(|policy| {
            *policy = RetryPolicy {
                max_retries: 300,
                initial_backoff_ms: initial,
                max_backoff_ms: longest,
                backoff_multiplier: multiplier,
                retryable_codes: vec![Code::Aborted],
            }
        });
        // The deadline is out of reach, unless it is truncated to 32 bits.
        config.request_timeout_ms = 1 << 32;
        let action = format!(
            "attempts that end with Aborted after {ATTEMPT_MS} ms, {:?}",
            config.retry_policy
        );
        let call = scripted_call(config, |_| async {
            sleep(ms(ATTEMPT_MS)).await;
            Err(Status::aborted("no"))
        })
        .await;

        check_eq(&action, call.attempts.len(), 301, USES_ALL_RETRIES);
        for (retry, pair) in (0..).zip(call.attempts.windows(2)) {
            let pause = (pair[1] - pair[0]).as_millis() as f64 - ATTEMPT_MS as f64;
            let expected = (initial as f64 * multiplier.powi(retry)).min(longest as f64);
            check(
                (pause - expected).abs() < 10.0 + expected / 100.0,
                &format!("pause {retry} between {action}"),
                &pause,
                &format!(
                    "{expected} ms. Each pause is the previous one times `backoff_multiplier`, up \
                     to `max_backoff_ms`. (1.10)"
                ),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_result_says_how_the_call_ended() {
    a_successful_retry_returns_its_response().await;
    each_kind_of_failure_has_its_error().await;
    repeated_calls_fail_in_the_same_way().await;
    no_pause_outlasts_the_deadline().await;
}

async fn no_pause_outlasts_the_deadline() {
    let mut config = default_config();
    config.request_timeout_ms = 150;
    let took = scripted_call(config, always_unavailable).await.took;
    check(
        took <= ms(155),
        "the duration of a call with pauses of 100 and 200 ms, and a deadline of 150 ms",
        &took,
        "at most 150 ms, because the deadline covers the pauses too (1.10)",
    );
}

async fn a_successful_retry_returns_its_response() {
    let recovers = |attempt| async move {
        match attempt {
            1 => Err(Status::unavailable("not yet")),
            2 => Err(Status::deadline_exceeded("too slow")),
            _ => Ok(Response::new("done".to_string())),
        }
    };
    let result = scripted_call(default_config(), recovers).await.result;
    check(
        matches!(&result, Some(Ok(text)) if text == "done"),
        "a call that succeeds at its third attempt",
        &result,
        "the response of the third attempt (1.10)",
    );
}

async fn each_kind_of_failure_has_its_error() {
    let call = scripted_call(default_config(), always_unavailable).await;
    check(
        matches!(call.result, Some(Err(ClientError::RetriesExhausted))),
        "a call that always fails with Unavailable",
        &call.result,
        "RetriesExhausted (1.10)",
    );
    check_eq(
        "the number of attempts of a call that always fails with Unavailable, with `max_retries` 3",
        call.attempts.len(),
        4,
        USES_ALL_RETRIES,
    );

    let refused = |_| async { Err(Status::not_found("no task 7")) };
    let result = scripted_call(default_config(), refused).await.result;
    let has_status = match &result {
        Some(Err(ClientError::GrpcError(status))) => status.message() == "no task 7",
        _ => false,
    };
    check(
        has_status,
        "a call that a server answers with NotFound",
        &result,
        "GrpcError with the server's status (1.10)",
    );

    let result = scripted_call(default_config(), |_| pending()).await.result;
    check(
        matches!(result, Some(Err(ClientError::Timeout))),
        "a call that hangs",
        &result,
        "Timeout (1.10)",
    );
}

async fn repeated_calls_fail_in_the_same_way() {
    use ErrorKind::{GrpcError, RetriesExhausted, Timeout};

    let not_retryable = "A code that is not in `retryable_codes` ends the call with `GrpcError`.";
    let none_left = "If an attempt fails with a retryable code and no retry is left, the result is \
        `RetriesExhausted`.";
    let no_time = "If the next pause would reach the deadline, the result is `Timeout`.";
    for (max_retries, code, expected, rule) in [
        (0, Code::NotFound, GrpcError, not_retryable),
        (0, Code::Unavailable, RetriesExhausted, none_left),
        (1, Code::DeadlineExceeded, RetriesExhausted, none_left),
        (2, Code::Unavailable, Timeout, no_time),
    ] {
        let mut config = with_policy(|policy| policy.max_retries = max_retries);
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
                "call {round} that always fails with {code:?}: `max_retries` {max_retries}, pauses \
                 of 100 and 200 ms, deadline 250 ms"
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

/// What ends an attempt whose handler hangs.
#[derive(Clone, Copy, PartialEq)]
enum Interruption {
    LostConnection,
    Deadline,
}

struct InterruptedCall {
    succeeded: bool,
    attempts: usize,
}

/// Calls a real handler that hangs at the first attempt and answers at the second.
async fn interrupted_call(interruption: Interruption, retryable: Code) -> InterruptedCall {
    let service = TestService::default();
    let fleet = Fleet::start(&["a"], &service);
    let client = fleet.client_with(with_policy(|policy| {
        policy.retryable_codes = vec![retryable]
    }));
    let attempts = AtomicUsize::new(0);

    let call = client.call_with_retry((), |()| async {
        let earlier_attempts = attempts.fetch_add(1, SeqCst);
        let id = if earlier_attempts == 0 { "hang" } else { "1" };
        let mut request = tonic::Request::new(get_request(id));
        if interruption == Interruption::Deadline {
            request.set_timeout(ms(500));
        }
        TaskServiceClient::new(client.channel())
            .get_task(request)
            .await
    });
    let interrupt = async {
        super::await_handler(&service).await;
        if interruption == Interruption::LostConnection {
            fleet.cut();
        }
    };
    let (result, ()) = tokio::join!(call, interrupt);
    InterruptedCall {
        succeeded: result.is_ok(),
        attempts: attempts.load(SeqCst),
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_connection_counts_as_unavailable() {
    let call = interrupted_call(Interruption::LostConnection, Code::Unavailable).await;
    check_eq(
        "whether a call succeeds, and its number of attempts, when its connection breaks during \
         the first attempt",
        (call.succeeded, call.attempts),
        (true, 2),
        "tonic reports a lost connection with various codes. The client must treat all of them as \
         `Unavailable`, and retry if that code is retryable. (1.10)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_deadline_that_tonic_calls_cancelled_is_retried() {
    let call = interrupted_call(Interruption::Deadline, Code::DeadlineExceeded).await;
    check_eq(
        "whether a call succeeds, and its number of attempts, when the first attempt reaches the \
         deadline of its request",
        (call.succeeded, call.attempts),
        (true, 2),
        "tonic's client reports an expired deadline as `Cancelled`. The client must treat that as \
         `DeadlineExceeded`, and retry if that code is retryable. (1.10)",
    );
}

/// The other tests replace the connections, so this one tries those that `connect` makes.
#[tokio::test]
async fn a_call_over_tcp_waits_for_a_silent_server_until_its_deadline() {
    const DEADLINE: Duration = Duration::from_secs(60);
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let config = GrpcClientConfig {
        endpoints: vec![format!("http://{}", socket.local_addr().unwrap())],
        connect_timeout_ms: 5_000,
        request_timeout_ms: DEADLINE.as_millis() as u64,
        ..default_config()
    };
    let client = GrpcClient::<()>::connect(config).await;
    let client = client.expect("`connect` must succeed before the server listens (1.9)");

    let service = TestService::default();
    let server = Server::builder().add_service(TaskServiceServer::new(service.clone()));
    tokio::spawn(server.serve_with_incoming(TcpIncoming::from(socket.listen(8).unwrap())));
    let skip_ahead_once_called = async {
        while service.called() == 0 {
            sleep(ms(1)).await;
        }
        tokio::time::pause();
        sleep(10 * DEADLINE).await;
    };

    let started = Instant::now();
    let call = client.call_with_retry("hang", |id| {
        let mut tasks = TaskServiceClient::new(client.channel());
        async move { tasks.get_task(get_request(id)).await }
    });
    let result = tokio::select! {
        result = call => Some(result),
        () = skip_ahead_once_called => None,
    };
    check(
        matches!(result, Some(Err(_))) && started.elapsed() >= DEADLINE * 9 / 10,
        "the result and the duration of a call over TCP whose handler never answers, with \
         `connect_timeout_ms` 5,000 and `request_timeout_ms` 60,000",
        &(result, started.elapsed()),
        "an error after 60 s. `connect_timeout_ms` limits only the opening of a connection. (1.9, \
         1.10)",
    );
}
