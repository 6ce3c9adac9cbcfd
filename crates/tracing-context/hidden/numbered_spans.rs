//! Spans that have numbers as their names, so that a message can say which ones are missing.

use std::ops::Range;
use std::sync::{Arc, LazyLock};

use super::header_inputs::remote_context;
use super::if_implemented;
use crate::{
    AlwaysOnSampler, Severity, SpanBuilder, SpanExporter, SpanKind, SpanStatus, TraceFlags, Tracer,
};

pub(super) const ALL_KINDS: [SpanKind; 5] = [
    SpanKind::Internal,
    SpanKind::Server,
    SpanKind::Client,
    SpanKind::Producer,
    SpanKind::Consumer,
];

/// Whether the submission has the methods that describe a span, and spans without a tracer. Tests
/// of other rules use them only if it does.
pub(super) static HAS_DETAILS: LazyLock<bool> = LazyLock::new(|| {
    let use_all = || {
        let mut span = SpanBuilder::new("x")
            .with_kind(SpanKind::Client)
            .with_link(remote_context(0))
            .with_attribute("text", String::new())
            .start();
        span.set_attribute("items", 3);
        span.add_event("retry");
        span.add_event_with_severity("crash", Severity::Fatal);
        span.set_error("broken");
        span.set_status(SpanStatus::Ok);
    };
    if_implemented(use_all).is_some()
});

/// A tracer that samples everything.
pub(super) fn tracer(exporter: Arc<dyn SpanExporter>) -> Tracer {
    Tracer::new("test", Arc::new(AlwaysOnSampler), exporter)
}

/// Ends spans whose names are these numbers, one after the other.
pub(super) fn end_all(tracer: &Tracer, names: Range<usize>) {
    for name in names {
        drop(tracer.span(name.to_string()).start());
    }
}

/// Like `end_all`, but varies everything that a tracer might wrongly treat as a special case. The
/// periods are coprime, so that all combinations occur.
pub(super) fn end_varied(tracer: &Tracer, numbers: Range<usize>) {
    if !*HAS_DETAILS {
        return end_all(tracer, numbers);
    }
    for number in numbers {
        let builder = tracer
            .span(number.to_string())
            .with_kind(ALL_KINDS[number % 5]);
        let mut span = match number % 3 {
            0 => builder.start(),
            1 => builder
                .with_parent(&remote_context(TraceFlags::SAMPLED))
                .start(),
            _ => builder.with_link(remote_context(0)).start(),
        };
        match number % 7 {
            1 => span.set_error("broken"),
            2 => span.add_event_with_severity("crash", Severity::Fatal),
            3 => span.set_status(SpanStatus::Ok),
            4 => span.set_attribute("items", 3),
            5 => span.add_event("retry"),
            _ => {}
        }
        if number % 2 == 0 {
            span.end();
        }
    }
}

/// Describes the spans with these numbers, in the format of `describe_names`.
pub(super) fn describe_range(numbers: Range<usize>) -> String {
    describe_names(numbers.map(|number| number.to_string()).collect())
}

/// Sorts numeric names, and merges consecutive ones, as in "0 to 511, 700". Duplicates are kept.
pub(super) fn describe_names(names: Vec<String>) -> String {
    if names.is_empty() {
        return "none".to_string();
    }
    let mut numbers: Vec<u64> = names
        .iter()
        .map(|name| name.parse().unwrap_or(u64::MAX))
        .collect();
    numbers.sort_unstable();

    let consecutive = numbers.chunk_by(|previous, next| next - previous == 1);
    let parts: Vec<String> = consecutive
        .map(|part| match part {
            [first, .., last] => format!("{first} to {last}"),
            _ => part[0].to_string(),
        })
        .collect();
    parts.join(", ")
}
