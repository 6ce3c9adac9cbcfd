// This file is compiled twice, with `api` as the reference and as the submission.

use std::sync::Arc;

use testbed::{Side, View};

use super::super::if_implemented;
use super::{Call, Decision, Focus};
use api::{RatioSampler, Sampler, SpanId, TraceContext, TraceFlags, TraceId, Tracer};
use doubles::{Backend, ByName};

pub struct Service {
    tracer: Tracer,
    sampler: Arc<ByName>,
    backend: Arc<Backend>,
    contexts: Vec<TraceContext>,
    focus: Focus,
}

impl Service {
    pub fn new(focus: Focus) -> Self {
        let sampler = Arc::<ByName>::default();
        let backend = Arc::<Backend>::default();
        Self {
            tracer: Tracer::new("test", sampler.clone(), backend.clone()),
            sampler,
            backend,
            contexts: Vec::new(),
            focus,
        }
    }

    fn observe_decision(&self, context: &TraceContext, view: &mut View) {
        let rule = "A child span takes over its parent's sampling decision. For a root span, the \
            tracer's sampler decides. (1.10)";
        view.equal("is_sampled()", context.flags.is_sampled(), rule);

        let asked = std::mem::take(&mut *self.sampler.asked.lock().unwrap());
        let asked = asked
            .iter()
            .map(|(trace, name)| (*trace == context.trace_id, name));
        let mut asked: Vec<_> = asked.collect();
        asked.dedup();
        let name = "what the sampler was asked, as (whether it is the span's own trace, name),";
        let rule = "The sampler is asked only about root spans, and is given that span's own \
            context. (1.10)";
        view.equal(name, asked, rule);
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let span = match call {
            Call::Root { name } => self.tracer.span(*name),
            Call::Child { parent, name } => {
                match self.contexts.get(*parent).or(self.contexts.last()) {
                    Some(parent) => self.tracer.span_with_parent(*name, parent),
                    None => self.tracer.span(*name),
                }
            }
            Call::Received { flags, name } => {
                self.tracer.span(*name).with_parent(&received(7, *flags))
            }
        };

        let mut span = span.start();
        // An error does not change the decision.
        if_implemented(|| span.set_error("failed"));
        let context = span.context().clone();
        match (self.focus, call) {
            (Focus::Decisions, _) => self.observe_decision(&context, view),
            (Focus::Exports, Call::Received { .. }) => observe_inheritance(&context, view),
            (Focus::Exports, _) => {}
        }

        // Alternate between the two ways of ending a span.
        self.contexts.push(context);
        match self.contexts.len() % 2 {
            0 => drop(span),
            _ => drop(span.end()),
        }
        if let Focus::Exports = self.focus {
            self.tracer.flush();
            // The lesson comes to `dropped` after sampling.
            let dropped = if_implemented(|| self.tracer.dropped()).unwrap_or(0);
            view.equal(
                "the number of exported spans, and dropped()",
                (self.backend.state().taken.len(), dropped),
                "Sampled spans are exported. Spans that are not sampled must be neither exported \
                 nor counted in `dropped()`. (1.10)",
            );
        }
    }
}

fn observe_inheritance(context: &TraceContext, view: &mut View) {
    let parent = context.parent_span_id.map(|id| id.0);
    view.equal(
        "the flags, state and parent of the span",
        (context.flags.bits(), &context.trace_state, parent),
        "A child must inherit its parent's flags and state, and record the parent's span id, \
         whether or not it is sampled. (1.4, 1.10)",
    );
}

/// The context of a span in another service.
fn received(trace_id: u128, flags: u8) -> TraceContext {
    TraceContext {
        trace_id: TraceId(trace_id),
        span_id: SpanId(7),
        parent_span_id: None,
        flags: TraceFlags::from_bits(flags),
        trace_state: "rojo=1".to_string(),
    }
}

pub struct Ratios;

impl Side<Decision> for Ratios {
    fn apply(&mut self, decision: &Decision, view: &mut View) {
        let sampler = RatioSampler::new(decision.ratio);
        let sampled = [(0, "a"), (1, "a"), (3, "b")]
            .map(|(flags, name)| sampler.should_sample(&received(decision.trace_id, flags), name));
        let rule = "`RatioSampler` reads the low 56 bits of the trace id as a number. It samples \
            the trace if and only if that number is at least (1 - ratio) * 2^56. Flags and span \
            names make no difference. (1.10)";
        view.equal(
            "should_sample() with three different flags and names",
            sampled,
            rule,
        );
    }
}
