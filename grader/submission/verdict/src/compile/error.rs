//! Compilation failures that are not the student's fault.

use std::path::{Path, PathBuf};

use course::CourseError;
use sandbox::SandboxError;

use super::diagnostics::LIBRARY_ERROR_CODES;
use crate::stage::StageError;

/// A compilation failure that was caused by the course, the grader or the machine.
#[derive(Debug, thiserror::Error)]
pub enum CompileError {
    /// There is no Rust toolchain.
    #[error("there is no working rustc ({0}); install the Rust toolchain, then try again")]
    NoToolchain(String),
    /// Cargo could not build the exercise's dependencies.
    #[error("the dependencies of `{exercise}` do not build; cargo said:\n{said}")]
    Dependencies {
        /// The name of the exercise.
        exercise: String,
        /// The last lines of cargo's output.
        said: String,
    },
    /// A compiled dependency is damaged, missing or not executable.
    #[error(
        "a compiled dependency cannot be used ({0}); if target/grader is on a disk mounted \
         `noexec`, remount it without that option; otherwise, delete target/grader/deps so that \
         it is rebuilt"
    )]
    Dependency(String),
    /// The grader's test harness does not compile, which means that the compiler is too old.
    #[error(
        "this rustc cannot compile the grader's test harness ({0}); grading needs Rust {oldest} or \
         newer: run `rustup update`",
        oldest = env!("CARGO_PKG_RUST_VERSION")
    )]
    Harness(String),
    /// Cargo has settings that could change the points, and the grader cannot disable them.
    #[error(
        "{} has settings under [{table}], which cargo applies in every folder and which would \
         change how submissions are compiled; remove them while you grade",
        path.display()
    )]
    Settings {
        /// The configuration file that contains the settings.
        path: PathBuf,
        /// The name of the TOML table that contains the settings.
        table: &'static str,
    },
    /// One of the grader's own files cannot be read or written.
    #[error("{} cannot be used: {error}; check its permissions and the free space", path.display())]
    Io {
        /// The path that could not be used.
        path: PathBuf,
        /// The error message from the operating system.
        error: String,
    },
    /// The compiler itself failed, without an error about the sources.
    #[error("rustc failed without an error about the sources; it said:\n{0}")]
    Compiler(String),
    /// The course cannot be read.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The sources could not be written to disk.
    #[error(transparent)]
    Stage(#[from] StageError),
    /// The sandbox failed.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
}

impl CompileError {
    /// Whether compiled dependencies are damaged, so that building them again may help.
    pub(crate) fn is_damage(&self) -> bool {
        match self {
            Self::Dependency(_) | Self::Compiler(_) => true,
            Self::Dependencies { said, .. } => {
                LIBRARY_ERROR_CODES.iter().any(|code| said.contains(code))
            }
            _ => false,
        }
    }

    /// Creates the error for a compiled dependency that is missing or truncated.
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
