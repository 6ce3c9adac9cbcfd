//! Most hidden tests make the same random calls on the submission and on the reference, and compare
//! the results. Timers run on Tokio's paused clock, so no test waits in real time.
//!
//! The tests are in `links`, `retries`, `calls`, `detectors` and `failures`. A file that ends in
//! `_side.rs` is compiled once for each implementation.
//!
//! The other modules serve `calls`: `call_script` describes calls and their faults, `random_calls`
//! generates such scripts, `scripted_network` runs them, and `receivers` has the scenarios for a
//! `Receiver`. This file measures the pauses between tries.

// generated: modules
mod call_script;
mod calls;
mod detectors;
mod failures;
mod links;
mod random_calls;
mod receivers;
mod retries;
mod scripted_network;
// end generated

use std::time::Duration;

use ::distributed_fundamentals as reference;
use testbed::View;
pub(crate) use testbed::check;
use tokio::time::Instant;

/// The tolerance for measured times, which is needed because timers round to whole milliseconds.
pub(crate) const ROUNDING_MS: f64 = 3.0;

/// The milliseconds from `start` to `end`, which are negative if `end` comes first.
pub(crate) fn ms_between(start: Instant, end: Instant) -> f64 {
    let later = end.saturating_duration_since(start);
    let earlier = start.saturating_duration_since(end);
    (later.as_secs_f64() - earlier.as_secs_f64()) * 1e3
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
        let max_ms = longest.as_secs_f64() * 1e3;
        let is_right = (max_ms / 2.0 - ROUNDING_MS..=max_ms + ROUNDING_MS).contains(&pause);
        (!is_right).then(|| format!("{pause:.0} ms where backoff({attempt}) is {max_ms} ms"))
    });
    let shown = wrong.unwrap_or_else(|| "between half of backoff() and all of it".to_string());
    view.text("the pause between two tries", shown, rule);
}
