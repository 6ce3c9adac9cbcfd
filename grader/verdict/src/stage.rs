//! Stage 4: the submission and the hidden tests, laid side by side for the compiler.
//!
//! The folder and every name on the hidden side are random, so that a submission can neither guess
//! a path nor reach a module of ours by name. The hidden side is mounted ahead of the student's
//! first item, on that item's own line: a macro defined later cannot shadow `assert_eq!`, and the
//! student's line numbers stay true.

use std::path::{Path, PathBuf};

mod harness;
mod mount;
mod names;
mod plan;
mod suite;

pub(crate) use harness::{IN_THE_BACKGROUND, with_selector};
pub use mount::Insertion;
pub use names::Names;
pub use plan::{Plan, StagedTest};
pub use suite::{Suite, SuiteFault, TestFn};

use rules::source::{Files, ROOT_FILE};

/// A submission on disk, ready for the compiler. The folder goes when this is dropped.
#[derive(Debug)]
pub struct Staged {
    folder: tempfile::TempDir,
    /// What the compiler calls the folder of the student's crate.
    student_folder: String,
    /// The file that the compiler starts from.
    pub root: PathBuf,
    /// Every test with the numbers that it is asked for by.
    pub tests: Vec<StagedTest>,
    /// For each suite, under its name, the number that runs all its tests one after another in one
    /// process: for whoever asks only whether there is one that fails.
    pub wholes: Vec<StagedTest>,
    /// What was put into the student's root file.
    pub insertion: Insertion,
    /// What paths on the hidden side begin with once they are remapped.
    pub hidden_prefix: String,
    /// The file of the conformance probes, as the compiler will name it.
    pub probe_file: String,
    /// The name under which the hidden tests use the reference.
    pub reference: String,
}

/// The machine's failure to lay files out: never the student's.
#[derive(Debug, thiserror::Error)]
#[error("cannot stage the submission in {}: {error}; check its permissions and the free space", path.display())]
pub struct StageFault {
    path: PathBuf,
    error: std::io::Error,
}

impl Staged {
    /// The folder that holds everything.
    #[must_use]
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// The same, with the student's files named as they lie in the crate's own `folder`, where a debugger finds them.
    pub(crate) fn with_sources_in(mut self, folder: &Path) -> Self {
        self.student_folder = folder.display().to_string();
        self
    }

    /// The compiler's arguments that keep this machine's paths out of messages and binary.
    #[must_use]
    pub fn remap_arguments(&self) -> Vec<String> {
        let hidden = self.folder().join(&self.hidden_prefix);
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

    /// The student's file behind a path that the compiler or a panic named, if it is one.
    #[must_use]
    pub fn student_file(path: &str) -> Option<&str> {
        let path = path.strip_prefix("./").unwrap_or(path);
        path.starts_with("src/").then_some(path)
    }
}

/// The folder of the student's sources inside the stage.
const STUDENT: &str = "student";

/// Lays the plan out in a fresh folder below `parent`.
///
/// # Errors
///
/// The machine cannot write there.
pub fn stage(parent: &Path, plan: &Plan<'_>) -> Result<Staged, StageFault> {
    let folder = fresh_folder(parent)?;
    let hidden = folder.path().join(&plan.names.folder);
    let hidden_side = harness::hidden_side(plan.suites, plan.probes, plan.names);
    let (root_text, insertion) = mount::mounted(plan, &hidden);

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
pub(crate) fn lay_out(parent: &Path, files: &Files) -> Result<tempfile::TempDir, StageFault> {
    let folder = fresh_folder(parent)?;
    for (path, text) in files {
        write(&folder.path().join(path), text)?;
    }
    Ok(folder)
}

fn fresh_folder(parent: &Path) -> Result<tempfile::TempDir, StageFault> {
    std::fs::create_dir_all(parent)
        .and_then(|()| tempfile::Builder::new().prefix("s-").tempdir_in(parent))
        .map_err(|error| StageFault {
            path: parent.to_owned(),
            error,
        })
}

fn write(path: &Path, text: &str) -> Result<(), StageFault> {
    std::fs::create_dir_all(path.parent().expect("a staged file lies in a folder"))
        .and_then(|()| std::fs::write(path, text))
        .map_err(|error| StageFault {
            path: path.to_owned(),
            error,
        })
}

#[cfg(test)]
mod tests;
