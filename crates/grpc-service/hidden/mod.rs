//! The hidden tests try the submission's server, client and store separately, so that a bug in one
//! costs no points for the others. Most use in-memory connections and a paused clock.
//!
//! This file runs the submission's server, `fleet` runs plain tonic servers for its client, and
//! `service` has the handlers behind both. The other modules test the criteria of the same names,
//! except that `tokens` belongs to "interceptors", and `limits` also covers "overload".

// generated: modules
mod balancing;
mod fleet;
mod health;
mod interceptors;
mod limits;
mod metrics;
mod retries;
mod service;
mod shutdown;
mod tasks;
mod tokens;
// end generated

use std::fmt::{self, Debug};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};

use hyper_util::rt::{TokioExecutor, TokioIo};
use testbed::{check_eq, ms};
use tokio::io::DuplexStream;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio::time::error::Elapsed;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::body::Body;
use tonic::{Code, Response, Status, Streaming};
use tower::ServiceExt;
use tower::util::BoxCloneService;

use crate::proto::taskservice::TaskUpdate;
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::{GrpcServerBuilder, GrpcServerConfig, HealthCheckService, ServerError};
use service::TestService;

/// A bare HTTP/2 connection: unlike a tonic channel it has no deadlines of its own and never
/// reconnects, so that a test sees what the server does.
type Connection = BoxCloneService<http::Request<Body>, http::Response<Body>, hyper::Error>;

type TaskClient = TaskServiceClient<Connection>;

/// A server of the submission that gets its connections from the test.
struct TestServer {
    connections: mpsc::UnboundedSender<io::Result<DuplexStream>>,
    health: HealthCheckService,
    stop: Option<oneshot::Sender<()>>,
    stopped: JoinHandle<Result<(), ServerError>>,
}

impl TestServer {
    /// Starts a server with the test's own service.
    async fn start(config: GrpcServerConfig, service: &TestService) -> Self {
        let builder = GrpcServerBuilder::new(config).add_service(service.clone());
        Self::run(builder).await
    }

    async fn run(builder: GrpcServerBuilder) -> Self {
        let server = builder.build().await.expect("the settings are valid");
        // Most tests do not need `health`, so it may still be `todo!()`.
        let health = catch_unwind(AssertUnwindSafe(|| server.health())).unwrap_or_default();
        let (connections, incoming) = mpsc::unbounded_channel();
        let (stop, stopping) = oneshot::channel::<()>();
        let shutdown = async {
            // A test that drops the sender does not mean to stop the server.
            if stopping.await.is_err() {
                std::future::pending::<()>().await;
            }
        };
        let incoming = UnboundedReceiverStream::new(incoming);
        let serving = server.serve_with_incoming(incoming, shutdown);
        Self {
            connections,
            health,
            stop: Some(stop),
            stopped: tokio::spawn(serving),
        }
    }

    /// Opens a connection. It is used only once the server accepts it.
    async fn connect(&self) -> Connection {
        let (ours, theirs) = tokio::io::duplex(64 * 1024);
        let _ = self.connections.send(Ok(theirs));
        Self::handshake(ours).await
    }

    /// Starts HTTP/2 on the client's end of a connection.
    async fn handshake(ours: DuplexStream) -> Connection {
        let mut builder = hyper::client::conn::http2::Builder::new(TokioExecutor::new());
        // The protocol's default window fills much sooner than hyper's if a stream is not read.
        builder.initial_stream_window_size(65_535);
        let (sender, connection) = builder
            .handshake::<_, Body>(TokioIo::new(ours))
            .await
            .unwrap_or_else(|error| {
                panic!(
                    "a new connection: got \"{error}\", expected the server to take connections \
                     until its last call has ended (1.8)"
                )
            });
        tokio::spawn(connection);

        let calls = tower::service_fn(move |request| {
            let mut sender = sender.clone();
            async move {
                sender.ready().await?;
                let response = sender.send_request(request).await?;
                Ok(response.map(Body::new))
            }
        });
        calls.boxed_clone()
    }

    /// Creates a client with a connection of its own.
    async fn client(&self) -> TaskClient {
        client(self.connect().await)
    }

    /// Begins the shutdown. Await `stopped` for its end.
    fn stop(&mut self) {
        let _ = self.stop.take().expect("stopped once").send(());
    }
}

fn client(connection: Connection) -> TaskClient {
    TaskServiceClient::with_origin(connection, http::Uri::from_static("http://server"))
}

/// Returns a server's settings for any free port, without relying on the submission's defaults.
fn config() -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_string(),
        enable_reflection: true,
        enable_health_check: true,
        max_message_size: 4 * 1024 * 1024,
        request_timeout_ms: 30_000,
        max_concurrent_connections: 1_000,
    }
}

fn code<T>(result: &Result<T, Status>) -> Code {
    result.as_ref().err().map_or(Code::Ok, Status::code)
}

/// Describes the result of a call under `timeout`, for a failure message.
fn outcome<T>(result: &Result<Result<T, Status>, Elapsed>) -> impl Debug + use<T> {
    Text(match result {
        Ok(Ok(_)) => "Ok".to_string(),
        Ok(Err(status)) => format!("{:?} with {:?}", status.code(), status.message()),
        Err(_) => "no result".to_string(),
    })
}

/// A string that `Debug` prints without quotation marks.
struct Text(String);

impl Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Reads the first message of a stream. A server may send an error in place of either the response
/// or this message.
async fn first_message<T>(
    response: Result<Response<Streaming<T>>, Status>,
) -> Result<Option<T>, Status> {
    response?.into_inner().message().await
}

/// As `check_eq`, for a value that may take up to ten seconds of the test's clock to become the
/// expected one.
async fn check_soon<T: Debug + PartialEq>(
    action: &str,
    actual: impl Fn() -> T,
    expected: T,
    rule: &str,
) {
    for _ in 0..1_000 {
        if actual() == expected {
            break;
        }
        tokio::time::sleep(ms(10)).await;
    }
    check_eq(action, actual(), expected, rule);
}

/// Calls `StreamUpdates`, and sends `count` updates, one each second. Returns the number of events
/// received and the final code.
async fn update_each_second(
    mut client: TaskClient,
    count: usize,
    deadline_ms: Option<u64>,
) -> (usize, Code) {
    let (updates, requests) = mpsc::unbounded_channel();
    tokio::spawn(async move {
        for _ in 0..count {
            let _ = updates.send(TaskUpdate::default());
            tokio::time::sleep(ms(1_000)).await;
        }
    });
    let mut request = tonic::Request::new(UnboundedReceiverStream::new(requests));
    if let Some(deadline_ms) = deadline_ms {
        request.set_timeout(ms(deadline_ms));
    }

    let mut received = 0;
    let result = async {
        let mut events = client.stream_updates(request).await?.into_inner();
        while events.message().await?.is_some() {
            received += 1;
        }
        Ok(())
    }
    .await;
    (received, code(&result))
}

/// Waits until the call that the test has begun is at its handler.
async fn await_handler(service: &TestService) {
    let action = "the number of running handlers after one call of GetTask";
    let rule = "A call that no interceptor refuses must reach its handler. (1.4)";
    check_soon(action, || service.running(), 1, rule).await;
}
