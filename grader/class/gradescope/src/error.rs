//! Why no autograder was written.

use std::path::{Path, PathBuf};

use course::{CourseError, WhoseFault};

/// Why no autograder was written.
#[derive(Debug, thiserror::Error)]
pub enum GradescopeError {
    /// The exercise, or the course, is not usable.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// A file of the course cannot be read.
    #[error("{} cannot be read ({error}), but the autograder needs it", path.display())]
    Read {
        /// The path of the file.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
    /// The zip cannot be written.
    #[error("{} cannot be written: {error}", path.display())]
    Write {
        /// The zip.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
}

impl WhoseFault for GradescopeError {
    fn is_usage(&self) -> bool {
        matches!(
            self,
            Self::Course(
                CourseError::UnknownExercise { .. }
                    | CourseError::NotWritten { .. }
                    | CourseError::Tests(_)
            ) | Self::Write { .. }
        )
    }
}

impl GradescopeError {
    pub(super) fn read(path: &Path, error: std::io::Error) -> Self {
        let path = path.to_owned();
        Self::Read { path, error }
    }

    pub(super) fn write(path: &Path, error: std::io::Error) -> Self {
        let path = path.to_owned();
        Self::Write { path, error }
    }

    /// Creates the error for an unusable file. `fault` continues a sentence that begins with the
    /// path.
    pub(super) fn unusable(path: &Path, fault: String) -> Self {
        let path = path.to_owned();
        Self::Course(CourseError::Unreadable { path, fault })
    }
}
