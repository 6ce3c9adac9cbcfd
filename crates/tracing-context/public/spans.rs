//! Spans, from their start to their export.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;

use super::backend::Backend;
use crate::{
    AlwaysOffSampler, AlwaysOnSampler, RatioSampler, Sampler, SpanBuilder, TraceContext, TraceId,
    Tracer,
};

/// Section 1.10, hint 4.
#[test_kit::test]
fn a_span_that_is_not_sampled_is_not_exported() {
    let backend = Arc::new(Backend::default());
    let tracer = Tracer::new("test", Arc::new(AlwaysOffSampler), backend.clone());
    let span = tracer.span("off").start();
    assert!(
        !span.context().flags.is_sampled(),
        "the span should not be sampled: the sampler excludes every trace"
    );

    drop(span);
    tracer.flush();
    assert_eq!(
        backend.spans().len(),
        0,
        "a span that is not sampled should not be exported, even by a flush"
    );
}

/// Section 1.12.
#[test_kit::test]
fn a_shutdown_exports_what_has_ended() {
    let backend = Arc::new(Backend::default());
    let tracer = Tracer::new("test", Arc::new(AlwaysOnSampler), backend.clone());
    tracer.span("first").start().end();
    tracer
        .shutdown()
        .expect("`shutdown` should succeed, because the exporter accepts all spans");
    assert_eq!(
        backend.spans().len(),
        1,
        "`shutdown` should export the span that had ended before it"
    );
}

/// Section 1.9.
#[test_kit::test]
fn end_returns_what_was_recorded() {
    let mut span = SpanBuilder::new("GET /")
        .with_attribute("status", 404)
        .start();
    span.set_error("no such page");
    let span = span.end();
    assert_eq!(
        span.name, "GET /",
        "the span should have the name that its builder was given"
    );
    assert!(
        span.attributes.contains_key("status"),
        "the span should keep the attribute \"status\" of its builder; got {span:?}"
    );
    assert!(
        span.end_time >= Some(span.start_time),
        "an ended span should have an end time that is not before its start; got {span:?}"
    );
}

/// Section 1.10, hint 1. The two services have samplers that disagree.
#[test_kit::test]
fn the_root_decides_for_the_whole_trace() {
    let backend = Arc::new(Backend::default());
    let on = Tracer::new("on", Arc::new(AlwaysOnSampler), backend.clone());
    let off = Tracer::new("off", Arc::new(AlwaysOffSampler), backend);
    for (shop, bank, expected) in [(&on, &off, true), (&off, &on, false)] {
        let order = shop.span("order").start();
        let charge = bank.span_with_parent("charge", order.context()).start();
        assert_eq!(
            charge.context().flags.is_sampled(),
            expected,
            "a child should follow its parent, whatever its own tracer's sampler would say"
        );
    }
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_grandchild_is_below_the_child_and_not_below_the_root() {
    let order = TraceContext::new_root();
    let reservation = order.child();
    let postage = reservation.child();
    assert_eq!(
        (reservation.parent_span_id, postage.parent_span_id),
        (Some(order.span_id), Some(reservation.span_id)),
        "the parent of a child should be the root, and that of a grandchild should be the child"
    );
}

/// Section 1.10, hint 5.
#[test_kit::test]
fn a_ratio_sampler_keeps_the_ids_whose_last_56_bits_are_high() {
    let sampler = RatioSampler::new(0.25);
    let mut context = TraceContext::new_root();
    for (id, expected) in [(0xc1 << 48, true), (0xffbf << 48, false)] {
        context.trace_id = TraceId(id);
        assert_eq!(
            sampler.should_sample(&context, "order"),
            expected,
            "{id:#x} should be sampled exactly if its last 56 bits are at least 0xc0000000000000"
        );
    }
}

/// Section 1.9. `end` consumes the span, so `Drop` runs after it.
#[test_kit::test]
fn ended_and_dropped_spans_arrive_once_each() {
    let backend = Arc::new(Backend::default());
    let tracer = Tracer::new("test", Arc::new(AlwaysOnSampler), backend.clone());
    tracer.span("ended").start().end();
    drop(tracer.span("dropped").start());
    let span = tracer.span("dropped in a panic").start();
    let request = thread::spawn(move || {
        let _span = span;
        resume_unwind(Box::new("the request crashes"));
    });
    let _ = request.join();
    tracer.flush();

    let spans = backend.spans();
    let mut names: Vec<&str> = spans.iter().map(|span| span.name.as_str()).collect();
    names.sort_unstable();
    assert_eq!(
        names,
        ["dropped", "dropped in a panic", "ended"],
        "a flush should export each span once, however it ended"
    );
}
