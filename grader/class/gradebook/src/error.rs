//! The error type of the gradebook.

use std::path::PathBuf;

use course::WhoseFault;

use crate::migrate::VERSION;

/// Why a gradebook cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum GradebookError {
    /// The file exists, but is not a gradebook.
    #[error("{} is not a gradebook; name another file with --gradebook", .0.display())]
    NotAGradebook(PathBuf),
    /// A newer release wrote the file.
    #[error(
        "{} was written by a newer release (format {found}; this release reads formats up to \
         {VERSION}); use the newer release, or name another file with --gradebook",
        path.display()
    )]
    Newer {
        /// The file.
        path: PathBuf,
        /// The version of the file's format.
        found: i64,
    },
    /// The disk is full.
    #[error(
        "the disk is full, so nothing more can be stored in {}; free some space and run the same \
         command again: finished results are kept and not graded again",
        .0.display()
    )]
    Full(PathBuf),
    /// Another program has held the write lock for too long.
    #[error(
        "{} is in use by another program; close it there, then run the same command again",
        .0.display()
    )]
    InUse(PathBuf),
    /// No student has this id.
    #[error(
        "no student in the gradebook has the id `{0}`; use an email address, a student number, a \
         username or the student's name"
    )]
    Unknown(String),
    /// Several people have this id.
    #[error("the id `{id}` matches several students: {names}; use an id that only one of them has")]
    Ambiguous {
        /// The id.
        id: String,
        /// The students' names.
        names: String,
    },
    /// A stored report cannot be read.
    #[error("a result in {} cannot be read: {fault}", path.display())]
    Damaged {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        fault: String,
    },
    /// SQLite refuses for another reason.
    #[error("the gradebook {} cannot be used: {fault}{}", path.display(), remedy(.fault))]
    Sqlite {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        fault: rusqlite::Error,
    },
}

fn remedy(error: &rusqlite::Error) -> &'static str {
    match error.sqlite_error_code() {
        Some(rusqlite::ErrorCode::ReadOnly) => {
            "; you need write permission for the file and its folder, which their owner can give \
             with `chmod g+w`"
        }
        _ => "",
    }
}

impl WhoseFault for GradebookError {
    fn is_usage(&self) -> bool {
        !matches!(
            self,
            Self::Full(_) | Self::Sqlite { .. } | Self::Damaged { .. }
        )
    }
}
