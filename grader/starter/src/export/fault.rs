//! What keeps a workspace from being written.

use std::path::PathBuf;

use super::leak::Leak;
use super::manifest::ManifestFault;
use crate::derive::DeriveFault;
use course::CourseFault;
use rules::contract::ContractFault;

/// Why nothing was exported.
#[derive(Debug, thiserror::Error)]
pub enum ExportFault {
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
    Course(#[from] CourseFault),
    /// A contract is at fault.
    #[error(transparent)]
    Contract(#[from] ContractFault),
    /// A manifest is at fault.
    #[error(transparent)]
    Manifest(#[from] ManifestFault),
    /// No starter can be derived.
    #[error("the starter of `{exercise}` cannot be derived:\n{}", lines(faults))]
    Derive {
        /// The exercise.
        exercise: String,
        /// Every reason.
        faults: Vec<DeriveFault>,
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

impl ExportFault {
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
                    CourseFault::UnknownExercise { .. } | CourseFault::NotWritten { .. }
                )
        )
    }
}

fn lines(faults: &[DeriveFault]) -> String {
    faults
        .iter()
        .map(|fault| format!("  {fault}"))
        .collect::<Vec<_>>()
        .join("\n")
}
