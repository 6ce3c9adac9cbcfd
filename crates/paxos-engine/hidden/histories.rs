//! Random sequences of steps, and the rules that must hold in each.

use testbed::{Random, Recording};

use super::check;
use super::diagram;
use super::explore::text;
use crate::Value;

/// The usual size of a search: 200 histories of each length up to 10.
pub(super) const SHORT_HISTORIES: (usize, usize) = (10, 200);

/// The source of random choices, and a record of the steps.
pub(super) struct History {
    pub(super) random: Random,
    /// The diagram, which is recorded only while a failed run is being replayed.
    recording: Option<Recording>,
}

impl History {
    /// Adds steps to the diagram, if one is being recorded.
    pub(super) fn record(&mut self, steps: impl FnOnce(&mut Recording)) {
        if let Some(run) = &mut self.recording {
            steps(run);
        }
    }

    /// Records which acceptors answer the next call.
    pub(super) fn record_up(&mut self, up: &[u64], total: u64) {
        self.record(|run| run.fault(format!("of {total} acceptors, {up:?} are up")));
    }

    /// Highlights the steps whose resulting state satisfies `is_relevant`.
    pub(super) fn mark_states(&mut self, is_relevant: impl Fn(&str) -> bool) {
        self.record(|run| run.mark_where(|row| row.state.as_deref().is_some_and(&is_relevant)));
    }

    /// Picks a random subset of the `total` acceptors.
    pub(super) fn some_of(&mut self, total: u64) -> Vec<u64> {
        (0..total).filter(|_| self.random.below(2) == 0).collect()
    }
}

/// Runs `runs` histories of each length up to `longest`. The short ones come first, so that the
/// first one that breaks a rule is easy to read. `play` returns whether a value was chosen: if none
/// ever is, the rules were not tested.
#[track_caller]
pub(super) fn all_keep_the_rule(
    test: &str,
    (longest, runs): (usize, usize),
    play: impl Fn(&mut History, usize) -> Result<bool, String>,
) {
    let mut random = Random::of(test);
    let mut decided = 0;
    for length in 1..=longest {
        for _ in 0..runs {
            let mut history = History {
                random: random.clone(),
                recording: None,
            };
            match play(&mut history, length) {
                Ok(is_chosen) => decided += usize::from(is_chosen),
                Err(violation) => {
                    replay_and_fail(random, &violation, |history| play(history, length))
                }
            }
            random = history.random;
        }
    }

    let action = format!(
        "the number of runs, of {}, in which a value is chosen",
        longest * runs
    );
    check(
        decided > 0,
        &testbed::never_reached(action),
        &decided,
        "more than 0, because a majority of the acceptors is up in most runs",
    );
}

/// Repeats a failed run from its first random choice, and fails the test with its diagram.
#[track_caller]
fn replay_and_fail(
    random: Random,
    violation: &str,
    play: impl Fn(&mut History) -> Result<bool, String>,
) -> ! {
    let mut history = History {
        random,
        recording: Some(diagram::recording()),
    };
    match play(&mut history) {
        Err(violation) => panic!("{violation}\n{}", history.recording.unwrap_or_default()),
        Ok(_) => panic!(
            "{violation}. The same steps gave another result when repeated: the code must not \
             depend on chance"
        ),
    }
}

/// Records that `value` was chosen, and fails if a different one was chosen before. `source` says
/// in the error message where the value came from.
pub(super) fn note(known: &mut Option<Value>, value: Value, source: &str) -> Result<(), String> {
    match known {
        Some(before) if *before != value => Err(format!(
            "{source}: got {}, expected {}, which was chosen before",
            text(&value),
            text(before)
        )),
        _ => {
            *known = Some(value);
            Ok(())
        }
    }
}
