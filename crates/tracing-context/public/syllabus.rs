//! The scenarios of the syllabus, with an exporter and a carrier for them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use crate::{
    AlwaysOnSampler, AttributeValue, Baggage, Carrier, ExportError, Propagator, RatioSampler,
    Sampler, Span, SpanExporter, SpanKind, SpanStatus, TraceContext, TraceFlags, Tracer,
    W3CTraceContextPropagator,
};

/// An exporter that keeps the batches that it gets.
#[derive(Default)]
struct Backend(Mutex<Vec<Vec<Span>>>);

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.0.lock().unwrap().push(spans);
        Ok(())
    }
}

/// Gives `work` a new tracer, flushes it, and returns the batches that it has exported.
pub(crate) fn batches(sampler: Arc<dyn Sampler>, work: impl FnOnce(&Tracer)) -> Vec<Vec<Span>> {
    let backend = Arc::new(Backend::default());
    let tracer = Tracer::new("test-service", sampler, backend.clone());
    work(&tracer);
    tracer.flush();
    backend.0.lock().unwrap().clone()
}

/// Returns the spans that `work` leaves when every span is sampled, sorted by name.
pub(crate) fn exported(work: impl FnOnce(&Tracer)) -> Vec<Span> {
    let mut spans = batches(Arc::new(AlwaysOnSampler), work).concat();
    spans.sort_by(|a, b| a.name.cmp(&b.name));
    spans
}

pub(crate) fn names(spans: &[Span]) -> Vec<&str> {
    spans.iter().map(|span| span.name.as_str()).collect()
}

/// The headers of a request.
#[derive(Debug, Default)]
pub(crate) struct Headers(BTreeMap<String, String>);

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.0.insert(key.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_new_root_has_no_parent() {
    let [root, other] = [TraceContext::new_root(), TraceContext::new_root()];
    assert_eq!(root.parent_span_id, None, "a root has no parent");
    assert_ne!(root.trace_id, other.trace_id, "a root begins a new trace");
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_child_is_of_the_same_trace() {
    let mut root = TraceContext::new_root();
    root.flags = TraceFlags::with_sampled(false);
    root.trace_state = "shop=1".to_owned();
    let child = root.child();
    assert_eq!(child.trace_id, root.trace_id, "the child's trace");
    let parent_id = Some(root.span_id);
    assert_eq!(child.parent_span_id, parent_id, "the child's parent");
    assert_ne!(child.span_id, root.span_id, "a child has a new span id");
    assert!(!child.flags.is_sampled(), "a child keeps the flags");
    assert_eq!(child.trace_state, "shop=1", "a child keeps the state");
}

/// Section 1.4.
#[test_kit::test]
fn a_traceparent_comes_back() {
    let fields = |it: TraceContext| (it.trace_id, it.span_id, it.flags.is_sampled());
    let root = TraceContext::new_root();
    let header = root.to_traceparent();
    let read = TraceContext::from_traceparent(&header).map(fields);
    assert_eq!(read, Some(fields(root)), "the ids and flag in {header}");
}

/// Section 1.4.
#[test_kit::test]
fn a_traceparent_has_four_fields() {
    let mut root = TraceContext::new_root();
    root.trace_id.0 = 0xabc;
    root.span_id.0 = 0xdef;
    let header = root.to_traceparent();
    let start = "00-00000000000000000000000000000abc-0000000000000def-";
    assert_eq!(header.get(..53), Some(start), "the header's start");
    assert_eq!(header.len(), 55, "the length of {header}");
}

/// Section 1.6.
#[test_kit::test]
fn a_context_travels_in_headers() {
    let root = TraceContext::new_root();
    let mut headers = Headers::default();
    W3CTraceContextPropagator.inject(&root, &mut headers);
    let header = headers.get("traceparent");
    assert!(header.is_some(), "inject set no traceparent: {headers:?}");
    let received = W3CTraceContextPropagator.extract(&headers);
    let trace = received.map(|context| context.trace_id);
    assert_eq!(trace, Some(root.trace_id), "the trace in {headers:?}");
}

/// Section 1.9.
#[test_kit::test]
fn a_span_ends_with_its_scope() {
    let spans = exported(|tracer| {
        let builder = tracer.span("test-operation").with_kind(SpanKind::Internal);
        let mut span = builder.with_attribute("key", "value").start();
        span.add_event("something happened");
        span.set_status(SpanStatus::Ok);
    });
    assert_eq!(names(&spans), ["test-operation"], "the exported spans");
    assert!(spans[0].end_time.is_some(), "a drop sets the end time");
    let status = &spans[0].status;
    assert!(matches!(status, SpanStatus::Ok), "Ok became {status:?}");
}

/// Section 1.9.
#[test_kit::test]
fn a_child_span_knows_its_parent() {
    let spans = exported(|tracer| {
        let parent = tracer.span("parent").start();
        drop(tracer.span_with_parent("child", parent.context()).start());
    });
    assert_eq!(names(&spans), ["child", "parent"], "the exported spans");
    let (child, parent) = (&spans[0].context, &spans[1].context);
    assert_eq!(child.trace_id, parent.trace_id, "the child's trace");
    let parent_id = Some(parent.span_id);
    assert_eq!(child.parent_span_id, parent_id, "the child's parent");
}

/// Section 1.9.
#[test_kit::test]
fn events_are_exported_with_their_span() {
    let spans = exported(|tracer| {
        let attribute = ("key".to_owned(), AttributeValue::String("value".to_owned()));
        let mut span = tracer.span("with-events").start();
        span.add_event("event1");
        span.add_event_with_attrs("event2", [attribute].into());
    });
    let events = spans.iter().flat_map(|span| &span.events);
    let events: Vec<&str> = events.map(|event| event.name.as_str()).collect();
    assert_eq!(events, ["event1", "event2"], "the exported events");
}

/// Section 1.10, hint 3.
#[test_kit::test]
fn ratios_of_0_and_1_are_never_and_always() {
    let root = TraceContext::new_root();
    let counts = [0.0, 1.0].map(RatioSampler::new).map(|sampler| {
        let sampled = (0..100).filter(|_| sampler.should_sample(&root, "test"));
        sampled.count()
    });
    assert_eq!(counts, [0, 100], "samples out of 100 at ratios 0 and 1");
}

/// Section 1.7, hint 6.
#[test_kit::test]
fn baggage_is_set_read_and_removed() {
    let mut baggage = Baggage::new();
    baggage.set("user_id", "12345");
    baggage.set("tenant", "acme");
    let keys = ["user_id", "tenant", "nonexistent"];
    let values = keys.map(|key| baggage.get(key));
    assert_eq!(values, [Some("12345"), Some("acme"), None], "get {keys:?}");
    baggage.remove("user_id");
    baggage.set("tenant", "globex");
    assert_eq!(baggage.get("user_id"), None, "the value of a removed key");
    let entries: Vec<_> = baggage.iter().collect();
    assert_eq!(entries, [("tenant", "globex")], "the remaining entries");
}
