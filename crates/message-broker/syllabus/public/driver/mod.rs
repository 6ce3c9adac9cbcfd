//! Checks one rule at a time on random histories of a broker.
//!
//! `steps` draws a history, and `cluster` plays it through the `clients`, which call the broker.
//! The `rules` judge each delivery. In a `recovery`, a group must get all that it is still owed.

mod clients;
mod cluster;
mod recovery;
mod rules;
mod steps;

use std::ops::Range;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use test_kit::Run;

use super::version;
use clients::Clients;
pub use rules::Rule;

/// Checks one `rule` on the random histories with these `seeds`.
#[track_caller]
pub fn check(rule: Rule, seeds: Range<u64>) {
    let unwritten = Mutex::default();
    let has_published = AtomicBool::new(false);
    let has_delivered = AtomicBool::new(false);
    let draw = |run: &Run| {
        let settings = steps::draw_settings(run, rule);
        let steps = steps::draw_steps(run, rule, &settings);
        (settings, steps)
    };
    version::for_histories(seeds.end, draw, |settings, steps, run| {
        if run.seed() < seeds.start {
            return Ok(());
        }
        let mut clients = Clients::new(rule, settings, run, &unwritten);
        let result = cluster::play(&mut clients, steps);
        has_published.fetch_or(!clients.sent.is_empty(), Ordering::Relaxed);
        has_delivered.fetch_or(clients.has_delivered, Ordering::Relaxed);
        if clients.is_spoiled { Ok(()) } else { result }
    });
    assert!(
        has_delivered.into_inner() || !has_published.into_inner(),
        "no poll delivered a message ({})",
        version::POLLING
    );
}
