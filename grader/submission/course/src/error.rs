//! The errors from reading a course.

use std::path::{Path, PathBuf};

use formats::spec::SpecError;
use source::SyntaxError;

/// Why the course or one of its exercises cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CourseError {
    /// Neither the starting folder nor any folder above it contains a course.
    #[error(
        "there is no course at or above {}: no folder has a spec/course.json; run the command \
         inside a checkout of the course",
        from.display()
    )]
    NoCourse {
        /// Where the search began.
        from: PathBuf,
    },
    /// A file of the course cannot be read or understood.
    #[error("{} {fault}", path.display())]
    Unreadable {
        /// The path of the file.
        path: PathBuf,
        /// The problem, worded to complete a sentence that starts with the path.
        fault: String,
    },
    /// The course has no exercise with this name or number.
    #[error("there is no exercise called `{name}`; {suggestion}")]
    UnknownExercise {
        /// The name or number that was requested.
        name: String,
        /// A similar name, or else the list of all exercises.
        suggestion: String,
    },
    /// The course has no plan with this name.
    #[error("unknown plan `{name}`; the course's plans are: {known}")]
    UnknownPlan {
        /// The name that was requested.
        name: String,
        /// The names of all plans.
        known: String,
    },
    /// The exercise is listed in `spec/course.json`, but has no crate yet.
    #[error(
        "`{name}` ({id}) is in the course's plan but has no folder crates/{name} yet; `cargo xtask \
         new {name}` makes one"
    )]
    NotWritten {
        /// The exercise's package name.
        name: String,
        /// The exercise's number, such as `EX00`.
        id: String,
    },
    /// The exercise's spec is invalid.
    #[error(transparent)]
    Spec(#[from] SpecError),
    /// The reference does not parse.
    #[error("the reference of `{exercise}` is not valid Rust: {error}")]
    Syntax {
        /// The exercise's package name.
        exercise: String,
        /// The first error.
        error: SyntaxError,
    },
    /// The spec names a test that does not exist, or leaves one out.
    #[error("{0}")]
    Tests(String),
}

impl CourseError {
    pub(super) fn unreadable(path: &Path, fault: impl Into<String>) -> Self {
        Self::Unreadable {
            path: path.to_owned(),
            fault: fault.into(),
        }
    }
}
