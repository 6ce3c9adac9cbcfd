// This file is compiled twice, with `api` as the reference and as the submission.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::{Call, Change, Ending, Start, Value};
use api::{
    ActiveSpan, AlwaysOnSampler, AttributeValue, Severity, Span, SpanBuilder, SpanEvent, SpanId,
    SpanKind, SpanStatus, TraceContext, TraceFlags, TraceId, Tracer,
};
use doubles::{Backend, Wall};

pub struct Service {
    tracer: Tracer,
    backend: Arc<Backend>,
    clock: Arc<Wall>,
    active: Vec<Active>,
    /// The numbers of all spans, by their ids.
    numbers: HashMap<SpanId, usize>,
}

struct Active {
    span: ActiveSpan,
    has_tracer: bool,
    /// The handout does not say which of two statuses counts, so only the first one is set.
    has_status: bool,
}

impl Default for Service {
    fn default() -> Self {
        let backend = Arc::<Backend>::default();
        let clock = Arc::new(Wall(Mutex::new(at(100))));
        let always = Arc::new(AlwaysOnSampler);
        Self {
            tracer: Tracer::with_clock("test", always, backend.clone(), clock.clone()),
            backend,
            clock,
            active: Vec::new(),
            numbers: HashMap::new(),
        }
    }
}

/// A time after 1970, with a few nanoseconds added to expose rounding.
fn at(seconds: u64) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::new(seconds, (seconds % 1_000) as u32)
}

fn convert(value: &Value) -> AttributeValue {
    match value {
        Value::Text(text) => (*text).into(),
        Value::Owned(text) => text.to_string().into(),
        Value::Int(number) => (*number).into(),
        Value::Small(number) => (*number).into(),
        Value::Float(number) => (*number).into(),
        Value::Bool(flag) => (*flag).into(),
        Value::Texts(texts) => texts
            .iter()
            .map(|text| text.to_string())
            .collect::<Vec<_>>()
            .into(),
        Value::Ints(numbers) => numbers.clone().into(),
    }
}

fn linked(trace: u64) -> TraceContext {
    TraceContext {
        trace_id: TraceId(u128::from(trace) + 1),
        span_id: SpanId(7),
        parent_span_id: None,
        flags: TraceFlags::new(),
        trace_state: String::new(),
    }
}

fn describe_attributes(attributes: &HashMap<String, AttributeValue>) -> String {
    format!("{:?}", attributes.iter().collect::<BTreeMap<_, _>>())
}

/// Sorts the events, since their order is not graded.
fn sorted_events(span: &Span) -> impl Iterator<Item = &SpanEvent> {
    let mut events: Vec<_> = span.events.iter().collect();
    events.sort_by_cached_key(|event| (describe_event(event), event.timestamp));
    events.into_iter()
}

fn describe_event(event: &SpanEvent) -> (&str, String, String) {
    let severity = event
        .severity
        .map_or("no severity".to_string(), |it| format!("{it:?}"));
    (
        &event.name,
        severity,
        describe_attributes(&event.attributes),
    )
}

impl Active {
    fn change(&mut self, change: &Change) {
        use Severity::{Debug, Error, Fatal, Info, Trace, Warn};

        let span = &mut self.span;
        match change {
            Change::Attribute(key, value) => span.set_attribute(*key, convert(value)),
            Change::Event(name) => span.add_event(*name),
            Change::EventWithAttribute(key, value) => {
                let attributes = HashMap::from([(key.to_string(), convert(value))]);
                span.add_event_with_attrs("with attributes", attributes);
            }
            Change::EventWithSeverity(index) => {
                let severity = [Trace, Debug, Info, Warn, Error, Fatal][*index];
                span.add_event_with_severity("severe", severity);
            }
            Change::Ok | Change::Error(_) if self.has_status => {}
            Change::Ok => span.set_status(SpanStatus::Ok),
            Change::Error(message) => span.set_error(*message),
        }
        self.has_status |= matches!(change, Change::Ok | Change::Error(_));
    }
}

impl Service {
    fn start(&mut self, start: &Start) {
        use SpanKind::{Client, Consumer, Internal, Producer, Server};

        let number = self.numbers.len();
        let mut builder = if start.has_tracer {
            self.tracer.span(number.to_string())
        } else {
            SpanBuilder::new(number.to_string())
        };
        let kind = [Internal, Server, Client, Producer, Consumer][start.kind];
        builder = builder.with_kind(Server).with_kind(kind);
        for (key, value) in &start.attributes {
            builder = builder.with_attribute(*key, convert(value));
        }
        for link in &start.links {
            builder = builder.with_link(linked(*link));
        }

        // A root without a tracer need not be sampled, and its children would not be exported.
        let parent = start.parent.and_then(|index| self.active.get(index));
        if let Some(parent) = parent.filter(|parent| parent.has_tracer) {
            builder = builder
                .with_parent(&linked(0))
                .with_parent(parent.span.context());
        }

        *self.clock.0.lock().unwrap() += Duration::from_secs(start.delay);
        let span = builder.start();
        self.numbers.insert(span.context().span_id, number);
        self.active.push(Active {
            span,
            has_tracer: start.has_tracer,
            has_status: false,
        });
    }

