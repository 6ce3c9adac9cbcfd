//! Runs proptest behind trait objects.
//!
//! Hidden tests are recompiled with each submission. With trait objects, proptest's runner is
//! compiled once for each type of value, not once for each test.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::fmt::{self, Debug};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::{
    Config, Reason, RngAlgorithm, TestCaseError, TestError, TestRng, TestRunner,
};
use spacetime::phrase::is_about_a_refused_thread;

use crate::panics::panic_message;
use crate::random::seed::Seed;
use crate::rerun;
use crate::search::shrink;
use crate::strategy::plainness::{self, Unusual};
use crate::strategy::swarm::Swarm;

const RUNS_PER_SWARM_RUN: u32 = 3;

type Tree<'a, V> = Box<dyn ValueTree<Value = V> + 'a>;

/// An object-safe version of proptest's `Strategy`.
pub(crate) trait Draw<V> {
    fn draw<'a>(&'a self, runner: &mut TestRunner) -> Result<Tree<'a, V>, Reason>;
}

impl<S: Strategy> Draw<S::Value> for S {
    fn draw<'a>(&'a self, runner: &mut TestRunner) -> Result<Tree<'a, S::Value>, Reason> {
        Ok(Box::new(self.new_tree(runner)?))
    }
}

/// Turns a [`Draw`] back into a `Strategy`.
pub(crate) struct Drawn<'a, V>(pub(crate) &'a dyn Draw<V>);

impl<V> Debug for Drawn<'_, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Drawn")
    }
}

impl<'a, V: Debug> Strategy for Drawn<'a, V> {
    type Tree = Tree<'a, V>;
    type Value = V;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        self.0.draw(runner)
    }
}

thread_local! {
    /// The unusual parts of the latest failure's input, if plainer inputs all pass.
    static UNUSUAL_VALUES: RefCell<Vec<Unusual>> = const { RefCell::new(Vec::new()) };
}

/// Checks values of `strategy`, first in ordinary runs and then in swarm runs, and shrinks the
/// first one that fails.
///
/// If that one has unusual values, the search is first repeated with [plainer](plainness) ones.
/// This changes only how a test fails, never whether it does.
pub(crate) fn run<V: Debug>(
    config: Config,
    seed: Seed,
    strategy: &dyn Draw<V>,
    check: &dyn Fn(V) -> Result<(), String>,
) -> Result<(), TestError<V>> {
    let threads = ThreadLimit::default();
    let check = &|value| threads.check(check, value);
    let search = |level, check: &dyn Fn(V) -> Result<(), String>| {
        let outcomes = Outcomes::new(level);
        let result = plainness::at_level(level, &|| {
            draw_and_shrink(config.clone(), seed, strategy, &|value| {
                outcomes.begin_run();
                check(value).map(|()| outcomes.pass_run())
            })
        });
        outcomes.save_last_failure();
        result
    };

    // Search with all values first. If the failing value has plainer alternatives, note how many
    // levels there are, and postpone shrinking.
    let plainer_levels = Cell::new(None);
    let first = search(plainness::FULL, &|value| {
        let levels = plainness::take_plainer_levels();
        if matches!(plainer_levels.get(), Some(1..)) {
            // Passing every shrunk value leaves the failing one as it is.
            return Ok(());
        }
        let result = check(value);
        if result.is_err() && plainer_levels.get().is_none() && shrink::is_wanted() {
            plainer_levels.set(Some(levels));
        }
        result
    });
    UNUSUAL_VALUES.set(Vec::new());
    let Some(levels @ 1..) = plainer_levels.get() else {
        return first;
    };

    // Prefer a failure with plainer values, and shrink the original only if there is none.
    for level in 0..levels {
        search(level, check)?;
    }
    let shrunk = plainness::noting_unusual(&|| {
        search(plainness::FULL, &|value| {
            let unusual = plainness::take_unusual();
            check(value).inspect_err(|_| UNUSUAL_VALUES.set(unusual))
        })
    });
    // A failure that depends on the order of a `HashMap` may not recur.
    shrunk.and(first)
}

/// Stops shrinking when the process runs out of threads, as it does if each run leaves one behind.
/// From then on every value would fail, and that failure would replace the real one.
#[derive(Default)]
struct ThreadLimit {
    has_failed: Cell<bool>,
    is_reached: Cell<bool>,
}

impl ThreadLimit {
    fn check<V>(&self, check: &dyn Fn(V) -> Result<(), String>, value: V) -> Result<(), String> {
        if self.is_reached.get() {
            return Ok(());
        }
        let outcome = catch_unwind(AssertUnwindSafe(|| check(value)));
        let message = match &outcome {
            Ok(Ok(())) => return Ok(()),
            Ok(Err(message)) => message,
            Err(panic) => panic_message(&**panic),
        };
        // The first failure always counts, so that the test still fails.
        if self.has_failed.replace(true) && is_about_a_refused_thread(message) {
            self.is_reached.set(true);
            return Ok(());
        }
        outcome.unwrap_or_else(|panic| resume_unwind(panic))
    }
}

