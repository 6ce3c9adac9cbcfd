//! The errors from reading a submission.

use std::path::{Path, PathBuf};

use sandbox::tools::command;

use super::bounds::{Excess, LARGEST_FILE, LARGEST_SUBMISSION, MOST_FILES};

/// The reason why a submission cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubmissionError {
    /// The path does not exist. This is a usage error, so there is no verdict.
    #[error("there is nothing at {}; check the path after --submission", .0.display())]
    NoSuchPath(PathBuf),
    /// Several crates could be meant. The command must name one, so there is no verdict.
    #[error("{}", ambiguity(exercise, candidates))]
    Ambiguous {
        /// The exercise that was to be graded.
        exercise: String,
        /// The folders of the crates that could be meant.
        candidates: Vec<PathBuf>,
    },
    /// The grader cannot read a file or folder. This is not the student's fault.
    #[error("{} cannot be read: {fault}; check its permissions", path.display())]
    Unreadable {
        /// The path that cannot be read.
        path: PathBuf,
        /// The error message from the operating system.
        fault: String,
    },
    /// The submitted content cannot be graded, and the student must fix it.
    #[error(transparent)]
    Unusable(#[from] Unusable),
}

impl SubmissionError {
    pub(super) fn unreadable(path: &Path, error: &std::io::Error) -> Self {
        Self::Unreadable {
            path: path.to_owned(),
            fault: error.to_string(),
        }
    }
}

