//! Errors in reading a download or extracting a submission.

use std::io;
use std::path::{Path, PathBuf};

/// Why a download cannot be read. None of these is a student's fault.
#[derive(Debug, thiserror::Error)]
pub enum DownloadError {
    /// The path does not exist.
    #[error("there is nothing at {}; check the path", .0.display())]
    NoSuchPath(PathBuf),
    /// A file or folder cannot be read.
    #[error("{} cannot be read: {cause}", path.display())]
    Unreadable {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        cause: io::Error,
    },
    /// The file is not a zip.
    #[error("{} is {what}", path.display())]
    NotZip {
        /// The file.
        path: PathBuf,
        /// What it is instead, and what to do.
        what: &'static str,
    },
    /// The zip is damaged.
    #[error(
        "{} is a damaged zip, or its download was cut off ({cause}); download it again",
        path.display()
    )]
    Damaged {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        cause: String,
    },
    /// The path is a single submission instead of a class's.
    #[error(
        "{} is a single submission, with {found} in it; pass the folder or zip that holds the \
         submissions of the whole class",
        path.display()
    )]
    OneHandIn {
        /// The folder or zip.
        path: PathBuf,
        /// The file or folder that shows this, such as `Cargo.toml`.
        found: String,
    },
    /// The download contains no submissions.
    #[error(
        "there are no submissions in {}: {found}; pass the zip of all submissions as you \
         downloaded it from the learning platform, or a folder with one folder, archive or .rs \
         file for each student",
        path.display()
    )]
    NoHandIns {
        /// The folder or zip.
        path: PathBuf,
        /// A description of its contents.
        found: String,
    },
    /// No name begins with the prefix.
    #[error(
        "no name in {} begins with `{prefix}`: {found}; correct the prefix, or leave it out",
        path.display()
    )]
    PrefixUnknown {
        /// The folder or zip.
        path: PathBuf,
        /// The prefix.
        prefix: String,
        /// A description of its contents.
        found: String,
    },
    /// A submission is a symbolic link.
    #[error(
        "{} is a link, and links are not followed; put the files themselves there",
        .0.display()
    )]
    Link(PathBuf),
    /// The download lists a submission, but lacks its files.
    #[error("the download lists `{0}`, but has no files for it; download the whole class again")]
    HandInMissing(String),
    /// One submission cannot be unpacked.
    #[error(
        "{file} of `{label}` cannot be unpacked ({cause}); download this submission again, or the \
         whole class"
    )]
    HandInDamaged {
        /// The submission.
        label: String,
        /// The file in it.
        file: String,
        /// What is wrong with it.
        cause: io::Error,
    },
    /// One submission is far larger than source code.
    #[error(
        "`{label}` holds more than {limit}, which is far more than an exercise needs, so it was \
         not unpacked"
    )]
    HandInTooLarge {
        /// The submission.
        label: String,
        /// The limit that it exceeds, with its unit.
        limit: String,
    },
    /// The download has bare repositories, but the class has no log of their pushes.
    #[error(
        "`{0}` is a bare git repository, which is graded by its pushes. Name the server's log of \
         pushes in class.toml, as `pushes = \"pushes.csv\"` under [git]; docs/git.md says how to \
         get one"
    )]
    NoPushLog(String),
    /// The repositories are in a zip.
    #[error("{} holds git repositories; unpack it, and pass the folder", .0.display())]
    PackedRepositories(PathBuf),
    /// The log of pushes cannot be read, lacks a column, or has only invalid rows.
    #[error("{}: {fault}", path.display())]
    PushLog {
        /// The log.
        path: PathBuf,
        /// What is wrong with it.
        fault: String,
    },
    /// A repository lacks a commit that was pushed, or some of its files.
    #[error("the repository does not have it, perhaps because of a force push")]
    CommitMissing,
    /// Git is not installed, or it cannot read a commit.
    #[error("git failed: {0}")]
    Git(io::Error),
    /// Nothing can be written to the scratch folder.
    #[error(
        "{} cannot be written: {cause}; check its permissions and the free space",
        path.display()
    )]
    Unwritable {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        cause: io::Error,
    },
}

impl DownloadError {
    pub(super) fn unreadable(path: &Path, cause: io::Error) -> Self {
        Self::Unreadable {
            path: path.to_owned(),
            cause,
        }
    }

    pub(super) fn unwritable(path: &Path, cause: io::Error) -> Self {
        Self::Unwritable {
            path: path.to_owned(),
            cause,
        }
    }
}
