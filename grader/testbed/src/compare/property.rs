//! Property tests that run inside an ordinary test function.
//!
//! `proptest!` hides the test function inside a macro, where the grader cannot prove that its end
//! was reached. Here the runner is a function call, and the seed is the test's own.

use std::fmt::Debug;

use proptest::strategy::Strategy;
use proptest::test_runner::{Config, TestError};
use spacetime::failure::details_follow;

use crate::compare::cases;
use crate::random::seed::{BASE_SEED_VARIABLE, seed_for};
use crate::report::recording::Recording;
use crate::rerun::{self, Search, Task};
use crate::search::shrink;

/// Checks `holds` for `cases` values of `strategy`, drawn from the seed of the test `name`.
///
/// `holds` returns `Err` with a sentence that says which rule was broken. A failure is shrunk to a
/// small value first. Swarm runs follow, as in [`compare`](crate::compare()).
///
/// # Panics
///
/// If `holds` fails for some value. The message gives the shrunk value, the rule and the seed.
///
/// ```
/// testbed::property("addition_commutes", 64, (0u32..100, 0u32..100), |(a, b)| {
///     if a + b == b + a { Ok(()) } else { Err(format!("{a} + {b} depends on the order")) }
/// });
/// ```
#[track_caller]
pub fn property<S>(
    name: &str,
    cases: u32,
    strategy: S,
    holds: impl Fn(S::Value) -> Result<(), String>,
) where
    S: Strategy,
    S::Value: Debug,
{
    property_with_picture(name, cases, strategy, holds, |_| None);
}

/// Like [`property`], but reports a diagram instead of the value. `record` repeats the shrunk case,
/// and returns the broken rule and a recording if it fails again.
///
/// # Panics
///
/// If `holds` fails for some value.
#[track_caller]
pub fn property_with_picture<S>(
    name: &str,
    cases: u32,
    strategy: S,
    holds: impl Fn(S::Value) -> Result<(), String>,
    record: impl FnOnce(&S::Value) -> Option<(String, Recording)>,
) where
    S: Strategy,
    S::Value: Debug,
{
    let mut config = Config {
        cases,
        failure_persistence: None,
        ..Config::default()
    };
    if !shrink::is_wanted() {
        config.max_shrink_iters = 0;
    }

    let search = Search::begin();
    let outcome = match search.task() {
        Task::Search => cases::run(config, seed_for(name), &strategy, &holds),
        Task::Skip => Ok(()),
        Task::Only(run) => {
            if let Some(value) = cases::value_of_run(config, seed_for(name), &strategy, run) {
                rerun::before_call("the input", format_args!("{value:?}"));
                if let Err(broken) = holds(value) {
                    panic!("{broken}");
                }
            }
            Ok(())
        }
    };
    search.end(outcome.is_err());

    if let Err(failure) = outcome {
        let base = std::env::var(BASE_SEED_VARIABLE).unwrap_or_default();
        let recorded = match &failure {
            TestError::Fail(_, value) if shrink::is_wanted() => record(value),
            _ => None,
        };
        let failure = match (recorded, failure) {
            (Some((broken, picture)), _) => {
                let note = cases::note_on_unusual_values(&broken);
                format!("{broken}{note}\n{picture}")
            }
            (None, TestError::Fail(broken, value)) => {
                let input = format!("{value:?}");
                let note = cases::note_on_unusual_values(&input);
                format!("{broken}\nthe input: {input}{note}\n")
            }
            (None, aborted) => format!("{aborted}\n"),
        };
        let details = details_follow();
        panic!("{failure}{details}(property `{name}`, base seed {base:?})");
    }
}
