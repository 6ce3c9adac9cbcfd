//! Criterion "deadlines": a call ends when its time is over, whatever the server does.

use std::future::pending;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

use super::check;
use super::methods::{Call, METHODS, Method, answering, user};
use super::network::{Network, field, silent_channel};
use crate::{Code, Response, Status, UserServiceClient};

const SECOND: Duration = Duration::from_secs(1);

const DEADLINES: [Duration; 4] = [
    Duration::ZERO,
    Duration::from_micros(500),
    Duration::from_millis(1_500),
    testbed::LONG,
];

/// A call with a deadline of one second, and how long it took. It is given up after a minute.
async fn timed(
    client: &UserServiceClient,
    method: Method,
) -> (Option<Result<(), Status>>, Duration) {
    let start = Instant::now();
    let call = Call::within(method, SECOND).make(client);
    let result = timeout(60 * SECOND, call).await;
    let result = result.ok().map(|answer| answer.map(|_| ()));
    (result, start.elapsed())
}

fn shown(result: &Option<Result<(), Status>>, took: Duration) -> String {
    match result {
        Some(Ok(())) => format!("an answer after {took:?}"),
        Some(Err(status)) => format!(
            "{:?} with {:?} after {took:?}",
            status.code(),
            status.message()
        ),
        None => format!("no result within {took:?}"),
    }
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
            let (result, took) = timed(client, method).await;
            check(
                matches!(result, Some(Err(_))),
                &format!("{method:?} with a deadline of 1 s at a server {server}"),
                &format_args!("{}", shown(&result, took)),
                "an error, because a call with a deadline must end whatever the server does (1.6)",
            );
        }
    }
    // Calls that hang take whatever the client has a limited number of.
    let silent = Arc::new(silent);
    for method in METHODS.repeat(550) {
        let silent = silent.clone();
        tokio::spawn(async move { Call::new(method, "1").make(&silent).await });
    }
    sleep(SECOND).await;
    for method in METHODS {
        for deadline in DEADLINES {
            let result = timeout(
                2 * deadline + 60 * SECOND,
                Call::within(method, deadline).make(&silent),
            )
            .await;
            check(
                result.is_ok(),
                &format!(
                    "{method:?} with a deadline of {deadline:?}, while 1,100 calls wait for the connection"
                ),
                &"the call did not end",
                "an error, because a call with a deadline must end whatever the server does (1.6)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_answer_is_deadline_exceeded() {
    let network = Network::default();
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
            let (result, took) = timed(client, method).await;
            let in_time = (SECOND..SECOND + Duration::from_millis(50)).contains(&took);
            let code = match &result {
                Some(Err(status)) => Some(status.code()),
                _ => None,
            };
            check(
                in_time && code == Some(Code::DeadlineExceeded),
                &format!("{method:?} with a deadline of 1 s at a server {server}"),
                &format_args!("{}", shown(&result, took)),
                "`DeadlineExceeded` after 1 s, because the deadline counts from the start of the call, including \
                 the time to connect (1.6)",
            );
        }
    }
    let _server = network.serve(answering(|_| pending()));
    let client = network.client();
    for method in METHODS {
        for deadline in DEADLINES {
            let start = Instant::now();
            let result = timeout(
                deadline + SECOND / 20,
                Call::within(method, deadline).make(&client),
            )
            .await;
            let got = (
                result.map(|result| result.err().map(|status| status.code())),
                start.elapsed(),
            );
            check(
                matches!(got, (Ok(Some(Code::DeadlineExceeded)), took) if took >= deadline),
                &format!(
                    "{method:?} with a deadline of {deadline:?} at a service that never answers"
                ),
                &got,
                "`DeadlineExceeded` after that time (1.6)",
            );
        }
    }
    let mut request = crate::Request::new(crate::GetUserRequest {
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
        "1 s, because the deadline counts from the start of the call, and not from `set_timeout` (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_in_time_is_not_disturbed() {
    let network = Network::default();
    let _server = network.serve(answering(async |call: Call| {
        sleep(SECOND / 2).await;
        match call.method {
            Method::GetUser => Ok(Response::new(user("Ada"))),
            Method::CreateUser => Err(Status::new(Code::Cancelled, "Timeout expired")),
        }
    }));
    let client = network.client();
    let (answered, took) = timed(&client, Method::GetUser).await;
    check(
        matches!(answered, Some(Ok(()))),
        "GetUser with a deadline of 1 s at a server that answers after 0.5 s",
        &format_args!("{}", shown(&answered, took)),
        "the answer (1.6)",
    );
    let (refused, took) = timed(&client, Method::CreateUser).await;
    check(
        matches!(&refused, Some(Err(status)) if status.code() == Code::Cancelled),
        "CreateUser with a deadline of 1 s at a service that returns `Cancelled` after 0.5 s",
        &format_args!("{}", shown(&refused, took)),
        "`Cancelled`, because a call is `DeadlineExceeded` only if its time has run out (1.6)",
    );
    let _server = network.serve(answering(async |_| {
        sleep(testbed::LONG).await;
        Ok(Response::new(user("Ada")))
    }));
    let client = network.client();
    for method in METHODS {
        for timeout in [None, Some(Duration::from_millis(1 << 32))] {
            timed(&client, method).await;
            let answer = Call {
                timeout,
                ..Call::new(method, "1")
            }
            .make(&client)
            .await;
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
        timed(&network.client(), method).await;
        check(
            received.lock().unwrap().take() == Some(true),
            &format!("the headers of {method:?} with a deadline of 1 s"),
            &"no `grpc-timeout`",
            "a `grpc-timeout` header, which `tonic::Request::set_timeout` adds to send the deadline to the server (1.6)",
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
        timed(&network.client(), method).await;
        // The sender is dropped with the call's future.
        let stopped = timeout(SECOND, stopped).await;
        check(
            stopped.is_ok(),
            &format!("what the service does 1 s after the deadline of {method:?}"),
            &"it is still working on the call",
            "it to have stopped working on the call, because the caller no longer waits for an answer (1.6)",
        );
    }
}
