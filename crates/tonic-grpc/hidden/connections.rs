//! Criterion "connections": servers that are missing, that stop and that come back.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::methods::{Answering, Call, METHODS, Method, answering, user};
use super::network::{Network, free_address};
use super::{check, check_eq};
use crate::{Code, Response, Server, Status, UserServiceClient};

const SECOND: Duration = Duration::from_secs(1);

fn code<T>(result: &Result<T, Status>) -> Option<Code> {
    result.as_ref().err().map(Status::code)
}

/// A service that answers at once.
fn ready() -> Answering {
    answering(async |_| Ok(Response::new(user("Ada"))))
}

#[tokio::test(start_paused = true)]
async fn a_client_outlives_its_server() {
    let network = Network::default();
    let client = network.client();
    let _ = timeout(SECOND, Call::new(METHODS[0], "1").make(&client)).await;
    for round in 1..=20 {
        let server = network.serve(ready());
        for method in METHODS {
            let answer = Call::new(method, "1").make(&client).await;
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
        // The client may notice the end of the connection only by a call.
        for method in METHODS.repeat(if round == 2 { 150 } else { 1 }) {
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
                code(&answer) == Some(Code::Unavailable),
                &format!("{method:?} at a server {round}"),
                &answer,
                "`Unavailable`, because no server is listening (1.7)",
            );
        }
        let _server = network.serve(ready());
        let _ = Call::new(METHODS[0], "1").make(&client).await;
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
            network.serve(ready())
        };
        let (answer, _restarted) = tokio::join!(call.make(&client), crash);
        check(
            code(&answer) == Some(Code::Unavailable),
            &format!("{method:?}, during which the server crashes and starts again"),
            &answer,
            "`Unavailable`, because the connection broke, and the client must not repeat a call that may already \
             have taken effect (1.7)",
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
                sleep(if number == 1 {
                    60 * SECOND
                } else {
                    Duration::ZERO
                })
                .await;
                Err(tonic::Status::new(refusal, "busy"))
            }
        });
        let answer = Call::new(method, "1").make(&network.client()).await;
        check_eq(
            &format!(
                "the number of calls that reach a server which refuses {method:?} with {refusal:?} (the client \
                 returned {answer:?})"
            ),
            calls.load(Ordering::Relaxed),
            1,
            "The client must send each call exactly once. Only the caller may decide to repeat it, because the \
             first attempt may have taken effect. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn one_call_creates_at_most_one_user() {
    for (end, outcome) in [
        (0, "the service answers `Unavailable`"),
        (1, "the service answers `Aborted`"),
        (2, "the connection breaks, and the server is back at once"),
        (3, "the deadline passes"),
    ] {
        let network = Network::default();
        let calls = Arc::new(AtomicU32::new(0));
        let serve = || {
            let calls = calls.clone();
            network.serve_bytes(move |_, _| {
                calls.fetch_add(1, Ordering::Relaxed);
                async move {
                    match end {
                        0 => Err(tonic::Status::unavailable("busy")),
                        1 => Err(tonic::Status::aborted("busy")),
                        _ => pending().await,
                    }
                }
            });
        };
        serve();
        let client = network.client();
        let call = Call::within(Method::CreateUser, 60 * SECOND).make(&client);
        let crash = async {
            sleep(SECOND).await;
            if end == 2 {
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
            "The client must send a `create_user` exactly once and never repeat it, because the first attempt \
             may have created a user. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_shutdown_finishes_the_calls_in_flight() {
    for (method, is_signalled) in METHODS.into_iter().zip([true, false]) {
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
            let served = if is_signalled {
                server.stop()
            } else {
                // This ends `incoming`.
                drop(network.listen());
                server.served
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
            matches!(&late, Ok(late) if code(late) == Some(Code::Unavailable)),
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
            tokio::time::pause();
            tokio::time::advance(testbed::LONG).await;
            tokio::time::resume();
            sleep(SECOND / 50).await;
        }
        Ok(Response::new(user("Ada")))
    }));
    let serving = tokio::spawn(async move { server.serve(&address).await });
    // Waits until the calls of the client succeed, or until they fail.
    let until = async |succeeds: bool| {
        let mut answer = Call::new(METHODS[0], "1").make(&client).await;
        for _ in 0..200 {
            if answer.is_ok() == succeeds {
                break;
            }
            sleep(Duration::from_millis(10)).await;
            answer = Call::new(METHODS[0], "1").make(&client).await;
        }
        answer
    };
    let before = until(true).await;
    check(
        before.is_ok(),
        "a call while `serve` runs",
        &before,
        "an answer (1.7)",
    );
    let slow = Call::new(METHODS[0], "slow").make(&client).await;
    check(
        slow.is_ok(),
        "a call over TCP without a deadline, which takes over an hour",
        &slow,
        "an answer (1.6)",
    );
    serving.abort();
    let after = until(false).await;
    check(
        code(&after) == Some(Code::Unavailable),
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
        if let Ok(client) = &client {
            let _ = timeout(SECOND, Call::new(METHODS[0], "1").make(client)).await;
        }
        let (server, address) = (Server::builder().add_service(ready()), address.clone());
        let serving = tokio::spawn(async move { server.serve(&address).await });
        testbed::until!(
            3 * SECOND,
            SECOND / 100,
            format!("an answer after start {round} of `serve`, with the same client (1.7)"),
            match &client {
                Ok(client) => Call::new(METHODS[0], "1").make(client).await.is_ok(),
                // Another test checks that `connect` needs no server.
                Err(_) => {
                    client = UserServiceClient::connect(&endpoint).await;
                    false
                }
            }
        );
        serving.abort();
        sleep(SECOND / 50).await;
    }
}
