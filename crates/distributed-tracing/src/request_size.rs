//! Splits batches that are too large for one request.

use std::collections::HashMap;
use std::time::Instant;

use crate::ExportError;
use crate::config::RetryPolicy;
use crate::span::{Span, SpanStatus};

/// What gRPC servers accept by default.
const MAX_REQUEST_BYTES: usize = 4 * 1024 * 1024;
/// Upper bounds for the ids, times, tags and lengths around the texts, in OTLP and in Jaeger's
/// format.
const SPAN_OVERHEAD: usize = 512;
const EVENT_OVERHEAD: usize = 64;
const ATTRIBUTE_OVERHEAD: usize = 32;

/// Calls `send` for each part of `spans` that fits in a request, with what is left of the policy's
/// timeout. A span that fits in none is sent alone, so that its refusal costs no other span.
/// Returns the first error.
pub(crate) fn send_in_parts(
    spans: Vec<Span>,
    mut policy: RetryPolicy,
    send: impl Fn(Vec<Span>, RetryPolicy) -> Result<(), ExportError>,
) -> Result<(), ExportError> {
    let mut result = Ok(());
    for part in split(spans) {
        let started = Instant::now();
        // Later parts are sent even after an error.
        let sent = send(part, policy);
        result = result.and(sent);
        policy.timeout = policy.timeout.saturating_sub(started.elapsed());
    }
    result
}

fn split(spans: Vec<Span>) -> Vec<Vec<Span>> {
    let mut parts = Vec::new();
    let mut part = Vec::new();
    let mut bytes = 0;
    for span in spans {
        let size = max_encoded_size(&span);
        if bytes + size > MAX_REQUEST_BYTES && !part.is_empty() {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
        part.push(span);
        bytes += size;
    }
    parts.push(part);
    parts
}

fn max_encoded_size(span: &Span) -> usize {
    let status = match &span.status {
        SpanStatus::Error(message) => message.as_str(),
        SpanStatus::Unset | SpanStatus::Ok => "",
    };
    let texts: [&str; 5] = [
        &span.name,
        &span.trace_state,
        &span.service_name,
        &span.tracer_name,
        status,
    ];
    let events = span.events.iter();
    let events =
        events.map(|event| EVENT_OVERHEAD + event.name.len() + attributes_size(&event.attributes));
    SPAN_OVERHEAD
        + texts.map(str::len).iter().sum::<usize>()
        + attributes_size(&span.attributes)
        + events.sum::<usize>()
}

fn attributes_size(attributes: &HashMap<String, String>) -> usize {
    let pairs = attributes.iter();
    pairs
        .map(|(key, value)| ATTRIBUTE_OVERHEAD + key.len() + value.len())
        .sum()
}
