//! Feedback files, packed so that a platform hands each to the right person.

mod names;
mod writer;

use std::io;
use std::path::{Path, PathBuf};

pub use writer::Writer;

use crate::download::HandIn;
use crate::grades::{FillError, participants};
use crate::note::Note;
use crate::person::Person;
use crate::table::Table;

#[doc(hidden)]
pub use FeedbackError as FeedbackFault;

/// Who shall read the feedback back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// Moodle's "Upload multiple feedback files in a zip".
    Moodle,
    /// Canvas's "Upload Submissions".
    Canvas,
    /// ILIAS's "Multi-Feedback".
    Ilias,
    /// People: one folder for each hand-in.
    Plain,
}

/// What one person gets to read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Feedback {
    /// Who gets it. Moodle needs the number that the grading worksheet gives them.
    pub person: Person,
    /// The hand-in's name in the download. Canvas needs the whole name of one of its files.
    pub label: String,
    /// The files by name, such as `feedback.md`.
    pub files: Vec<(String, Vec<u8>)>,
}

impl Feedback {
    /// Whether its label is a folder of Moodle's download; if not, [`address`] finds out where it belongs.
    #[must_use]
    pub fn has_moodle_folder(&self) -> bool {
        self.label.contains(names::SUBMISSION)
    }

    /// What the paths of its files begin with: a folder and `/`, or the beginning of a file name for Canvas. None if
    /// the platform could not tell whose they are, so that they are not written.
    #[must_use]
    pub fn prefix(&self, layout: Layout) -> Option<String> {
        names::prefix(layout, self).ok()
    }

    /// Feedback on a hand-in for one of its members.
    #[must_use]
    pub fn on(
        hand_in: &HandIn,
        member: &Person,
        layout: Layout,
        files: Vec<(String, Vec<u8>)>,
    ) -> Self {
        let mut folders = hand_in.folders.iter();
        let place = match layout {
            Layout::Canvas => hand_in.places.first(),
            Layout::Ilias => folders
                .find(|(id, _)| member.ids.contains(id))
                .map(|(_, folder)| folder),
            Layout::Moodle | Layout::Plain => None,
        };
        Self {
            person: member.clone(),
            label: place.unwrap_or(&hand_in.label).clone(),
            files,
        }
    }
}

/// The feedback cannot be written.
#[derive(Debug, thiserror::Error)]
#[error("cannot write the feedback to {}: {cause}", path.display())]
pub struct FeedbackError {
    path: PathBuf,
    #[source]
    cause: io::Error,
}

/// Gives each person who has no folder in the download the number that the worksheet has for them, and takes
/// away any other: Moodle would give the feedback to the student with that number.
///
/// # Errors
///
/// If this is no worksheet of Moodle's.
pub fn address(items: &mut [Feedback], worksheet: &Table) -> Result<Vec<Note>, FillError> {
    let without_folder = items.iter_mut().filter(|item| !item.has_moodle_folder());
    let mut people: Vec<&mut Person> = without_folder.map(|item| &mut item.person).collect();
    participants(worksheet, &mut people)
}

/// Writes one zip to upload, and returns what the platform will not take.
///
/// # Errors
///
/// If the file cannot be written; one that was there before is still whole then.
pub fn write_zip(
    layout: Layout,
    items: &[Feedback],
    to: &Path,
) -> Result<Vec<Note>, FeedbackError> {
    write_all(Writer::zip(layout, to)?, items)
}

/// Writes the same files into a folder, over those of the same names.
///
/// # Errors
///
/// If a file cannot be written.
pub fn write_folder(
    layout: Layout,
    items: &[Feedback],
    to: &Path,
) -> Result<Vec<Note>, FeedbackError> {
    write_all(Writer::folder(layout, to), items)
}

fn write_all(mut writer: Writer, items: &[Feedback]) -> Result<Vec<Note>, FeedbackError> {
    items.iter().try_for_each(|item| writer.add(item))?;
    writer.finish()
}
