//! A flush must wait, however long the backend takes.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use crate::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};

/// An exporter whose first two calls are slow.
#[derive(Default)]
struct SlowBackend {
    calls: AtomicUsize,
    spans: AtomicUsize,
}

impl SpanExporter for SlowBackend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if self.calls.fetch_add(1, Ordering::SeqCst) < 2 {
            thread::sleep(Duration::from_millis(200));
        }
        self.spans.fetch_add(spans.len(), Ordering::SeqCst);
        Ok(())
    }
}

/// Section 1.6.
#[test_kit::test]
fn a_flush_waits_for_a_slow_exporter() {
    for (count, threads) in [(1000, 1), (10, 3)] {
        let backend = Arc::new(SlowBackend::default());
        let tracer = Tracer::new("test-service", Arc::new(AlwaysOnSampler), backend.clone());
        (0..count).for_each(|_| drop(tracer.span("order").start()));
        // A background thread, if there is one, is now in the middle of an export.
        thread::sleep(Duration::from_millis(20));
        thread::scope(|scope| {
            for _ in 0..threads {
                scope.spawn(|| tracer.flush());
            }
        });
        assert_eq!(
            backend.spans.load(Ordering::SeqCst),
            count,
            "the number of exported spans, after {count} ended and {threads} thread(s) flushed"
        );
    }
}
