//! The errors of reading a mutant.

use std::path::{Path, PathBuf};

/// An invalid mutant file, which the exercise's author must fix.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MutantError {
    /// The file or folder cannot be read.
    #[error("{}: cannot be read: {error} (check that it exists and is UTF-8 text)", path.display())]
    Unreadable {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        error: String,
    },
    /// The file's name does not say what is wrong.
    #[error(
        "{}: the file name of a mutant must say what is wrong, in lower-case words joined by \
         hyphens, such as `vote-not-persisted.patch` (rename the file)",
        path.display()
    )]
    Name {
        /// The path of the file.
        path: PathBuf,
    },
    /// The file is Rust code instead of a patch.
    #[error(
        "{}: a mutant must be a patch (make the mistake in the reference, run `cargo xtask mutants \
         EXERCISE --record NAME`, and delete this file)",
        path.display()
    )]
    NotAPatch {
        /// The path of the file.
        path: PathBuf,
    },
    /// The header lacks a field, or a field's value makes no sense.
    #[error("{}:{line}: {message} ({remedy})", path.display())]
    Header {
        /// The path of the file.
        path: PathBuf,
        /// The line, counted from 1.
        line: usize,
        /// What is wrong.
        message: String,
        /// How to fix the problem.
        remedy: String,
    },
}

impl MutantError {
    /// Returns the file or folder that caused the error.
    pub fn path(&self) -> &Path {
        match self {
            Self::Unreadable { path, .. }
            | Self::Name { path }
            | Self::NotAPatch { path }
            | Self::Header { path, .. } => path,
        }
    }
}
