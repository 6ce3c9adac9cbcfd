//! The error type for grading a class.

use std::io;
use std::path::PathBuf;

use course::{CourseError, WhoseFault};
use gradebook::GradebookError;
use gradebook::rules::RulesError;
use platforms::download::DownloadError;
use platforms::roster::{RosterError, ScoresError};
use platforms::table::TableError;
use sandbox::tools::command;

/// An error that stops a whole run. A problem with a single submission never does.
#[derive(Debug, thiserror::Error)]
pub enum ClassError {
    /// The exercise is unknown or broken.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The download cannot be read.
    #[error(transparent)]
    Download(#[from] DownloadError),
    /// A roster cannot be read.
    #[error(transparent)]
    Roster(#[from] RosterError),
    /// A platform's file cannot be read.
    #[error(transparent)]
    Table(#[from] TableError),
    /// A table of marks or results cannot be read.
    #[error(transparent)]
    Scores(#[from] ScoresError),
    /// The rules cannot be used.
    #[error(transparent)]
    Rules(#[from] RulesError),
    /// The settings of the term are incomplete, or cannot be written.
    #[error(transparent)]
    Setup(#[from] SetupError),
    /// The gradebook cannot be used.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// Neither the command nor the submissions name an exercise.
    #[error(
        "no submission is named after an exercise; name the exercise: {} grade <exercise> \
         --class …",
        command()
    )]
    WhichExercise,
    /// The rules mention exercises that the course does not have.
    #[error(
        "the rules name {0}, which this course does not have; use the exercise's package name, \
         such as `vector-clock`"
    )]
    UnknownExercises(String),
    /// The deadlines cannot be compared with the submissions' times without knowing the zone of the
    /// class. The field is the computer's zone.
    #[error(
        "which submissions are late depends on the time zone of the class, but class.toml names \
         none; write `time-zone = \"{0}\"` at its top, if this computer's zone is the right one"
    )]
    NeedsZone(String),
    /// A hook asks about a repository that has no push to the graded branch.
    #[error("the class has no repository `{0}` with a logged push to the graded branch")]
    NoPush(String),
    /// The course or the machine has failed on a push.
    #[error("{0}")]
    PushNotTested(String),
    /// The submissions cannot be unpacked into a temporary folder.
    #[error("the submissions cannot be unpacked: {0}; free some disk space")]
    Scratch(io::Error),
}

impl WhoseFault for ClassError {
    fn is_usage(&self) -> bool {
        match self {
            Self::Course(error) => error.is_usage(),
            Self::Gradebook(error) => error.is_usage(),
            Self::Setup(error) => error.is_usage(),
            Self::PushNotTested(_) | Self::Scratch(_) | Self::Download(DownloadError::Git(_)) => {
                false
            }
            _ => true,
        }
    }
}

/// Why the settings of a term cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum SetupError {
    /// A spec, an overlay or a version is invalid.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The file with the seeds is invalid.
    #[error("{} cannot be read: {fault}", path.display())]
    Seeds {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        fault: String,
    },
    /// Results come from a private seed that is now unknown.
    #[error(
        "`{exercise}` was graded with a private seed, but {} does not have it; restore that file, \
         or pass the seed with --seed",
        path.display()
    )]
    LostSeed {
        /// The exercise's package.
        exercise: String,
        /// The file that should have the seed.
        path: PathBuf,
    },
    /// Results come from flags that were not written into the rules, and are now missing.
    #[error(
        "in {}, `{exercise}` was graded with {what}, which neither the command nor class.toml \
         names; pass it again, or write it into class.toml",
        gradebook.display()
    )]
    LostFlag {
        /// The gradebook that has the results.
        gradebook: PathBuf,
        /// The exercise's package.
        exercise: String,
        /// What is missing.
        what: &'static str,
    },
    /// An older gradebook has settings that this command must not write.
    #[error(
        "{} is from an earlier release, and remembers settings that now belong in {}; grade the \
         class once with the term's own gradebook, and without --shard or --push",
        gradebook.display(),
        rules.display()
    )]
    NotConverted {
        /// The older gradebook.
        gradebook: PathBuf,
        /// The file of the rules.
        rules: PathBuf,
    },
    /// A file cannot be written.
    #[error("{} cannot be written: {fault}", path.display())]
    Unwritable {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        fault: io::Error,
    },
}

impl WhoseFault for SetupError {
    fn is_usage(&self) -> bool {
        !matches!(self, Self::Unwritable { .. })
    }
}
