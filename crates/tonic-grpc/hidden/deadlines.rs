//! Criterion "deadlines": a call ends when its time is over, whatever the server does.

use std::fmt;
use std::future::pending;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

use super::check;
use super::methods::{Call, METHODS, Method, answering, error_code, user};
use super::network::{Network, field, silent_channel};
use crate::{Code, GetUserRequest, Request, Response, Status, UserServiceClient};

const SECOND: Duration = Duration::from_secs(1);

/// How long after its deadline a call may end.
const TOLERANCE: Duration = Duration::from_millis(50);

const MUST_END: &str =
    "an error, because a call with a deadline must end whatever the server does (1.6)";

/// Deadlines that expose rounding to milliseconds or seconds, or an upper limit.
const DEADLINES: [Duration; 4] = [
    Duration::ZERO,
    Duration::from_micros(500),
    Duration::from_millis(1_500),
    testbed::LONG,
];

struct TimedCall {
    /// `None` if the test gave up waiting.
    result: Option<Result<(), Status>>,
    took: Duration,
}

impl TimedCall {
    fn error_code(&self) -> Option<Code> {
        self.result.as_ref().and_then(error_code)
    }
}

impl fmt::Debug for TimedCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.result {
            Some(Ok(())) => write!(f, "an answer after")?,
            Some(Err(status)) => {
                write!(f, "{:?} with {:?} after", status.code(), status.message())?
            }
            None => write!(f, "no result within")?,
        }
        write!(f, " {:?}", self.took)
    }
}

/// Makes a call, and waits at most `max_wait` for its result.
async fn time_call(client: &UserServiceClient, call: Call, max_wait: Duration) -> TimedCall {
    let start = Instant::now();
    let result = timeout(max_wait, call.make(client)).await;
    TimedCall {
        result: result.ok().map(|answer| answer.map(drop)),
        took: start.elapsed(),
    }
}

/// Makes a call with a deadline of one second, and waits at most a minute.
async fn call_within_a_second(client: &UserServiceClient, method: Method) -> TimedCall {
    time_call(client, Call::within(method, SECOND), 60 * SECOND).await
}

#[tokio::test(start_paused = true)]
async fn a_call_without_an_answer_ends() {
    let network = Network::default();
    network.serve_bytes(|_, _| pending());
    let client = network.client();
    let silent = UserServiceClient::with_channel(silent_channel());
    for method in METHODS {
        for (client, server) in [
            (&client, "that never answers"),
            (&silent, "that does not accept the connection"),
        ] {
            let call = call_within_a_second(client, method).await;
            check(
                call.error_code().is_some(),
                &format!("{method:?} with a deadline of 1 s at a server {server}"),
                &call,
                MUST_END,
            );
        }
    }

    a_call_ends_while_many_others_hang(silent).await;
}