    /// Limits `index` to that of the last active span. There must be one.
    fn clamp(&self, index: usize) -> usize {
        index.min(self.active.len() - 1)
    }

    fn end(&self, active: Active, ending: Ending, view: &mut View) {
        match ending {
            Ending::End => {
                let span = active.span.end();
                let label = "the span that end() returns";
                self.observe_contents(label, &span, view);
                if active.has_tracer {
                    self.observe_times(label, &span, view);
                }
            }
            Ending::Drop => drop(active.span),
            Ending::DropOnAnotherThread => std::thread::spawn(move || drop(active.span))
                .join()
                .expect("dropping a span on another thread should not panic"),
        }

        self.tracer.flush();
        let exported = std::mem::take(&mut self.backend.state().taken);
        let rule = if active.has_tracer {
            "A span that has a tracer must be exported exactly once, however it ends. (1.9)"
        } else {
            "A span from `SpanBuilder::new` has no tracer, so it is not exported. (1.9)"
        };
        view.equal("the number of exported spans", exported.len(), rule);
        for span in &exported {
            self.observe_contents("the exported span", span, view);
            self.observe_times("the exported span", span, view);
        }
    }

    fn observe_contents(&self, label: &str, span: &Span, view: &mut View) {
        let attributes = describe_attributes(&span.attributes);
        view.equal(
            format!("{label}, as (name, kind, status, attributes),"),
            (&span.name, span.kind, &span.status, attributes),
            "A span must keep the name, kind, status and attributes that it was given. If the \
             kind or an attribute is set more than once, the last value counts. (1.9)",
        );

        let mut links: Vec<u128> = span
            .links
            .iter()
            .map(|link| link.context.trace_id.0)
            .collect();
        links.sort_unstable();
        view.equal(
            format!("the trace ids of the links of {label}"),
            links,
            "A span must keep every link that was added to it. (1.9)",
        );

        let events: Vec<_> = sorted_events(span).map(describe_event).collect();
        view.equal(
            format!("the events of {label}, sorted,"),
            events,
            "A span must keep every event that was added to it, with its name, severity and \
             attributes. (1.9)",
        );

        let parent = match span.context.parent_span_id.map(|id| self.numbers.get(&id)) {
            None => "none".to_string(),
            Some(None) => "an unknown span".to_string(),
            Some(Some(number)) => format!("span {number}"),
        };
        view.text(
            format!("the parent of {label}"),
            parent,
            "A span's parent is the span that was last passed to `with_parent`. Without a call of \
             `with_parent`, the span has no parent. (1.9)",
        );
    }

    fn observe_times(&self, label: &str, span: &Span, view: &mut View) {
        let seconds = |time: SystemTime| time.duration_since(at(0)).ok();
        view.equal(
            format!("the start time of {label}, in seconds,"),
            seconds(span.start_time),
            "A span's `start_time` must be the time on the tracer's clock when `start` is called. \
             (1.9)",
        );

        // If the clock was set back, an event may get the time of the start.
        let times: Vec<_> = sorted_events(span)
            .map(|event| seconds(event.timestamp.max(span.start_time)))
            .collect();
        view.equal(
            format!("the times of the events of {label}, in seconds,"),
            times,
            "An event's timestamp must be the time on the tracer's clock when the event is added. \
             (1.9)",
        );

        let now = *self.clock.0.lock().unwrap();
        if now >= span.start_time {
            view.equal(
                format!("the end time of {label}, in seconds,"),
                span.end_time.and_then(seconds),
                "A span's `end_time` must be the time on the tracer's clock when the span ends. \
                 (1.9)",
            );
        } else {
            view.equal(
                format!("whether end_time is at least start_time in {label}"),
                span.end_time >= Some(span.start_time),
                "A span's `end_time` must never be before its `start_time`, even if the clock was \
                 set back. (1.9)",
            );
        }
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::SetClock(seconds) => *self.clock.0.lock().unwrap() = at(*seconds),
            Call::Start(start) => {
                self.start(start);
                let rule = "`service_name` must return the name that the tracer was given. (1.9)";
                view.equal("service_name()", self.tracer.service_name(), rule);
            }
            Call::Change(..) | Call::End(..) if self.active.is_empty() => {}
            Call::Change(index, change) => {
                let index = self.clamp(*index);
                self.active[index].change(change);
            }
            Call::End(index, ending) => {
                let active = self.active.remove(self.clamp(*index));
                self.end(active, *ending, view);
            }
        }
    }
}
