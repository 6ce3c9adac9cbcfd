//! The essential rules: a trace is a tree, and no span is lost or exported twice.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use super::{Headers, exported};
use crate::{
    AlwaysOnSampler, ExportError, Propagator, Span, SpanExporter, TraceContext, TraceFlags,
    TraceId, Tracer, W3CTraceContextPropagator,
};

/// Section 1.3.
#[test_kit::test]
fn a_child_is_directly_below_its_parent() {
    test_kit::for_seeds(20, |run| {
        exported(|tracer| {
            let mut contexts = vec![tracer.span("root").start().context().clone()];
            // One random id in 16 begins with a zero. This one always does.
            contexts[0].trace_id = TraceId(run.draw(1..=u64::MAX).into());
            contexts[0].flags = TraceFlags::with_sampled(run.chance(50));
            contexts[0].trace_state = "shop=1".to_owned();
            for _ in 0..8 {
                let parent = run.pick(&contexts);
                run.step(format!("a span starts below {parent:x?}"));
                let mut given = parent.clone();
                if run.chance(50) {
                    let mut headers = Headers::default();
                    W3CTraceContextPropagator.inject(&parent, &mut headers);
                    run.step(format!("that context travels as {headers:?}"));
                    let received = W3CTraceContextPropagator.extract(&headers);
                    given = received.expect("`extract` must find the injected context");
                }
                let inherited = |it: &TraceContext| (it.flags.is_sampled(), it.trace_state.clone());
                assert_eq!(
                    inherited(&given.child()),
                    inherited(&parent),
                    "the sampled flag and the state of a child's context"
                );
                let span = tracer.span_with_parent("child", &given).start();
                let child = span.context();
                assert_eq!(child.trace_id, parent.trace_id, "the child's trace");
                let parent_id = Some(parent.span_id);
                assert_eq!(child.parent_span_id, parent_id, "the child's parent");
                assert_ne!(child.span_id, parent.span_id, "a child has a new span id");
                contexts.push(child.clone());
            }
        });
    });
}

/// Section 1.2.
#[test_kit::test]
fn the_header_of_another_library_is_read_without_a_panic() {
    let header = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-09";
    let read = TraceContext::from_traceparent(header);
    assert_eq!(
        read.map(|it| (it.trace_id.0, it.span_id.0, it.flags.is_sampled())),
        Some((0x4bf92f3577b34da6a3ce929d0e0e4736, 0x00f067aa0ba902b7, true)),
        "the ids and the sampled flag in {header}"
    );
    for end in 0..header.len() {
        let (start, rest) = header.split_at(end);
        TraceContext::from_traceparent(start);
        for skipped in 1..=rest.len().min(2) {
            TraceContext::from_traceparent(&format!("{start}é{}", &rest[skipped..]));
        }
    }
}

/// Ends a span for each number: with `end`, with a drop, or with a drop during a panic.
fn end_spans(tracer: &Tracer, numbers: Range<usize>, flush_every: usize) {
    for number in numbers {
        let span = tracer.span(number.to_string()).start();
        if number.is_multiple_of(2) {
            span.end();
        } else if number.is_multiple_of(7) {
            let _ = catch_unwind(AssertUnwindSafe(move || {
                let _span = span;
                resume_unwind(Box::new(()));
            }));
        }
        if number.is_multiple_of(flush_every) {
            tracer.flush();
        }
    }
}

/// Section 1.6.
#[test_kit::test]
fn each_ended_span_is_exported_once() {
    for (threads, each, flush_every) in [(1, 20, 6), (1, 700, 1000), (4, 200, 30)] {
        let spans = exported(|tracer| {
            thread::scope(|scope| {
                for first in (0..threads).map(|index| index * each) {
                    scope.spawn(move || end_spans(tracer, first..first + each, flush_every));
                }
            });
        });
        let case = format!("{threads} thread(s) ended {each} spans each, followed by a flush");
        for name in (0..threads * each).map(|number| number.to_string()) {
            let copies = spans.iter().filter(|span| span.name == name).count();
            assert_eq!(copies, 1, "{case}: the exported copies of span {name}");
        }
    }
}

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
