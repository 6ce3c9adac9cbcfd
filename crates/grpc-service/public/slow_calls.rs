//! Calls that are still running when their deadline passes, or when their server is told to stop.

use std::time::Duration;

use futures_util::{StreamExt, stream};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status, Streaming};

use super::calls::{local_config, soon};
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::proto::taskservice::task_service_server::TaskService;
use crate::proto::taskservice::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent,
    TaskUpdate, WatchTaskRequest,
};
use crate::{GrpcServerBuilder, GrpcServerConfig, ResponseStream, ServerError};

type Answer<T> = Result<Response<T>, Status>;

/// A running handler. It finishes when the test drops this sender, which is closed if the server
/// drops the handler first.
type Handler = oneshot::Sender<()>;

/// Section 1.6, hint 1. The client would wait for an hour, but the server allows 10 s.
#[test_kit::test]
async fn a_handler_is_dropped_at_the_shorter_deadline() {
    let mut server = Running::start().await;
    let call = server.get_task();
    let mut handler = server.handler().await;
    skip_seconds(11).await;
    let code = soon("the call should end after 10 s", call).await.unwrap();
    assert_eq!(
        code,
        Code::DeadlineExceeded,
        "a call that runs out of time should end with `DeadlineExceeded`"
    );
    soon("the handler should end with its call", handler.closed()).await;
}

/// Section 1.6, hints 1 and 3.
#[test_kit::test]
async fn an_unread_stream_lives_until_the_clients_deadline() {
    let mut server = Running::start().await;
    let _unread = server.list_tasks(20).await;
    let mut handler = server.handler().await;
    skip_seconds(11).await;
    assert!(
        !handler.is_closed(),
        "the server's 10 s should only count until the response begins"
    );
    skip_seconds(10).await;
    soon(
        "the stream should be dropped after the client's 20 s, although it is not read",
        handler.closed(),
    )
    .await;
}

/// Section 1.8.
#[test_kit::test]
async fn a_draining_server_finishes_old_calls_and_refuses_new_ones() {
    let mut server = Running::start().await;
    let old = server.get_task();
    let handler = server.handler().await;

    server.stop();
    skip_seconds(2).await;
    assert!(
        !server.served.is_finished(),
        "the server should wait for the call in flight"
    );

    let new = soon("a new call should be refused", server.get_task()).await;
    assert_eq!(
        new.unwrap(),
        Code::Unavailable,
        "a server that is stopping should refuse new calls with `Unavailable`"
    );

    drop(handler);
    let old = soon("the call in flight should get its answer", old).await;
    assert_eq!(old.unwrap(), Code::Ok, "the call in flight should succeed");
    server.expect_stopped("after its last call").await;
}

/// Section 1.8.
#[test_kit::test]
async fn one_endless_stream_does_not_keep_a_server_alive() {
    let mut server = Running::start().await;
    let _unread = server.list_tasks(3_600).await;
    let _handler = server.handler().await;
    server.stop();
    skip_seconds(12).await;
    server
        .expect_stopped("within 11 s: 10 s of draining, and one more to close its connections")
        .await;
}

