// This file is compiled twice, with `api` as the reference and as the submission.

use std::sync::Arc;

use testbed::{Side, View};

use super::super::header_inputs::Headers;
use super::{Call, read_by_reference, rule_for_extracting};
use api::{
    Carrier, CompositePropagator, Propagator, SpanId, TraceContext, TraceFlags, TraceId,
    W3CTraceContextPropagator,
};

pub struct Service;

/// One propagator of a composite. It injects a header with its number, and extracts a fixed span.
struct Part {
    number: usize,
    span_id: Option<u64>,
}

impl Propagator for Part {
    fn inject(&self, _: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set(&format!("part{}", self.number), "set".to_string());
    }

    fn extract(&self, _: &dyn Carrier) -> Option<TraceContext> {
        // Only odd ids are sampled, which exposes a composite that prefers sampled contexts.
        self.span_id.map(|id| context(1, id, id as u8 % 2))
    }
}

fn context(trace_id: u128, span_id: u64, flags: u8) -> TraceContext {
    TraceContext {
        trace_id: TraceId(trace_id),
        span_id: SpanId(span_id),
        parent_span_id: Some(SpanId(7)),
        flags: TraceFlags::from_bits(flags),
        trace_state: String::new(),
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Inject {
                trace_id,
                span_id,
                flags,
                state,
            } => {
                let mut sent = context(*trace_id, *span_id, *flags);
                sent.trace_state = state.clone();
                inject(&sent, view);
            }
            Call::Extract(fields) => extract(&Headers(fields.clone()), view),
            Call::Compose(span_ids) => compose(span_ids, view),
        }
    }
}

fn inject(context: &TraceContext, view: &mut View) {
    let mut headers = Headers(Vec::new());
    W3CTraceContextPropagator.inject(context, &mut headers);
    view.equal(
        "what the next service reads, as (trace id, span id, flags, state),",
        read_by_reference(&headers),
        "The next service must read exactly the context that was injected. The only exception is \
         a malformed `trace_state`, which `inject` must not send. (1.6, 1.8)",
    );
}

fn extract(headers: &Headers, view: &mut View) {
    let fields = W3CTraceContextPropagator.extract(headers).map(|context| {
        let trace_id = format!("{:032x}", context.trace_id.0);
        let span_id = format!("{:016x}", context.span_id.0);
        // A space may follow the comma that joins two headers.
        let state = context.trace_state.replace(", ", ",");
        // Unknown flags may be kept or cleared.
        (trace_id, span_id, context.flags.bits() & 0x03, state)
    });
    view.equal(
        "extract(), as (trace id, span id, flags, state),",
        fields,
        rule_for_extracting(headers),
    );
}

fn compose(span_ids: &[Option<u64>], view: &mut View) {
    let mut parts: Vec<Arc<dyn Propagator>> = Vec::new();
    for (number, &span_id) in span_ids.iter().enumerate() {
        parts.push(Arc::new(Part { number, span_id }));
    }
    let composite = CompositePropagator::new(parts);

    let mut headers = Headers(Vec::new());
    composite.inject(&context(1, 2, 0), &mut headers);
    headers.0.sort_unstable();
    view.equal(
        "headers after inject()",
        &headers.0,
        "`CompositePropagator` must inject with every one of its propagators. (1.6)",
    );
    view.equal(
        "the span id of extract()",
        composite.extract(&headers).map(|found| found.span_id.0),
        "`CompositePropagator` must extract with the first of its propagators that finds a \
         context. (1.6)",
    );
}
