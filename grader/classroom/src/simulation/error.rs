//! Why no class was written.

use std::path::{Path, PathBuf};

use grader::contract::ContractError;
use grader::course::CourseError;

use super::MOST_STUDENTS;

/// Why no class was written, or only a part of it.
#[derive(Debug, thiserror::Error)]
pub enum SimulationError {
    /// A class of that size makes no sense.
    #[error("a class has between 1 and {MOST_STUDENTS} students, not {0}")]
    Students(usize),
    /// An exercise that is asked for does not exist.
    #[error(transparent)]
    Exercise(CourseError),
    /// The folder holds something.
    #[error(
        "{} is not empty, and existing files are never overwritten; name a folder that does not \
         exist yet",
        .0.display()
    )]
    NotEmpty(PathBuf),
    /// A file or folder cannot be written.
    #[error("{} cannot be written: {fault}; check its permissions and the free space", path.display())]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// What the system said.
        fault: String,
    },
    /// There is no `expected.json` to be read.
    #[error("{} is not what `simulate-class` writes: {fault}", path.display())]
    Expectations {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        fault: String,
    },
    /// The course cannot be read.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// A contract of the course cannot be read.
    #[error(transparent)]
    Contract(#[from] ContractError),
}

impl SimulationError {
    /// Whether the command was wrong, not the course or the machine.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        matches!(
            self,
            Self::Students(_) | Self::Exercise(_) | Self::NotEmpty(_)
        )
    }

    pub(super) fn write(path: &Path, error: &std::io::Error) -> Self {
        Self::Write {
            path: path.to_owned(),
            fault: error.to_string(),
        }
    }
}
