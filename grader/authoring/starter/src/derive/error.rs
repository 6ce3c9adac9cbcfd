//! The errors of deriving a starter.

/// A problem in the reference that its author must fix before a starter can be derived.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}:{line}: {message} ({remedy})")]
pub struct DeriveError {
    /// The file's path inside the exercise's folder.
    pub path: String,
    /// The line in the reference, counted from 1.
    pub line: usize,
    /// What is wrong.
    pub message: String,
    /// How to fix it.
    pub remedy: String,
}

/// A [`DeriveError`] whose position has not yet been mapped back to a line of the reference.
pub(super) struct Problem {
    /// The byte offset in the file, after its solution regions were replaced.
    pub(super) offset: usize,
    pub(super) message: String,
    pub(super) remedy: &'static str,
}
