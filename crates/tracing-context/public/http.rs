//! `JaegerExporter` with a small HTTP server as its receiver.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, UNIX_EPOCH};

use super::runs::{LONG, run_once};
use crate::{JaegerExporter, SpanBuilder, SpanExporter, SpanId};

struct Request {
    head: String,
    body: String,
}

#[derive(Debug, Clone, Copy)]
enum Answer {
    Http {
        status: u16,
        body: &'static str,
    },
    /// Status 200, with a body that is shorter than announced.
    Truncated,
    Disconnect,
}

impl Answer {
    fn is_success(self) -> bool {
        match self {
            Self::Http { status, .. } => (200..300).contains(&status),
            Self::Truncated => true,
            Self::Disconnect => false,
        }
    }
}

fn read_request(stream: &TcpStream) -> io::Result<Request> {
    let mut reader = BufReader::new(stream);
    let mut head = String::new();
    let mut length = 0;
    while !head.ends_with("\r\n\r\n") {
        let start = head.len();
        if reader.read_line(&mut head)? == 0 {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        let line = head[start..].to_ascii_lowercase();
        if let Some(value) = line.strip_prefix("content-length:") {
            length = value.trim().parse().map_err(io::Error::other)?;
        }
    }

    let mut body = vec![0; length];
    reader.read_exact(&mut body)?;
    // A body without a length comes in chunks, the last of which is empty.
    while length == 0 && head.starts_with("POST") && !body.ends_with(b"0\r\n\r\n") {
        if reader.read_until(b'\n', &mut body)? == 0 {
            return Err(ErrorKind::UnexpectedEof.into());
        }
    }
    let body = String::from_utf8_lossy(&body).into_owned();
    Ok(Request { head, body })
}

fn response(status: u16, length: usize, body: &str) -> String {
    let headers = format!("Content-Length: {length}\r\nConnection: close");
    format!("HTTP/1.1 {status} Status\r\n{headers}\r\n\r\n{body}")
}

/// Starts a server that always gives this answer. Returns its endpoint and the requests it gets.
fn serve(answer: Answer) -> (String, Receiver<Request>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    let (sender, requests) = channel();
    thread::spawn(move || {
        for mut stream in listener.incoming().map_while(Result::ok) {
            let Ok(request) = read_request(&stream) else {
                continue;
            };
            let _ = sender.send(request);
            let text = match answer {
                Answer::Http { status, body } => response(status, body.len(), body),
                Answer::Truncated => response(200, 100, "{"),
                Answer::Disconnect => continue,
            };
            let _ = stream.write_all(text.as_bytes());
        }
    });
    (endpoint, requests)
}

/// Section 1.14.
#[test_kit::test]
fn a_span_is_posted_to_jaeger() {
    let (endpoint, requests) = serve(Answer::Http {
        status: 200,
        body: r#"{"partialSuccess": {"rejectedSpans": "1"}}"#,
    });
    let mut span = SpanBuilder::new("GET /carts").start().end();
    span.context.span_id = SpanId(0x5678);
    span.context.parent_span_id = Some(SpanId(0x1234));
    span.start_time = UNIX_EPOCH + Duration::from_secs(9);
    let exporter = JaegerExporter::new(endpoint);
    let result = exporter.export(vec![span]);
    assert_eq!(
        (result.is_ok(), exporter.rejected()),
        (true, 1),
        "a partial success should be `Ok`, and `rejected()` should count its span; got {result:?}"
    );

    let Request { head, body } = requests
        .recv_timeout(LONG)
        .expect("the exporter should send a request");
    assert!(
        head.starts_with("POST /v1/traces HTTP/1.1"),
        "the exporter should send a POST to /v1/traces; got {head:?}"
    );
    assert!(
        body.contains(r#""GET /carts""#),
        "the body should be JSON with the name of the span; got {body}"
    );

    let compact: String = body.split_whitespace().collect();
    for field in [
        r#""spanId":"0000000000005678""#,
        r#""parentSpanId":"0000000000001234""#,
        r#""startTimeUnixNano":"9000000000""#,
    ] {
        assert!(
            compact.contains(field),
            "the body should have {field}; got {body}"
        );
    }
}

/// Section 1.14, hint 2.
#[test_kit::test]
fn the_status_decides_whether_an_export_has_succeeded() {
    const BODIES: [&str; 4] = [
        "",
        "thanks",
        r#"{"partialSuccess": {"rejectedSpans": "1"}}"#,
        r#"{"partialSuccess": {"rejectedSpans": "2", "errorMessage": "too old"}}"#,
    ];
    run_once(|run| {
        let mut answers = vec![Answer::Disconnect, Answer::Truncated];
        answers.extend(BODIES.map(|body| Answer::Http { status: 200, body }));
        for status in [202, 204, 300, 400, 404, 413, 429, 500, 503] {
            answers.push(Answer::Http { status, body: "" });
        }

        for answer in answers {
            run.case(format!(
                "two spans are exported, and the answer is {answer:?}"
            ));
            let (endpoint, _) = serve(answer);
            let spans = ["order", "charge"].map(|name| SpanBuilder::new(name).start().end());
            let result = JaegerExporter::new(endpoint).export(spans.into());
            assert_eq!(
                result.is_ok(),
                answer.is_success(),
                "`export` should return `Ok` exactly if the status is 2xx (1.14); got {result:?}"
            );
        }
    });
}

/// Section 1.14, hint 3.
#[test_kit::test]
fn a_late_answer_confirms_no_other_batch() {
    run_once(|run| {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        let exporter = JaegerExporter::new(endpoint).with_timeout(Duration::from_millis(50));
        let check_failure = || {
            let result = exporter.export(vec![SpanBuilder::new("order").start().end()]);
            result.expect_err("`export` should fail if its own request gets no answer (1.14)");
        };

        run.step("an export gets no answer, and should time out");
        check_failure();
        run.step("the receiver answers that export with 200, but does not answer the next one");
        let mut first = listener.accept();
        if let Ok((stream, _)) = &mut first {
            let _ = stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        }
        check_failure();
    });
}

/// Section 1.14, hint 3.
#[test_kit::test]
fn the_timeout_covers_the_sending_of_a_request() {
    run_once(|run| {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        let exporter = JaegerExporter::new(endpoint).with_timeout(Duration::from_millis(50));
        let span = SpanBuilder::new("upload").with_attribute("body", "x".repeat(8 << 20));

        run.step("the receiver reads nothing of a request of 8 MiB, so the export should time out");
        let result = exporter.export(vec![span.start().end()]);
        result.expect_err("`export` should fail if its request is never read (1.14)");
    });
}
