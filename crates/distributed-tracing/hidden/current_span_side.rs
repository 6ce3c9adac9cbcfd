// One side of the comparison of current spans: `api` is the reference or the submission.

use super::Call;
use api::{Span, SpanContext, SpanId, TraceId, TracerProvider};

/// Makes the calls on a new tracer. For each call, describes the span that it has started and the
/// span that is current afterwards.
pub fn run(calls: &[Call]) -> Vec<(String, String)> {
    let provider = TracerProvider::builder().build();
    let tracer = provider.tracer("checkout");
    let remote = SpanContext::new(TraceId::generate(), SpanId::generate());
    let mut spans = vec![tracer.start("first")];
    let mut guards = Vec::new();
    let mut observations = Vec::new();

    for call in calls {
        let known = spans.len();
        match *call {
            Call::Start => spans.push(tracer.start("span")),
            Call::StartWithContext(index) => {
                let parent = SpanContext::from_span(&spans[index % known]);
                spans.push(tracer.start_with_context("span", &parent));
            }
            Call::StartBelowRemote { flags, state } => {
                let mut parent = remote.clone();
                parent.trace_flags = flags;
                parent.trace_state = if state { "vendor=1" } else { "" }.to_owned();
                spans.push(tracer.start_with_context("span", &parent));
            }
            Call::Enter(index) => guards.push(spans[index % known].enter()),
            Call::DropGuard(_) if guards.is_empty() => {}
            Call::DropGuard(index) => drop(guards.remove(index % guards.len())),
        }

        let names = Names {
            spans: &spans,
            remote: &remote,
        };
        let started = spans.get(known).map(|span| names.describe_span(span));
        let current = SpanContext::current().map(|context| names.describe_context(&context));
        let or_none = |text: Option<String>| text.unwrap_or("none".to_owned());
        observations.push((or_none(started), or_none(current)));
    }
    observations
}

/// Names spans by their indices, because their random ids differ between the two sides.
struct Names<'a> {
    spans: &'a [Span],
    remote: &'a SpanContext,
}

impl Names<'_> {
    fn name(&self, id: &SpanId) -> String {
        match self.spans.iter().position(|span| span.span_id == *id) {
            Some(index) => format!("span {index}"),
            None if *id == self.remote.span_id => "the remote span".to_owned(),
            None => "an unknown span".to_owned(),
        }
    }

    /// Names the first span of a trace.
    fn root(&self, id: &TraceId) -> String {
        if *id == self.remote.trace_id {
            return "the remote span".to_owned();
        }
        match self.spans.iter().position(|span| span.trace_id == *id) {
            Some(index) => format!("span {index}"),
            None => "an unknown span".to_owned(),
        }
    }

    fn describe_context(&self, context: &SpanContext) -> String {
        format!(
            "{} in the trace of {}, with flags {} and state {:?}",
            self.name(&context.span_id),
            self.root(&context.trace_id),
            context.trace_flags,
            context.trace_state
        )
    }

    fn describe_span(&self, span: &Span) -> String {
        let context = self.describe_context(&SpanContext::from_span(span));
        match &span.parent_id {
            Some(id) => format!("{context}, parent: {}", self.name(id)),
            None => format!("{context}, parent: none"),
        }
    }
}
