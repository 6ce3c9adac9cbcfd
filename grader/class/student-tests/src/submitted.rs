//! Reads the files that `--tests` names.

use std::io;
use std::path::{Path, PathBuf};

use course::Course;
use source::{Files, ROOT_FILE};
use verdict::submission::{HandIn, SubmissionError};

/// Tests that cannot be graded.
#[derive(Debug, thiserror::Error)]
pub enum TestsError {
    /// There is nothing to grade.
    #[error(
        "{} has no Rust file with tests; name a .rs file, or a folder or an archive that contains \
         such files",
        path.display()
    )]
    Nothing {
        /// The path that was given.
        path: PathBuf,
    },
    /// A file cannot be read.
    #[error("{} cannot be read: {error}", path.display())]
    Unreadable {
        /// The path of the file.
        path: PathBuf,
        /// The underlying error.
        error: io::Error,
    },
    /// The grader cannot run them as they are. Each line names a place and the remedy.
    #[error("the tests cannot be graded:\n{}", faults.join("\n"))]
    Unfit {
        /// One message for each problem.
        faults: Vec<String>,
    },
}

/// The files at `path` by their path in a crate. A single file counts as one in `tests/`, unless it
/// is `lib.rs`.
pub(super) fn files_at(path: &Path, course: &Course, exercise: &str) -> Result<Files, TestsError> {
    let unreadable = |error| TestsError::Unreadable {
        path: path.to_owned(),
        error,
    };
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    if name.ends_with(".rs") && !path.is_dir() {
        let inner = match &*name {
            "lib.rs" => ROOT_FILE.to_owned(),
            name => format!("tests/{name}"),
        };
        return Ok(Files::from([(
            inner,
            formats::text::read(path).map_err(unreadable)?,
        )]));
    }
    let files = HandIn::open(path).and_then(|it| it.test_files_alone(exercise, course.entries()));
    files.map_err(|error| match error {
        SubmissionError::NoSuchPath(_) => unreadable(io::ErrorKind::NotFound.into()),
        error => unreadable(io::Error::other(error.to_string())),
    })
}
