//! What a learning platform hands out for a whole class: who handed in, when, and what.
//!
//! A download is read as it is, packed or unpacked, from any of the platforms in [`Platform`]. What
//! its names do not say is not guessed: a [roster](crate::roster) may know it.

mod blackboard;
mod brightspace;
mod canvas;
mod claim;
mod error;
mod form;
mod gather;
mod gradescope;
mod ilias;
mod item;
mod lay_out;
mod moodle;
mod open;
mod packed;
pub(crate) mod zone;

use std::fmt;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::person::{Id, Person};
pub use error::DownloadError;
use lay_out::Content;

#[doc(hidden)]
pub use DownloadError as DownloadFault;

/// What a download does not say of itself.
#[derive(Debug, Clone)]
pub struct Options {
    /// What the names of repositories or folders begin with, such as `cs1-hw1-`.
    pub prefix: Option<String>,
    /// Where the clocks of the platform stand, for those that write times without a zone.
    pub time_zone: TimeZone,
    /// What exercises are called: a folder with such a name is no student's.
    pub exercises: Vec<String>,
    /// What students are called, by all their ids.
    pub students: Vec<String>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            prefix: None,
            time_zone: TimeZone::system(),
            exercises: Vec::new(),
            students: Vec::new(),
        }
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

impl fmt::Display for Platform {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(match self {
            Self::Moodle => "Moodle",
            Self::Canvas => "Canvas",
            Self::Blackboard => "Blackboard",
            Self::Gradescope => "Gradescope",
            Self::Brightspace => "Brightspace",
            Self::Ilias => "ILIAS",
            Self::Checkouts => "git repositories",
            Self::Plain => "one folder or file for each student",
        })
    }
}

/// Everything that was handed in for one assignment.
#[derive(Debug, Clone)]
pub struct Download {
    /// What the names say that it comes from.
    pub platform: Platform,
    /// The hand-ins, in the order of their names.
    pub hand_ins: Vec<HandIn>,
    /// What belongs to no hand-in.
    pub left_aside: Vec<LeftAside>,
}

/// Something in a download that belongs to no hand-in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftAside {
    /// Its path in the download.
    pub path: String,
    /// Why, as the end of a sentence that begins with the path.
    pub why: String,
}

impl fmt::Display for LeftAside {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.path, self.why)
    }
}

/// What one person or group handed in.
#[derive(Debug, Clone)]
pub struct HandIn {
    /// Its place in the download, as the instructor sees it there. No two are the same.
    pub label: String,
    /// Who handed in: one person or a group, with all ids that the download tells.
    pub members: Vec<Person>,
    /// A group whose members only a roster knows.
    pub group: Option<String>,
    /// Whether it was late, if the platform itself says so.
    pub late: Option<bool>,
    /// When it was handed in, if the platform itself says so.
    pub handed_in_at: Option<Timestamp>,
    /// Until when the platform gave the members more time, if a roster says so.
    pub extended_until: Option<Timestamp>,
    /// Members who handed in again later, so that this does not count for them. Only
    /// [`attribute`](crate::roster::attribute) finds them.
    pub replaced: Vec<Replaced>,
    /// The folders of single members of a team, by their ids.
    pub folders: Vec<(Id, String)>,
    /// Files that the student has uploaded again since, which the platform keeps too.
    pub superseded: Vec<String>,
    /// The files and folders of the download that it consists of, by their full names there.
    pub places: Vec<String>,
    /// The name that the platform wrote beside the id: a person's, a group's, or one for everybody.
    pub(crate) title: String,
    /// A text that ends in the username, where only a roster knows where the username begins.
    pub(crate) ends_in_username: Option<String>,
    content: Content,
}

/// A member of a hand-in who handed in again later.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replaced {
    /// Their place among the members.
    pub member: usize,
    /// The label of the hand-in that counts for them.
    pub by: String,
}

impl HandIn {
    /// The members for whom this hand-in counts: all who did not hand in again later.
    pub fn counts_for(&self) -> impl Iterator<Item = &Person> {
        let members = self.members.iter().enumerate();
        let is_replaced = |at: usize| self.replaced.iter().any(|replaced| replaced.member == at);
        members
            .filter(move |(at, _)| !is_replaced(*at))
            .map(|(_, person)| person)
    }

    /// Gives the path to grade. What lies on the disk as the student packed it stays there; the rest
    /// is written to a folder of its own below `scratch`, under the names that the student gave. What
    /// was written there before for this hand-in is replaced.
    ///
    /// # Errors
    ///
    /// If this hand-in is damaged or far too large, or `scratch` cannot be written.
    pub fn lay_out(&self, scratch: &Path) -> Result<PathBuf, DownloadError> {
        lay_out::lay_out(&self.label, &self.content, scratch)
    }
}

/// Reads the names in a download: a folder, or a zip as the platform made it.
///
/// # Errors
///
/// If there is nothing to read, or no hand-in in it.
pub fn open(path: &Path, options: &Options) -> Result<Download, DownloadError> {
    open::open(path, options)
}
