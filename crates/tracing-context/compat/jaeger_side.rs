// The released version of `jaeger_exporter_side.rs`, for overlays that include it under this name.

use std::collections::HashMap;
use std::sync::mpsc::Receiver;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::receiver::{Request, receiver};
use super::{Attribute, Attributes, Sent, show};
use api::{
    AttributeValue, JaegerExporter, Severity, Span, SpanEvent, SpanExporter, SpanId, SpanKind,
    SpanLink, SpanStatus, TraceContext, TraceFlags, TraceId,
};

pub struct Exporter {
    jaeger: JaegerExporter,
    arrivals: Receiver<Request>,
}

impl Exporter {
    pub fn new(requests: usize) -> Self {
        let (endpoint, arrivals) = receiver(&vec![("200 OK", "{}"); requests]);
        let jaeger = JaegerExporter::new(endpoint)
            .with_service_name("replaced")
            .with_service_name("shop \"é\"")
            .with_timeout(Duration::from_secs(60));
        Self { jaeger, arrivals }
    }
}

fn at(nanoseconds: u64) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_nanos(nanoseconds)
}

fn context(trace_id: u128, span_id: u64, parent: Option<u64>) -> TraceContext {
    TraceContext {
        trace_id: TraceId(trace_id),
        span_id: SpanId(span_id),
        parent_span_id: parent.map(SpanId),
        flags: TraceFlags::with_sampled(true),
        trace_state: String::new(),
    }
}

fn attributes(attributes: &Attributes) -> HashMap<String, AttributeValue> {
    let value = |value: &Attribute| match value {
        Attribute::Text(text) => AttributeValue::String(text.to_string()),
        Attribute::Int(number) => AttributeValue::Int(*number),
        Attribute::Float(number) => AttributeValue::Float(*number),
        Attribute::Bool(truth) => AttributeValue::Bool(*truth),
        Attribute::Texts(texts) => {
            AttributeValue::StringArray(texts.iter().map(|text| text.to_string()).collect())
        }
        Attribute::Ints(numbers) => AttributeValue::IntArray(numbers.clone()),
    };
    attributes
        .iter()
        .map(|(key, of)| (key.to_string(), value(of)))
        .collect()
}

fn span(sent: &Sent) -> Span {
    use Severity::{Debug, Error, Fatal, Info, Trace, Warn};
    use SpanKind::{Client, Consumer, Internal, Producer, Server};
    let events = sent
        .events
        .iter()
        .map(|(name, time, with, severity)| SpanEvent {
            name: name.to_string(),
            timestamp: at(*time),
            attributes: attributes(with),
            severity: severity.map(|severity| [Trace, Debug, Info, Warn, Error, Fatal][severity]),
        });
    let links = sent.links.iter().map(|(trace_id, span_id)| SpanLink {
        context: context(*trace_id, *span_id, None),
        attributes: HashMap::new(),
    });
    Span {
        context: context(sent.trace_id, sent.span_id, sent.parent),
        name: sent.name.to_string(),
        kind: [Internal, Server, Client, Producer, Consumer][sent.kind],
        start_time: at(sent.start),
        end_time: Some(at(sent.start + sent.lasts)),
        attributes: attributes(&sent.attributes),
        events: events.collect(),
        status: match sent.status {
            (0, _) => SpanStatus::Unset,
            (1, _) => SpanStatus::Ok,
            (_, message) => SpanStatus::Error {
                message: message.to_string(),
            },
        },
        links: links.collect(),
    }
}

impl Side<Vec<Sent>> for Exporter {
    fn apply(&mut self, spans: &Vec<Sent>, view: &mut View) {
        let outcome = self.jaeger.export(spans.iter().map(span).collect());
        let rule = "`export` must return `Ok` when the receiver answers 200. (1.14)";
        view.equal("whether export() is Ok", outcome.is_ok(), rule);
        let request = self.arrivals.try_recv().ok();
        view.equal(
            "whether a request has arrived",
            request.is_some(),
            "`export` must send its request before it returns. (1.14)",
        );
        if let Some(request) = request {
            show(&request, view);
        }
    }
}
