//! The receiver's answer: what counts as success, and what happens to the batch.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::jaeger::names;
use super::receiver::{listen, raw_receiver, receiver};
use super::{end_all, numbers, runs, tracer};
use crate::{JaegerExporter, Span, SpanBuilder, SpanExporter};

const FINE: (&str, &str) = ("200 OK", "{}");

fn one_span() -> Vec<Span> {
    vec![SpanBuilder::new("x").start().end()]
}

/// The status and the body with which the receiver answers an export.
#[derive(Clone)]
struct Answer(&'static str, &'static str);

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self("", _) => write!(f, "export(); the receiver closes the connection"),
            Self(status, "") => write!(f, "export(); the receiver answers {status}"),
            Self(status, body) => write!(f, "export(); the receiver answers {status} with {body}"),
        }
    }
}

testbed::sides!("answers_side.rs");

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
        "",
    ]);
    let answer = prop_oneof![
        (success, body).prop_map(|(status, body)| Answer(status, body)),
        failure.prop_map(|status| Answer(status, "")),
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
    let (endpoint, _) = receiver(&[("302 Found\r\nLocation: /login", ""), FINE]);
    check_eq(
        "whether export() is Ok after a redirect to a page that answers 200",
        JaegerExporter::new(endpoint).export(one_span()).is_ok(),
        false,
        "`export` must treat any status other than 2xx as a failure, and that includes a redirect. (1.14)",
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
        "If the receiver does not answer within the timeout, `export` must fail, so that later exports are not blocked. (1.14)",
    );
}

#[test]
fn what_the_receiver_has_is_not_sent_again() {
    let ok = |length: usize, body: &[u8]| {
        [
            format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\n\r\n").as_bytes(),
            body,
        ]
        .concat()
    };
    for (what, answer, stalls) in [
        (
            "no body",
            b"HTTP/1.1 204 No Content\r\n\r\n".to_vec(),
            false,
        ),
        ("a truncated body", ok(100, b"{}"), false),
        ("a body that is not UTF-8", ok(1, b"\xff"), false),
        (
            "a body of 11 MiB",
            ok(11 << 20, &vec![b'x'; 11 << 20]),
            false,
        ),
        ("a body that never ends", ok(100, b"{"), true),
    ] {
        // The longer timeouts are for a busy machine, on which the status may come too late.
        let is_ok = [100, 600, 3_000].into_iter().any(|millis| {
            let jaeger = JaegerExporter::new(raw_receiver(answer.clone(), stalls));
            jaeger
                .with_timeout(Duration::from_millis(millis))
                .export(one_span())
                .is_ok()
        });
        check_eq(
            &format!("whether export() is Ok after 2xx with {what}"),
            is_ok,
            true,
            "A 2xx status is a success whatever the body is. The receiver has the spans, and a retry would duplicate them. (1.14)",
        );
    }
}

#[test]
fn what_is_refused_for_a_while_is_sent_again() {
    for answer in [
        "429 Too Many Requests",
        "502 Bad Gateway",
        "503 Service Unavailable",
        "504 Gateway Timeout",
        "",
    ] {
        let (endpoint, arrivals) = receiver(&[(answer, ""), FINE, FINE]);
        let tracer = tracer(Arc::new(JaegerExporter::new(endpoint)));
        end_all(&tracer, 0..2);
        tracer.flush();
        tracer.flush();
        let taken: Vec<String> = arrivals.try_iter().skip(1).flat_map(names).collect();
        check_eq(
            &format!(
                "the spans that a second flush() sends again, after `{:?}`",
                Answer(answer, "")
            ),
            runs(taken),
            numbers(0..2),
            "When the receiver is busy or closes the connection, the tracer must keep the batch and retry it at \
             the next flush. (1.13)",
        );
    }
}

#[test]
fn what_is_refused_for_good_is_sent_again_or_counted() {
    for answer in ["400 Bad Request", "404 Not Found"] {
        let (endpoint, arrivals) = receiver(&[(answer, ""), FINE, FINE]);
        let tracer = tracer(Arc::new(JaegerExporter::new(endpoint)));
        end_all(&tracer, 0..2);
        tracer.flush();
        tracer.flush();
        let taken = arrivals.try_iter().skip(1).flat_map(names).count();
        check_eq(
            &format!(
                "the number of accepted spans plus dropped(), after the answer {answer:?} and a second flush"
            ),
            taken as u64 + tracer.dropped(),
            2,
            "Every sampled span that has ended must be either exported or counted in `dropped()`. (1.13)",
        );
    }
}
