//! Reads the submissions of a whole class, as downloaded from a learning platform.
//!
//! [`open()`] accepts a zip or a folder from any [`Platform`]. It reports only what the download
//! itself says about each submission; a [roster](crate::roster) can supply the rest.

mod blackboard;
mod brightspace;
mod canvas;
mod claim;
mod decisions;
mod error;
mod gather;
mod gradescope;
mod history;
mod ilias;
mod item;
mod lay_out;
mod moodle;
mod naming;
mod open;
mod packed;
pub mod push_log;
mod repositories;
mod repository;
pub(crate) mod zone;

use std::fmt;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::person::{Id, Person};
pub use decisions::{Counts, Decision};
pub use error::DownloadError;
pub use history::{Gap, History, Review, Role, Work, short as short_commit};
use lay_out::Content;
pub use repositories::{OtherRepositories, PushLog};

/// Information that helps to interpret the names in a download.
#[derive(Debug, Clone)]
pub struct Options {
    /// The common prefix of the repository or folder names, such as `cs1-hw1-`.
    pub prefix: Option<String>,
    /// The time zone for platforms that write times without one.
    pub time_zone: TimeZone,
    /// The names of the exercises, so that their folders are not mistaken for students' folders.
    pub exercises: Vec<String>,
    /// The students on the roster, who settle names that can be read in several ways.
    pub students: Vec<Person>,
    /// The log of pushes, which applies if the download is a folder of git repositories.
    pub pushes: Option<PushLog>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            prefix: None,
            time_zone: TimeZone::UTC,
            exercises: Vec::new(),
            students: Vec::new(),
            pushes: None,
        }
    }
}

impl Options {
    /// Checks whether a folder or file of this name, without its extension, is a student's.
    fn names_student(&self, name: &str) -> bool {
        let stem = naming::stem(name).unwrap_or(name);
        let mut ids = self.students.iter().flat_map(|student| &student.ids);
        ids.any(|id| id.text.eq_ignore_ascii_case(stem))
    }
}

/// Where a download comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Platform {
    /// Moodle's "Download all submissions".
    Moodle,
    /// Canvas's "Download Submissions".
    Canvas,
    /// Blackboard's "Assignment File Download".
    Blackboard,
    /// Gradescope's "Export Submissions".
    Gradescope,
    /// Brightspace's download of an assignment folder.
    Brightspace,
    /// ILIAS's download of all submissions of an exercise.
    Ilias,
    /// A folder of git repositories, one for each student.
    Checkouts,
    /// One folder, archive or file for each student.
    Plain,
}

impl Platform {
    /// Returns the name that messages use. It is also part of the keys of stored upload records, so
    /// it must not change.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Moodle => "Moodle",
            Self::Canvas => "Canvas",
            Self::Blackboard => "Blackboard",
            Self::Gradescope => "Gradescope",
            Self::Brightspace => "Brightspace",
            Self::Ilias => "ILIAS",
            Self::Checkouts => "git repositories",
            Self::Plain => "one folder or file for each student",
        }
    }
}

impl fmt::Display for Platform {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}

/// Everything that was handed in for one assignment.
#[derive(Debug, Clone)]
pub struct Download {
    /// The platform, as detected from the file names.
    pub platform: Platform,
    /// The submissions, in the order of their names.
    pub hand_ins: Vec<HandIn>,
    /// The files and folders that belong to no submission.
    pub left_aside: Vec<LeftAside>,
    /// The path of the log of pushes, if one was applied.
    pub push_log: Option<PathBuf>,
    /// The repositories in that log that are for other exercises.
    pub others: OtherRepositories,
}

/// A file or folder that was skipped because it belongs to no submission.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftAside {
    /// Its path in the download.
    pub path: String,
    /// The reason, worded to follow the path in a sentence.
    pub why: String,
}

impl fmt::Display for LeftAside {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.path, self.why)
    }
}

/// The submission of one student or group.
#[derive(Debug, Clone)]
pub struct HandIn {
    /// The submission's name, which is unique within the download.
    pub label: String,
    /// The students who submitted it, with all ids that the download contains.
    pub members: Vec<Person>,
    /// The name of the group, whose members have to be looked up in a roster.
    pub group: Option<String>,
    /// Whether it was late, if the platform itself says so.
    pub late: Option<bool>,
    /// When it was handed in, if the platform itself says so.
    pub handed_in_at: Option<Timestamp>,
    /// The extended deadline that the platform granted, according to the roster.
    pub extended_until: Option<Timestamp>,
    /// The members whose later submission replaces this one. This is filled in by
    /// [`attribute`](crate::roster::attribute).
    pub replaced: Vec<Replaced>,
    /// The id and folder of each team member who has a folder of their own.
    pub folders: Vec<(Id, String)>,
    /// The files that are ignored because the download also has a newer upload of them.
    pub superseded: Vec<String>,
    /// The full names of the submission's files and folders in the download.
    pub places: Vec<String>,
    /// The pushes, if this is a git repository and the class has a log.
    pub history: Option<History>,
    /// The name beside the id: a student's, a group's, or a placeholder in anonymous assignments.
    pub(crate) title: String,
    /// The part of the name that ends in the username. Usernames may contain the separator, so it
    /// takes a roster to tell where one begins.
    pub(crate) ends_in_username: Option<String>,
    content: Content,
}

/// A member of a submission who handed in again later.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replaced {
    /// The member's index in [`HandIn::members`].
    pub member: usize,
    /// The label of the submission that counts for them.
    pub by: String,
}

impl HandIn {
    /// Returns the label without the extension of an archive or source file.
    pub(crate) fn stem(&self) -> &str {
        naming::stem(&self.label).unwrap_or(&self.label)
    }

    /// Returns the highest of Canvas's numbers for the files, which grow with each upload.
    pub fn upload_number(&self) -> Option<i64> {
        let numbers = self.places.iter().filter_map(|place| {
            let (_, file) = place.split_once(&self.label)?;
            file.strip_prefix('_')?.split_once('_')?.0.parse().ok()
        });
        numbers.max()
    }

    /// Returns the members for whom this submission counts, because they have no later one.
    pub fn counts_for(&self) -> impl Iterator<Item = &Person> {
        let members = self.members.iter().enumerate();
        let is_replaced = |at: usize| self.replaced.iter().any(|replaced| replaced.member == at);
        members
            .filter(move |(at, _)| !is_replaced(*at))
            .map(|(_, person)| person)
    }

    /// Returns the path to grade.
    ///
    /// A submission that is already on disk under the student's own file names is used in place.
    /// Any other is extracted into its own folder in `scratch`, with those names restored. This
    /// replaces an earlier extraction of the same submission. Of a repository with a
    /// [history](Self::history), the `commit` is extracted, or else the last push.
    ///
    /// Fails if this submission is damaged or far too large, or `scratch` cannot be written.
    pub fn lay_out(&self, commit: Option<&str>, scratch: &Path) -> Result<PathBuf, DownloadError> {
        match &self.history {
            Some(history) => {
                let folder = self.content.empty_folder(scratch)?;
                history.pack(&self.label, commit, &folder)
            }
            None => lay_out::lay_out(&self.label, &self.content, scratch),
        }
    }
}

/// Lists the submissions in a folder or a platform's zip, without extracting them.
///
/// Fails if `path` cannot be read, or contains no submissions.
pub fn open(path: &Path, options: &Options) -> Result<Download, DownloadError> {
    open::open(path, options)
}
