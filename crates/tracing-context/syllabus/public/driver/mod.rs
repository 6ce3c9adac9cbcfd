//! Checks one essential rule at a time on random histories of two services, which start spans, call
//! each other and export.
//!
//! `steps` draws a history, `cluster` plays it on each `service`, and the `rules` judge the children
//! and the flushes. `headers` has the requests of other libraries, and checks how they are read.

mod cluster;
mod headers;
mod rules;
mod service;
mod steps;

use std::cell::Cell;
use std::ops::Range;
use std::panic::catch_unwind;
use std::time::{Duration, Instant};

use test_kit::{Run, for_histories};

use super::version::{self, MAX_TIME};
use crate::{SpanBuilder, TraceContext};
use cluster::{Cluster, start};
pub use headers::{check_damaged_headers, check_valid_headers};
pub use rules::Rule;

/// A failing history is shrunk for this long.
const SHRINKING_TIME: Duration = Duration::from_millis(1_500);

/// Checks one `rule` on the random histories with these `seeds`.
#[track_caller]
pub fn check(rule: Rule, seeds: Range<u64>) {
    let has_details = catch_unwind(|| {
        let builder = SpanBuilder::new("probe").with_parent(&TraceContext::new_root());
        start(builder, 1).end();
    });
    let has_details = has_details.is_ok();
    let deadline = Cell::new(Instant::now() + MAX_TIME);
    let is_shrinking = Cell::new(false);
    let draw = |run: &Run| {
        (
            steps::draw_settings(run, rule),
            steps::draw_steps(run, rule),
        )
    };
    for_histories(seeds.end, draw, |settings, steps, run| {
        if run.seed() < seeds.start || Instant::now() > deadline.get() {
            return Ok(());
        }
        let mut cluster = Cluster::new(rule, settings, has_details, run);
        let mut steps = steps.iter().take_while(|_| Instant::now() < deadline.get());
        let result = steps.try_for_each(|(service, step)| cluster.play(*service, step));
        let result = result.and_then(|()| cluster.finish());
        if result.is_err() && !is_shrinking.replace(true) {
            deadline.set(Instant::now() + SHRINKING_TIME);
        }
        result
    });
}
