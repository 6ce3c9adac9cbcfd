//! The error type for generating a class.

use std::path::PathBuf;

use course::{CourseError, WhoseFault};
use source_checks::contract::ContractError;

use crate::MAX_STUDENTS;

/// An error in generating a class. Some files may already have been written.
#[derive(Debug, thiserror::Error)]
pub enum SimulationError {
    /// The number of students is out of range.
    #[error("a class has between 1 and {MAX_STUDENTS} students, not {0}")]
    Students(usize),
    /// An exercise that is asked for does not exist.
    #[error(transparent)]
    Exercise(CourseError),
    /// The output folder is not empty.
    #[error(
        "{} is not empty, and existing files are never overwritten; name a folder that does not \
         exist yet",
        .0.display()
    )]
    NotEmpty(PathBuf),
    /// A file or folder cannot be written.
    #[error("{0}; check the permissions and the free space")]
    Write(#[from] std::io::Error),
    /// `expected.json` is missing or invalid.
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

impl WhoseFault for SimulationError {
    fn is_usage(&self) -> bool {
        matches!(
            self,
            Self::Students(_) | Self::Exercise(_) | Self::NotEmpty(_)
        )
    }
}
