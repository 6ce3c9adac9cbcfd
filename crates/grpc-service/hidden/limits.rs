//! Criteria "limits" and "overload": deadlines, message sizes, connections and backpressure.

use std::time::Duration;

use testbed::{check, check_eq, ms};
use tokio::time::{Instant, timeout};
use tonic::{Code, Request};

use super::service::{MESSAGE_SIZE, TestService, get_request};
use super::{TestServer, check_soon, code, config, first_message, outcome, update_each_second};
use crate::proto::taskservice::{CreateTaskRequest, ListTasksRequest, WatchTaskRequest};
use crate::{GrpcServer, GrpcServerBuilder, GrpcServerConfig, ServerError};

const WHOLE_STREAM: &str = "The client's deadline is counted from the start of the call, and \
    applies to the whole stream. (1.6, essential)";

/// The two deadlines of a call.
#[derive(Clone, Copy)]
struct Deadlines {
    client_ms: Option<u64>,
    server_ms: u64,
}

const ALREADY_EXPIRED: Deadlines = Deadlines::server(30_000).with_client(0);

/// The long deadlines overflow 32 bits of microseconds or milliseconds.
const DEADLINES: [Deadlines; 5] = [
    Deadlines::server(4_300_000),
    Deadlines::server(1 << 32).with_client(4_300_000),
    Deadlines::server(300),
    Deadlines::server(30_000).with_client(200),
    Deadlines::server(400).with_client(60_000),
];

impl Deadlines {
    const fn server(server_ms: u64) -> Self {
        Self {
            client_ms: None,
            server_ms,
        }
    }

    const fn with_client(mut self, client_ms: u64) -> Self {
        self.client_ms = Some(client_ms);
        self
    }

    fn earlier(self) -> Duration {
        ms(self.client_ms.unwrap_or(u64::MAX).min(self.server_ms))
    }

    fn describe_call(self) -> String {
        let server = self.server_ms;
        let deadline = match self.client_ms {
            Some(client) => format!("a deadline of {client} ms"),
            None => "no deadline".to_string(),
        };
        format!(
            "a call with {deadline} to a handler that hangs, with `request_timeout_ms` {server}"
        )
    }
}

/// Returns the code of the call, or `None` if it never ends, and the time that it took.
async fn call_hanging_handler(
    service: &TestService,
    deadlines: Deadlines,
) -> (Option<Code>, Duration) {
    let settings = GrpcServerConfig {
        request_timeout_ms: deadlines.server_ms,
        ..config()
    };
    let server = TestServer::start(settings, service).await;
    let mut request = Request::new(get_request("hang"));
    if let Some(client_ms) = deadlines.client_ms {
        request.set_timeout(ms(client_ms));
    }

    let mut client = server.client().await;
    let started = Instant::now();
    let answer = timeout(Duration::from_secs(9_000), client.get_task(request)).await;
    (answer.as_ref().ok().map(code), started.elapsed())
}