async fn a_call_ends_while_many_others_hang(silent: UserServiceClient) {
    // Calls without a deadline fill any queue in the client. tonic's own holds 1,024 calls.
    let silent = Arc::new(silent);
    for method in METHODS.repeat(550) {
        let silent = silent.clone();
        tokio::spawn(async move { Call::new(method, "1").make(&silent).await });
    }
    sleep(SECOND).await;

    for method in METHODS {
        for deadline in DEADLINES {
            let max_wait = 2 * deadline + 60 * SECOND;
            let call = time_call(&silent, Call::within(method, deadline), max_wait).await;
            check(
                call.result.is_some(),
                &format!(
                    "{method:?} with a deadline of {deadline:?}, while 1,100 calls wait for the \
                     connection"
                ),
                &"the call did not end",
                MUST_END,
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_answer_is_deadline_exceeded() {
    let network = Network::default();
    the_deadline_covers_the_answer_and_the_connection(&network).await;

    let _server = network.serve(answering(|_| pending()));
    let client = network.client();
    short_and_long_deadlines_are_kept(&client).await;
    the_deadline_counts_from_the_call(&client).await;
}

async fn the_deadline_covers_the_answer_and_the_connection(network: &Network) {
    network.serve_bytes(|_, _| async {
        sleep(2 * SECOND).await;
        Ok(tonic::Response::new(field(1, field(1, "7"))))
    });
    let client = network.client();
    let silent = UserServiceClient::with_channel(silent_channel());

    for method in METHODS {
        for (client, server) in [
            (&client, "that answers after 2 s"),
            (&silent, "that does not accept the connection"),
        ] {
            let call = call_within_a_second(client, method).await;
            let in_time = (SECOND..SECOND + TOLERANCE).contains(&call.took);
            check(
                in_time && call.error_code() == Some(Code::DeadlineExceeded),
                &format!("{method:?} with a deadline of 1 s at a server {server}"),
                &call,
                "`DeadlineExceeded` after 1 s, because the deadline counts from the start of the \
                 call, including the time to connect (1.6)",
            );
        }
    }
}

async fn short_and_long_deadlines_are_kept(client: &UserServiceClient) {
    for method in METHODS {
        for deadline in DEADLINES {
            let call =
                time_call(client, Call::within(method, deadline), deadline + TOLERANCE).await;
            check(
                call.error_code() == Some(Code::DeadlineExceeded) && call.took >= deadline,
                &format!(
                    "{method:?} with a deadline of {deadline:?} at a service that never answers"
                ),
                &call,
                "`DeadlineExceeded` after that time (1.6)",
            );
        }
    }
}

async fn the_deadline_counts_from_the_call(client: &UserServiceClient) {
    let mut request = Request::new(GetUserRequest {
        user_id: "1".into(),
    });
    request.set_timeout(SECOND);
    sleep(SECOND / 2).await;

    let start = Instant::now();
    let _ = timeout(60 * SECOND, client.get_user(request)).await;
    check(
        start.elapsed() >= SECOND,
        "how long a call takes that starts 0.5 s after `set_timeout` was called with 1 s",
        &start.elapsed(),
        "1 s, because the deadline counts from the start of the call, and not from \
         `set_timeout` (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_in_time_is_not_disturbed() {
    let network = Network::default();
    results_before_the_deadline_are_passed_on(&network).await;
    a_call_with_a_distant_deadline_or_none_waits(&network).await;
}

async fn results_before_the_deadline_are_passed_on(network: &Network) {
    let _server = network.serve(answering(async |call: Call| {
        sleep(SECOND / 2).await;
        match call.method {
            Method::GetUser => Ok(Response::new(user("Ada"))),
            Method::CreateUser => Err(Status::new(Code::Cancelled, "Timeout expired")),
        }
    }));
    let client = network.client();

    let answered = call_within_a_second(&client, Method::GetUser).await;
    check(
        matches!(answered.result, Some(Ok(()))),
        "GetUser with a deadline of 1 s at a server that answers after 0.5 s",
        &answered,
        "the answer (1.6)",
    );

    let refused = call_within_a_second(&client, Method::CreateUser).await;
    check(
        refused.error_code() == Some(Code::Cancelled),
        "CreateUser with a deadline of 1 s at a service that returns `Cancelled` after 0.5 s",
        &refused,
        "`Cancelled`, because a call is `DeadlineExceeded` only if its time has run out (1.6)",
    );
}

async fn a_call_with_a_distant_deadline_or_none_waits(network: &Network) {
    let _server = network.serve(answering(async |_| {
        sleep(testbed::LONG).await;
        Ok(Response::new(user("Ada")))
    }));
    let client = network.client();

    for method in METHODS {
        // The distant deadline becomes 0 if its milliseconds are truncated to 32 bits.
        for timeout in [None, Some(Duration::from_millis(1 << 32))] {
            // An earlier call's deadline must not stick to the client.
            call_within_a_second(&client, method).await;
            let mut call = Call::new(method, "1");
            call.timeout = timeout;
            let answer = call.make(&client).await;
            check(
                answer.is_ok(),
                &format!("{method:?} with the deadline {timeout:?}, which takes over an hour"),
                &answer,
                "the answer (1.6)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_deadline_is_sent_to_the_server() {
    let network = Network::default();
    let received = Arc::new(Mutex::new(None));
    let at_the_server = received.clone();
    network.serve_bytes(move |_, request| {
        *at_the_server.lock().unwrap() = Some(request.metadata().contains_key("grpc-timeout"));
        async { Err(tonic::Status::not_found("none")) }
    });

    for method in METHODS {
        call_within_a_second(&network.client(), method).await;
        let has_header = received.lock().unwrap().take();
        check(
            has_header == Some(true),
            &format!("the headers of {method:?} with a deadline of 1 s"),
            &"no `grpc-timeout`",
            "a `grpc-timeout` header, which `tonic::Request::set_timeout` adds to send the \
             deadline to the server (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_service_stops_working_at_the_deadline() {
    for method in METHODS {
        let network = Network::default();
        let (working, stopped) = oneshot::channel::<()>();
        let working = Arc::new(Mutex::new(Some(working)));
        let _server = network.serve(answering(move |_| {
            let working = working.lock().unwrap().take();
            async move {
                pending::<()>().await;
                drop(working);
                Ok(Response::new(user("Ada")))
            }
        }));

        call_within_a_second(&network.client(), method).await;
        // The sender is dropped with the call's future.
        let stopped = timeout(SECOND, stopped).await;
        check(
            stopped.is_ok(),
            &format!("what the service does 1 s after the deadline of {method:?}"),
            &"it is still working on the call",
            "it to have stopped working on the call, because the caller no longer waits for an \
             answer (1.6)",
        );
    }
}
