//! Plays random events on a few nodes, and compares their clocks with what each event really knew.
//!
//! `steps` draws the histories, and `cluster` plays them. `rules` judges the order of the clocks,
//! and `wire` what arrives of them in a message.

mod cluster;
mod rules;
mod steps;
mod wire;

use test_kit::Run;

use self::cluster::Cluster;
pub(crate) use self::rules::Subject;
use self::steps::draw_history;
use super::version::SENDS_WIDE_CLOCKS;

/// Plays `count` random histories.
pub(crate) fn check(subject: Subject, count: u64) {
    let is_sent = matches!(subject, Subject::Bytes | Subject::Serde);
    let draw = |run: &Run| draw_history(run, SENDS_WIDE_CLOCKS || !is_sent);
    test_kit::for_histories(count, draw, |settings, steps, run| {
        Cluster::new(subject, settings, run)?.play(steps)
    });
}
