//! The former interface of `random_runs`, which the grader adds for older overlays.

use super::random_runs::{self, ALL};
use super::rules::Rule;

/// What may happen in a run, besides elections and commands.
#[derive(Debug, Clone, Copy)]
pub(super) struct Weather {
    /// Has no effect, because each run decides for itself whether servers crash.
    pub(super) has_crashes: bool,
    pub(super) has_snapshots: bool,
    pub(super) has_changes: bool,
}

#[track_caller]
pub(super) fn all_keep(test: &str, rule: Rule, weather: Weather, runs: usize) {
    let mut workload = ALL;
    if !weather.has_snapshots {
        workload.snapshots = 0;
    }
    if !weather.has_changes {
        workload.changes = 0;
    }
    random_runs::all_keep(test, rule, workload, runs as u32);
}
