//! Checks that `JaegerExporter` neither loses spans nor causes duplicates. A tracer forgets a batch
//! after `Ok` and sends it again after `Err`, so the result of `export` must be right.
//!
//! Redirects and bodies that cannot be read only cost points, so `answers` tests them.

use std::io::Write;
use std::net::TcpStream;
use std::panic::catch_unwind;
use std::sync::Arc;
use std::thread;

use testbed::{check_eq, ms};

use super::backend::{Backend, EXPORTED_OR_COUNTED, accounted_for};
use super::if_implemented;
use super::numbered_spans::{end_all, end_varied, tracer};
use super::receiver::{DISCONNECT, OK, REPEATS, Request, listen, receiver};
use crate::{JaegerExporter, Span, SpanBuilder, SpanExporter};

const RESULT: &str = "`export` must return `Ok` if the receiver has answered 2xx, and `Err` \
    otherwise. The tracer forgets the spans after `Ok`, and sends them again after `Err`. (1.14)";
/// Spans have this name, so that they can be counted even if the request's format is wrong.
const NAME: &str = "counted-span";

pub(super) fn check_all() {
    // An exporter that is not written yet loses its points in other tests.
    if !can_export() {
        return;
    }
    a_success_is_sent_once();
    no_span_is_left_out();
    an_error_status_is_a_failure();
    a_missing_answer_is_a_failure();
    a_late_answer_confirms_no_other_batch();
    a_shutdown_counts_a_refused_batch();
}

/// Whether the exporter sends a request, or at least claims that it has.
pub(super) fn can_export() -> bool {
    let (endpoint, requests) = receiver(&[OK; REPEATS]);
    catch_unwind(|| JaegerExporter::new(endpoint).export(two_spans()))
        .is_ok_and(|result| result.is_ok() || requests.try_recv().is_ok())
}

fn two_spans() -> Vec<Span> {
    (0..2)
        .map(|_| SpanBuilder::new(NAME).start().end())
        .collect()
}

fn check_success(status: &'static str, body: &'static str, spans: Vec<Span>) {
    let (endpoint, requests) = receiver(&[(status, body); REPEATS]);
    let sent = spans.len();
    let is_ok = JaegerExporter::new(endpoint).export(spans).is_ok();
    let situation = format!("if the receiver answers {status} with {body:?}");
    check_eq(
        &format!("whether export() is Ok {situation}"),
        is_ok,
        true,
        RESULT,
    );

    let count_spans = |request: Request| request.body.to_string().matches(NAME).count();
    check_eq(
        &format!("the number of spans that export() sends {situation}"),
        requests.try_iter().map(count_spans).sum(),
        sent,
        "When `export` returns `Ok`, the receiver must have got each span of the batch once. \
         (1.12, 1.14)",
    );
}

fn check_failure(jaeger: &JaegerExporter, situation: &str) {
    check_eq(
        &format!("whether export() is Ok if the receiver {situation}"),
        jaeger.export(two_spans()).is_ok(),
        false,
        RESULT,
    );
}

fn a_success_is_sent_once() {
    for body in [
        "",
        "thanks",
        r#"{"partialSuccess":{}}"#,
        r#"{"partialSuccess":{"rejectedSpans":"1"}}"#,
        r#"{"partialSuccess":{"rejectedSpans":"2","errorMessage":"too old"}}"#,
    ] {
        check_success("200 OK", body, two_spans());
    }
    for status in ["201 Created", "202 Accepted", "206 Partial Content"] {
        check_success(status, "{}", two_spans());
    }
    check_success("204 No Content", "", two_spans());
}

/// Exports spans of all sorts, and more than a default batch holds.
fn no_span_is_left_out() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    end_varied(&tracer, 0..1_100);
    tracer.flush();

    let mut spans = backend.spans();
    for span in &mut spans {
        span.name = NAME.to_string();
    }
    check_success("200 OK", "{}", spans);
}

fn an_error_status_is_a_failure() {
    for status in [
        "300 Multiple Choices",
        "400 Bad Request",
        "401 Unauthorized",
        "404 Not Found",
        "413 Content Too Large",
        "429 Too Many Requests",
        "500 Internal Server Error",
        "502 Bad Gateway",
        "503 Service Unavailable",
        "504 Gateway Timeout",
    ] {
        let (endpoint, _) = receiver(&[(status, "{}"); REPEATS]);
        check_failure(&JaegerExporter::new(endpoint), &format!("answers {status}"));
    }
}

fn a_missing_answer_is_a_failure() {
    let (endpoint, _) = receiver(&[(DISCONNECT, ""); REPEATS]);
    check_failure(&JaegerExporter::new(endpoint), "closes the connection");

    // The client's end of a connection reserves a port on which nothing listens.
    let (listener, _) = listen();
    let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let closed_port = format!("http://{}", client.local_addr().unwrap());
    check_failure(&JaegerExporter::new(closed_port), "refuses the connection");
}

fn a_late_answer_confirms_no_other_batch() {
    let (listener, endpoint) = listen();
    let Some(jaeger) = if_implemented(|| JaegerExporter::new(endpoint).with_timeout(ms(30))) else {
        return;
    };
    listener.set_nonblocking(true).unwrap();
    // Ignoring the timeout breaks another rule, so the listener closes in the end.
    let listener = Arc::new(listener);
    let while_open = Arc::downgrade(&listener);
    thread::spawn(move || {
        thread::sleep(ms(500));
        drop(listener);
    });
    check_failure(&jaeger, "does not answer within the timeout");

    if let Some(Ok((mut first, _))) = while_open.upgrade().map(|listener| listener.accept()) {
        let _ = first.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        check_failure(
            &jaeger,
            "answers 200 only to the previous export, which has timed out",
        );
    }
}

fn a_shutdown_counts_a_refused_batch() {
    for status in ["400 Bad Request", "503 Service Unavailable"] {
        let (endpoint, _) = receiver(&[(status, ""); REPEATS]);
        let tracer = tracer(Arc::new(JaegerExporter::new(endpoint)));
        end_all(&tracer, 0..2);

        let _ = tracer.shutdown();
        check_eq(
            &format!("dropped() when Jaeger answers {status} to the 2 spans of a shutdown"),
            accounted_for(0, tracer.dropped(), 2),
            2,
            EXPORTED_OR_COUNTED,
        );
    }
}
