//! The scenarios of the syllabus.

use std::collections::HashMap;
use std::net::TcpListener;

use crate::{
    JaegerExporter, Meter, OtlpExporter, Span, SpanContext, SpanId, SpanStatus, Trace,
    TraceContextPropagator, TraceId, TracerProvider, info_span,
};

/// Section 1.3, no hint.
#[test_kit::test]
fn a_span_without_a_parent_is_a_root() {
    let span = info_span!("test-operation");
    assert_eq!(
        (span.name.as_str(), span.parent_id),
        ("test-operation", None),
        "expected the name, and no parent: no span is entered"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn a_child_joins_the_trace_of_its_parent() {
    let parent = info_span!("parent");
    let child = info_span!("child", parent);
    assert_eq!(
        (child.trace_id, child.parent_id),
        (parent.trace_id, Some(parent.span_id)),
        "expected the trace and the id of `parent`"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn a_span_is_current_while_its_guard_lives() {
    let current = || SpanContext::current().map(|context| context.span_id);
    let span = info_span!("operation");
    let guard = span.enter();
    assert_eq!(
        current(),
        Some(span.span_id.clone()),
        "expected the entered span"
    );
    drop(guard);
    assert_eq!(current(), None, "expected no span after the guard's drop");
}

/// Section 1.2.
#[test_kit::test]
fn a_span_records_attributes_events_and_its_duration() {
    let attributes = [("http.method", "GET"), ("http.url", "/api/users")];
    let events = ["request_started", "response_received"];
    let mut span = info_span!("http-request");
    for ((key, value), event) in attributes.into_iter().zip(events) {
        span.set_attribute(key, value);
        span.add_event(event);
    }
    span.set_status(SpanStatus::Ok);
    span.end();

    let expected = attributes.map(|(key, value)| (key.to_owned(), value.to_owned()));
    assert_eq!(
        span.attributes,
        HashMap::from(expected),
        "expected both attributes"
    );
    let names: Vec<&str> = span.events.iter().map(|event| &*event.name).collect();
    assert_eq!(names, events, "expected both events, in their order");
    assert!(span.duration().is_some(), "expected a duration after `end`");
}

/// Section 1.2.
#[test_kit::test]
fn a_span_keeps_the_reason_of_its_failure() {
    let mut span = info_span!("failing-op");
    span.set_status(SpanStatus::Error("Connection timeout".to_owned()));
    assert!(
        matches!(&span.status, SpanStatus::Error(reason) if reason == "Connection timeout"),
        "expected the error with its reason, got {:?}",
        span.status
    );
}

/// Section 1.2.
#[test_kit::test]
fn a_trace_finds_its_root() {
    let mut trace = Trace::new();
    let root = Span::new("root", trace.trace_id.clone(), None);
    let child = |name| Span::new(name, root.trace_id.clone(), Some(root.span_id.clone()));
    let children = ["child1", "child2"].map(child);
    trace.spans.push(root);
    trace.spans.extend(children);
    assert_eq!(
        (trace.spans.len(), trace.root_span().map(|span| &*span.name)),
        (3, Some("root")),
        "expected three spans, and the one without a parent as the root"
    );
}

/// Section 1.4.
#[test_kit::test]
fn an_injected_context_is_extracted() {
    let sent = SpanContext::from_span(&info_span!("origin-span"));
    let propagator = TraceContextPropagator::new();
    let mut headers = HashMap::new();
    propagator.inject(&sent, &mut headers);
    let received = propagator.extract(&headers);
    assert_eq!(
        received.map(|context| (context.trace_id, context.span_id)),
        Some((sent.trace_id, sent.span_id)),
        "expected the injected ids from {headers:?}"
    );
}

/// Section 1.4.
#[test_kit::test]
fn traceparent_has_version_ids_and_flags() {
    let trace = "0af7651916cd43dd8448eb211c80319c";
    let span = "b7ad6b7169203331";
    let context = SpanContext::new(TraceId(trace.to_owned()), SpanId(span.to_owned()));
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject(&context, &mut headers);
    assert_eq!(
        headers.remove("traceparent"),
        Some(format!("00-{trace}-{span}-01")),
        "expected version 00, both ids, and the sampled flag"
    );
}

/// Section 1.6.
#[test_kit::test]
fn a_provider_with_two_exporters_starts_spans_before_a_collector_answers() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = silent.local_addr().unwrap().to_string();
    let builder = TracerProvider::builder()
        .with_exporter(OtlpExporter::new(&format!("http://{address}")))
        .with_exporter(JaegerExporter::new(&address));
    let provider = builder.build();
    let name = provider.tracer("my-service").start("operation").name;
    assert_eq!(name, "operation", "expected the name given to `start`");
}

/// Section 1.10, no hint.
#[test_kit::test]
async fn a_counter_adds_up() {
    let requests = Meter::new("test").counter("requests_total");
    for value in [1, 1, 5] {
        requests.add(value).await;
    }
    assert_eq!(requests.get().await, 7, "expected 1 + 1 + 5");
}

/// Section 1.10.
#[test_kit::test]
async fn a_histogram_has_its_values_and_their_median() {
    let durations = Meter::new("test").histogram("request_duration_ms");
    let values = [10.0, 20.0, 15.0, 100.0];
    for value in values {
        durations.record(value).await;
    }
    assert_eq!(
        durations.values().await,
        values,
        "expected the recorded values, the oldest first"
    );
    assert_eq!(
        durations.percentile(50.0).await,
        Some(15.0),
        "expected the second smallest of four values"
    );
}
