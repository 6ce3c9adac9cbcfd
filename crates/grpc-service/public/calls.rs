//! A server on a free port of this machine, and calls to it.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use tokio::sync::oneshot;
use tokio_stream::StreamExt;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request};

use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::proto::taskservice::task_service_server::TaskService;
use crate::proto::taskservice::{
    CreateTaskRequest, GetTaskRequest, ListTasksRequest, WatchTaskRequest,
};
use crate::{
    AuthError, AuthInterceptor, Claims, GrpcServerBuilder, GrpcServerConfig, MetricsCollector,
    MetricsInterceptor, TaskStore, TokenValidator,
};

/// Returns the settings for a server on any free port.
pub(super) fn local_config() -> GrpcServerConfig {
    GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_string(),
        request_timeout_ms: 2_000,
        ..GrpcServerConfig::default()
    }
}

/// Waits for something that should happen at once, and fails with `expected` if it does not.
pub(super) async fn soon<T>(expected: &str, future: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(Duration::from_secs(5), future).await;
    result.expect(expected)
}

/// Starts a server. It stops when the sender is used or dropped.
async fn start(builder: GrpcServerBuilder) -> (TaskServiceClient<Channel>, oneshot::Sender<()>) {
    let server = builder
        .build()
        .await
        .expect("`build` should take a free port");
    let address = format!("http://{}", server.local_addr());
    let (stop, stopping) = oneshot::channel();
    tokio::spawn(server.serve_with_shutdown(async {
        let _ = stopping.await;
    }));
    let channel = Endpoint::from_shared(address).unwrap().connect_lazy();
    (TaskServiceClient::new(channel), stop)
}

fn sweep() -> CreateTaskRequest {
    CreateTaskRequest {
        title: "sweep".to_string(),
        ..CreateTaskRequest::default()
    }
}

/// Section 1.3, no hint.
#[test_kit::test]
async fn calls_reach_the_service() {
    let builder = GrpcServerBuilder::new(local_config()).add_service(TaskStore::new());
    let (mut client, _stop) = start(builder).await;
    let task = client
        .create_task(sweep())
        .await
        .expect("`CreateTask` should succeed for a task with a title")
        .into_inner();

    let request = WatchTaskRequest {
        id: task.id.clone(),
    };
    let mut events = client
        .watch_task(request)
        .await
        .expect("`WatchTask` should succeed for a task that exists")
        .into_inner();
    let event = events
        .message()
        .await
        .expect("the first message of the watch should not be an error")
        .expect("the watch should begin with the task as it is now");
    assert_eq!(
        event.task,
        Some(task),
        "the first event of a watch should be the task as it was created"
    );
}

/// Accepts the token "secret", and also "old", whose claims have expired.
struct KnownTokens;

impl TokenValidator for KnownTokens {
    fn validate(&self, token: &str) -> Result<Claims, AuthError> {
        match token {
            "secret" | "old" => Ok(Claims {
                subject: "alice".to_string(),
                roles: Vec::new(),
                expires_at: if token == "old" { 1 } else { i64::MAX },
            }),
            _ => Err(AuthError::InvalidToken(token.to_string())),
        }
    }
}

/// Section 1.4.
#[test_kit::test]
async fn only_a_valid_token_opens_the_door() {
    let builder = GrpcServerBuilder::new(local_config())
        .with_interceptor(AuthInterceptor::new(Arc::new(KnownTokens)))
        .add_service(TaskStore::new());
    let (mut client, _stop) = start(builder).await;
    let refused = client
        .create_task(sweep())
        .await
        .expect_err("a call without a token should be refused");
    assert_eq!(
        refused.code(),
        Code::Unauthenticated,
        "a call without a token should be refused as `Unauthenticated`"
    );

    let mut request = Request::new(sweep());
    let token = "Bearer secret".parse().unwrap();
    request.metadata_mut().insert("authorization", token);
    let accepted = client.create_task(request).await;
    assert!(
        accepted.is_ok(),
        "a call with a valid bearer token should reach the service; got {accepted:?}"
    );
}

/// Section 1.4. The validator accepts this token, but its claims expired in 1970.
#[test_kit::test]
async fn an_expired_token_creates_no_task() {
    let store = TaskStore::new();
    let builder = GrpcServerBuilder::new(local_config())
        .with_interceptor(AuthInterceptor::new(Arc::new(KnownTokens)))
        .add_service(store.clone());
    let (mut client, _stop) = start(builder).await;

    let mut request = Request::new(sweep());
    let token = "Bearer old".parse().unwrap();
    request.metadata_mut().insert("authorization", token);
    let answer = soon("the call should return", client.create_task(request)).await;
    assert_eq!(
        answer.err().map(|status| status.code()),
        Some(Code::Unauthenticated),
        "claims that have expired should be refused"
    );

    let tasks = store.list_tasks(Request::new(ListTasksRequest {})).await;
    let mut tasks = tasks.expect("`ListTasks` should succeed").into_inner();
    let first = soon("the list should end", tasks.next()).await;
    assert!(
        first.is_none(),
        "a refused call should not reach its handler, but the store has {first:?}"
    );
}

#[derive(Default)]
struct Count {
    active: AtomicI64,
    ended: AtomicI64,
}

impl MetricsCollector for Count {
    fn record_request(&self, method: &str, status: Code, _duration_ms: u64) {
        assert_eq!(
            method, "/taskservice.TaskService/GetTask",
            "the record should have the full path of the method that was called"
        );
        assert_eq!(
            status,
            Code::NotFound,
            "the record should have the final code of the call, which asked for an unknown id"
        );
        self.ended.fetch_add(1, Ordering::SeqCst);
    }

    fn increment_active_requests(&self) {
        self.active.fetch_add(1, Ordering::SeqCst);
    }

    fn decrement_active_requests(&self) {
        self.active.fetch_sub(1, Ordering::SeqCst);
    }
}

/// Section 1.5.
#[test_kit::test]
async fn a_call_is_counted() {
    let count = Arc::new(Count::default());
    let collector: Arc<dyn MetricsCollector> = count.clone();
    let builder = GrpcServerBuilder::new(local_config())
        .with_interceptor(MetricsInterceptor::new(collector))
        .add_service(TaskStore::new());
    let (mut client, _stop) = start(builder).await;

    let answer = client.get_task(GetTaskRequest::default()).await;
    assert!(
        answer.is_err(),
        "`GetTask` should fail for an unknown id; got {answer:?}"
    );
    // The server may drop the call a moment after the client has its answer.
    soon("the call should be recorded when it ends", async {
        while count.ended.load(Ordering::SeqCst) == 0 {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    })
    .await;
    assert_eq!(
        count.active.load(Ordering::SeqCst),
        0,
        "a call that has ended should no longer count as active"
    );
}
