//! A flush must wait, however long the backend takes, and whatever other threads do.

use std::collections::HashSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, RwLock};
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
///
/// If flushes overlap, the next one after a span's end may be another thread's. A span therefore
/// counts as missing only if the calls that are under way do not export it either.
fn racing_flushes_find_their_spans() {
    let names = Arc::new(Names::default());
    let tracer = Tracer::new("test-service", Arc::new(AlwaysOnSampler), names.clone());
    let deadline = Instant::now() + Duration::from_millis(300);
    let next_number = AtomicUsize::new(0);
    let missing = AtomicUsize::new(0);
    // Each call holds this for reading, so a writer waits for them, and keeps new ones from starting.
    let calls = RwLock::new(());
    let call = |action: &dyn Fn()| {
        let _under_way = calls.read().unwrap();
        action();
    };
    let is_exported = |name: &str| names.0.lock().unwrap().remove(name);
    let work = || {
        while Instant::now() < deadline {
            // A thread that wakes up interrupts another at any point, even on one core.
            thread::sleep(Duration::from_micros(1));
            let name = next_number.fetch_add(1, Ordering::SeqCst).to_string();
            call(&|| drop(tracer.span(name.as_str()).start()));
            call(&|| tracer.flush());
            if !is_exported(&name) {
                let _quiet = calls.write().unwrap();
                missing.fetch_add(usize::from(!is_exported(&name)), Ordering::SeqCst);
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
        "the number of spans that were not exported after a flush on their own thread and all \
         calls that overlapped it, while 8 threads ended spans and flushed"
    );
}
