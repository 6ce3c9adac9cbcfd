//! The export of spans that have ended.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};

use super::runs::LONG;
use crate::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};

/// A tracer with batches of 2 spans, and room for 10.
fn small_tracer(exporter: Arc<dyn SpanExporter>) -> Tracer {
    Tracer::new("test", Arc::new(AlwaysOnSampler), exporter).with_batching(2, 10)
}

/// Sends the size of each batch, unless it is down.
struct Sizes {
    is_down: AtomicBool,
    sizes: Sender<usize>,
}

impl Sizes {
    fn new() -> (Arc<Self>, Receiver<usize>) {
        let (sizes, received) = channel();
        let is_down = AtomicBool::new(false);
        (Arc::new(Self { is_down, sizes }), received)
    }

    fn set_down(&self, is_down: bool) {
        self.is_down.store(is_down, Ordering::SeqCst);
    }
}

impl SpanExporter for Sizes {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if self.is_down.load(Ordering::SeqCst) {
            return Err(ExportError::Failed("the backend is down".to_string()));
        }
        let _ = self.sizes.send(spans.len());
        Ok(())
    }
}

/// Section 1.11. The second half checks that a failed batch is kept (1.13).
#[test_kit::test]
fn a_full_batch_goes_out_by_itself_and_a_failed_one_is_kept() {
    let (exporter, sizes) = Sizes::new();
    let tracer = small_tracer(exporter.clone());
    tracer.span("first").start().end();
    tracer.span("second").start().end();
    assert_eq!(
        sizes.recv_timeout(LONG),
        Ok(2),
        "a full batch of two spans should be exported without a flush"
    );

    exporter.set_down(true);
    tracer.span("third").start().end();
    tracer.flush();
    exporter.set_down(false);
    tracer.flush();
    assert_eq!(
        sizes.try_recv(),
        Ok(1),
        "the batch that failed should be kept, and retried by the next flush"
    );
}

/// Section 1.13. There is room for 10 spans, and 100 end while the backend is down.
#[test_kit::test]
fn an_outage_costs_spans_and_not_memory() {
    let (exporter, sizes) = Sizes::new();
    let tracer = small_tracer(exporter.clone());
    exporter.set_down(true);
    for _ in 0..100 {
        tracer.span("order").start().end();
    }
    tracer.flush();
    exporter.set_down(false);
    tracer.flush();

    let exported: usize = sizes.try_iter().sum();
    assert!(
        (10..=12).contains(&exported),
        "the flush should export the 10 spans that fit, and at most one batch more; got {exported}"
    );
    assert_eq!(
        exported as u64 + tracer.dropped(),
        100,
        "each span should be exported or counted as dropped"
    );
}

/// Reports each of its calls. An export hangs until the test drops the sender of `gate`.
struct Hanging {
    calls: Sender<&'static str>,
    gate: Mutex<Receiver<()>>,
}

impl SpanExporter for Hanging {
    fn export(&self, _: Vec<Span>) -> Result<(), ExportError> {
        let _ = self.calls.send("export");
        let _ = self.gate.lock().unwrap().recv();
        Ok(())
    }

    fn shutdown(&self) {
        let _ = self.calls.send("shutdown");
    }
}

/// A tracer with batches of 2, and the other ends of its exporter's channels.
fn hanging_tracer() -> (Arc<Tracer>, Receiver<&'static str>, Sender<()>) {
    let (calls, reported) = channel();
    let (hold, gate) = channel();
    let gate = Mutex::new(gate);
    let exporter = Arc::new(Hanging { calls, gate });
    (Arc::new(small_tracer(exporter)), reported, hold)
}

/// Section 1.11, hint 1. The export that hangs is first that of a full batch, then that of a flush.
#[test_kit::test]
fn requests_go_on_while_the_backend_hangs() {
    for flush in [false, true] {
        let (tracer, calls, _hold) = hanging_tracer();
        if flush {
            let tracer = Arc::clone(&tracer);
            std::thread::spawn(move || {
                tracer.span("order").start().end();
                tracer.flush();
            });
            assert_eq!(
                calls.recv_timeout(LONG),
                Ok("export"),
                "a flush should export a batch that is not full"
            );
        }

        let (done, finished) = channel();
        std::thread::spawn(move || {
            for _ in 0..5 {
                tracer.span("order").start().end();
            }
            let _ = done.send(());
        });
        assert!(
            finished.recv_timeout(LONG).is_ok(),
            "ending a span should not wait for the exporter (during a flush: {flush})"
        );
    }
}

/// Section 1.12.
#[test_kit::test]
fn the_exporter_closes_after_the_last_batch() {
    let (tracer, calls, hold) = hanging_tracer();
    drop(hold);
    tracer.span("last").start().end();
    tracer
        .shutdown()
        .expect("`shutdown` should succeed, because the exporter accepts all spans");
    assert_eq!(
        calls.try_iter().collect::<Vec<_>>(),
        ["export", "shutdown"],
        "`shutdown` should export the last span, and only then shut the exporter down"
    );
}
