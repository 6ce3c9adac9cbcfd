//! Why a submission cannot be taken.

use std::path::{Path, PathBuf};

use super::bounds::{LARGEST_FILE, LARGEST_SUBMISSION, MOST_FILES};
use sandbox::tools::command;

/// Why nothing can be taken from what was handed in.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubmissionFault {
    /// The path does not exist, so the command was mistyped: no verdict.
    #[error("there is nothing at {}; check the path after --submission", .0.display())]
    NoSuchPath(PathBuf),
    /// Several crates could be meant, so the command must say which: no verdict.
    #[error("{}", ambiguity(exercise, candidates))]
    Ambiguous {
        /// The exercise.
        exercise: String,
        /// The folders of the crates.
        candidates: Vec<PathBuf>,
    },
    /// The machine does not let us read: no fault of the student's.
    #[error("{} cannot be read: {fault}; {}", path.display(), remedy(fault))]
    Unreadable {
        /// The file or folder.
        path: PathBuf,
        /// What the system said.
        fault: String,
    },
    /// What is there cannot be graded: the student's to mend.
    #[error("{0}")]
    Unusable(Unusable),
}

/// Why a build without that feature cannot read an archive.
pub(super) const LACKS_ARCHIVES: &str =
    "the package `verdict` was built without its feature `archives`";

fn remedy(fault: &str) -> &'static str {
    if fault == LACKS_ARCHIVES {
        "turn the feature on, or unpack the file"
    } else {
        "check its permissions"
    }
}

impl SubmissionFault {
    pub(super) fn is_lack_of_archives(&self) -> bool {
        matches!(self, Self::Unreadable { fault, .. } if fault == LACKS_ARCHIVES)
    }

    pub(super) fn unreadable(path: &Path, error: &std::io::Error) -> Self {
        Self::Unreadable {
            path: path.to_owned(),
            fault: error.to_string(),
        }
    }
}

