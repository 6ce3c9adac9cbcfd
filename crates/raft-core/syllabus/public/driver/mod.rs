//! Plays random histories on a cluster, and checks one essential rule on them.
//!
//! `steps` draws the histories, and `cluster` plays them over the `network`. In `recovery`, a
//! majority then has to do its job. `rules` judges the nodes after each call.

mod cluster;
mod network;
mod recovery;
mod rules;
mod steps;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;

use test_kit::{Run, for_histories};

use self::cluster::Cluster;
use self::recovery::finish;
use self::rules::Command;
pub use self::rules::Rule;
use self::steps::{Settings, Step, draw_cold_start, draw_history};
use super::version::{COMMITMENT, LOGS_MATCH, ONE_LEADER, SKEWS_TIMERS, no_progress};
use crate::{RaftConfig, RaftCore, RaftOutput};

/// This many pairs of nodes must elect a leader without the third node of their cluster.
const COLD_STARTS: u64 = 24;
/// Shrinking stops after this many calls.
const MAX_SHRINKING_CALLS: usize = 150_000;
/// Timers that are this far apart never fire together.
const SKEW: Duration = Duration::from_micros(1);

/// Whether each node draws a timeout of its own, but only once. Two such nodes can draw the same by
/// chance, so their timers get a skew, or else the verdict would depend on the ids that are drawn.
fn draws_timeouts_once() -> bool {
    let timeouts_of = |node_id| {
        let mut node = RaftCore::<Command>::new(RaftConfig {
            node_id,
            cluster: (1..=5).collect(),
            election_timeout_min: 150,
            election_timeout_max: 300,
            heartbeat_interval: 50,
        });
        let outputs = (0..5).flat_map(|_| node.on_election_timeout());
        let timeouts = outputs.filter_map(|output| match output {
            RaftOutput::ScheduleElectionTimeout(timeout) => Some(timeout),
            _ => None,
        });
        timeouts.collect::<BTreeSet<_>>()
    };
    let drawn: BTreeSet<_> = (1..=5).map(timeouts_of).collect();
    drawn.len() > 1 && drawn.iter().all(|timeouts| timeouts.len() == 1)
}

/// Checks `rule` on `count` random histories.
#[track_caller]
pub fn check(rule: Rule, count: u64) {
    let draws_once = draws_timeouts_once();
    let has_tested = Cell::new(false);
    let shrinking_calls = Cell::new(0);
    let play = |settings: &Settings, steps: &[Step], run: &Run| {
        if shrinking_calls.get() > MAX_SHRINKING_CALLS {
            return Ok(());
        }
        let is_skewed = draws_once || SKEWS_TIMERS && settings.starts_without.is_none();
        let skew = if is_skewed { SKEW } else { Duration::ZERO };
        let mut cluster = Cluster::new(settings, rule, skew);
        let outcome = (steps.iter())
            .try_for_each(|step| cluster.play(step, run))
            .and_then(|()| finish(&mut cluster, settings, rule, run));

        if outcome.is_err() || shrinking_calls.get() > 0 {
            shrinking_calls.set(shrinking_calls.get() + cluster.calls);
        }
        has_tested.set(has_tested.get() || cluster.judge.has_seen_anything());
        outcome
    };
    for_histories(count, draw_history, play);
    if rule == Rule::JobIsDone {
        for_histories(COLD_STARTS, draw_cold_start, play);
    }

    let (goal, section) = match rule {
        Rule::OneLeader | Rule::JobIsDone => ("elected a leader", ONE_LEADER),
        Rule::LogsMatch => ("appended an entry", LOGS_MATCH),
        Rule::NodesAgree => ("committed an entry", COMMITMENT),
    };
    let message = no_progress(format!("no history has {goal} ({section})"));
    assert!(has_tested.get(), "{message}");
}
