//! Criterion "connections": servers that are missing, that stop and that come back.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::methods::{Call, METHODS, Method, answering, error_code, instant_service, user};
use super::network::{Network, free_address};
use super::{check, check_eq};
use crate::{Code, Response, Server, Status, User, UserServiceClient};

const SECOND: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

async fn get_user(client: &UserServiceClient) -> Result<Response<User>, Status> {
    Call::new(Method::GetUser, "1").make(client).await
}

/// Repeats a call for up to 2 s until its result is the awaited one, and returns the last result.
async fn call_until(
    client: &UserServiceClient,
    is_awaited: fn(&Result<Response<User>, Status>) -> bool,
) -> Result<Response<User>, Status> {
    for _ in 0..200 {
        let answer = get_user(client).await;
        if is_awaited(&answer) {
            return answer;
        }
        sleep(POLL_INTERVAL).await;
    }
    get_user(client).await
}

#[tokio::test(start_paused = true)]
async fn a_client_outlives_its_server() {
    let network = Network::default();
    let client = network.client();
    // The first call fails, because no server has started yet.
    let _ = timeout(SECOND, get_user(&client)).await;

    for round in 1..=20 {
        let server = network.serve(instant_service());
        for method in METHODS {
            // A client that pauses before it reconnects breaks no essential rule.
            let mut answer = Call::new(method, "1").make(&client).await;
            for _ in 0..10 {
                if answer.is_err() {
                    sleep(60 * SECOND).await;
                    answer = Call::new(method, "1").make(&client).await;
                }
            }
            let mut action =
                format!("{method:?} after start {round} of the server, with the same client");
            if round == 1 {
                action = testbed::in_setup(action);
            }
            check(
                answer.is_ok(),
                &action,
                &answer,
                "an answer, because the client must reconnect by itself (1.7)",
            );
        }

        network.crash();
        drop(server);
        // The client may need a call to notice that the connection has ended. One outage is long,
        // in case the client gives up after many failures.
        let failures_per_method = if round == 2 { 150 } else { 1 };
        for method in METHODS.repeat(failures_per_method) {
            let _ = timeout(SECOND, Call::new(method, "1").make(&client)).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_server_a_call_is_unavailable() {
    let network = Network::default();
    let client = network.client();
    for round in ["before its first start", "after a crash"] {
        for method in METHODS {
            let answer = Call::new(method, "1").make(&client).await;
            check(
                error_code(&answer) == Some(Code::Unavailable),
                &format!("{method:?} at a server {round}"),
                &answer,
                "`Unavailable`, because no server is listening (1.7)",
            );
        }

        let _server = network.serve(instant_service());
        let answer = get_user(&client).await;
        check(
            answer.is_ok(),
            "the first call after the server has started",
            &answer,
            "an answer, because the client connects whenever a call needs it (1.7)",
        );
        network.crash();
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_whose_connection_breaks_is_unavailable() {
    for call in METHODS
        .into_iter()
        .flat_map(|method| [Call::new(method, "1"), Call::within(method, 90 * SECOND)])
    {
        let method = call.method;
        let network = Network::default();
        let _server = network.serve(answering(async |_| {
            sleep(60 * SECOND).await;
            Ok(Response::new(user("Ada")))
        }));
        let client = network.client();

        let crash = async {
            sleep(SECOND).await;
            network.crash();
            network.serve(instant_service())
        };
        let (answer, _restarted) = tokio::join!(call.make(&client), crash);
        check(
            error_code(&answer) == Some(Code::Unavailable),
            &format!("{method:?}, during which the server crashes and starts again"),
            &answer,
            "`Unavailable`, because the connection broke, and the client must not repeat a call \
             that may already have taken effect (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_that_failed_is_not_repeated() {
    for (method, number) in (1..=16).flat_map(|number| METHODS.map(|method| (method, number))) {
        let refusal = tonic::Code::from_i32(number);
        let network = Network::default();
        let calls = Arc::new(AtomicU32::new(0));
        let at_the_server = calls.clone();
        network.serve_bytes(move |_, _| {
            at_the_server.fetch_add(1, Ordering::Relaxed);
            async move {
                // A late `Cancelled` looks like one of tonic's own timeouts.
                if refusal == tonic::Code::Cancelled {
                    sleep(60 * SECOND).await;
                }
                Err(tonic::Status::new(refusal, "busy"))
            }
        });

        let answer = Call::new(method, "1").make(&network.client()).await;
        check_eq(
            &format!(
                "the number of calls that reach a server which refuses {method:?} with {refusal:?} \
                 (the client returned {answer:?})"
            ),
            calls.load(Ordering::Relaxed),
            1,
            "The client must send each call exactly once. Only the caller may decide to repeat it, \
             because the first attempt may have taken effect. (1.7)",
        );
    }
}

/// The ways in which a call that has reached the server can fail.
#[derive(Clone, Copy, PartialEq)]
enum Failure {
    Refusal(tonic::Code),
    Crash,
    Deadline,
}

#[tokio::test(start_paused = true)]
async fn one_call_creates_at_most_one_user() {
    for (failure, outcome) in [
        (
            Failure::Refusal(tonic::Code::Unavailable),
            "the service answers `Unavailable`",
        ),
        (
            Failure::Refusal(tonic::Code::Aborted),
            "the service answers `Aborted`",
        ),
        (
            Failure::Crash,
            "the connection breaks, and the server is back at once",
        ),
        (Failure::Deadline, "the deadline passes"),
    ] {
        let network = Network::default();
        let calls = Arc::new(AtomicU32::new(0));
        let serve = || {
            let calls = calls.clone();
            network.serve_bytes(move |_, _| {
                calls.fetch_add(1, Ordering::Relaxed);
                async move {
                    match failure {
                        Failure::Refusal(code) => Err(tonic::Status::new(code, "busy")),
                        Failure::Crash | Failure::Deadline => pending().await,
                    }
                }
            });
        };
        serve();

        let client = network.client();
        let call = Call::within(Method::CreateUser, 60 * SECOND).make(&client);
        let crash = async {
            sleep(SECOND).await;
            if failure == Failure::Crash {
                network.crash();
                serve();
            }
        };
        let _ = tokio::join!(timeout(600 * SECOND, call), crash);
        check_eq(
            &format!(
                "the number of calls that reach the server for one `create_user`, if {outcome}"
            ),
            calls.load(Ordering::Relaxed),
            1,
            "The client must send a `create_user` exactly once and never repeat it, because the \
             first attempt may have created a user. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_shutdown_finishes_the_calls_in_flight() {
    shut_down_during(Method::GetUser, ShutdownCause::Signal).await;
    shut_down_during(Method::CreateUser, ShutdownCause::EndOfIncoming).await;
}

enum ShutdownCause {
    Signal,
    EndOfIncoming,
}

async fn shut_down_during(method: Method, cause: ShutdownCause) {
    let network = Network::default();
    let arrived = Arc::new(Notify::new());
    let is_finished = Arc::new(AtomicBool::new(false));
    let at_the_service = (arrived.clone(), is_finished.clone());
    let server = network.serve(answering(move |_| {
        let (arrived, is_finished) = at_the_service.clone();
        async move {
            arrived.notify_one();
            sleep(testbed::LONG).await;
            is_finished.store(true, Ordering::Relaxed);
            Ok(Response::new(user("Ada")))
        }
    }));
    let client = network.client();

    let shutdown = async {
        arrived.notified().await;
        let served = match cause {
            ShutdownCause::Signal => server.stop(),
            ShutdownCause::EndOfIncoming => {
                // A new listener replaces the server's, whose stream therefore ends.
                drop(network.listen());
                server.served
            }
        };
        sleep(SECOND / 2).await;
        let late = timeout(60 * SECOND, Call::new(method, "1").make(&client)).await;
        let served = timeout(2 * testbed::LONG, served).await;
        (late, served, is_finished.load(Ordering::Relaxed))
    };
    let (answer, (late, served, was_finished)) =
        tokio::join!(Call::new(method, "1").make(&client), shutdown);

    check(
        answer.is_ok(),
        &format!("{method:?}, which takes over an hour, while the server shuts down"),
        &answer,
        "an answer, because a shutdown must wait for the calls in flight (1.7)",
    );
    check(
        matches!(&late, Ok(late) if error_code(late) == Some(Code::Unavailable)),
        &format!("{method:?} after the start of the shutdown"),
        &late,
        "`Unavailable`, because a server that is shutting down takes no more calls (1.7)",
    );
    check(
        matches!(served, Ok(Ok(Ok(())))),
        "`serve_with_incoming_shutdown` after the last call",
        &served,
        "`Ok(())` (1.7)",
    );
    check(
        was_finished,
        &format!("`serve_with_incoming_shutdown`, while the service works on {method:?}"),
        &"it returned before the call was finished",
        "it to wait for the call, because the process may exit as soon as it returns (1.7)",
    );
}

#[tokio::test]
async fn a_client_is_there_before_its_server() {
    let endpoint = format!("http://{}", free_address());
    let client = UserServiceClient::connect(&endpoint).await;
    check(
        client.is_ok(),
        &format!("`connect(\"{endpoint}\")`, where no server listens"),
        &client.as_ref().map(|_| "a client"),
        "a client, because the client connects only when it makes its first call (1.7)",
    );
}

#[tokio::test]
async fn a_dropped_server_closes_its_connections() {
    let address = free_address();
    let client = UserServiceClient::connect(&format!("http://{address}")).await;
    let client = client.unwrap_or_else(|status| panic!("`connect` to {address}: got {status:?}"));
    let server = Server::builder().add_service(answering(async |call: Call| {
        if call.text == "slow" {
            // Skip ahead, and give any timer that has expired a moment to end the call.
            tokio::time::pause();
            tokio::time::advance(testbed::LONG).await;
            tokio::time::resume();
            sleep(SECOND / 50).await;
        }
        Ok(Response::new(user("Ada")))
    }));
    let serving = tokio::spawn(async move { server.serve(&address).await });

    let before = call_until(&client, Result::is_ok).await;
    check(
        before.is_ok(),
        "a call while `serve` runs",
        &before,
        "an answer (1.7)",
    );

    let slow = Call::new(Method::GetUser, "slow").make(&client).await;
    check(
        slow.is_ok(),
        "a call over TCP without a deadline, which takes over an hour",
        &slow,
        "an answer (1.6)",
    );

    serving.abort();
    let after = call_until(&client, Result::is_err).await;
    check(
        error_code(&after) == Some(Code::Unavailable),
        "a call 2 s after the future of `serve` was dropped",
        &after,
        "`Unavailable`, because a server whose future is dropped must close its connections (1.7)",
    );
}

#[tokio::test]
async fn a_client_outlives_its_server_on_a_tcp_port() {
    let address = free_address();
    let endpoint = format!("http://{address}");
    let mut client = UserServiceClient::connect(&endpoint).await;
    for round in 1..=2 {
        // Let a call fail while no server runs.
        if let Ok(client) = &client {
            let _ = timeout(SECOND, get_user(client)).await;
        }

        let server = Server::builder().add_service(instant_service());
        let address = address.clone();
        let serving = tokio::spawn(async move { server.serve(&address).await });
        let expected =
            format!("an answer after start {round} of `serve`, with the same client (1.7)");
        testbed::until!(3 * SECOND, POLL_INTERVAL, expected, {
            match &client {
                Ok(client) => get_user(client).await.is_ok(),
                // Another test checks that `connect` needs no server.
                Err(_) => {
                    client = UserServiceClient::connect(&endpoint).await;
                    false
                }
            }
        });

        serving.abort();
        // Let the aborted task release its port.
        sleep(SECOND / 50).await;
    }
}
