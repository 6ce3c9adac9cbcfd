//! Spans that have numbers as their names, so that a message can say which ones are missing.

use std::ops::Range;
use std::sync::Arc;

use crate::{AlwaysOnSampler, SpanExporter, Tracer};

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
