//! The errors of creating an exercise.

use std::path::PathBuf;

use course::WhoseFault;
use texts::concepts::ConceptsError;

use super::name::NameError;

/// An error that prevented an exercise from being created.
#[derive(Debug, thiserror::Error)]
pub enum ScaffoldError {
    /// The name is not valid for an exercise.
    #[error(transparent)]
    Name(#[from] NameError),
    /// One of the exercise's files or folders already exists.
    #[error(
        "{} exists already, and nothing is overwritten; choose another name, or remove it",
        path.display()
    )]
    Taken {
        /// The existing path.
        path: PathBuf,
    },
    /// A file of the course cannot be used.
    #[error("{} {fault}", path.display())]
    Unreadable {
        /// The path of the file.
        path: PathBuf,
        /// What is wrong with it.
        fault: String,
    },
    /// The list of concept codes cannot be used.
    #[error(transparent)]
    Concepts(#[from] ConceptsError),
    /// A file cannot be written.
    #[error("{} cannot be written ({error}); what had been written was removed", path.display())]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
}

impl WhoseFault for ScaffoldError {
    fn is_usage(&self) -> bool {
        matches!(self, Self::Name(_) | Self::Taken { .. })
    }
}
