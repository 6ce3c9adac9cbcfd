// The released version of `propagation_calls_side.rs`, for overlays that include it under this
// name.

use std::sync::Arc;

use testbed::{Side, View};

use super::super::Headers;
use super::{Call, arrives, rule_for_extracting};
use api::{
    Carrier, CompositePropagator, Propagator, SpanId, TraceContext, TraceFlags, TraceId,
    W3CTraceContextPropagator,
};

pub struct Service;

/// Injects a header with its number, and extracts this span id.
struct Part(usize, Option<u64>);

impl Propagator for Part {
    fn inject(&self, _: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set(&format!("part{}", self.0), "set".to_string());
    }

    fn extract(&self, _: &dyn Carrier) -> Option<TraceContext> {
        self.1.map(|id| context(1, id, id as u8 % 2))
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
        let mut headers = Headers(Vec::new());
        match call {
            Call::Inject {
                trace_id,
                span_id,
                flags,
                state,
            } => {
                let mut sent = context(*trace_id, *span_id, *flags);
                sent.trace_state = state.clone();
                W3CTraceContextPropagator.inject(&sent, &mut headers);
                let name = "what the next service reads, as (trace id, span id, flags, state),";
                let rule = "The next service must read exactly the context that was injected. The only exception \
                            is a malformed `trace_state`, which `inject` must not send. (1.6, 1.8)";
                view.equal(name, arrives(&headers), rule);
            }
            Call::Extract(fields) => {
                headers.0.clone_from(fields);
                let read = W3CTraceContextPropagator.extract(&headers);
                let read = read.map(|read| {
                    let ids = (
                        format!("{:032x}", read.trace_id.0),
                        format!("{:016x}", read.span_id.0),
                    );
                    // A space may follow the comma that joins two headers.
                    let state = read.trace_state.replace(", ", ",");
                    (ids, read.flags.bits(), state)
                });
                let name = "extract(), as ((trace id, span id), flags, state),";
                view.equal(name, read, rule_for_extracting(&headers));
            }
            Call::Compose(parts) => {
                let parts = parts.iter().enumerate();
                let parts = parts
                    .map(|(number, found)| Arc::new(Part(number, *found)) as Arc<dyn Propagator>);
                let all = CompositePropagator::new(parts.collect());
                all.inject(&context(1, 2, 0), &mut headers);
                let rule =
                    "`CompositePropagator` must inject with every one of its propagators. (1.6)";
                headers.0.sort_unstable();
                view.equal("headers after inject()", &headers.0, rule);
                let found = all.extract(&headers).map(|found| found.span_id.0);
                let rule = "`CompositePropagator` must extract with the first of its propagators that finds a context. (1.6)";
                view.equal("the span id of extract()", found, rule);
            }
        }
    }
}
