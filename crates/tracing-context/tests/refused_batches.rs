//! The reference follows OTLP's rules for retrying a refused batch. No hidden test demands this,
//! because the handout also allows retrying every batch.

use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use tracing_context::{
    AlwaysOnSampler, JaegerExporter, Refusal, SpanBuilder, SpanExporter, Tracer,
};

#[path = "../hidden/receiver.rs"]
#[expect(dead_code, reason = "the hidden tests use more of it")]
mod receiver;

use receiver::OK;

const MAX_BATCH: usize = 2;
const MAX_BUFFER: usize = 100;
const MAX_REQUEST_BYTES: usize = 20 << 20;
/// A status with a header line, and an empty body.
const RETRY_IN_AN_HOUR: (&str, &str) = ("429 Too Many Requests\r\nRetry-After: 3600", "");

/// Starts a receiver with these answers. Returns a tracer that exports to it, and its requests.
fn tracer(answers: &[(&'static str, &'static str)]) -> (Tracer, Receiver<receiver::Request>) {
    let (endpoint, arrivals) = receiver::receiver(answers);
    let jaeger = Arc::new(JaegerExporter::new(endpoint));
    let tracer = Tracer::new("test", Arc::new(AlwaysOnSampler), jaeger);
    (tracer.with_batching(MAX_BATCH, MAX_BUFFER), arrivals)
}

fn end_all(tracer: &Tracer, names: &[&str]) {
    for name in names {
        drop(tracer.span(*name).start());
    }
}

/// The names of the spans in a request, with spaces between them.
fn names(request: receiver::Request) -> String {
    let spans = &request.body["resourceSpans"][0]["scopeSpans"][0]["spans"];
    let spans = spans.as_array().expect("a list of spans").iter();
    let names: Vec<&str> = spans.filter_map(|span| span["name"].as_str()).collect();
    names.join(" ")
}

#[test]
fn a_permanent_failure_drops_only_its_batch() {
    for status in [
        "400 Bad Request",
        "401 Unauthorized",
        "404 Not Found",
        "413 Content Too Large",
        "500 Internal Server Error",
        "302 Found",
    ] {
        let (tracer, arrivals) = tracer(&[(status, ""), OK, OK]);
        end_all(&tracer, &["a", "b", "c", "d", "e"]);
        tracer.flush();
        let sent: Vec<String> = arrivals.try_iter().map(names).collect();
        assert_eq!(sent, ["a b", "c d", "e"], "after {status}");
        assert_eq!(tracer.dropped(), 2, "after {status}");
    }
}

#[test]
fn shutdown_continues_after_a_permanent_failure_and_reports_it() {
    // The first answer keeps the tracer's thread away until the shutdown.
    let (tracer, arrivals) = tracer(&[RETRY_IN_AN_HOUR, ("400 Bad Request", ""), OK]);
    end_all(&tracer, &["a", "b", "c"]);
    tracer.flush();

    let error = tracer.shutdown().expect_err("two spans were refused");
    assert!(error.to_string().contains("400"), "{error}");
    let sent: Vec<String> = arrivals.try_iter().map(names).collect();
    assert_eq!(sent, ["a b", "a b", "c"]);
    assert_eq!(tracer.dropped(), 2);
}

#[test]
fn a_failed_batch_is_retried_without_a_flush() {
    let (tracer, arrivals) = tracer(&[("503 Service Unavailable", ""), OK]);
    end_all(&tracer, &["a"]);
    tracer.flush();

    let next_request = || arrivals.recv_timeout(Duration::from_secs(60)).map(names);
    assert_eq!(next_request().as_deref(), Ok("a"));
    // The tracer's thread retries after a pause.
    assert_eq!(next_request().as_deref(), Ok("a"));
}

#[test]
fn flush_respects_retry_after() {
    let (tracer, arrivals) = tracer(&[RETRY_IN_AN_HOUR, OK]);
    end_all(&tracer, &["a"]);
    tracer.flush();
    tracer.flush();
    assert_eq!(arrivals.try_iter().count(), 1);

    assert!(tracer.shutdown().is_ok());
    assert_eq!(arrivals.try_iter().map(names).collect::<Vec<_>>(), ["a"]);
    assert_eq!(tracer.dropped(), 0);
}

#[test]
fn an_oversized_batch_is_rejected_without_sending() {
    let text = "x".repeat(MAX_REQUEST_BYTES);
    let span = SpanBuilder::new("long").with_attribute("text", text);
    // This listener never answers, so sending the request would give a temporary failure.
    let (_silent, endpoint) = receiver::listen();
    let jaeger = JaegerExporter::new(endpoint);
    let outcome = jaeger.offer(vec![span.start().end()]);
    assert!(matches!(outcome, Err(Refusal::ForGood(_))), "{outcome:?}");
}
