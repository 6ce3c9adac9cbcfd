//! The original interface for updates, which is kept for programs that still call it.

use std::path::Path;

use course::Course;

use super::{ExportError, Exported, renew};

/// A short summary of an update. [`Renewal`](super::Renewal) has the details.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Update {
    /// The exercises that the workspace already had. The student's work in them is unchanged.
    pub kept: Vec<String>,
    /// The existing exercises whose contract has changed.
    pub changed_contracts: Vec<String>,
}

/// Like [`renew`], but returns a shorter summary.
///
/// # Errors
///
/// As for [`renew`].
pub fn update(
    course: &Course,
    names: &[String],
    to: &Path,
) -> Result<(Exported, Update), ExportError> {
    let (exported, renewal) = renew(course, names, to)?;
    let update = Update {
        kept: renewal.updated,
        changed_contracts: renewal.changed_contracts,
    };
    Ok((exported, update))
}
