//! Why a class cannot be graded at all.

use gradebook::GradebookFault;
use grader::course::CourseFault;
use platforms::download::DownloadFault;
use platforms::roster::RosterFault;

/// Why a class cannot be graded. What is wrong with one hand-in is never a reason.
#[derive(Debug, thiserror::Error)]
pub enum ClassFault {
    /// The exercise is unknown or broken.
    #[error(transparent)]
    Course(#[from] CourseFault),
    /// The download cannot be read.
    #[error(transparent)]
    Download(#[from] DownloadFault),
    /// A list of participants cannot be read.
    #[error(transparent)]
    Roster(#[from] RosterFault),
    /// The gradebook cannot be used.
    #[error(transparent)]
    Gradebook(#[from] GradebookFault),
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

impl ClassFault {
    /// Whether the command or a file that it names is at fault, not the course or the machine.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        match self {
            Self::Course(fault) => matches!(
                fault,
                CourseFault::UnknownExercise { .. } | CourseFault::NotWritten { .. }
            ),
            Self::Gradebook(fault) => !matches!(
                fault,
                GradebookFault::Full(_)
                    | GradebookFault::Sqlite { .. }
                    | GradebookFault::Damaged { .. }
            ),
            Self::Scratch(_) => false,
            _ => true,
        }
    }
}
