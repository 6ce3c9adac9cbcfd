//! The error for an invalid spec.

use std::path::{Path, PathBuf};

/// The error for an invalid spec, with every problem that was found in it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", lines(path, faults))]
pub struct SpecError {
    /// The spec's file.
    pub path: PathBuf,
    /// The problems and how to fix them. Each completes a sentence that starts with the file's
    /// name.
    pub faults: Vec<String>,
}

impl SpecError {
    pub(super) fn new(path: &Path, faults: Vec<String>) -> Self {
        Self {
            path: path.to_owned(),
            faults,
        }
    }
}

fn lines(path: &Path, faults: &[String]) -> String {
    let lines: Vec<String> = faults
        .iter()
        .map(|fault| format!("{} {fault}", path.display()))
        .collect();
    lines.join("\n")
}
