//! Criterion "interceptors": the order in which interceptors see a call, and what a refusal does.

use std::sync::{Arc, Mutex};

use testbed::check_eq;
use tonic::{Code, Request, Response, Status};

use super::service::{TestService, get_request};
use super::{TaskClient, TestServer, check_soon, code, config, first_message};
use crate::proto::taskservice::{
    CreateTaskRequest, GetTaskRequest, ListTasksRequest, TaskUpdate, WatchTaskRequest,
};
use crate::{GrpcServerBuilder, Interceptor};

/// A call of one of an interceptor's methods.
#[derive(Clone, Copy, PartialEq)]
enum Call {
    Request,
    Response,
    Ended(Code),
}

/// The calls so far, each with the name of its interceptor.
type Log = Mutex<Vec<(&'static str, Call)>>;

/// An interceptor that logs its calls, and appends its name to the header "passed".
struct Recorder {
    name: &'static str,
    log: Arc<Log>,
    refuses_request: bool,
    refuses_response: bool,
}

impl Recorder {
    fn new(name: &'static str, log: &Arc<Log>) -> Self {
        Self {
            name,
            log: Arc::clone(log),
            refuses_request: false,
            refuses_response: false,
        }
    }

    fn note(&self, call: Call) {
        self.log.lock().unwrap().push((self.name, call));
    }
}

impl Interceptor for Recorder {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        self.note(Call::Request);
        let value = self.name.parse().expect("a header");
        // Like a gateway, strip the headers that a client has forged.
        if request.metadata_mut().remove("forged").is_some() {
            request.metadata_mut().remove("passed");
        }
        request.metadata_mut().append("passed", value);
        if self.refuses_request {
            let mut status = Status::resource_exhausted("not today");
            status.metadata_mut().insert("retry-after", 7.into());
            return Err(status);
        }
        Ok(())
    }

    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status> {
        self.note(Call::Response);
        let value = self.name.parse().expect("a header");
        response.metadata_mut().append("passed", value);
        if self.refuses_response {
            return Err(Status::data_loss("not like this"));
        }
        Ok(())
    }

    fn call_ended(&self, _method: &str, status: Code, _duration_ms: u64) {
        self.note(Call::Ended(status));
    }

    fn name(&self) -> &str {
        self.name
    }
}

fn describe(&(name, call): &(&str, Call)) -> String {
    match call {
        Call::Request => format!("{name}.intercept_request"),
        Call::Response => format!("{name}.intercept_response"),
        Call::Ended(status) => format!("{name}.call_ended({status:?})"),
    }
}

/// Describes the calls of `call_ended`, sorted by interceptor.
fn describe_ends(log: &Log) -> String {
    let log = log.lock().unwrap();
    let mut ends: Vec<_> = log
        .iter()
        .filter(|(_, call)| matches!(call, Call::Ended(_)))
        .map(describe)
        .collect();
    ends.sort();
    ends.join(", ")
}

fn describe_calls(log: &Log) -> String {
    let calls: Vec<_> = log.lock().unwrap().iter().map(describe).collect();
    calls.join(", ")
}

pub(super) fn create(title: &str) -> CreateTaskRequest {
    CreateTaskRequest {
        title: title.to_string(),
        ..CreateTaskRequest::default()
    }
}