/// Asks `TestService` for a stream whose response begins after `delay_ms`.
fn delayed_watch(delay_ms: u64) -> WatchTaskRequest {
    WatchTaskRequest {
        id: delay_ms.to_string(),
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_ends_at_its_deadline_and_its_handler_with_it() {
    a_unary_call_ends_in_time(ALREADY_EXPIRED).await;
    for deadlines in DEADLINES {
        a_unary_call_ends_in_time(deadlines).await;
    }
    streaming_calls_without_a_response_end_in_time().await;
}

async fn a_unary_call_ends_in_time(deadlines: Deadlines) {
    let service = TestService::default();
    let (answer, took) = call_hanging_handler(&service, deadlines).await;

    let expected = deadlines.earlier();
    let action = deadlines.describe_call();
    // A server that is somewhat early or late breaks no essential rule.
    let in_time = (expected / 2..expected * 3 / 2 + ms(10)).contains(&took);
    let shown = match &answer {
        Some(code) => format!("{code:?} after {took:?}"),
        None => format!("no answer within {took:?}"),
    };
    check(
        answer.is_some_and(|code| code != Code::Ok) && in_time,
        &action,
        &format_args!("{shown}"),
        &format!(
            "an error after {expected:?}. A call must end at the client's deadline or the \
             server's, whichever is earlier. (1.6, essential)"
        ),
    );
    check_soon(
        &format!("the number of running handlers after the end of {action}"),
        || service.running(),
        0,
        "When a call reaches its deadline, the server must end the call and drop its \
         handler. (1.6, essential)",
    )
    .await;
}

async fn streaming_calls_without_a_response_end_in_time() {
    let server = TestServer::start(config(), &TestService::default()).await;
    let mut client = server.client().await;
    let limit = ms(config().request_timeout_ms) * 3 / 2;
    let import = timeout(limit, client.import_tasks(tokio_stream::pending())).await;
    let watch = async { first_message(client.watch_task(delayed_watch(99_000)).await).await };
    let watch = timeout(limit, watch).await;
    check_eq(
        "whether ImportTasks and WatchTask end if no response begins within `request_timeout_ms`",
        [import.is_ok(), watch.is_ok()],
        [true; 2],
        "`request_timeout_ms` limits the time until the response begins for every kind of call, \
         including streaming calls. (1.6, essential)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_stream_ends_at_its_deadline_although_its_client_does_not_read() {
    let service = TestService::default();
    let server = TestServer::start(config(), &service).await;
    let mut request = Request::new(ListTasksRequest {});
    request.set_timeout(Duration::from_secs(2));
    let unread = server.client().await.list_tasks(request).await;
    check_eq(
        "a stream with a deadline",
        code(&unread),
        Code::Ok,
        "A stream whose response begins before the deadline must reach the client. (1.6)",
    );

    tokio::time::sleep(Duration::from_secs(1)).await;
    let before = service.running();
    tokio::time::sleep(Duration::from_secs(2)).await;
    check_eq(
        "the number of streams on the server 1 s and 3 s after the call, with a deadline of 2 s \
         and a client that reads nothing",
        (before, service.running()),
        (1, 0),
        "At the client's deadline, the server must end the call and drop its stream, even if the \
         client is not reading. (1.6, essential)",
    );

    messages_do_not_extend_the_deadline(&server).await;
    a_late_response_does_not_extend_the_deadline(&server, &service).await;
}

async fn messages_do_not_extend_the_deadline(server: &TestServer) {
    let (events, _) = update_each_second(server.client().await, 60, Some(40_500)).await;
    // One more event is tolerated, in case the server's timer is a little late.
    check(
        events <= 42,
        "the number of events in a stream with one event each second and a deadline of 40.5 s",
        &events,
        &format!("41. {WHOLE_STREAM}"),
    );
}

async fn a_late_response_does_not_extend_the_deadline(server: &TestServer, service: &TestService) {
    let mut request = Request::new(delayed_watch(1_500));
    request.set_timeout(ms(2_000));
    let _late = server.client().await.watch_task(request).await;
    tokio::time::sleep(ms(1_000)).await;
    check_eq(
        "the number of running streams 2.5 s after a call with a deadline of 2 s, whose response \
         began after 1.5 s",
        service.running(),
        0,
        WHOLE_STREAM,
    );
}

#[tokio::test(start_paused = true)]
async fn a_caller_learns_that_the_deadline_has_passed() {
    // `ALREADY_EXPIRED` is left out, because tonic may then answer before the submission can.
    for deadlines in DEADLINES {
        let (answer, took) = call_hanging_handler(&TestService::default(), deadlines).await;
        check_eq(
            &deadlines.describe_call(),
            answer,
            Some(Code::DeadlineExceeded),
            "A call that reaches its deadline must end with `DeadlineExceeded`, and not with the \
             `Cancelled` that tonic's own timer sends. (1.6)",
        );
        // A server may be a moment early, to come before tonic's own timer.
        check(
            took + ms(10) >= deadlines.earlier(),
            &format!("the duration of {}", deadlines.describe_call()),
            &took,
            "the time until the earlier deadline (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_client_limits_how_long_a_stream_lives() {
    let service = TestService::default();
    let settings = GrpcServerConfig {
        request_timeout_ms: 1_000,
        ..config()
    };
    let server = TestServer::start(settings, &service).await;
    let mut client = server.client().await;

    let events = client.watch_task(WatchTaskRequest::default()).await;
    let mut endless = events
        .expect("WatchTask should return the handler's stream (1.6)")
        .into_inner();
    let mut request = Request::new(WatchTaskRequest::default());
    request.set_timeout(Duration::from_secs(20));
    let events = client.watch_task(request).await;
    let mut limited = events
        .expect("WatchTask should return the handler's stream (1.6)")
        .into_inner();
    let first = (
        endless.message().await.is_ok(),
        limited.message().await.is_ok(),
    );
    check_eq(
        "whether the first event arrives, in a stream without a deadline and in one with 20 s",
        first,
        (true, true),
        "A stream must deliver its messages as long as no deadline has passed. (1.6)",
    );

    let started = Instant::now();
    let end = timeout(Duration::from_secs(60), limited.message()).await;
    check(
        end.as_ref()
            .is_ok_and(|end| code(end) == Code::DeadlineExceeded),
        "the end of a stream with a deadline of 20 s",
        &outcome(&end),
        "DeadlineExceeded. The client's deadline applies to the whole stream. (1.6)",
    );
    let took = started.elapsed();
    check(
        took > Duration::from_secs(19) && took < Duration::from_secs(21),
        "how long a stream with a deadline of 20 s lived",
        &took,
        "20 s. `request_timeout_ms` must not end a stream whose response has begun. (1.6)",
    );
    check_soon(
        "the number of streams on the server, when one of two has reached its deadline",
        || service.running(),
        1,
        "The server must drop a stream at the client's deadline. `request_timeout_ms` must not end \
         a stream whose response has begun. (1.6)",
    )
    .await;

    let open = timeout(testbed::LONG, endless.message()).await;
    check(
        open.is_err(),
        "a stream without a deadline, after an hour",
        &outcome(&open),
        "no result. `request_timeout_ms` must not end a stream whose response has begun. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_message_over_the_limit_is_refused_and_the_connection_lives() {
    let service = TestService::default();
    let settings = GrpcServerConfig {
        max_message_size: 10_000,
        ..config()
    };
    let server = TestServer::start(settings, &service).await;
    let mut client = server.client().await;
    for (size, expected) in [
        (9_000, Code::Ok),
        (10_001, Code::OutOfRange),
        (9_000, Code::Ok),
    ] {
        let request = CreateTaskRequest {
            title: "x".repeat(size),
            ..CreateTaskRequest::default()
        };
        check_eq(
            &format!("a message of {size} bytes, limit 10,000, on one connection"),
            code(&client.create_task(request).await),
            expected,
            "The server must refuse a message larger than `max_message_size` with `OutOfRange`, \
             and keep serving the connection. (1.6)",
        );
    }

    let sent = first_message(client.list_tasks(ListTasksRequest {}).await).await;
    check_eq(
        "a response of 16 KiB, limit 10,000",
        code(&sent),
        Code::Ok,
        "`max_message_size` limits only the messages that the server receives, not those that it \
         sends. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_larger_limit_holds_too() {
    let settings = GrpcServerConfig {
        max_message_size: 6_000_000,
        request_timeout_ms: u64::MAX,
        max_concurrent_connections: usize::MAX,
        ..config()
    };
    let server = TestServer::start(settings, &TestService::default()).await;
    let request = CreateTaskRequest {
        title: "x".repeat(5_000_000),
        ..CreateTaskRequest::default()
    };
    let client = server.client().await;
    let mut client = client.max_decoding_message_size(6_000_000);
    check_eq(
        "a message of 5,000,000 bytes, limit 6,000,000, where the other limits are as large as \
         possible",
        code(&client.create_task(request).await),
        Code::Ok,
        "The server must accept messages up to `max_message_size`, even above tonic's default \
         limit of 4 MiB, and even if the other limits have their largest values. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_connection_too_many_waits_until_another_closes() {
    let service = TestService::default();
    let settings = GrpcServerConfig {
        max_concurrent_connections: 2,
        ..config()
    };
    let server = TestServer::start(settings, &service).await;
    let request = || get_request("1");

    // Connections that fail, or close without a call, must not count towards the limit.
    for _ in 0..3 {
        let _ = server
            .connections
            .send(Err(std::io::ErrorKind::ConnectionAborted.into()));
        let _ = server.connections.send(Ok(tokio::io::duplex(64).0));
    }

    let mut first = server.client().await;
    let mut second = server.client().await;
    let expected = "an answer after six connections have failed, limit 2 (1.6)";
    let served = [
        testbed::within!(ms(60_000), expected, first.get_task(request())),
        testbed::within!(ms(60_000), expected, second.get_task(request())),
    ];
    check_eq(
        "calls on two connections, limit 2",
        served.each_ref().map(code),
        [Code::Ok; 2],
        "The server must serve up to `max_concurrent_connections` connections at once. Failed or \
         closed connections do not count. (1.6)",
    );

    let mut third = server.client().await;
    let mut waiting = Box::pin(third.get_task(request()));
    let early = timeout(Duration::from_secs(100), &mut waiting).await;
    check(
        early.is_err(),
        "a call on a third connection, limit 2",
        &outcome(&early),
        "no result. A connection over the limit must wait until another one closes. (1.6)",
    );

    drop(first);
    let late = timeout(Duration::from_secs(5), waiting).await;
    check(
        matches!(late, Ok(Ok(_))),
        "the call on the third connection after the first has closed",
        &outcome(&late),
        "an answer, because the server now has room for this connection (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_reader_that_stops_stops_the_producer() {
    let service = TestService::default();
    let server = TestServer::start(config(), &service).await;
    let mut client = server.client().await;
    let tasks = client.list_tasks(ListTasksRequest {}).await;
    let mut tasks = tasks
        .expect("ListTasks should return the handler's stream (1.6)")
        .into_inner();
    check_eq(
        "the first message of ListTasks",
        code(&tasks.message().await),
        Code::Ok,
        "The messages of the handler's stream must reach the client. (1.6)",
    );

    tokio::time::sleep(Duration::from_secs(5)).await;
    let produced = service.produced();
    // The windows and buffers of HTTP/2 hold about half a megabyte.
    let bound = 2_000_000 / MESSAGE_SIZE;
    check(
        produced < bound,
        &format!(
            "the number of {MESSAGE_SIZE}-byte messages produced for a client that has read only \
             one"
        ),
        &produced,
        &format!(
            "fewer than {bound}. The server must produce a stream only as fast as it is read, \
             staying a few messages ahead. (1.6)"
        ),
    );

    tokio::time::sleep(Duration::from_secs(5)).await;
    check_eq(
        "the number of messages produced five seconds later",
        service.produced(),
        produced,
        "While the client does not read, the server must not produce any more messages. (1.6)",
    );

    drop(tasks);
    check_soon(
        "the number of streams on the server after their reader has left",
        || service.running(),
        0,
        "The server must drop a stream when its reader leaves. (1.6)",
    )
    .await;
}

#[tokio::test]
async fn a_server_that_cannot_start_says_why() {
    a_taken_port_is_a_bind_error().await;
    invalid_settings_are_a_config_error().await;
}

async fn build(settings: GrpcServerConfig) -> Result<GrpcServer, ServerError> {
    GrpcServerBuilder::new(settings).build().await
}

async fn a_taken_port_is_a_bind_error() {
    let first = build(config())
        .await
        .expect("`build` should succeed for port 0 (1.6)");
    let address = first.local_addr();
    check(
        address.port() != 0,
        "`local_addr` with port 0",
        &address,
        "the port that the system chose (1.6)",
    );

    let taken = GrpcServerConfig {
        listen_addr: address.to_string(),
        ..config()
    };
    let refused = build(taken).await.err();
    check(
        matches!(refused, Some(ServerError::BindError(_))),
        "`build` with a port that is taken",
        &refused,
        "BindError (1.6)",
    );
}

async fn invalid_settings_are_a_config_error() {
    let wrong = [
        GrpcServerConfig {
            listen_addr: "localhost:0".to_string(),
            ..config()
        },
        GrpcServerConfig {
            listen_addr: "nowhere".to_string(),
            ..config()
        },
        GrpcServerConfig {
            request_timeout_ms: 0,
            ..config()
        },
        GrpcServerConfig {
            max_concurrent_connections: 0,
            ..config()
        },
    ];
    for settings in wrong {
        let shown = format!("`build` with {settings:?}");
        let rule = match settings.listen_addr.parse::<std::net::SocketAddr>() {
            Ok(_) => "Neither `request_timeout_ms` nor `max_concurrent_connections` may be 0.",
            Err(_) => "`listen_addr` must have the form `IP:port`.",
        };
        let refused = build(settings).await.err();
        check(
            matches!(refused, Some(ServerError::ConfigError(_))),
            &shown,
            &refused,
            &format!("ConfigError. {rule} (1.6)"),
        );
    }
}
