//! Plays random histories of a cluster, and checks one essential rule on each.
//!
//! `steps` draws a history, and `history` takes its steps on a simulated `cluster`. The `rules`
//! judge each call, and keep a `trace` for their reports. Once the faults have stopped, `recovery`
//! requires the members to finish their job.

mod cluster;
mod history;
mod members;
mod recovery;
mod rules;
mod steps;
mod trace;

use std::cell::Cell;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use test_kit::{Run, for_histories};

pub(crate) use self::cluster::{Cluster, REAL_TIME};
use self::history::History;
pub(crate) use self::members::{Names, address, config, sent, updates};
pub(crate) use self::steps::Rule;
use self::steps::{ONE_MINUTE, Settings, Step};
use super::version::{MAY_KEEP_OLD_TIMERS, MAY_READ_CLOCK, no_progress};
use crate::MemberState::{self, Dead};

/// Shrinking stops after this many calls on members. One step can make thousands.
const SHRINKING_CALLS: u64 = 300_000;

/// Checks one `rule` on the random histories with these `seeds`.
#[track_caller]
pub(crate) fn check(rule: Rule, seeds: Range<u64>) {
    let player = Player {
        rule,
        verdict: simulated_verdict(),
        calls_since_failure: Cell::new(None),
        has_flooded: Cell::new(false),
    };
    let draw = |run: &Run| steps::draw(run, rule, player.verdict != Dead);
    for_histories(seeds.end, draw, |settings, steps, run| {
        if run.seed() < seeds.start {
            return Ok(());
        }
        player.play(settings, steps, run)
    });
}

/// Returns the state that a crashed member reaches in simulated time. That is not `Dead` if the
/// solution reads the real clock while it waits for its helpers or for a refutation.
fn simulated_verdict() -> MemberState {
    if !MAY_READ_CLOCK {
        return Dead;
    }
    let mut config = config(ONE_MINUTE);
    config.suspicion_multiplier = 2;
    let mut cluster = Cluster::new(3, config);
    cluster.nodes.remove(&3);
    cluster.run_until(100, |it| matches!(it.views_of(3)[0], Some(Dead) | None));
    cluster.views_of(3)[0].unwrap_or(Dead)
}

/// Plays the histories of one test.
struct Player {
    rule: Rule,
    /// The state that a crashed member must reach.
    verdict: MemberState,
    /// How many calls shrinking has made, once it has begun.
    calls_since_failure: Cell<Option<u64>>,
    /// Whether members have answered each other without end, after which no history can be judged.
    has_flooded: Cell<bool>,
}

impl Player {
    /// A history passes if it does so with any kind of timers that the members may rely on.
    fn play(&self, settings: &Settings, steps: &[Step], run: &Run) -> Result<(), String> {
        let spent = self.calls_since_failure.get();
        if self.has_flooded.get() || spent > Some(SHRINKING_CALLS) {
            return Ok(());
        }

        let calls = Cell::new(0);
        let play = |replaces_timers, log: Option<&Run>| {
            let mut history = History::new(self.rule, settings, replaces_timers, log);
            let result = catch_unwind(AssertUnwindSafe(|| self.judge(&mut history, steps)));
            calls.set(calls.get() + history.cluster.calls);
            result
        };
        let mut result = play(!MAY_KEEP_OLD_TIMERS, Some(run));
        if MAY_KEEP_OLD_TIMERS && let Ok(Err(first)) = result {
            result = play(true, None).map(|it| it.map_err(|second| combine(first, &second)));
        }

        if spent.is_some() || !matches!(result, Ok(Ok(()))) {
            self.calls_since_failure
                .set(Some(spent.unwrap_or(0) + calls.get()));
        }
        result.unwrap_or_else(|cause| resume_unwind(cause))
    }

    fn judge(&self, history: &mut History<'_>, steps: &[Step]) -> Result<(), String> {
        history.take_all(steps)?;
        let recovered = match self.rule {
            Rule::Crashes => recovery::crashes_are_noticed(history, self.verdict),
            Rule::NoFalseDeath => recovery::suspicions_are_refuted(history),
            Rule::News => recovery::news_spreads(history),
            Rule::Incarnations | Rule::Load => {
                history.end_faults();
                history.cluster.run(5);
                Ok(())
            }
        };
        history.breach()?;
        if history.cluster.is_flooded {
            self.has_flooded.set(true);
            return Ok(());
        }
        recovered.map_err(no_progress)
    }
}

/// Adds the failure with timers that replace each other, if it differs from the `first` one.
fn combine(first: String, second: &str) -> String {
    match second.lines().next() {
        Some(breach) if !first.starts_with(breach) => {
            format!("{first}\nIf timers replace each other: {breach}")
        }
        _ => first,
    }
}