/// What is wrong with the content of a submission, in words for the student.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unusable {
    /// No crate is inside.
    #[error(
        "there is no src/lib.rs for `{exercise}`, {found}; hand in the exercise's folder (with \
         src/ in it), the workspace that holds crates/{exercise}, or an archive of either"
    )]
    NoSources {
        /// The exercise.
        exercise: String,
        /// What was found in its place.
        found: String,
    },
    /// A folder or archive without a single file.
    #[error(
        "there is no src/lib.rs for `{exercise}`: what was handed in is empty; hand in the \
         exercise's folder, with src/ in it"
    )]
    NothingInside {
        /// The exercise.
        exercise: String,
    },
    /// A program, but no library.
    #[error(
        "there is only {path}, a program, but the exercise is a library: its code belongs in \
         src/lib.rs, where the starter has it"
    )]
    OnlyMain {
        /// The program's file.
        path: String,
    },
    /// A library without a line.
    #[error("{path} is empty; was it saved before it was handed in?")]
    EmptyLibrary {
        /// The library's file.
        path: String,
    },
    /// A name in another case, which Windows and macOS accept.
    #[error("{found} must be called {wanted}, in lower case; rename the file")]
    Misspelt {
        /// The file's name.
        found: String,
        /// The name that it must have.
        wanted: String,
    },
    /// A name with another ending behind it, which Windows hides.
    #[error(
        "{found} must be called {wanted}: an editor or a mail program has added an ending, which Windows \
         hides; let it show file name extensions, and rename the file"
    )]
    HiddenEnding {
        /// The file's name.
        found: String,
        /// The name that it must have.
        wanted: String,
    },
    /// The solution of another exercise.
    #[error(
        "this is a solution of `{found}`, not of `{exercise}`; hand in the folder of `{exercise}`"
    )]
    OtherExercise {
        /// The exercise that was asked for.
        exercise: String,
        /// The one that was found.
        found: String,
    },
    /// A source file is saved as UTF-16.
    #[error(
        "{path} is saved as UTF-16, which the Rust compiler cannot read; save it as UTF-8 (in the \
         editor's \"Save as\", under encoding)"
    )]
    Utf16 {
        /// The file.
        path: String,
    },
    /// A source file is not text.
    #[error(
        "{path} is not UTF-8 (line {line}, byte {offset} of the file); save it as UTF-8, which \
         encodes letters such as é and ü differently from older encodings"
    )]
    NotText {
        /// The file.
        path: String,
        /// The line of the first byte that is not text.
        line: usize,
        /// The first byte that is not text.
        offset: usize,
    },
    /// A source file is too large.
    #[error(
        "{path} is larger than {} KiB; a solution is source text, not data",
        LARGEST_FILE / 1024
    )]
    FileTooLarge {
        /// The file.
        path: String,
    },
    /// All source files together are too large.
    #[error("the sources are larger than {} KiB in all", LARGEST_SUBMISSION / 1024)]
    TooLarge,
    /// There are too many files.
    #[error("there are more than {MOST_FILES} source files")]
    TooManyFiles,
    /// There is more beside the sources than can be looked through.
    #[error(
        "the submission holds far more than an exercise; hand in the exercise's folder alone, \
         without build results and data"
    )]
    TooMuchBeside,
    /// A source file is a link.
    #[error("{path} is a link, and links are not followed; hand in the file itself")]
    Link {
        /// The file.
        path: String,
    },
    /// A path in an archive points out of it.
    #[error("the archive holds the path {path:?}, which leads out of it; pack the folder again")]
    Escapes {
        /// The path.
        path: String,
    },
    /// The archive is broken.
    #[error(
        "the archive is damaged or was cut off on its way ({fault}); pack the folder again as .zip, \
         .tar or .tar.gz, and check that the upload ends"
    )]
    BrokenArchive {
        /// What is wrong with it.
        fault: String,
    },
    /// An archive that asks for a password.
    #[error("{path} is locked with a password; pack the folder again without one")]
    Locked {
        /// The archive, or a file in it.
        path: String,
    },
    /// A zip whose files are packed in a way that is not unpacked.
    #[error(
        "{path} is packed with a method that is not supported ({method}); pack the folder again as an ordinary \
         .zip, or as .tar.gz"
    )]
    UnknownMethod {
        /// The archive, or a file in it.
        path: String,
        /// What the archive says.
        method: String,
    },
    /// A file without content.
    #[error("{} is empty (0 bytes); hand it in again", path.display())]
    Empty {
        /// The file.
        path: PathBuf,
    },
    /// An archive of a format that is not opened, or something else that is no archive.
    #[error(
        "{} is {what}; hand in the exercise's folder as .zip, .tar or .tar.gz",
        path.display()
    )]
    ForeignFormat {
        /// The file.
        path: PathBuf,
        /// What it is.
        what: &'static str,
    },
    /// A file that is neither Rust nor an archive.
    #[error(
        "{} is neither a folder nor a .rs, .zip, .tar, .tar.gz or .tgz file",
        path.display()
    )]
    UnknownFormat {
        /// The file.
        path: PathBuf,
    },
}

impl From<Unusable> for SubmissionFault {
    fn from(unusable: Unusable) -> Self {
        Self::Unusable(unusable)
    }
}

/// The most candidates that are listed.
const MOST_LISTED: usize = 20;

/// Every candidate with the command that grades it.
fn ambiguity(exercise: &str, candidates: &[PathBuf]) -> String {
    let mut lines = vec![format!(
        "{} folders could be the solution of `{exercise}`, and their sources differ; grade the one \
         that is meant:",
        candidates.len()
    )];
    lines.extend(candidates.iter().take(MOST_LISTED).map(|folder| {
        let folder = quoted(&folder.display().to_string());
        format!("  {} grade {exercise} --submission {folder}", command())
    }));
    let more = candidates.len().saturating_sub(MOST_LISTED);
    if more > 0 {
        lines.push(format!("  … and {more} more"));
    }
    lines.join("\n")
}

/// `path` as a shell takes it.
fn quoted(path: &str) -> String {
    let is_plain =
        |character: char| character.is_alphanumeric() || "/._-+=:@%,".contains(character);
    if !path.is_empty() && path.chars().all(is_plain) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', r"'\''"))
    }
}
