//! The receiver's answer: what counts as success, and what happens to the batch.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::backend::{EXPORTED_OR_COUNTED, FAILED_SHUTDOWN};
use super::numbered_spans::{describe_names, describe_range, end_all, tracer};
use super::otlp_json::span_names;
use super::receiver::{DISCONNECT, OK, REDIRECT, REPEATS, listen, receiver};
use super::unusual_success::UnusualSuccess;
use crate::{JaegerExporter, Span, SpanBuilder, SpanExporter};

fn one_span() -> Vec<Span> {
    vec![SpanBuilder::new("x").start().end()]
}

/// The receiver's answer to an export.
#[derive(Clone)]
struct Answer {
    status: &'static str,
    body: &'static str,
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "export(); the receiver ")?;
        match (self.status, self.body) {
            (DISCONNECT, _) => write!(f, "closes the connection"),
            (status, "") => write!(f, "answers {status}"),
            (status, body) => write!(f, "answers {status} with {body}"),
        }
    }
}

testbed::sides!("answers_exporter_side.rs");

fn answers() -> BoxedStrategy<Vec<Answer>> {
    let success = select(vec![
        "200 OK",
        "202 Accepted",
        "206 Partial Content",
        "299 Fine",
    ]);
    let body = select(vec![
        "{}",
        "",
        "hello",
        "[1]",
        r#"{"partialSuccess":{}}"#,
        r#"{"partialSuccess":{"errorMessage":"slow down"}}"#,
        r#"{"partialSuccess":{"rejectedSpans":"3","errorMessage":"too old"}}"#,
        r#"{ "partialSuccess": { "rejectedSpans": "4294967298" } }"#,
        r#"{"partialSuccess":{"rejectedSpans":"many"}}"#,
    ]);
    let failure = select(vec![
        "300 Multiple Choices",
        "304 Not Modified",
        "400 Bad Request",
        "401 Unauthorized",
        "404 Not Found",
        "429 Too Many Requests",
        "500 Internal Server Error",
        "503 Service Unavailable",
        DISCONNECT,
    ]);
    let answer = prop_oneof![
        (success, body).prop_map(|(status, body)| Answer { status, body }),
        failure.prop_map(|status| Answer { status, body: "" }),
    ];
    vec(answer, 1..8)
}

#[test]
fn only_an_answer_of_2xx_is_success() {
    testbed::compare("answers", 12, answers, |answers| {
        let mut reference = reference_side::Exporter::new(answers);
        let mut submission = submission_side::Exporter::new(answers);
        testbed::lockstep(answers, &mut reference, &mut submission)
    });
    a_redirect_is_a_failure();
    a_long_partial_success_is_counted();
}

fn a_long_partial_success_is_counted() {
    let message = "x".repeat(50_000);
    let body = json!({ "partialSuccess": { "errorMessage": message, "rejectedSpans": "1" } });
    let (endpoint, _) = receiver(&[("200 OK", body.to_string().leak())]);
    let jaeger = JaegerExporter::new(endpoint);
    let _ = jaeger.export(one_span());
    check_eq(
        "rejected() after a partial success whose error message has 50,000 bytes",
        jaeger.rejected(),
        1,
        "A partial success adds its `rejectedSpans` to `rejected()`. (1.14)",
    );
}

fn a_redirect_is_a_failure() {
    let (endpoint, _) = receiver(&[REDIRECT, OK]);
    check_eq(
        "whether export() is Ok after a redirect to a page that answers 200",
        JaegerExporter::new(endpoint).export(one_span()).is_ok(),
        false,
        "`export` must treat any status other than 2xx as a failure, and that includes a \
         redirect. (1.14)",
    );
}

#[test]
fn a_receiver_that_never_answers_is_given_up() {
    // The listener accepts connections, but never answers.
    let (_silent, endpoint) = listen();
    let jaeger = JaegerExporter::new(endpoint)
        .with_timeout(Duration::from_millis(100))
        .with_service_name("shop");
    check_eq(
        "whether export() is Ok with a timeout of 100 ms",
        jaeger.export(one_span()).is_ok(),
        false,
        "If the receiver does not answer within the timeout, `export` must fail, so that later \
         exports are not blocked. (1.14)",
    );
}

#[test]
fn what_the_receiver_has_is_not_sent_again() {
    for answer in UnusualSuccess::all() {
        answer.check_export_is_ok();
    }
}

/// What became of two spans whose first export was refused.
struct Retry {
    resent: Vec<String>,
    dropped: u64,
}

/// Flushes two spans to a receiver that answers with `status`, and again once it has recovered.
fn flush_again_after(status: &'static str) -> Retry {
    let (endpoint, requests) = receiver(&[(status, ""), OK, OK]);
    let tracer = tracer(Arc::new(JaegerExporter::new(endpoint)));
    end_all(&tracer, 0..2);
    tracer.flush();
    tracer.flush();
    Retry {
        resent: requests.try_iter().skip(1).flat_map(span_names).collect(),
        dropped: tracer.dropped(),
    }
}

#[test]
fn what_is_refused_for_a_while_is_sent_again() {
    for status in [
        "429 Too Many Requests",
        "502 Bad Gateway",
        "503 Service Unavailable",
        "504 Gateway Timeout",
        DISCONNECT,
    ] {
        let answer = Answer { status, body: "" };
        check_eq(
            &format!("the spans that a second flush() sends again, after `{answer:?}`"),
            describe_names(flush_again_after(status).resent),
            describe_range(0..2),
            "When the receiver is busy or closes the connection, the tracer must keep the batch \
             and retry it at the next flush. (1.13)",
        );
    }
}

#[test]
fn what_is_refused_for_good_is_sent_again_or_counted() {
    for status in ["400 Bad Request", "404 Not Found"] {
        let retry = flush_again_after(status);
        check_eq(
            &format!("accepted spans plus dropped(), after {status:?} and a second flush"),
            retry.resent.len() as u64 + retry.dropped,
            2,
            EXPORTED_OR_COUNTED,
        );
    }
    a_shutdown_reports_a_permanent_refusal();
}

fn a_shutdown_reports_a_permanent_refusal() {
    let (endpoint, _) = receiver(&[("400 Bad Request", ""); REPEATS]);
    let tracer = tracer(Arc::new(JaegerExporter::new(endpoint)));
    end_all(&tracer, 0..2);
    check_eq(
        "whether shutdown() is Ok when Jaeger answers 400 to its only batch",
        tracer.shutdown().is_ok(),
        false,
        FAILED_SHUTDOWN,
    );
}
