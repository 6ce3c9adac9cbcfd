//! Why a class cannot be graded at all.

use gradebook::GradebookError;
use grader::course::CourseError;
use platforms::download::DownloadError;
use platforms::roster::RosterError;

/// Why a class cannot be graded. What is wrong with one hand-in is never a reason.
#[derive(Debug, thiserror::Error)]
pub enum ClassError {
    /// The exercise is unknown or broken.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The download cannot be read.
    #[error(transparent)]
    Download(#[from] DownloadError),
    /// A list of participants cannot be read.
    #[error(transparent)]
    Roster(#[from] RosterError),
    /// The gradebook cannot be used.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// Nothing says which exercise was handed in.
    #[error(
        "no submission is named after an exercise; name the exercise: cargo xtask grade <exercise> --class …"
    )]
    WhichExercise,
    /// The rules speak of an exercise that there is not.
    #[error(
        "the rules name {0}, which this course does not have; use the exercise's package name, such as `vector-clock`"
    )]
    UnknownExercises(String),
    /// The machine has no room for what is unpacked.
    #[error("the submissions cannot be unpacked: {0}; free some disk space")]
    Scratch(std::io::Error),
}

impl ClassError {
    /// Whether the command or a file that it names is at fault, not the course or the machine.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        match self {
            Self::Course(fault) => matches!(
                fault,
                CourseError::UnknownExercise { .. } | CourseError::NotWritten { .. }
            ),
            Self::Gradebook(fault) => !matches!(
                fault,
                GradebookError::Full(_)
                    | GradebookError::Sqlite { .. }
                    | GradebookError::Damaged { .. }
            ),
            Self::Scratch(_) => false,
            _ => true,
        }
    }
}
