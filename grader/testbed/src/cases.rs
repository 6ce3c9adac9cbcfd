//! Runs proptest behind trait objects.
//!
//! Hidden tests are compiled anew with each submission. With trait objects, proptest's runner is compiled once for each type
//! of value, not once for each test.

use std::cell::{Cell, RefCell};
use std::fmt::{self, Debug};

use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::{
    Config, Reason, RngAlgorithm, TestCaseError, TestError, TestRng, TestRunner,
};

use crate::rerun;
use crate::seed::Seed;
use crate::swarm::Swarm;

const RUNS_PER_SWARM_RUN: u32 = 3;

type Tree<'a, V> = Box<dyn ValueTree<Value = V> + 'a>;

/// A strategy as a trait object.
pub(crate) trait Draw<V> {
    fn draw<'a>(&'a self, runner: &mut TestRunner) -> Result<Tree<'a, V>, Reason>;
}

impl<S: Strategy> Draw<S::Value> for S {
    fn draw<'a>(&'a self, runner: &mut TestRunner) -> Result<Tree<'a, S::Value>, Reason> {
        Ok(Box::new(self.new_tree(runner)?))
    }
}

/// A trait object as a strategy.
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

/// Checks values of `strategy`, first in ordinary runs and then in swarm runs, and shrinks the first one that fails.
pub(crate) fn run<V: Debug>(
    config: Config,
    seed: Seed,
    strategy: &dyn Draw<V>,
    check: &dyn Fn(V) -> Result<(), String>,
) -> Result<(), TestError<V>> {
    let outcomes = Outcomes::default();
    let result = draw_and_shrink(config, seed, strategy, &|value| {
        outcomes.begin_run();
        check(value).map(|()| outcomes.pass_run())
    });
    outcomes.choose_last_failure();
    result
}

/// The value of the run that [`run`] has described as `outcomes`. No value is checked.
pub(crate) fn value_of_run<V: Debug>(
    config: Config,
    seed: Seed,
    strategy: &dyn Draw<V>,
    outcomes: &str,
) -> Option<V> {
    let (index, found) = (Cell::new(0), Cell::new(None));
    let _ = draw_and_shrink(config, seed, strategy, &|value| {
        let index = index.replace(index.get() + 1);
        if index == outcomes.len() {
            found.set(Some(value));
        }
        match outcomes.as_bytes().get(index) {
            Some(&FAILED) => Err(String::new()),
            _ => Ok(()),
        }
    });
    found.into_inner()
}

const PASSED: u8 = b'.';
const FAILED: u8 = b'x';

/// How each run so far has ended. proptest's next value follows from these and the seed, so they describe a run.
#[derive(Default)]
struct Outcomes(RefCell<Vec<u8>>);

impl Outcomes {
    /// A run counts as failed until it passes, since it may panic.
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

    /// The last run that failed is the shortest.
    fn choose_last_failure(&self) {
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
