//! Answers with a 2xx status whose body is missing or cannot be read.

use testbed::{check_eq, ms};

use super::receiver::raw_receiver;
use crate::{JaegerExporter, SpanBuilder, SpanExporter};

/// More than the 10 MiB that `ureq` reads by default.
const HUGE_BODY: usize = 11 << 20;

pub(super) struct UnusualSuccess {
    description: &'static str,
    bytes: Vec<u8>,
    /// Whether the receiver keeps the connection open after sending the bytes.
    stalls: bool,
}

impl UnusualSuccess {
    pub(super) fn all() -> [Self; 5] {
        [
            Self {
                description: "no body",
                bytes: b"HTTP/1.1 204 No Content\r\n\r\n".to_vec(),
                stalls: false,
            },
            Self::with_body("a truncated body", 100, b"{}"),
            Self::with_body("a body that is not UTF-8", 1, b"\xff"),
            Self::with_body("a body of 11 MiB", HUGE_BODY, &vec![b'x'; HUGE_BODY]),
            Self {
                stalls: true,
                ..Self::with_body("a body that never ends", 100, b"{")
            },
        ]
    }

    fn with_body(description: &'static str, content_length: usize, body: &[u8]) -> Self {
        let head = format!("HTTP/1.1 200 OK\r\nContent-Length: {content_length}\r\n\r\n");
        Self {
            description,
            bytes: [head.as_bytes(), body].concat(),
            stalls: false,
        }
    }

    pub(super) fn check_export_is_ok(&self) {
        // The longer timeouts are for a busy machine, on which the status may come too late.
        let is_ok = [ms(100), ms(600), ms(3_000)].into_iter().any(|timeout| {
            let endpoint = raw_receiver(self.bytes.clone(), self.stalls);
            let jaeger = JaegerExporter::new(endpoint).with_timeout(timeout);
            let span = SpanBuilder::new("x").start().end();
            jaeger.export(vec![span]).is_ok()
        });
        check_eq(
            &format!("whether export() is Ok after 2xx with {}", self.description),
            is_ok,
            true,
            "A 2xx status is a success whatever the body is. The receiver has the spans, and a \
             retry would duplicate them. (1.14)",
        );
    }
}
