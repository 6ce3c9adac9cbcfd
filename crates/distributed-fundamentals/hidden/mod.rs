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
use testbed::View;
pub(crate) use testbed::check;
use tokio::time::Instant;

/// The tolerance for measured times, which is needed because timers round to whole milliseconds.
pub(crate) const ROUNDING_MS: f64 = 3.0;

pub(crate) fn ms_between(start: Instant, end: Instant) -> f64 {
    let later = end.saturating_duration_since(start);
    (later.as_secs_f64() - start.saturating_duration_since(end).as_secs_f64()) * 1e3
}

/// Records whether every pause lies between half its backoff and the full backoff. Each item of
/// `pauses` is a measured pause in milliseconds, and the backoff for that try.
pub(crate) fn show_pauses(
    pauses: impl Iterator<Item = (f64, Duration)>,
    rule: &'static str,
    view: &mut View,
) {
    let mut pauses = pauses.enumerate();
    let wrong = pauses.find_map(|(attempt, (pause, longest))| {
        let most = longest.as_secs_f64() * 1e3;
        let is_right = (most / 2.0 - ROUNDING_MS..=most + ROUNDING_MS).contains(&pause);
        (!is_right).then(|| format!("{pause:.0} ms where backoff({attempt}) is {most} ms"))
    });
    let shown = wrong.unwrap_or_else(|| "between half of backoff() and all of it".to_string());
    view.text("the pause between two tries", shown, rule);
}
