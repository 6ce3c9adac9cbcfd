//! Swarm testing (Groce et al., 2012): a run that leaves out some kinds of calls goes deep with the
//! rest. When every kind is drawn in every run, three deletes in a row are rare, because a write
//! usually comes between them.
//!
//! A swarm run only shifts probabilities. It draws nothing that an ordinary run cannot draw.

use std::cell::{Cell, RefCell};
use std::fmt::{self, Debug};

use proptest::arbitrary::any;
use proptest::strategy::{BoxedStrategy, NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::random::Random;

thread_local! {
    static RUNS_BEGUN: Cell<u64> = const { Cell::new(0) };
    static IS_DRAWING: Cell<bool> = const { Cell::new(false) };
}

/// Each value of this strategy is one swarm run.
#[derive(Debug)]
pub(crate) struct Swarm<S>(pub(crate) S);

impl<S: Strategy> Strategy for Swarm<S> {
    type Tree = S::Tree;
    type Value = S::Value;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        RUNS_BEGUN.set(RUNS_BEGUN.get() + 1);
        IS_DRAWING.set(true);
        let _guard = StopOnDrop;
        self.0.new_tree(runner)
    }
}

/// Ends the swarm run, even if a strategy panics.
struct StopOnDrop;

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        stop();
    }
}

/// Draws the rest of this run normally, because a filter might reject every choice that the swarm
/// has kept.
pub(crate) fn stop() {
    IS_DRAWING.set(false);
}

type Vary<T> = Box<dyn Fn(&mut Random) -> BoxedStrategy<T>>;

/// A strategy that each swarm run replaces with a variation.
pub(crate) struct Varied<T> {
    ordinary: BoxedStrategy<T>,
    vary: Vary<T>,
    /// The last swarm run that drew from this strategy, and its variation.
    last: RefCell<(u64, BoxedStrategy<T>)>,
}

impl<T> Varied<T> {
    pub(crate) fn new(ordinary: BoxedStrategy<T>, vary: Vary<T>) -> Self {
        Self {
            last: RefCell::new((0, ordinary.clone())),
            ordinary,
            vary,
        }
    }
}

impl<T> Debug for Varied<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Varied")
    }
}

impl<T: Debug> Strategy for Varied<T> {
    type Tree = Box<dyn ValueTree<Value = T>>;
    type Value = T;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        if !IS_DRAWING.get() {
            return self.ordinary.new_tree(runner);
        }
        let mut last = self.last.borrow_mut();
        if last.0 != RUNS_BEGUN.get() {
            let mut random = Random::from_seed(any::<u64>().new_tree(runner)?.current());
            *last = (RUNS_BEGUN.get(), (self.vary)(&mut random));
        }
        last.1.new_tree(runner)
    }
}

#[cfg(test)]
mod tests {
    use proptest::strategy::Just;

    use super::*;

    #[test]
    fn a_panicking_strategy_ends_the_swarm_run() {
        let outcome = std::panic::catch_unwind(|| {
            let broken = Just(0).prop_filter("broken", |_| panic!("a bug in the strategy"));
            Swarm(broken)
                .new_tree(&mut TestRunner::deterministic())
                .is_ok()
        });
        assert!(outcome.is_err());
        assert!(!IS_DRAWING.get());
    }
}
