//! Items that only programs for earlier releases use.

use std::path::Path;

pub use super::error::SubmissionError as SubmissionFault;

/// Returns whether this build lacks a feature to read the path. None does, because every build
/// opens archives.
#[must_use]
pub fn needs_archives(_path: &Path) -> bool {
    false
}
