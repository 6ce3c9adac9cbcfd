//! What can go wrong with compiling that is not the student's fault.

use std::path::{Path, PathBuf};

use super::diagnostics::OF_A_LIBRARY;
use crate::course::CourseFault;
use crate::stage::StageFault;
use sandbox::SandboxFault;

/// The grader or the machine cannot compile.
#[derive(Debug, thiserror::Error)]
pub enum CompileFault {
    /// There is no Rust toolchain.
    #[error("there is no working rustc ({0}); install the Rust toolchain, then try again")]
    NoToolchain(String),
    /// Cargo did not get as far as the exercise.
    #[error("the dependencies of `{exercise}` do not build; cargo said:\n{said}")]
    Dependencies {
        /// The exercise.
        exercise: String,
        /// The end of what cargo printed.
        said: String,
    },
    /// A compiled dependency is damaged, gone or must not be executed.
    #[error(
        "a compiled dependency cannot be used ({0}); if target/grader lies on a disk mounted \
         `noexec`, mount it without, else delete target/grader/deps, and it is built again"
    )]
    Dependency(String),
    /// The grader's own part of each test binary is rejected: this compiler is too old for it.
    #[error(
        "this rustc cannot compile the grader's test harness ({0}); grading needs Rust {oldest} or newer: run \
         `rustup update`",
        oldest = env!("CARGO_PKG_RUST_VERSION")
    )]
    Harness(String),
    /// Cargo obeys settings that would change points, and cannot be kept from it.
    #[error(
        "{} has settings under [{table}], which cargo obeys in every folder and which would change \
         what submissions are compiled to; remove them while you grade",
        path.display()
    )]
    Settings {
        /// The file.
        path: PathBuf,
        /// The table.
        table: &'static str,
    },
    /// A file of the grader's cannot be read or written.
    #[error("{} cannot be used: {error}; check its permissions and the free space", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// What the system said.
        error: String,
    },
    /// The compiler itself failed, without an error about the sources.
    #[error("rustc failed without an error about the sources; it said:\n{0}")]
    Compiler(String),
    /// The course cannot be read.
    #[error(transparent)]
    Course(#[from] CourseFault),
    /// The sources could not be laid out.
    #[error(transparent)]
    Stage(#[from] StageFault),
    /// The sandbox failed.
    #[error(transparent)]
    Sandbox(#[from] SandboxFault),
}

impl CompileFault {
    /// Whether compiled dependencies are damaged, so that building them again may help.
    pub(crate) fn is_damage(&self) -> bool {
        match self {
            Self::Dependency(_) | Self::Compiler(_) => true,
            Self::Dependencies { said, .. } => OF_A_LIBRARY.iter().any(|code| said.contains(code)),
            _ => false,
        }
    }

    /// A compiled dependency is gone or cut short.
    pub(super) fn lost(library: &Path) -> Self {
        let name = library.file_name().unwrap_or_default().to_string_lossy();
        Self::Dependency(format!("{name} is missing or truncated"))
    }

    pub(super) fn io(path: &Path, error: &std::io::Error) -> Self {
        Self::Io {
            path: path.to_owned(),
            error: error.to_string(),
        }
    }
}
