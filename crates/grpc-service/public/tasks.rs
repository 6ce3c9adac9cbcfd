//! The service alone, without a server.

use tokio_stream::StreamExt;
use tonic::{Code, Request};

use crate::TaskStore;
use crate::proto::taskservice::task_service_server::TaskService;
use crate::proto::taskservice::{
    CreateTaskRequest, GetTaskRequest, ListTasksRequest, TaskStatus, WatchTaskRequest,
};

fn sweep() -> Request<CreateTaskRequest> {
    Request::new(CreateTaskRequest {
        title: "sweep".to_string(),
        ..CreateTaskRequest::default()
    })
}

/// Section 1.3, no hint.
#[test_kit::test]
async fn a_task_can_be_created_and_read() {
    let store = TaskStore::new();
    let task = store
        .create_task(sweep())
        .await
        .expect("`CreateTask` should succeed for a task with a title")
        .into_inner();
    assert_eq!(
        task.status(),
        TaskStatus::Pending,
        "a new task should be pending"
    );

    let request = GetTaskRequest {
        id: task.id.clone(),
    };
    let read = store
        .get_task(Request::new(request))
        .await
        .expect("`GetTask` should find the task that was created");
    assert_eq!(
        read.into_inner(),
        task,
        "`GetTask` should return the task as it was created"
    );

    let missing = store.get_task(Request::new(GetTaskRequest::default()));
    assert_eq!(
        missing
            .await
            .expect_err("`GetTask` should fail for an unknown id")
            .code(),
        Code::NotFound,
        "an unknown id should be `NotFound`"
    );
}

/// Section 1.3.
#[test_kit::test]
async fn tasks_can_be_listed_and_watched() {
    let store = TaskStore::new();
    let task = store
        .create_task(sweep())
        .await
        .expect("`CreateTask` should succeed for a task with a title")
        .into_inner();

    let tasks = store.list_tasks(Request::new(ListTasksRequest {})).await;
    let mut tasks = tasks.expect("`ListTasks` should succeed").into_inner();
    assert_eq!(
        tasks
            .next()
            .await
            .expect("the list should have the task that was created")
            .expect("the first item of the list should be a task, not an error"),
        task,
        "the list should begin with the only task that was created"
    );
    let next = tasks.next().await;
    assert!(
        next.is_none(),
        "the list should end after its only task; got {next:?}"
    );

    let request = WatchTaskRequest {
        id: task.id.clone(),
    };
    let events = store
        .watch_task(Request::new(request))
        .await
        .expect("`WatchTask` should succeed for a task that exists");
    let event = events
        .into_inner()
        .next()
        .await
        .expect("the watch should begin with the task as it is now")
        .expect("the first message of the watch should not be an error");
    assert_eq!(
        event.task,
        Some(task),
        "the first event of a watch should be the task as it is now"
    );
}
