//! Turns off unusual values, so that a failure can be shown with ordinary ones where possible.
//!
//! Level 0 is the plainest. Choosing by level uses no random number, so a search at [`FULL`] draws
//! what it would without levels.

use std::cell::{Cell, RefCell};

use proptest::strategy::{NewTree, Strategy};
use proptest::test_runner::TestRunner;

use super::untyped::{Tree, Untyped, Value};

/// The level that decides whether a test passes.
pub(crate) const FULL: usize = usize::MAX;

thread_local! {
    static LEVEL: Cell<usize> = const { Cell::new(FULL) };
    static PLAINER_LEVELS: Cell<usize> = const { Cell::new(0) };
    /// The unusual parts of the latest value, if the search wants to name them.
    static NOTED: RefCell<Option<Vec<Unusual>>> = const { RefCell::new(None) };
}

/// What is unusual about a test's input.
pub(crate) enum Unusual {
    /// It contains the edge case that has this `Debug` text.
    Value(String),
    /// All of it comes from a strategy of unusual values.
    Input,
}

/// Runs `search`, during which [`take_unusual`] describes each value.
pub(crate) fn noting_unusual<T>(search: &dyn Fn() -> T) -> T {
    NOTED.set(Some(Vec::new()));
    let result = search();
    NOTED.set(None);
    result
}

/// Returns the unusual parts of the value that was made since the last call.
pub(crate) fn take_unusual() -> Vec<Unusual> {
    NOTED.with_borrow_mut(|noted| noted.as_mut().map(std::mem::take).unwrap_or_default())
}

pub(crate) fn at_level<T>(level: usize, search: &dyn Fn() -> T) -> T {
    let outer = LEVEL.replace(level);
    PLAINER_LEVELS.set(0);
    let result = search();
    LEVEL.set(outer);
    result
}

/// Returns how many plainer levels there are for the value that was made since the last call, and
/// resets the count. It is 0 if nothing in the value is unusual.
pub(crate) fn take_plainer_levels() -> usize {
    PLAINER_LEVELS.take()
}

/// Marks `values` as unusual, and as having this many plainer `levels`.
pub(super) fn unusual(values: Untyped, levels: usize, describe: fn(&Value) -> Unusual) -> Untyped {
    values.map(Box::new(move |value| {
        PLAINER_LEVELS.set(PLAINER_LEVELS.get().max(levels));
        NOTED.with_borrow_mut(|noted| {
            if let Some(noted) = noted {
                noted.push(describe(&value));
            }
        });
        value
    }))
}

/// Draws from the strategy of the current level, or from the last one.
pub(super) fn by_level(levels: Vec<Untyped>) -> Untyped {
    Untyped::new(ByLevel(levels))
}

#[derive(Debug)]
struct ByLevel(Vec<Untyped>);

impl Strategy for ByLevel {
    type Tree = Tree;
    type Value = Value;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        self.0[LEVEL.get().min(self.0.len() - 1)].draw(runner)
    }
}
