// This file is compiled twice, with `api` as the reference and as the submission.

use std::collections::HashMap;
use std::sync::mpsc::Receiver;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::otlp_json::observe_request;
use super::super::receiver::{OK, Request, StopGuard, guarded_receiver};
use super::{Attribute, Attributes, Ids, SpanData, Status};
use api::{
    AttributeValue, JaegerExporter, Severity, Span, SpanEvent, SpanExporter, SpanId, SpanKind,
    SpanLink, SpanStatus, TraceContext, TraceFlags, TraceId,
};

pub struct Exporter {
    jaeger: JaegerExporter,
    arrivals: Receiver<Request>,
    _server: StopGuard,
}

impl Exporter {
    pub fn new(requests: usize) -> Self {
        let (endpoint, arrivals, server) = guarded_receiver(&vec![OK; requests]);
        let jaeger = JaegerExporter::new(endpoint)
            .with_service_name("replaced")
            .with_service_name("shop \"é\"")
            .with_timeout(Duration::from_secs(60));
        Self {
            jaeger,
            arrivals,
            _server: server,
        }
    }
}

fn at(nanoseconds: u64) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_nanos(nanoseconds)
}

fn context(ids: &Ids) -> TraceContext {
    TraceContext {
        trace_id: TraceId(ids.trace),
        span_id: SpanId(ids.span),
        parent_span_id: ids.parent.map(SpanId),
        flags: TraceFlags::with_sampled(true),
        trace_state: String::new(),
    }
}

fn attributes(attributes: &Attributes) -> HashMap<String, AttributeValue> {
    let convert = |value: &Attribute| match value {
        Attribute::Text(text) => AttributeValue::String(text.to_string()),
        Attribute::Int(number) => AttributeValue::Int(*number),
        Attribute::Float(number) => AttributeValue::Float(*number),
        Attribute::Bool(flag) => AttributeValue::Bool(*flag),
        Attribute::Texts(texts) => {
            AttributeValue::StringArray(texts.iter().map(|text| text.to_string()).collect())
        }
        Attribute::Ints(numbers) => AttributeValue::IntArray(numbers.clone()),
    };
    attributes
        .iter()
        .map(|(key, value)| (key.to_string(), convert(value)))
        .collect()
}

fn span(data: &SpanData) -> Span {
    use Severity::{Debug, Error, Fatal, Info, Trace, Warn};
    use SpanKind::{Client, Consumer, Internal, Producer, Server};

    let events = data.events.iter().map(|event| SpanEvent {
        name: event.name.to_string(),
        timestamp: at(event.time),
        attributes: attributes(&event.attributes),
        severity: event
            .severity
            .map(|index| [Trace, Debug, Info, Warn, Error, Fatal][index]),
    });
    let links = data.links.iter().map(|ids| SpanLink {
        context: context(ids),
        attributes: HashMap::new(),
    });

    Span {
        context: context(&data.ids),
        name: data.name.to_string(),
        kind: [Internal, Server, Client, Producer, Consumer][data.kind],
        start_time: at(data.start),
        end_time: Some(at(data.start + data.duration)),
        attributes: attributes(&data.attributes),
        events: events.collect(),
        status: match data.status {
            Status::Unset => SpanStatus::Unset,
            Status::Ok => SpanStatus::Ok,
            Status::Error(message) => SpanStatus::Error {
                message: message.to_string(),
            },
        },
        links: links.collect(),
    }
}

impl Side<Vec<SpanData>> for Exporter {
    fn apply(&mut self, spans: &Vec<SpanData>, view: &mut View) {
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
            observe_request(&request, view);
        }
    }
}
