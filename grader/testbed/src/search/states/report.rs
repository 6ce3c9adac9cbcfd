//! The results of a search over states.

use std::fmt;

use spacetime::failure::{Kind, Record, details_follow};

/// What a search over states has covered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Covered {
    /// The number of distinct states.
    pub states: usize,
    /// The number of transitions, including those to states that were already known.
    pub steps: u64,
    /// The distance from the start to the farthest state.
    pub farthest: usize,
    /// Whether every reachable state was visited.
    pub complete: bool,
}

impl fmt::Display for Covered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            states, farthest, ..
        } = self;
        if self.complete {
            write!(f, "all {states} states, the farthest {farthest} steps away")
        } else {
            write!(
                f,
                "the nearest {states} states, up to {farthest} steps away; there are more, but \
                 that is the limit"
            )
        }
    }
}

/// A shortest path to a state that breaks a rule.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Counterexample<L = String> {
    /// The labels of the steps, in order.
    pub steps: Vec<L>,
    /// Whether the steps could be repeated. If not, `steps` ends early.
    pub is_repeatable: bool,
    /// Explains how the final state breaks the rule.
    pub message: String,
    /// What the search had covered when it found this state.
    pub covered: Covered,
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut record = Record::new(Kind::WrongValue, &self.message);
        record.calls.clone_from(&self.steps);
        writeln!(f, "{record}{}", details_follow())?;
        let states = self.covered.states;
        writeln!(
            f,
            "(no shorter path leads to such a state; states visited: {states})"
        )
    }
}

impl fmt::Debug for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
