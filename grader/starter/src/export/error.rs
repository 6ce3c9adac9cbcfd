//! What keeps a workspace from being written.

use std::path::PathBuf;

use super::leak::Leak;
use super::manifest::ManifestError;
use crate::derive::DeriveError;
use course::CourseError;
use rules::contract::ContractError;

/// Why nothing was exported.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// There is something where the workspace should go.
    #[error("{} {trouble}, so nothing was changed; name a folder that is new or empty, or an \
             earlier export", to.display())]
    Destination {
        /// The folder asked for.
        to: PathBuf,
        /// What is in the way.
        trouble: String,
    },
    /// The exercises, or the course, are not usable.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// A contract is at fault.
    #[error(transparent)]
    Contract(#[from] ContractError),
    /// A manifest is at fault.
    #[error(transparent)]
    Manifest(#[from] ManifestError),
    /// No starter can be derived.
    #[error("the starter of `{exercise}` cannot be derived:\n{}", lines(faults))]
    Derive {
        /// The exercise.
        exercise: String,
        /// Every reason.
        faults: Vec<DeriveError>,
    },
    /// The workspace would tell what students must not see.
    #[error("nothing was written, because the export would reveal hidden material: {0}")]
    Leak(Leak),
    /// A file of the course cannot be read.
    #[error("{} cannot be read ({error}), but is part of the students' workspace", path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// Why.
        error: std::io::Error,
    },
    /// A file cannot be written.
    #[error("{} cannot be written ({error}); the files written so far were removed", path.display())]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// Why.
        error: std::io::Error,
    },
    /// A file of an earlier export cannot be replaced.
    #[error("{} cannot be replaced ({error}); the students' work is safe, so fix the problem and \
             export again", path.display())]
    Update {
        /// The file.
        path: PathBuf,
        /// Why.
        error: std::io::Error,
    },
}

impl ExportError {
    /// Whether the caller asked for what cannot be, rather than the course being at fault.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        if let Self::Update { error, .. } = self {
            return error.kind() == std::io::ErrorKind::FileTooLarge;
        }
        matches!(
            self,
            Self::Destination { .. }
                | Self::Course(
                    CourseError::UnknownExercise { .. } | CourseError::NotWritten { .. }
                )
        )
    }
}

fn lines(faults: &[DeriveError]) -> String {
    faults
        .iter()
        .map(|fault| format!("  {fault}"))
        .collect::<Vec<_>>()
        .join("\n")
}
