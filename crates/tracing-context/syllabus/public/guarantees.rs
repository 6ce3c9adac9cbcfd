//! A flush must wait, however long the backend takes, and whatever other threads do.

use std::collections::HashSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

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
    racing_flushes_find_their_spans();
}

/// An exporter that remembers the names of its spans.
#[derive(Default)]
struct Names(Mutex<HashSet<String>>);

impl SpanExporter for Names {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let names = spans.into_iter().map(|span| span.name);
        self.0.lock().unwrap().extend(names);
        Ok(())
    }
}

/// Some races show only once in thousands of calls.
fn racing_flushes_find_their_spans() {
    let names = Arc::new(Names::default());
    let tracer = Tracer::new("test-service", Arc::new(AlwaysOnSampler), names.clone());
    let deadline = Instant::now() + Duration::from_millis(300);
    let next_number = AtomicUsize::new(0);
    let missing = AtomicUsize::new(0);
    let work = || {
        while Instant::now() < deadline {
            let name = next_number.fetch_add(1, Ordering::SeqCst).to_string();
            drop(tracer.span(name.as_str()).start());
            tracer.flush();
            if !names.0.lock().unwrap().remove(&name) {
                missing.fetch_add(1, Ordering::SeqCst);
            }
        }
    };
    thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(work);
        }
    });
    assert_eq!(
        missing.into_inner(),
        0,
        "the number of spans that were not exported when the next flush on their own thread \
         returned, while 8 threads ended spans and flushed"
    );
}