#[tokio::test(start_paused = true)]
async fn requests_pass_in_order_and_responses_in_reverse() {
    let service = TestService::default();
    let log = Arc::default();
    let builder = GrpcServerBuilder::new(config())
        .with_interceptor(Recorder::new("a", &log))
        .with_interceptor(Recorder::new("b", &log))
        .add_service(service.clone())
        .with_interceptor(Recorder::new("c", &log));
    let server = TestServer::run(builder).await;

    let mut request = Request::new(create("x"));
    // The first interceptor removes both.
    for key in ["forged", "passed"] {
        request
            .metadata_mut()
            .insert(key, "-removed-".parse().expect("a header"));
    }
    let response = server.client().await.create_task(request).await;
    let response =
        response.expect("CreateTask should succeed, since no interceptor refuses it (1.4)");

    let passed = response.metadata().get_all("passed").iter();
    let passed: Vec<&str> = passed.map(|value| value.to_str().unwrap()).collect();
    check_eq(
        "the metadata that a, b and c append to a response",
        passed,
        vec!["c", "b", "a"],
        "A response must pass through the interceptors in the reverse of the order in which they \
         were added. (1.4)",
    );
    check_eq(
        "the metadata that a, b and c append to a request, at the handler",
        response
            .get_ref()
            .metadata
            .get("passed")
            .map(String::as_str),
        Some("abc"),
        "A request must pass through the interceptors in the order in which they were added, and \
         their changes to its metadata must reach the handler. (1.4)",
    );
    check_soon(
        "the calls of the interceptors a, b and c during one CreateTask",
        || describe_calls(&log),
        "a.intercept_request, b.intercept_request, c.intercept_request, c.intercept_response, \
         b.intercept_response, a.intercept_response, c.call_ended(Ok), b.call_ended(Ok), \
         a.call_ended(Ok)"
            .to_string(),
        "The server must call `intercept_request` in the order in which the interceptors were \
         added. `intercept_response` and then `call_ended` follow, each in reverse order. (1.4)",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_refused_call_never_reaches_its_handler() {
    let service = TestService::default();
    let log = Arc::default();
    let open = TestServer::start(config(), &service).await;
    let answer = open.client().await.create_task(create("x")).await;
    check_eq(
        "the code of a call without interceptors, and the number of calls of its handler",
        (code(&answer), service.called()),
        (Code::Ok, 1),
        "A call that no interceptor refuses must reach its handler exactly once. (1.4)",
    );

    let refusing = Recorder {
        refuses_request: true,
        ..Recorder::new("b", &log)
    };
    let builder = GrpcServerBuilder::new(config())
        .add_service(service.clone())
        .with_interceptor(refusing)
        .with_interceptor(Recorder::new("c", &log));
    let server = TestServer::run(builder).await;
    let mut client = server.client().await;
    let tasks = tokio_stream::iter([create("x")]);
    let updates = tokio_stream::iter([TaskUpdate::default()]);
    let watch = WatchTaskRequest::default();

    let codes = [
        code(&client.create_task(create("x")).await),
        code(&client.get_task(GetTaskRequest::default()).await),
        code(&first_message(client.list_tasks(ListTasksRequest {}).await).await),
        code(&client.import_tasks(tasks).await),
        code(&first_message(client.stream_updates(updates).await).await),
        code(&first_message(client.watch_task(watch).await).await),
    ];

    let rule = "A call that an interceptor refuses must fail, and must never reach its \
        handler. (1.4, essential)";
    let action = "one call of each of the six methods, which the first of two interceptors refuses";
    // The first call went to the server without interceptors.
    let reached = service.called() - 1;
    check_eq(
        &format!("the number of handler calls after {action}"),
        reached,
        0,
        rule,
    );
    let errors = codes.iter().filter(|code| **code != Code::Ok).count();
    check_eq(
        &format!("the number of errors after {action}"),
        errors,
        6,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn the_first_refusal_is_the_answer() {
    let log = Arc::default();
    let refusing = Recorder {
        refuses_request: true,
        ..Recorder::new("b", &log)
    };
    let builder = GrpcServerBuilder::new(config())
        .with_interceptor(Recorder::new("a", &log))
        .with_interceptor(refusing)
        .with_interceptor(Recorder::new("c", &log))
        .add_service(TestService::default());
    let server = TestServer::run(builder).await;
    let mut client = server.client().await;

    let refused = client.create_task(create("x")).await;
    let message = refused
        .as_ref()
        .err()
        .map(|status| status.message().to_string());
    check_eq(
        "the answer to a call that b refuses with ResourceExhausted",
        (code(&refused), message.as_deref()),
        (Code::ResourceExhausted, Some("not today")),
        "When an interceptor refuses a call, the client must get that interceptor's status, with \
         its code and message. (1.4)",
    );
    check_eq(
        "whether the answer has the metadata of the interceptor's status",
        refused.is_err_and(|status| status.metadata().contains_key("retry-after")),
        true,
        "When an interceptor refuses a call, the client must get that interceptor's status, \
         including its metadata. (1.4)",
    );

    // A call of c, or a second end, may come a moment after the answer.
    tokio::time::sleep(testbed::ms(10)).await;
    check_soon(
        "the calls of the interceptors a, b and c, when b refuses with ResourceExhausted",
        || describe_calls(&log),
        "a.intercept_request, b.intercept_request, a.call_ended(ResourceExhausted)".to_string(),
        "Later interceptors must not see a refused call. `call_ended` is called only on the \
         interceptors that let the request pass. (1.4)",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn only_successful_responses_pass_the_interceptors() {
    let log = Arc::default();
    let refusing = Recorder {
        refuses_response: true,
        ..Recorder::new("b", &log)
    };
    let builder = GrpcServerBuilder::new(config())
        .with_interceptor(Recorder::new("a", &log))
        .with_interceptor(refusing)
        .add_service(TestService::default());
    let server = TestServer::run(builder).await;
    let mut client = server.client().await;

    an_interceptor_replaces_a_response(&mut client, &log).await;
    log.lock().unwrap().clear();
    an_error_bypasses_intercept_response(&mut client, &log).await;
}

async fn an_interceptor_replaces_a_response(client: &mut TaskClient, log: &Log) {
    check_eq(
        "a response that an interceptor refuses with DataLoss",
        code(&client.create_task(create("x")).await),
        Code::DataLoss,
        "If `intercept_response` returns an error, the client must get that error in place of the \
         response. (1.4)",
    );
    check_soon(
        "the calls of `call_ended`, when b has replaced the response by DataLoss",
        || describe_ends(log),
        "a.call_ended(DataLoss), b.call_ended(DataLoss)".to_string(),
        "The server must call `call_ended` exactly once on each interceptor that let the request \
         pass, with the call's final status code. (1.4)",
    )
    .await;
    check_eq(
        "whether a sees the response that b has refused",
        log.lock().unwrap().contains(&("a", Call::Response)),
        false,
        "Once an interceptor has replaced the response with an error, the server must not call \
         `intercept_response` on the remaining interceptors. (1.4)",
    );
}

async fn an_error_bypasses_intercept_response(client: &mut TaskClient, log: &Log) {
    check_eq(
        "a call whose handler answers NotFound, where b replaces each response by DataLoss",
        code(&client.get_task(get_request("missing")).await),
        Code::NotFound,
        "`intercept_response` is called only for successful responses, so a handler's error must \
         reach the client unchanged. (1.4)",
    );
    check_soon(
        "the calls of the interceptors a and b, when the handler answers NotFound",
        || describe_calls(log),
        "a.intercept_request, b.intercept_request, b.call_ended(NotFound), a.call_ended(NotFound)"
            .to_string(),
        "When the handler fails, the server must skip `intercept_response`. The server must still \
         call `call_ended` with the final code, starting with the interceptor that was added \
         last. (1.4)",
    )
    .await;
}
