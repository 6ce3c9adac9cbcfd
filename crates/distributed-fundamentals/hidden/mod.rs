//! The hidden tests.

// generated: modules
mod calls;
mod detectors;
mod failures;
mod links;
mod retries;
// end generated

use std::time::Duration;

use ::distributed_fundamentals as reference;
pub(crate) use testbed::check;
use tokio::time::Instant;

/// How much two measured times may differ: timers count whole milliseconds.
pub(crate) const ROUNDING_MS: f64 = 3.0;

pub(crate) fn ms_between(start: Instant, end: Instant) -> f64 {
    let later = end.saturating_duration_since(start);
    (later.as_secs_f64() - start.saturating_duration_since(end).as_secs_f64()) * 1e3
}

/// By how much a pause is longer than the longest one, or (negative) shorter than half of it.
pub(crate) fn pause_excess_ms(pause_ms: f64, longest: Duration) -> f64 {
    let longest_ms = longest.as_secs_f64() * 1e3;
    (pause_ms - longest_ms).max(0.0) + (pause_ms - longest_ms / 2.0).min(0.0)
}

/// The value that is farthest from 0.
pub(crate) fn worst(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(0.0, |worst: f64, value| {
        if value.abs() > worst.abs() {
            value
        } else {
            worst
        }
    })
}