/// A problem with the content of a submission. The messages are written for the student.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unusable {
    /// The submission contains no library crate.
    #[error(
        "there is no src/lib.rs for `{exercise}`, {found}; submit the exercise's folder (with \
         src/ in it), the workspace that contains crates/{exercise}, or an archive of either"
    )]
    NoSources {
        /// The exercise that was to be graded.
        exercise: String,
        /// A description of the files that were found instead.
        found: String,
    },
    /// The folder or archive contains no files.
    #[error(
        "there is no src/lib.rs for `{exercise}`, because the submission is empty; submit the \
         exercise's folder, with src/ in it"
    )]
    NothingInside {
        /// The exercise that was to be graded.
        exercise: String,
    },
    /// The submission has a `main.rs`, but no library.
    #[error(
        "the submission has only {path}, but the exercise is a library; put your code in \
         src/lib.rs, as in the starter"
    )]
    OnlyMain {
        /// The path of the `main.rs`.
        path: String,
    },
    /// The library's root file is empty.
    #[error("{path} is empty; check that you saved it, and submit it again")]
    EmptyLibrary {
        /// The path of the empty file.
        path: String,
    },
    /// A file name has the wrong capitalisation, which only Windows and macOS accept.
    #[error("{found} must be called {wanted}, in lower case; rename the file")]
    Misspelt {
        /// The file's actual name.
        found: String,
        /// The name that the file must have.
        wanted: String,
    },
    /// A file name has an added extension, such as `.txt`, which Windows hides by default.
    #[error(
        "{found} must be called {wanted}: an editor or a mail program changed its extension, \
         which Windows hides; turn on \"File name extensions\" in Explorer, and rename the file"
    )]
    HiddenEnding {
        /// The file's actual name.
        found: String,
        /// The name that the file must have.
        wanted: String,
    },
    /// The submission solves a different exercise.
    #[error(
        "this is a solution of `{found}`, not of `{exercise}`; submit the folder of `{exercise}`"
    )]
    OtherExercise {
        /// The exercise that was to be graded.
        exercise: String,
        /// The exercise that the submission solves.
        found: String,
    },
    /// A source file is saved as UTF-16.
    #[error(
        "{path} is saved as UTF-16, which the Rust compiler cannot read; save it as UTF-8 (in the \
         editor's \"Save as\", under encoding)"
    )]
    Utf16 {
        /// The path of the source file.
        path: String,
    },
    /// A source file is not valid UTF-8.
    #[error(
        "{path} is not UTF-8 (line {line}, byte {offset} of the file); save it as UTF-8, \
         because older encodings store letters such as é and ü differently"
    )]
    NotText {
        /// The path of the source file.
        path: String,
        /// The line that contains the first invalid byte.
        line: usize,
        /// The position of the first invalid byte in the file.
        offset: usize,
    },
    /// A source file is too large.
    #[error(
        "{path} is larger than {} KiB, the limit for a source file; remove any embedded data, \
         or split the file",
        LARGEST_FILE / 1024
    )]
    FileTooLarge {
        /// The path of the source file.
        path: String,
    },
    /// The total size of the source files is too large.
    #[error(
        "the sources are larger than {} KiB in total; remove any embedded data or generated code",
        LARGEST_SUBMISSION / 1024
    )]
    TooLarge,
    /// There are too many source files.
    #[error("there are more than {MOST_FILES} source files; combine them into fewer modules")]
    TooManyFiles,
    /// The submission exceeds a limit on how much is scanned to find the sources.
    #[error(
        "the submission has {0}; submit only the exercise's folder, without build output or data"
    )]
    TooMuchBeside(Excess),
    /// A source file is a symbolic link.
    #[error("{path} is a link, and the grader does not follow links; submit the file itself")]
    Link {
        /// The path of the link.
        path: String,
    },
    /// A path in an archive points outside the archive.
    #[error(
        "the archive contains the path {path:?}, which points outside the archive; pack the \
         folder again"
    )]
    Escapes {
        /// The offending path.
        path: String,
    },
    /// The archive is damaged or incomplete.
    #[error(
        "the archive is damaged or incomplete ({fault}); pack the folder again as .zip, .tar or \
         .tar.gz, and check that the upload finishes"
    )]
    BrokenArchive {
        /// The error from reading the archive.
        fault: String,
    },
    /// The archive is protected by a password.
    #[error("{path} is locked with a password; pack the folder again without one")]
    Locked {
        /// The path of the archive, or of a file in it.
        path: String,
    },
    /// A zip archive uses an unsupported compression method.
    #[error(
        "{path} is packed with a method that is not supported ({method}); pack the folder again as \
         an ordinary .zip, or as .tar.gz"
    )]
    UnknownMethod {
        /// The path of the archive, or of a file in it.
        path: String,
        /// The name of the compression method.
        method: String,
    },
    /// The submitted file has a size of 0 bytes.
    #[error("{} is empty (0 bytes); submit it again", path.display())]
    Empty {
        /// The path of the submitted file.
        path: PathBuf,
    },
    /// The file has a known but unsupported format, such as RAR or HTML.
    #[error(
        "{} is {what}; submit the exercise's folder as .zip, .tar or .tar.gz",
        path.display()
    )]
    ForeignFormat {
        /// The path of the submitted file.
        path: PathBuf,
        /// A description of the format, such as "a RAR archive".
        what: &'static str,
    },
    /// The file is neither Rust source nor an archive.
    #[error(
        "{} is neither a folder nor a .rs, .zip, .tar, .tar.gz or .tgz file",
        path.display()
    )]
    UnknownFormat {
        /// The path of the submitted file.
        path: PathBuf,
    },
}

/// The maximum number of candidates that an error message lists.
const MAX_LISTED: usize = 20;

/// Builds the message for an ambiguous submission, with a command to grade each candidate.
fn ambiguity(exercise: &str, candidates: &[PathBuf]) -> String {
    let mut lines = vec![format!(
        "{} folders could be the solution of `{exercise}`, and their sources differ; choose one \
         with one of these commands:",
        candidates.len()
    )];
    lines.extend(candidates.iter().take(MAX_LISTED).map(|folder| {
        let folder = quoted(&folder.display().to_string());
        format!("  {} grade {exercise} --submission {folder}", command())
    }));
    let more = candidates.len().saturating_sub(MAX_LISTED);
    if more > 0 {
        lines.push(format!("  … and {more} more"));
    }
    lines.join("\n")
}

/// Quotes `path` for a shell, if necessary.
pub fn quoted(path: &str) -> String {
    let is_plain =
        |character: char| character.is_alphanumeric() || "/._-+=:@%,".contains(character);
    if !path.is_empty() && path.chars().all(is_plain) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', r"'\''"))
    }
}
