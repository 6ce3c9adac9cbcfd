//! The error of applying a mutant.

/// A place where a mutant does not match the reference, which the exercise's author must fix.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{mutant}:{line}: {item}: {message} ({remedy})")]
pub struct Misfit {
    /// The mutant's file.
    pub mutant: String,
    /// The line in it, counted from 1.
    pub line: usize,
    /// The item or hunk that does not match.
    pub item: String,
    /// What differs. If the reference changed, it shows the reference's text.
    pub message: String,
    /// How to fix the problem.
    pub remedy: String,
}
