// The released version of `spans_calls_side.rs`, for overlays that include it under this name.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::{Call, How, Value};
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
    traced: bool,
    /// Which of two statuses counts is open, so that only the first one is set.
    has_status: bool,
}

impl Default for Service {
    fn default() -> Self {
        let (backend, clock) = (
            Arc::<Backend>::default(),
            Arc::new(Wall(Mutex::new(at(100)))),
        );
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

fn at(seconds: u64) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::new(seconds, (seconds % 1_000) as u32)
}

fn value(value: &Value) -> AttributeValue {
    match value {
        Value::Text(text) => (*text).into(),
        Value::Owned(text) => text.to_string().into(),
        Value::Int(number) => (*number).into(),
        Value::Small(number) => (*number).into(),
        Value::Float(number) => (*number).into(),
        Value::Bool(truth) => (*truth).into(),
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

fn sorted(attributes: &HashMap<String, AttributeValue>) -> String {
    format!("{:?}", attributes.iter().collect::<BTreeMap<_, _>>())
}

fn described(event: &SpanEvent) -> (&str, String, String) {
    let severity = event
        .severity
        .map_or("no severity".to_string(), |it| format!("{it:?}"));
    (&event.name, severity, sorted(&event.attributes))
}

impl Service {
    fn start(&mut self, call: &Call) {
        let Call::Start {
            traced,
            kind,
            child_of,
            attributes,
            links,
            delay,
        } = call
        else {
            return;
        };
        use SpanKind::{Client, Consumer, Internal, Producer, Server};
        let name = self.numbers.len().to_string();
        let mut builder = match traced {
            true => self.tracer.span(name),
            false => SpanBuilder::new(name),
        };
        builder = builder
            .with_kind(Server)
            .with_kind([Internal, Server, Client, Producer, Consumer][*kind]);
        for (key, of) in attributes {
            builder = builder.with_attribute(*key, value(of));
        }
        for link in links {
            builder = builder.with_link(linked(*link));
        }
        let parent = child_of.and_then(|of| self.active.get(of));
        // A root without a tracer need not be sampled, and its children would not be exported.
        if let Some(parent) = parent.filter(|parent| parent.traced) {
            builder = builder
                .with_parent(&linked(0))
                .with_parent(parent.span.context());
        }
        *self.clock.0.lock().unwrap() += Duration::from_secs(*delay);
        let span = builder.start();
        self.numbers
            .insert(span.context().span_id, self.numbers.len());
        self.active.push(Active {
            span,
            traced: *traced,
            has_status: false,
        });
    }

    /// The span of this number, or the last one.
    fn active(&mut self, of: usize) -> Option<&mut Active> {
        let last = self.active.len().checked_sub(1)?;
        self.active.get_mut(of.min(last))
    }

    fn change(&mut self, call: &Call) -> Option<()> {
        use Severity::{Debug, Error, Fatal, Info, Trace, Warn};
        match call {
            Call::SetAttribute(of, key, to) => {
                self.active(*of)?.span.set_attribute(*key, value(to))
            }
            Call::AddEvent(of, name) => self.active(*of)?.span.add_event(*name),
            Call::AddEventWithAttrs(of, key, to) => {
                let attributes = HashMap::from([(key.to_string(), value(to))]);
                self.active(*of)?
                    .span
                    .add_event_with_attrs("with attributes", attributes);
            }
            Call::AddEventWithSeverity(of, severity) => {
                let severity = [Trace, Debug, Info, Warn, Error, Fatal][*severity];
                self.active(*of)?
                    .span
                    .add_event_with_severity("severe", severity);
            }
            Call::SetOk(of) | Call::SetError(of, _) => {
                let active = self.active(*of)?;
                match call {
                    _ if active.has_status => {}
                    Call::SetError(_, message) => active.span.set_error(*message),
                    _ => active.span.set_status(SpanStatus::Ok),
                }
                active.has_status = true;
            }
            _ => {}
        }
        Some(())
    }

    fn end(&mut self, of: usize, how: How, view: &mut View) {
        let Some(last) = self.active.len().checked_sub(1) else {
            return;
        };
        let ended = self.active.remove(of.min(last));
        let returned = match how {
            How::End => Some(ended.span.end()),
            How::Drop => {
                drop(ended.span);
                None
            }
            How::DropOnAnotherThread => {
                let thread = std::thread::spawn(move || drop(ended.span));
                thread
                    .join()
                    .expect("dropping a span on another thread should not panic");
                None
            }
        };
        if let Some(span) = returned {
            self.show("the span that end() returns", &span, ended.traced, view);
        }
        self.tracer.flush();
        let exported = std::mem::take(&mut self.backend.state().taken);
        let rule = match ended.traced {
            true => {
                "A span that has a tracer must be exported exactly once, however it ends. (1.9)"
            }
            false => "A span from `SpanBuilder::new` has no tracer, so it is not exported. (1.9)",
        };
        view.equal("the number of exported spans", exported.len(), rule);
        for span in &exported {
            self.show("the exported span", span, true, view);
        }
    }

    fn show(&self, what: &str, span: &Span, traced: bool, view: &mut View) {
        let rule = "A span must keep the name, kind, status and attributes that it was given. If the kind or an \
                    attribute is set more than once, the last value counts. (1.9)";
        let shown = (
            &span.name,
            span.kind,
            &span.status,
            sorted(&span.attributes),
        );
        view.equal(
            format!("{what}, as (name, kind, status, attributes),"),
            shown,
            rule,
        );
        let mut links: Vec<u128> = span
            .links
            .iter()
            .map(|link| link.context.trace_id.0)
            .collect();
        links.sort_unstable();
        view.equal(
            format!("the trace ids of the links of {what}"),
            links,
            "A span must keep every link that was added to it. (1.9)",
        );
        // The handout does not ask for an order of the events.
        let mut events: Vec<_> = span.events.iter().collect();
        events.sort_by_cached_key(|event| (described(event), event.timestamp));
        view.equal(
            format!("the events of {what}, sorted,"),
            events.iter().copied().map(described).collect::<Vec<_>>(),
            "A span must keep every event that was added to it, with its name, severity and attributes. (1.9)",
        );
        let parent = span.context.parent_span_id.map(|id| self.numbers.get(&id));
        let parent = match parent {
            None => "none".to_string(),
            Some(None) => "an unknown span".to_string(),
            Some(Some(number)) => format!("span {number}"),
        };
        view.text(
            format!("the parent of {what}"),
            parent,
            "A span's parent is the span that was last passed to `with_parent`. Without a call of `with_parent`, \
             the span has no parent. (1.9)",
        );
        if !traced {
            return;
        }
        let seconds = |time: SystemTime| time.duration_since(at(0)).ok();
        let events: Vec<_> = events
            .iter()
            // If the clock was set back, an event may get the time of the start.
            .map(|event| seconds(event.timestamp.max(span.start_time)))
            .collect();
        view.equal(
            format!("the start time of {what}, in seconds,"),
            seconds(span.start_time),
            "A span's `start_time` must be the time on the tracer's clock when `start` is called. (1.9)",
        );
        view.equal(
            format!("the times of the events of {what}, in seconds,"),
            events,
            "An event's timestamp must be the time on the tracer's clock when the event is added. (1.9)",
        );
        let now = *self.clock.0.lock().unwrap();
        if now >= span.start_time {
            let end = span.end_time.and_then(seconds);
            view.equal(format!("the end time of {what}, in seconds,"), end, "A span's `end_time` must be the time on the tracer's clock when the span ends. (1.9)");
        } else {
            let rule = "A span's `end_time` must never be before its `start_time`, even if the clock was set back. (1.9)";
            let is_after = span.end_time >= Some(span.start_time);
            view.equal(
                format!("whether end_time is at least start_time in {what}"),
                is_after,
                rule,
            );
        }
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::SetClock(seconds) => *self.clock.0.lock().unwrap() = at(*seconds),
            Call::Start { .. } => {
                self.start(call);
                let rule = "`service_name` must return the name that the tracer was given. (1.2)";
                view.equal("service_name()", self.tracer.service_name(), rule);
            }
            Call::End(of, how) => self.end(*of, *how, view),
            _ => {
                // Without an active span there is nothing to change.
                let _ = self.change(call);
            }
        }
    }
}