/// Returns a hint if the latest failure of [`run`] occurs only with unusual values. It names those
/// that the reader can find in `shown`, the text of the failing calls, and is empty if there is none.
pub(crate) fn note_on_unusual_values(shown: &str) -> String {
    let mut names = BTreeSet::new();
    let mut is_all_unusual = false;
    for unusual in UNUSUAL_VALUES.take() {
        match unusual {
            Unusual::Value(text) if has_word(shown, &text) => {
                names.insert(text);
            }
            Unusual::Value(_) => {}
            Unusual::Input => is_all_unusual = true,
        }
    }

    let names: Vec<String> = names.into_iter().collect();
    let advice = match names.as_slice() {
        _ if is_all_unusual => "the unusual ones here".to_owned(),
        [] => return String::new(),
        [name] => format!("the edge case {name}"),
        names => format!("these edge cases: {}", names.join(", ")),
    };
    format!("\nThe test passes with ordinary values, so look at {advice}.")
}

/// Returns whether `text` contains `word`, other than as a part of a longer number or name.
fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(start, _)| {
        !text[..start].ends_with(char::is_alphanumeric)
            && !text[start + word.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Regenerates the value of a run from the `description` that [`run`] saved, without checking it.
pub(crate) fn value_of_run<V: Debug>(
    config: Config,
    seed: Seed,
    strategy: &dyn Draw<V>,
    description: &str,
) -> Option<V> {
    let (level, outcomes) = description.split_once(' ')?;
    let next_index = Cell::new(0);
    let found = Cell::new(None);
    let follow = |value| {
        let index = next_index.replace(next_index.get() + 1);
        if index == outcomes.len() {
            found.set(Some(value));
        }
        match outcomes.as_bytes().get(index) {
            Some(&FAILED) => Err(String::new()),
            _ => Ok(()),
        }
    };
    let _ = plainness::at_level(level.parse().ok()?, &|| {
        draw_and_shrink(config.clone(), seed, strategy, &follow)
    });
    found.into_inner()
}

const PASSED: u8 = b'.';
const FAILED: u8 = b'x';

/// Identifies a run by the plainness level and the outcomes of all earlier runs. Together with the
/// seed, these determine proptest's next value.
struct Outcomes(RefCell<Vec<u8>>);

impl Outcomes {
    fn new(level: usize) -> Self {
        Self(RefCell::new(format!("{level} ").into_bytes()))
    }

    /// Records the start of a run. It counts as failed until it passes, since it may panic.
    fn begin_run(&self) {
        let mut outcomes = self.0.borrow_mut();
        rerun::start_run(&|| String::from_utf8_lossy(&outcomes).into_owned());
        outcomes.push(FAILED);
    }

    fn pass_run(&self) {
        let mut outcomes = self.0.borrow_mut();
        outcomes.pop();
        outcomes.push(PASSED);
    }

    /// Saves the last failing run for `replay`, because shrinking has made it the smallest.
    fn save_last_failure(&self) {
        let outcomes = self.0.borrow();
        if let Some(last) = outcomes.iter().rposition(|outcome| *outcome == FAILED) {
            rerun::start_run(&|| String::from_utf8_lossy(&outcomes[..last]).into_owned());
        }
    }
}

fn draw_and_shrink<V: Debug>(
    config: Config,
    seed: Seed,
    strategy: &dyn Draw<V>,
    check: &dyn Fn(V) -> Result<(), String>,
) -> Result<(), TestError<V>> {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.0);
    let check = |value| check(value).map_err(TestCaseError::fail);
    let mut runner = TestRunner::new_with_rng(config.clone(), rng);
    runner.run(&Drawn(strategy), check)?;
    let cases = config.cases / RUNS_PER_SWARM_RUN;
    let mut runner = TestRunner::new_with_rng(Config { cases, ..config }, runner.new_rng());
    runner.run(&Drawn(&Swarm(Drawn(strategy))), check)
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::{Config, Seed, TestError, run};

    #[test]
    fn running_out_of_threads_does_not_replace_an_earlier_failure() {
        for (threads, expected) in [(3, "a wrong value"), (0, "failed to spawn thread")] {
            let threads_left = Cell::new(threads);
            let check = |_: u64| {
                assert!(threads_left.get() > 0, "failed to spawn thread");
                threads_left.set(threads_left.get() - 1);
                Err("a wrong value".to_owned())
            };
            let config = Config {
                failure_persistence: None,
                ..Config::default()
            };
            match run(config, Seed([0; 32]), &(0..u64::MAX), &check) {
                Err(TestError::Fail(why, _)) => assert_eq!(why.message(), expected),
                other => panic!("expected the failure {expected:?}, but got {other:?}"),
            }
        }
    }
}
