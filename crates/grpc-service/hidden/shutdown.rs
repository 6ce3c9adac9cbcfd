//! Criterion "shutdown": a server that is told to stop.

use std::fmt::Display;
use std::time::Duration;

use testbed::{check, check_eq, ms};
use tokio::io::{copy, duplex, split};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};
use tonic::Code;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;

use super::health::{health_client, next_change};
use super::service::{TestService, get_request};
use super::{TaskClient, TestServer, await_handler, code, config, outcome, update_each_second};
use crate::proto::taskservice::{ListTasksRequest, WatchTaskRequest};
use crate::{GrpcServerBuilder, GrpcServerConfig, HealthStatus};

const DRAINS: &str = "A server that is told to stop must finish the calls in flight, and then \
    stop. (1.8, essential)";

/// Checks that a call, or the server, returns `Ok` within 30 s.
async fn check_ok<T, E: Display>(action: &str, task: JoinHandle<Result<T, E>>, rule: &str) {
    let found = match timeout(Duration::from_secs(30), task).await {
        Ok(Ok(Ok(_))) => return,
        Ok(Ok(Err(error))) => error.to_string(),
        Ok(Err(_)) => "a panic".to_string(),
        Err(_) => "no result within 30 s".to_string(),
    };
    panic!("{action}: got {found}, expected Ok. {rule}");
}

/// Starts a server that drains for up to 10 s, and allows four connections.
async fn start(service: &TestService) -> TestServer {
    let settings = GrpcServerConfig {
        request_timeout_ms: 10_000,
        max_concurrent_connections: 4,
        ..config()
    };
    TestServer::start(settings, service).await
}

#[tokio::test(start_paused = true)]
async fn calls_in_flight_finish_before_a_server_stops() {
    let service = TestService::default();
    a_short_call_finishes(&service).await;
    // First the stream outlasts the unary call, and then the other way round.
    for (call_ms, updates) in [(1_000, 90), (4_000_000, 2)] {
        a_call_and_a_stream_both_finish(&service, call_ms, updates).await;
    }
}

async fn a_short_call_finishes(service: &TestService) {
    let mut server = start(service).await;
    let mut client = server.client().await;
    let call = tokio::spawn(async move { client.get_task(get_request("4000")).await });
    await_handler(service).await;

    server.stop();
    let action = "a call of 4 s that was in flight when the shutdown began, with \
        `request_timeout_ms` 10,000";
    check_ok(action, call, DRAINS).await;
    let action = "`serve_with_incoming` after its last call";
    check_ok(action, server.stopped, DRAINS).await;
}

async fn a_call_and_a_stream_both_finish(service: &TestService, call_ms: u64, updates: usize) {
    let settings = GrpcServerConfig {
        request_timeout_ms: 4_300_000,
        ..config()
    };
    let mut server = TestServer::start(settings, service).await;
    // The time for draining must count from the shutdown, and not from the server's start.
    sleep(2 * testbed::LONG).await;
    let mut client = server.client().await;
    let mut late = server.client().await;
    let stream = tokio::spawn(update_each_second(client.clone(), updates, None));
    let call =
        tokio::spawn(async move { client.get_task(get_request(&call_ms.to_string())).await });
    sleep(ms(100)).await;

    server.stop();
    // A refused call does not count as the end of one of those in flight.
    for _ in 0..3 {
        sleep(ms(100)).await;
        let _ = timeout(ms(100), late.get_task(get_request("1"))).await;
    }
    let stopped = timeout(2 * testbed::LONG, server.stopped).await;

    let action = format!(
        "a shutdown during a call of {call_ms} ms and a stream of {updates} s, \
         `request_timeout_ms` 4,300,000"
    );
    check_eq(
        &format!(
            "whether the server returns, and how many handlers are still running then, in {action}"
        ),
        (stopped.is_ok(), service.running()),
        (true, 0),
        DRAINS,
    );
    check_ok(&format!("the call in {action}"), call, DRAINS).await;
    check_eq(
        &format!("the number of events and the final code of the stream in {action}"),
        stream.await.ok(),
        Some((updates, Code::Ok)),
        DRAINS,
    );
}

