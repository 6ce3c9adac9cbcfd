//! Packs feedback files so that a platform delivers each one to the right student.

mod names;
mod writer;

use std::io;
use std::path::PathBuf;

pub use writer::Writer;

use crate::download::HandIn;
use crate::grades::{FillError, add_participant_numbers};
use crate::names::is_number;
use crate::note::Note;
use crate::person::Person;
use crate::table::Table;

/// How the feedback files are named and arranged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// Moodle's "Upload multiple feedback files in a zip".
    Moodle,
    /// Canvas's "Upload Submissions".
    Canvas,
    /// ILIAS's "Multi-Feedback".
    Ilias,
    /// One folder for each submission, for distribution by hand.
    Plain,
}

/// The feedback for one student.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Feedback {
    /// The recipient. Moodle needs their participant number from the grading worksheet.
    pub person: Person,
    /// The submission's name in the download. Canvas needs the whole name of one of its files.
    pub label: String,
    /// The name and content of each file, such as `feedback.md`.
    pub files: Vec<(String, Vec<u8>)>,
}

impl Feedback {
    /// Checks whether the label is a folder from Moodle's download. If not, use [`address`] to look
    /// up the recipient.
    pub fn has_moodle_folder(&self) -> bool {
        self.label.contains(names::SUBMISSION)
    }

    /// Returns the prefix of the files' paths: a folder followed by `/` or, for Canvas, the start
    /// of a file name. Returns `None` if the platform could not identify the recipient, in which
    /// case the files are not written.
    pub fn prefix(&self, layout: Layout) -> Option<String> {
        names::prefix(layout, self).ok()
    }

    /// Creates the feedback for one member of a submission.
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
        let mut label = place.unwrap_or(&hand_in.label).clone();
        // Canvas takes the first two numbers for the user and the file, even one in a group's name.
        if layout == Layout::Canvas
            && hand_in.title.split('_').any(is_number)
            && let Some(rest) = label.strip_prefix(&hand_in.title)
        {
            label = format!("group-{}{rest}", hand_in.title.replace('_', "-"));
        }
        Self {
            person: member.clone(),
            label,
            files,
        }
    }
}

/// The feedback cannot be written.
#[derive(Debug, thiserror::Error)]
#[error("cannot write the feedback to {}: {cause}", path.display())]
pub struct FeedbackError {
    /// The file or folder.
    pub path: PathBuf,
    /// The underlying error.
    #[source]
    pub cause: io::Error,
}

/// Looks up the participant number of each recipient who has no folder in Moodle's download.
///
/// Any number that they had before is removed. It may come from another assignment, and Moodle
/// would then give the feedback to the wrong student.
///
/// Fails if the table is not a Moodle grading worksheet.
pub fn address(items: &mut [Feedback], worksheet: &Table) -> Result<Vec<Note>, FillError> {
    let without_folder = items.iter_mut().filter(|item| !item.has_moodle_folder());
    let mut people: Vec<&mut Person> = without_folder.map(|item| &mut item.person).collect();
    add_participant_numbers(worksheet, &mut people)
}
