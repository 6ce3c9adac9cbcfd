//! The essential rules: a trace is a tree, and no span is lost or exported twice.

use std::ops::Range;
use std::thread;

use super::{Headers, exported};
use crate::{Propagator, TraceId, Tracer, W3CTraceContextPropagator};

/// Section 1.3.
#[test_kit::test]
fn a_child_is_directly_below_its_parent() {
    test_kit::for_seeds(20, |run| {
        exported(|tracer| {
            let mut contexts = vec![tracer.span("root").start().context().clone()];
            // One random id in 16 begins with a zero. This one always does.
            contexts[0].trace_id = TraceId(run.draw(1..=u64::MAX).into());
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
                let span = tracer.span_with_parent("child", &given).start();
                let child = span.context();
                assert_eq!(child.trace_id, parent.trace_id, "the child's trace");
                let parent_id = Some(parent.span_id);
                assert_eq!(child.parent_span_id, parent_id, "the child's parent");
                contexts.push(child.clone());
            }
        });
    });
}

/// Ends a span for each number: with `end` if the number is even, and otherwise with a drop.
fn end_spans(tracer: &Tracer, numbers: Range<usize>, flush_every: usize) {
    for number in numbers {
        let span = tracer.span(number.to_string()).start();
        if number.is_multiple_of(2) {
            span.end();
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
