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
    /// Two mutants in the `.rs` format start with the same letter.
    #[error(
        "{}: starts with the same letter as `{other}` (use the next free letter)",
        path.display()
    )]
    Letter {
        /// The later file.
        path: PathBuf,
        /// The earlier mutant.
        other: String,
    },
    /// The file is not Rust.
    #[error("{}:{line}: not valid Rust: {message} (correct the syntax)", path.display())]
    Syntax {
        /// The path of the file.
        path: PathBuf,
        /// The line, counted from 1.
        line: usize,
        /// What the parser expected.
        message: String,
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
    /// The file has a header, and nothing below it.
    #[error(
        "{}: replaces and removes nothing (write the mutated items below the header, or a \
         `Removes:` line in it)",
        path.display()
    )]
    Empty {
        /// The path of the file.
        path: PathBuf,
    },
}

impl MutantError {
    /// Returns the file or folder that caused the error.
    #[must_use]
    pub fn path(&self) -> &Path {
        match self {
            Self::Unreadable { path, .. }
            | Self::Name { path }
            | Self::Letter { path, .. }
            | Self::Syntax { path, .. }
            | Self::Header { path, .. }
            | Self::Empty { path } => path,
        }
    }
}
