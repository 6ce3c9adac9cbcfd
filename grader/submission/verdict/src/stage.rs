//! Stage 4: writes the submission and the hidden tests into a temporary folder as one crate. This
//! is called *staging*.
//!
//! The code that the grader adds (the tests, the harness and the contract's probes) is the *hidden
//! side*. Its folder and its modules have random names, so a submission cannot refer to them.
//!
//! The hidden side is declared just before the student's first item, on the same line. That way,
//! the student's macros cannot shadow `assert_eq!` in the tests, and line numbers do not change.

use std::path::{Path, PathBuf};

mod harness;
mod mount;
mod names;
mod plan;
mod suite;

use source::{Files, ROOT_FILE};

pub(crate) use harness::{PANIC_IN_DROP, with_selector};
pub use mount::Insertion;
pub(crate) use mount::first_item;
pub use names::Names;
pub use plan::{BuildRequest, StagedTest};
pub use suite::{Suite, SuiteError, TestFn};

/// A submission that has been written to disk for the compiler. Dropping it deletes the folder.
#[derive(Debug)]
pub struct Staged {
    folder: tempfile::TempDir,
    /// The path that replaces the student's folder in compiler messages and debug information.
    student_folder: String,
    /// The crate's root file.
    pub root: PathBuf,
    /// Every test, with the random ids that select it and its negative control.
    pub tests: Vec<StagedTest>,
    /// One entry for each suite, which runs all of its tests in a single process. Use it if you
    /// only need to know whether any test fails.
    pub wholes: Vec<StagedTest>,
    /// The position of the code that was inserted into the student's root file.
    pub insertion: Insertion,
    /// The prefix of all paths on the hidden side, after remapping.
    pub hidden_prefix: String,
    /// The path of the contract's probes, as it appears in compiler messages.
    pub probe_file: String,
    /// The name under which the hidden tests use the reference.
    pub reference: String,
}

/// An I/O error while staging the files. It is never the student's fault.
#[derive(Debug, thiserror::Error)]
#[error(
    "cannot stage the submission in {}: {error}; check its permissions and the free space",
    path.display()
)]
pub struct StageError {
    path: PathBuf,
    error: std::io::Error,
}

impl Staged {
    /// Returns the temporary folder that holds all staged files.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Remaps the student's files to their original `folder`, so that a debugger can find them.
    pub(crate) fn with_sources_in(mut self, folder: &Path) -> Self {
        self.student_folder = folder.display().to_string();
        self
    }

    /// Returns the compiler arguments that keep this machine's paths out of messages and out of the
    /// binary.
    pub(crate) fn remap_arguments(&self) -> Vec<String> {
        let top = self.root.with_file_name("").join(mount::TOP_FROM_ROOT_FILE);
        let hidden = top.join(&self.hidden_prefix);
        vec![
            format!(
                "--remap-path-prefix={}={}",
                self.folder().join(STUDENT).display(),
                self.student_folder
            ),
            format!(
                "--remap-path-prefix={}={}",
                hidden.display(),
                self.hidden_prefix
            ),
        ]
    }

    /// Returns the path within the student's crate, if `path` from a compiler message or a panic
    /// refers to a student's file.
    pub(crate) fn student_file(path: &str) -> Option<&str> {
        let path = path.trim_prefix("./");
        path.starts_with("src/").then_some(path)
    }
}

/// The name of the staged folder that holds the student's sources.
const STUDENT: &str = "student";

/// Writes the files of `plan` into a new folder below `parent`.
pub fn stage(parent: &Path, plan: &BuildRequest<'_>) -> Result<Staged, StageError> {
    stage_in(fresh_folder(parent)?, plan)
}

/// Writes the files of `plan` into the empty `folder`.
pub(crate) fn stage_in(
    folder: tempfile::TempDir,
    plan: &BuildRequest<'_>,
) -> Result<Staged, StageError> {
    let hidden_side = harness::hidden_side(plan.suites, plan.probes, plan.names);
    let (root_text, insertion) = mount::mounted(plan);

    let mut laid = Files::new();
    for (path, text) in plan.files {
        laid.insert(format!("{STUDENT}/{path}"), text.clone());
    }
    laid.insert(format!("{STUDENT}/{ROOT_FILE}"), root_text);
    for (path, text) in hidden_side.files {
        laid.insert(format!("{}/{path}", plan.names.folder), text);
    }
    for (path, text) in &laid {
        write(&folder.path().join(path), text)?;
    }
    Ok(Staged {
        root: folder.path().join(STUDENT).join(ROOT_FILE),
        tests: hidden_side.tests,
        wholes: hidden_side.suite_runs,
        insertion,
        hidden_prefix: plan.names.folder.clone(),
        probe_file: format!("{}/{}.rs", plan.names.folder, plan.names.probe),
        reference: plan.names.reference.clone(),
        student_folder: ".".to_owned(),
        folder,
    })
}

/// Writes `files` as they are into a fresh folder below `parent`.
pub(crate) fn lay_out(parent: &Path, files: &Files) -> Result<tempfile::TempDir, StageError> {
    let folder = fresh_folder(parent)?;
    for (path, text) in files {
        write(&folder.path().join(path), text)?;
    }
    Ok(folder)
}

fn fresh_folder(parent: &Path) -> Result<tempfile::TempDir, StageError> {
    std::fs::create_dir_all(parent)
        .and_then(|()| tempfile::Builder::new().prefix("s-").tempdir_in(parent))
        .map_err(|error| StageError {
            path: parent.to_owned(),
            error,
        })
}

fn write(path: &Path, text: &str) -> Result<(), StageError> {
    std::fs::create_dir_all(path.parent().expect("a staged file lies in a folder"))
        .and_then(|()| std::fs::write(path, text))
        .map_err(|error| StageError {
            path: path.to_owned(),
            error,
        })
}

#[cfg(test)]
mod tests;
