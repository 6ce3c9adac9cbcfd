//! What a search says in the end.

use std::fmt;

use spacetime::failure::{Kind, Record, details_follow};

/// How far a search went.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Covered {
    /// Different states.
    pub states: usize,
    /// Steps between them, those to a state that was known already included.
    pub steps: u64,
    /// Steps from the start to the farthest state.
    pub farthest: usize,
    /// Whether these are all states that there are.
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

/// A shortest way to a state that breaks the rule.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Counterexample<L = String> {
    /// What happens, from the start on.
    pub steps: Vec<L>,
    /// Whether the system went the same way when the steps were repeated. If not, `steps` ends early.
    pub is_repeatable: bool,
    /// How the rule is broken then.
    pub message: String,
    /// What was searched until then.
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
