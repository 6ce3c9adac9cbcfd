//! The errors of writing or updating a workspace.

use std::path::PathBuf;

use course::{CourseError, WhoseFault};
use source_checks::contract::ContractError;

use super::leak::Leak;
use super::manifest::ManifestError;
use crate::derive::DeriveError;

/// Why nothing was exported.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The destination folder cannot be used.
    #[error("{} {trouble}, so nothing was changed; name a folder that is new or empty, or an \
             earlier export", to.display())]
    Destination {
        /// The requested folder.
        to: PathBuf,
        /// What is wrong with the folder, such as "is not empty".
        trouble: String,
    },
    /// An exercise needs the full version of others that are in their syllabus version.
    #[error(
        "`{exercise}` builds on the full version of {parts}, so nothing was changed; to move on to \
         that version, run `start` with this workspace and `{parts} --full` in the course"
    )]
    NeedsFullVersion {
        /// The exercise that was requested.
        exercise: String,
        /// The exercises that it builds on, separated by spaces.
        parts: String,
    },
    /// The course or one of its exercises cannot be loaded.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// A contract is invalid.
    #[error(transparent)]
    Contract(#[from] ContractError),
    /// A manifest is invalid, or cannot be given to students.
    #[error(transparent)]
    Manifest(#[from] ManifestError),
    /// No starter can be derived.
    #[error(
        "the starter of `{exercise}` cannot be derived:\n{}",
        indented_lines(faults)
    )]
    Derive {
        /// The exercise.
        exercise: String,
        /// All problems that were found in the reference.
        faults: Vec<DeriveError>,
    },
    /// The workspace would reveal part of a solution, a hidden test or a mutant.
    #[error("nothing was written, because the export would reveal hidden material: {0}")]
    Leak(Leak),
    /// A file of the course cannot be read.
    #[error("{} cannot be read ({error}), but is part of the students' workspace", path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
    /// A file cannot be written.
    #[error(
        "{} cannot be written ({error}); the files written so far were removed",
        path.display()
    )]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
    /// A file of an earlier export cannot be replaced.
    #[error("{} cannot be replaced ({error}); the students' work is safe, so fix the problem and \
             export again", path.display())]
    Update {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
}

impl WhoseFault for ExportError {
    fn is_usage(&self) -> bool {
        if let Self::Update { error, .. } = self {
            return error.kind() == std::io::ErrorKind::FileTooLarge;
        }
        matches!(
            self,
            Self::Destination { .. }
                | Self::NeedsFullVersion { .. }
                | Self::Course(
                    CourseError::UnknownExercise { .. }
                        | CourseError::UnknownPlan { .. }
                        | CourseError::NotWritten { .. }
                        | CourseError::Tests(_)
                )
        )
    }
}

fn indented_lines(errors: &[DeriveError]) -> String {
    errors
        .iter()
        .map(|error| format!("  {error}"))
        .collect::<Vec<_>>()
        .join("\n")
}
