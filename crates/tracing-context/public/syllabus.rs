//! The scenarios of the syllabus: contexts, spans, sampling, propagation, baggage.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use crate::{
    AlwaysOnSampler, AttributeValue, Baggage, Carrier, ExportError, Propagator, RatioSampler,
    Sampler, Span, SpanExporter, SpanKind, SpanStatus, TraceContext, Tracer,
    W3CTraceContextPropagator,
};

#[derive(Default)]
struct Batches(Mutex<Vec<Vec<Span>>>);

impl SpanExporter for Batches {
    fn export(&self, batch: Vec<Span>) -> Result<(), ExportError> {
        self.0.lock().unwrap().push(batch);
        Ok(())
    }
}

/// The spans that are exported when `work` has returned and the tracer is flushed, sorted by name.
fn exported_after(work: impl FnOnce(&Tracer)) -> Vec<Span> {
    let batches = Arc::new(Batches::default());
    let tracer = Tracer::new("test-service", Arc::new(AlwaysOnSampler), batches.clone());
    work(&tracer);
    tracer.flush();
    let mut spans = batches.0.lock().unwrap().concat();
    spans.sort_by(|one, other| one.name.cmp(&other.name));
    spans
}

/// A map of headers as a carrier. Your crate must not contain this `impl` as well.
impl Carrier for HashMap<String, String> {
    fn get(&self, name: &str) -> Option<&str> {
        HashMap::get(self, name).map(String::as_str)
    }

    fn set(&mut self, name: &str, value: String) {
        self.insert(name.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        HashMap::keys(self).map(String::as_str).collect()
    }
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_new_root_has_no_parent() {
    let parent = TraceContext::new_root().parent_span_id;
    assert_eq!(parent, None, "a root should have no parent span");
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_child_is_of_the_same_trace() {
    let root = TraceContext::new_root();
    let child = root.child();
    assert_eq!(
        (child.trace_id, child.parent_span_id),
        (root.trace_id, Some(root.span_id)),
        "a child should stay in the trace of its parent, and name its span"
    );
    assert_ne!(
        child.span_id, root.span_id,
        "a child should get a span id of its own"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_traceparent_comes_back() {
    let fields = |context: &TraceContext| {
        (
            context.trace_id,
            context.span_id,
            context.flags.is_sampled(),
        )
    };
    let sent = TraceContext::new_root();
    let received = TraceContext::from_traceparent(&sent.to_traceparent());
    assert_eq!(
        received.as_ref().map(fields),
        Some(fields(&sent)),
        "the trace id, the context's own span id and the sampled flag should come back from the \
         header"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_traceparent_has_four_fields() {
    let header = TraceContext::new_root().to_traceparent();
    assert!(
        header.starts_with("00-"),
        "a traceparent should be written in version 00; got {header:?}"
    );
    assert_eq!(
        header.split('-').map(str::len).collect::<Vec<_>>(),
        [2, 32, 16, 2],
        "version, trace id, span id and flags should have these lengths, leading zeros included; \
         got {header:?}"
    );
}

/// Section 1.9.
#[test_kit::test]
fn a_span_ends_with_its_scope() {
    let spans = exported_after(|tracer| {
        let builder = tracer.span("test-operation").with_kind(SpanKind::Internal);
        let mut operation = builder.with_attribute("key", "value").start();
        operation.add_event("something happened");
        operation.set_status(SpanStatus::Ok);
    });
    let ended = spans
        .iter()
        .map(|span| (&*span.name, span.end_time.is_some()));
    assert_eq!(
        ended.collect::<Vec<_>>(),
        [("test-operation", true)],
        "a span that is dropped should be exported once, with its name and an end time"
    );
}

/// Section 1.9.
#[test_kit::test]
fn a_child_span_knows_its_parent() {
    let spans = exported_after(|tracer| {
        let parent = tracer.span("parent").start();
        drop(tracer.span_with_parent("child", parent.context()).start());
    });
    let names: Vec<&str> = spans.iter().map(|span| &*span.name).collect();
    assert_eq!(
        names,
        ["child", "parent"],
        "the flush should export both spans, once each"
    );
    let (child, parent) = (&spans[0].context, &spans[1].context);
    assert_eq!(
        (child.trace_id, child.parent_span_id),
        (parent.trace_id, Some(parent.span_id)),
        "the child span should be in the trace of its parent, and name its span id"
    );
}

/// Section 1.10, hint 3.
#[test_kit::test]
fn ratios_of_0_and_1_are_never_and_always() {
    let root = TraceContext::new_root();
    for (ratio, expected) in [(0.0, 0), (1.0, 100)] {
        let sampler = RatioSampler::new(ratio);
        let sampled = (0..100).filter(|_| sampler.should_sample(&root, "test"));
        assert_eq!(
            sampled.count(),
            expected,
            "a ratio of {ratio} should sample {root:?} in {expected} of 100 decisions"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
fn a_context_travels_in_headers() {
    let sent = TraceContext::new_root();
    let mut headers = HashMap::new();
    W3CTraceContextPropagator.inject(&sent, &mut headers);
    assert!(
        headers.contains_key("traceparent"),
        "`inject` should set the header traceparent; got {headers:?}"
    );
    let received = W3CTraceContextPropagator.extract(&headers);
    assert_eq!(
        received.map(|context| context.trace_id),
        Some(sent.trace_id),
        "`extract` should find the trace id that was injected"
    );
}

/// Section 1.9.
#[test_kit::test]
fn events_are_exported_with_their_span() {
    let attribute = ("key".to_owned(), AttributeValue::String("value".to_owned()));
    let spans = exported_after(|tracer| {
        let mut active = tracer.span("with-events").start();
        active.add_event("event1");
        active.add_event_with_attrs("event2", HashMap::from([attribute]));
    });
    let events = spans.iter().flat_map(|span| &span.events);
    assert_eq!(
        events.map(|event| &*event.name).collect::<Vec<_>>(),
        ["event1", "event2"],
        "the exported span should have both events, in the order in which they were added"
    );
}

/// Section 1.7, hint 6.
#[test_kit::test]
fn baggage_is_set_read_and_removed() {
    const KEYS: [&str; 3] = ["user_id", "tenant", "nonexistent"];
    let mut baggage = Baggage::new();
    for (key, value) in KEYS.into_iter().zip(["12345", "acme"]) {
        baggage.set(key, value);
    }
    assert_eq!(
        KEYS.map(|key| baggage.get(key)),
        [Some("12345"), Some("acme"), None],
        "of the keys {KEYS:?}, the two that were set should have their values"
    );
    baggage.remove("user_id");
    assert_eq!(
        KEYS.map(|key| baggage.get(key)),
        [None, Some("acme"), None],
        "of the keys {KEYS:?}, `remove` should remove only the first"
    );
}
