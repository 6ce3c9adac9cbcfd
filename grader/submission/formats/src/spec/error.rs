//! The error for an invalid spec.

use std::path::{Path, PathBuf};

/// The error for an invalid spec, with every problem that was found in it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", format_problems(path, faults))]
pub struct SpecError {
    /// The spec's file.
    pub path: PathBuf,
    /// The problems and how to fix them. Each completes a sentence that starts with the file's
    /// name.
    pub faults: Vec<String>,
}

impl SpecError {
    pub(super) fn new(path: &Path, problems: Vec<String>) -> Self {
        Self {
            path: path.to_owned(),
            faults: problems,
        }
    }
}

fn format_problems(path: &Path, problems: &[String]) -> String {
    let lines: Vec<String> = problems
        .iter()
        .map(|problem| format!("{} {problem}", path.display()))
        .collect();
    lines.join("\n")
}