#[tokio::test(start_paused = true)]
async fn a_server_stops_although_streams_are_endless() {
    let service = TestService::default();
    let mut server = start(&service).await;
    let mut client = server.client().await;
    let events = client.watch_task(WatchTaskRequest::default()).await;
    let mut events = events
        .expect("WatchTask should return the handler's stream (1.8)")
        .into_inner();
    let _ = events.message().await;

    // A second stream is never read, and a third stays busy.
    let mut lazy = server.client().await;
    let tasks = lazy.list_tasks(ListTasksRequest {}).await;
    check_eq(
        "ListTasks before the shutdown",
        code(&tasks),
        Code::Ok,
        "A server must accept calls until it is told to stop. (1.8)",
    );
    tokio::spawn(update_each_second(client.clone(), 60, Some(100_000)));

    // Three connections never send a byte, and the last of them is over the limit.
    let mut silent = Vec::new();
    for _ in 0..3 {
        let (ours, theirs) = duplex(1_024);
        let _ = server.connections.send(Ok(theirs));
        silent.push(ours);
    }

    // New calls keep arriving during the shutdown.
    tokio::spawn(async move {
        for _ in 0..60 {
            let _ = client.get_task(get_request("1")).await;
            sleep(ms(1_000)).await;
        }
    });
    sleep(ms(100)).await;

    server.stop();
    check_ok(
        "`serve_with_incoming` after a shutdown with endless streams, one of them unread, silent \
         connections, further calls, and `request_timeout_ms` 10,000",
        // A server that returns an error has stopped too.
        tokio::spawn(server.stopped),
        "A server that is told to stop must stop, even if a stream never ends or a client does not \
         read its stream. (1.8, essential)",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_stream_lives_on_for_the_time_of_a_call() {
    let service = TestService::default();
    let mut server = start(&service).await;
    let mut client = server.client().await;
    let mut request = tonic::Request::new(WatchTaskRequest::default());
    request.set_timeout(testbed::LONG);
    let events = client.watch_task(request).await;
    let mut events = events
        .expect("WatchTask should return the handler's stream (1.8)")
        .into_inner();
    let _ = events.message().await;
    let (mut lazy, relay) = relayed_client(&server).await;
    let _unread = lazy.list_tasks(ListTasksRequest {}).await;
    sleep(ms(60_000)).await;

    let started = Instant::now();
    server.stop();
    let end = timeout(Duration::from_secs(30), events.message()).await;
    check(
        end.as_ref().is_ok_and(|end| code(end) == Code::Unavailable),
        "an endless stream after the shutdown began",
        &outcome(&end),
        "Unavailable, so that the client goes elsewhere (1.8)",
    );
    let lived = started.elapsed();
    check(
        lived >= Duration::from_secs(9) && lived < Duration::from_secs(12),
        "how long an endless stream went on after the shutdown began, with `request_timeout_ms` \
         10,000",
        &lived,
        "10 s. During a shutdown, calls in flight may continue for up to \
         `request_timeout_ms`. (1.8)",
    );

    let rule = "A server returns `Ok` even if it has had to end calls. (1.8)";
    check_ok("`serve_with_incoming`", server.stopped, rule).await;
    let took = started.elapsed();
    let running = service.running();
    check(
        took < ms(12_500) && running == 0,
        "the duration of a shutdown with an unread stream, and the number of handlers left running",
        &(took, running),
        "at most 11 s and no handlers. A shutdown waits up to `request_timeout_ms` for running \
         calls, and must then end them within one second. (1.8)",
    );
    check_closing_time(took - lived, relay).await;
}

/// Creates a client whose bytes pass through a task, which ends when the connection closes.
async fn relayed_client(server: &TestServer) -> (TaskClient, JoinHandle<()>) {
    let (ours, client_side) = duplex(64 * 1024);
    let (server_side, theirs) = duplex(64 * 1024);
    let _ = server.connections.send(Ok(theirs));
    let relay = tokio::spawn(async move {
        let (mut from_client, mut to_client) = split(client_side);
        let (mut from_server, mut to_server) = split(server_side);
        tokio::select! {
            _ = copy(&mut from_client, &mut to_server) => {}
            _ = copy(&mut from_server, &mut to_client) => {}
        }
    });
    (super::client(TestServer::handshake(ours).await), relay)
}

/// Checks that a server which has just returned either closed the connection of `relay`, or waited
/// a second for it. The process may exit now, and lose whatever it has not sent yet.
async fn check_closing_time(waited: Duration, relay: JoinHandle<()>) {
    let is_closed = timeout(ms(100), relay).await.is_ok();
    check(
        is_closed || waited >= ms(900),
        "how long after ending its last call the server returned, with a connection still open",
        &waited,
        "1 s. The server must close its connections, and may give up on one only if it is still \
         open a second later. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn health_turns_first_and_new_calls_are_unavailable() {
    let service = TestService::default();
    let mut server = start(&service).await;
    let mut client = server.client().await;
    let mut health = health_client(&server).await;
    server.health.set_status("own", HealthStatus::Serving).await;
    let mut other = client.clone();
    let call = tokio::spawn(async move { other.get_task(get_request("4000")).await });
    await_handler(&service).await;

    server.stop();
    tokio::time::sleep(Duration::from_millis(100)).await;
    for name in ["taskservice.TaskService", "own"] {
        check_eq(
            &format!("the status of {name:?} during a shutdown"),
            server.health.get_status(name).await,
            HealthStatus::NotServing,
            "When a shutdown begins, every service must become `NotServing`. (1.8)",
        );
    }

    let mut new = health_client(&server).await;
    for (connection, client) in [("an old", &mut health), ("a new", &mut new)] {
        let status = client.check(HealthCheckRequest::default()).await;
        check_eq(
            &format!(
                "Check on {connection} connection during a shutdown, while a call is in flight"
            ),
            status.ok().map(|response| response.into_inner().status()),
            Some(ServingStatus::NotServing),
            "During a shutdown, the server must still answer health checks, with `NOT_SERVING`, \
             even on new connections. (1.8)",
        );
    }

    check_eq(
        "the code of a new call on an old connection during a shutdown, and the total number of \
         handler calls",
        (
            code(&client.get_task(get_request("1")).await),
            service.called(),
        ),
        (Code::Unavailable, 1),
        "During a shutdown, the server must refuse new calls with `Unavailable` without running \
         their handlers, so that clients can retry elsewhere. (1.8)",
    );

    let action = "a call of 4 s that was in flight when the shutdown began";
    let rule =
        "During a shutdown, calls in flight may continue for up to `request_timeout_ms`. (1.8)";
    check_ok(action, call, rule).await;
    let expected = "that the server stops after its last call (1.8)";
    let _ = testbed::within!(ms(3_000), expected, server.stopped);
}

#[tokio::test(start_paused = true)]
async fn a_server_without_calls_stops_at_once() {
    let mut server = start(&TestService::default()).await;

    // No call may still count as in flight, whether it succeeded, failed, was cancelled or expired.
    let mut client = server.client().await;
    for (id, cancel_after_ms) in [
        ("1", 100),
        ("missing", 100),
        ("hang", 100),
        ("hang", 20_000),
    ] {
        let _ = timeout(ms(cancel_after_ms), client.get_task(get_request(id))).await;
    }
    drop(client.watch_task(WatchTaskRequest::default()).await);
    update_each_second(client, 3, Some(1_500)).await;

    let mut health = health_client(&server).await;
    let statuses = health.watch(HealthCheckRequest::default()).await;
    let mut statuses = statuses
        .expect("Watch of the whole server should return a stream (1.7)")
        .into_inner();
    let first = next_change(&mut statuses, None).await;

    let started = Instant::now();
    server.stop();
    let action = "the shutdown of a server without calls, whose health a load balancer watches";
    let rule =
        "A server without calls must stop at once, even if clients are watching its health. (1.8)";
    check_ok(action, server.stopped, rule).await;
    let took = started.elapsed();

    check_eq(
        "the status that a health watcher gets after the shutdown began",
        next_change(&mut statuses, first).await,
        Some(ServingStatus::NotServing),
        "During a shutdown, a health watcher must receive `NOT_SERVING` before its stream \
         ends. (1.8)",
    );
    check(
        took < Duration::from_secs(3),
        &format!("the duration of {action}"),
        &took,
        &format!("less than 3 s. {rule}"),
    );
}

#[tokio::test]
async fn a_server_on_its_port_finishes_its_call_and_stops() {
    let service = TestService::default();
    let settings = GrpcServerConfig {
        request_timeout_ms: 10_000,
        ..config()
    };
    let server = GrpcServerBuilder::new(settings)
        .add_service(service.clone())
        .build()
        .await
        .expect("the settings are valid");
    let stream = tokio::net::TcpStream::connect(server.local_addr());
    // The shutdown begins as soon as the call has reached its handler.
    let watched = service.clone();
    let stopped = tokio::spawn(server.serve_with_shutdown(async move {
        while watched.called() == 0 {
            sleep(ms(1)).await;
        }
    }));

    sleep(ms(10)).await;
    let mut stream = stream
        .await
        .expect("the server listens on `local_addr` (1.6)");
    let (ours, mut theirs) = duplex(1_024);
    tokio::spawn(async move { tokio::io::copy_bidirectional(&mut theirs, &mut stream).await });
    let mut client = super::client(TestServer::handshake(ours).await);
    let call = tokio::spawn(async move {
        let answer = client.get_task(get_request("200")).await;
        // Skip ahead, in case the server waits for the whole of `request_timeout_ms`.
        tokio::time::pause();
        answer
    });

    check_ok("`serve_with_shutdown`", stopped, DRAINS).await;
    check_eq(
        "the number of running handlers when `serve_with_shutdown` returns",
        service.running(),
        0,
        DRAINS,
    );
    let action = "a call over TCP, during which the shutdown began";
    check_ok(action, call, DRAINS).await;
}
