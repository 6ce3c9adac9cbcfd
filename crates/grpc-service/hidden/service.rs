//! A service whose handlers the tests control and observe.

use std::collections::HashMap;
use std::future;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use tokio_stream::StreamExt;
use tonic::{Request, Response, Status, Streaming};

use crate::proto::taskservice::task_service_server::TaskService;
use crate::proto::taskservice::{
    CreateTaskRequest, GetTaskRequest, ImportSummary, ListTasksRequest, Task, TaskEvent,
    TaskUpdate, WatchTaskRequest,
};
use crate::{Claims, MethodPath, ResponseStream};

/// The size of each message of `ListTasks`.
pub(super) const MESSAGE_SIZE: usize = 16 * 1024;

/// Builds a `GetTask` request, whose `id` tells `TestService` how to answer:
///
/// - "hang" never answers;
/// - "missing", "busy", "relayed", "broken" and "unavailable" each fail with a different code;
/// - a number succeeds after that many milliseconds.
pub(super) fn get_request(id: &str) -> GetTaskRequest {
    GetTaskRequest { id: id.to_string() }
}

/// A `TaskService` that stores nothing, and counts what its handlers do. Clones share the counts.
#[derive(Clone, Default)]
pub(super) struct TestService(Arc<Counts>);

#[derive(Default)]
struct Counts {
    called: AtomicUsize,
    running: AtomicUsize,
    produced: AtomicUsize,
}

/// Counts a handler or its stream as running, until it is dropped.
struct Running {
    counts: Arc<Counts>,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.counts.running.fetch_sub(1, SeqCst);
    }
}

impl TestService {
    /// How many calls have reached a handler.
    pub(super) fn called(&self) -> usize {
        self.0.called.load(SeqCst)
    }

    /// How many handlers and streams exist now.
    pub(super) fn running(&self) -> usize {
        self.0.running.load(SeqCst)
    }

    /// How many messages `ListTasks` has produced.
    pub(super) fn produced(&self) -> usize {
        self.0.produced.load(SeqCst)
    }

    fn enter(&self) -> Running {
        self.0.called.fetch_add(1, SeqCst);
        self.0.running.fetch_add(1, SeqCst);
        Running {
            counts: Arc::clone(&self.0),
        }
    }
}

#[tonic::async_trait]
impl TaskService for TestService {
    /// Echoes the request's claims, path and test headers in the task's metadata.
    async fn create_task(
        &self,
        request: Request<CreateTaskRequest>,
    ) -> Result<Response<Task>, Status> {
        let _running = self.enter();
        let mut metadata = HashMap::new();
        if let Some(claims) = request.extensions().get::<Claims>() {
            let roles = claims.roles.join(",");
            metadata.insert("caller".to_string(), format!("{}: {roles}", claims.subject));
        }
        if let Some(MethodPath(path)) = request.extensions().get() {
            metadata.insert("path".to_string(), path.clone());
        }
        for value in ["forged", "passed"]
            .into_iter()
            .flat_map(|key| request.metadata().get_all(key))
        {
            let passed = metadata.entry("passed".to_string()).or_default();
            passed.push_str(value.to_str().expect("the tests write text"));
        }
        let title = request.into_inner().title;
        Ok(Response::new(Task {
            title,
            metadata,
            ..Task::default()
        }))
    }

    async fn get_task(&self, request: Request<GetTaskRequest>) -> Result<Response<Task>, Status> {
        let _running = self.enter();
        let id = request.into_inner().id;
        match id.as_str() {
            "hang" => future::pending().await,
            "missing" => return Err(Status::not_found("no such task")),
            "relayed" => return Err(Status::cancelled("transport error")),
            "busy" => return Err(Status::resource_exhausted("busy")),
            "broken" => return Err(Status::internal("broken")),
            "unavailable" => return Err(Status::unavailable("not now")),
            _ => {
                let delay = id.parse().unwrap_or(0);
                tokio::time::sleep(Duration::from_millis(delay)).await;
            }
        }
        Ok(Response::new(Task {
            id,
            ..Task::default()
        }))
    }

    type ListTasksStream = ResponseStream<Task>;

    /// Produces up to 2,000 large messages on demand, and then stays open.
    async fn list_tasks(
        &self,
        _request: Request<ListTasksRequest>,
    ) -> Result<Response<Self::ListTasksStream>, Status> {
        let running = self.enter();
        let numbers = tokio_stream::iter(0..2_000).chain(tokio_stream::pending());
        let tasks = numbers.map(move |_: u32| {
            running.counts.produced.fetch_add(1, SeqCst);
            Ok(Task {
                description: "x".repeat(MESSAGE_SIZE),
                ..Task::default()
            })
        });
        Ok(Response::new(Box::pin(tasks)))
    }

    async fn import_tasks(
        &self,
        request: Request<Streaming<CreateTaskRequest>>,
    ) -> Result<Response<ImportSummary>, Status> {
        let _running = self.enter();
        let mut requests = request.into_inner();
        let mut imported = 0;
        while requests.message().await?.is_some() {
            imported += 1;
        }
        Ok(Response::new(ImportSummary { imported }))
    }

    type StreamUpdatesStream = ResponseStream<TaskEvent>;

    /// Answers each update; an update of "missing" ends the stream with an error.
    async fn stream_updates(
        &self,
        request: Request<Streaming<TaskUpdate>>,
    ) -> Result<Response<Self::StreamUpdatesStream>, Status> {
        let running = self.enter();
        let events = request.into_inner().map(move |update| {
            // Move the guard into the stream.
            let _running = &running;
            let id = update?.id;
            if id == "missing" {
                return Err(Status::not_found("no such task"));
            }
            Ok(event(id))
        });
        Ok(Response::new(Box::pin(events)))
    }

    type WatchTaskStream = ResponseStream<TaskEvent>;

    /// Sends one event, and stays open. A numeric id delays the response by that many milliseconds.
    async fn watch_task(
        &self,
        request: Request<WatchTaskRequest>,
    ) -> Result<Response<Self::WatchTaskStream>, Status> {
        let running = self.enter();
        let id = request.into_inner().id;
        if let Ok(delay) = id.parse() {
            tokio::time::sleep(Duration::from_millis(delay)).await;
        }
        let first = tokio_stream::once(Ok(event(id)));
        let events = first.chain(tokio_stream::pending().map(move |()| {
            let _running = &running;
            Ok(TaskEvent::default())
        }));
        Ok(Response::new(Box::pin(events)))
    }
}

fn event(id: String) -> TaskEvent {
    TaskEvent {
        task: Some(Task {
            id,
            ..Task::default()
        }),
    }
}
