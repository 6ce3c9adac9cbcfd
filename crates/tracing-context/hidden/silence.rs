//! Receivers that fall silent. An export that waits for one forever stops all later exports.

use std::panic::catch_unwind;
use std::thread;

use testbed::{check_eq, ms, not_returned};

use super::receiver::{listen, raw_receiver};
use super::scheduling::{PATIENCE, poll};
use crate::{JaegerExporter, SpanBuilder, SpanExporter};

/// More than the buffers of a connection hold.
const LARGE_ATTRIBUTE: usize = 8 << 20;

/// An exporter that is not written yet passes.
pub(super) fn check_every_export_returns() {
    // The system accepts connections for this listener, but nothing reads from them.
    let (_listener, silent) = listen();
    let endless = b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{".to_vec();
    let exports = [
        (silent.clone(), 0, "never answers"),
        (
            silent,
            LARGE_ATTRIBUTE,
            "reads nothing of a request of 8 MiB",
        ),
        (raw_receiver(endless, true), 0, "never ends its answer"),
    ]
    .map(|(endpoint, size, how)| (thread::spawn(move || export(endpoint, size)), how));

    // An exporter that keeps to the default of 10 s instead of its timeout is only slow.
    poll(10 * PATIENCE, || {
        exports.iter().all(|(export, _)| export.is_finished())
    });
    for (export, how) in exports {
        check_eq(
            &not_returned(format!(
                "whether `JaegerExporter::export` with a timeout of 200 ms returns within 20 s, if \
                 the receiver {how}"
            )),
            export.is_finished(),
            true,
            "The timeout covers the whole request. An export that never returns keeps all later \
             spans from being exported. (1.11, 1.14)",
        );
    }
}

/// Exports one span with an attribute of this size. Other tests judge the result.
fn export(endpoint: String, size: usize) {
    let _ = catch_unwind(|| {
        let jaeger = JaegerExporter::new(endpoint).with_timeout(ms(200));
        let span = SpanBuilder::new("upload").with_attribute("body", "x".repeat(size));
        jaeger.export(vec![span.start().end()])
    });
}