/// Moves tokio's clock ahead without waiting. Otherwise the clock has to run, because the sockets
/// are real.
async fn skip_seconds(seconds: u64) {
    tokio::time::pause();
    let end = tokio::time::Instant::now() + Duration::from_secs(seconds);
    // Small steps give the sockets their turns.
    while tokio::time::Instant::now() < end {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    tokio::time::resume();
}

/// A server for `Slow` with a `request_timeout_ms` of 10 s, and a client of it.
struct Running {
    client: TaskServiceClient<Channel>,
    handlers: mpsc::UnboundedReceiver<Handler>,
    stop: Option<oneshot::Sender<()>>,
    served: JoinHandle<Result<(), ServerError>>,
}

impl Running {
    async fn start() -> Self {
        let config = GrpcServerConfig {
            request_timeout_ms: 10_000,
            ..local_config()
        };
        let (started, handlers) = mpsc::unbounded_channel();
        let builder = GrpcServerBuilder::new(config).add_service(Slow(started));
        let server = builder.build().await.expect("`build` should take a port");
        let endpoint = Endpoint::from_shared(format!("http://{}", server.local_addr())).unwrap();
        // A small window is soon full if the client does not read.
        let endpoint = endpoint.initial_stream_window_size(1_000);
        let (stop, stopping) = oneshot::channel();
        Self {
            client: TaskServiceClient::new(endpoint.connect_lazy()),
            handlers,
            stop: Some(stop),
            served: tokio::spawn(server.serve_with_shutdown(async {
                let _ = stopping.await;
            })),
        }
    }

    /// Starts a call with a deadline of an hour.
    fn get_task(&self) -> JoinHandle<Code> {
        let mut client = self.client.clone();
        let mut request = Request::new(GetTaskRequest::default());
        request.set_timeout(Duration::from_secs(3_600));
        tokio::spawn(async move {
            let answer = client.get_task(request).await;
            answer.err().map_or(Code::Ok, |status| status.code())
        })
    }

    async fn list_tasks(&mut self, deadline_seconds: u64) -> Response<Streaming<Task>> {
        let mut request = Request::new(ListTasksRequest {});
        request.set_timeout(Duration::from_secs(deadline_seconds));
        let answer = soon("the stream should begin", self.client.list_tasks(request)).await;
        answer.expect("`ListTasks` should succeed")
    }

    async fn handler(&mut self) -> Handler {
        let handler = soon("the call should reach its handler", self.handlers.recv()).await;
        handler.expect("the server should keep the service that was added")
    }

    /// Begins the shutdown, by dropping the sender that the server waits for.
    fn stop(&mut self) {
        self.stop = None;
    }

    async fn expect_stopped(self, when: &str) {
        let result = soon(&format!("the server should stop {when}"), self.served).await;
        assert!(
            matches!(result, Ok(Ok(()))),
            "the server should stop with `Ok`; got {result:?}"
        );
    }
}

/// A service whose calls last for as long as the test wants.
struct Slow(mpsc::UnboundedSender<Handler>);

impl Slow {
    fn work(&self) -> impl Future<Output = Result<Task, Status>> + use<> {
        let (handler, finished) = oneshot::channel();
        let _ = self.0.send(handler);
        async {
            let _ = finished.await;
            Ok(Task::default())
        }
    }
}

#[tonic::async_trait]
impl TaskService for Slow {
    type ListTasksStream = ResponseStream<Task>;
    type StreamUpdatesStream = ResponseStream<TaskEvent>;
    type WatchTaskStream = ResponseStream<TaskEvent>;

    async fn get_task(&self, _: Request<GetTaskRequest>) -> Answer<Task> {
        self.work().await.map(Response::new)
    }

    async fn list_tasks(&self, _: Request<ListTasksRequest>) -> Answer<Self::ListTasksStream> {
        let large = Task {
            description: "x".repeat(100_000),
            ..Task::default()
        };
        let tasks = stream::repeat(Ok(large)).take(100);
        let last = stream::once(self.work());
        Ok(Response::new(Box::pin(tasks.chain(last))))
    }

    async fn create_task(&self, _: Request<CreateTaskRequest>) -> Answer<Task> {
        Err(Status::unimplemented("not part of these tests"))
    }

    async fn import_tasks(
        &self,
        _: Request<Streaming<CreateTaskRequest>>,
    ) -> Answer<ImportSummary> {
        Err(Status::unimplemented("not part of these tests"))
    }

    async fn stream_updates(
        &self,
        _: Request<Streaming<TaskUpdate>>,
    ) -> Answer<Self::StreamUpdatesStream> {
        Err(Status::unimplemented("not part of these tests"))
    }

    async fn watch_task(&self, _: Request<WatchTaskRequest>) -> Answer<Self::WatchTaskStream> {
        Err(Status::unimplemented("not part of these tests"))
    }
}
