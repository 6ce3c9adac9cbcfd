//! The kinds of work that are submitted.

use serde::{Deserialize, Serialize};

/// What kind of work was submitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// No submission.
    Nothing,
    /// A correct solution.
    Reference,
    /// A solution with one mistake.
    Mutant,
    /// A solution of which some functions are still to be written.
    Unfinished,
    /// The unchanged starter.
    Starter,
    /// A solution that the compiler rejects.
    DoesNotCompile,
    /// A solution with a function that never returns.
    EndlessLoop,
    /// A solution without a function that the contract asks for.
    LacksFunction,
    /// A solution that uses what is not permitted.
    Forbidden,
    /// The solution of another exercise.
    OtherExercise,
    /// A correct solution that was saved or packed wrongly.
    Mishap,
}
