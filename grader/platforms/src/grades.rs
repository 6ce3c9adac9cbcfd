//! Writes grades into the files that platforms import, and into our own table of results.
//!
//! Importers refuse or skip anything that differs from their own export, so we always fill in a
//! downloaded file instead of building a new one. Whatever an importer would silently skip is
//! reported as a [`Note`].
//!
//! [`fill`] writes the grades once. [`update()`] builds on it for repeated uploads, and preserves
//! what the instructor has entered on the platform in between.

mod blackboard;
mod brightspace;
mod canvas;
mod entry;
mod error;
mod gradebook;
mod matching;
mod moodle;
mod number;
mod sheet;
mod update;

use entry::Entry;
pub use error::FillError;
pub use gradebook::Assignment;
pub(crate) use moodle::add_participant_numbers;
pub use number::parse_number;
pub use sheet::{Flavour, Value, csv, read_csv};
#[doc(hidden)]
pub use update::canvas_user;
pub use update::{Kept, Record, Records, Sent, Timing, Updated, note_scores, update, update_timed};

pub use crate::note::Note;
use crate::person::Person;
use crate::table::Table;

// The former name, kept for compatibility.
#[doc(hidden)]
pub use FillError as FillFault;

/// The grade and comment for one student.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Grade {
    /// The student.
    pub person: Person,
    /// The points on the platform's scale. `None` leaves the cell unchanged, for a student who is
    /// excused or has no grade.
    pub points: Option<f64>,
    /// The points that earlier runs wrote. Any other value must have been entered on the platform.
    pub previous: Vec<f64>,
    /// A comment in plain text, for platforms that import comments. `None` keeps the existing one.
    pub comment: Option<String>,
}

/// A platform's file with the grades in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Filled {
    /// The file to upload.
    pub bytes: Vec<u8>,
    /// The number of rows that now contain their student's grade or comment.
    pub filled: usize,
    /// Who was not matched, what the platform will skip, and what has to be checked by hand.
    pub notes: Vec<Note>,
}

/// Fills in Moodle's grading worksheet, in whatever language it is.
///
/// # Errors
///
/// If the table is not a grading worksheet, or Moodle would refuse to import it.
pub fn fill_moodle(worksheet: Table, grades: &[Grade]) -> Result<Filled, FillError> {
    Ok(moodle::fill(worksheet, grades, &[])?.filled)
}

/// Fills in one column of the gradebook that Canvas exports, and leaves out the other assignments.
///
/// # Errors
///
/// If the table is not a Canvas gradebook, or lacks the column. Adding the column would make Canvas
/// create a new assignment.
pub fn fill_canvas(
    gradebook: Table,
    column: &Assignment,
    grades: &[Grade],
) -> Result<Filled, FillError> {
    let table = gradebook.header_where(canvas::is_header);
    let entry = canvas::entry(&table, Some(column))?;
    Ok(entry.fill(table, grades, &[]))
}

/// Detects the platform and fills in its file. `column` is required if the file has several
/// assignments.
///
/// Unlike [`update()`], this may replace grades that the instructor entered on the platform.
///
/// # Errors
///
/// If the file is not recognised, the assignment is missing or ambiguous, or the platform would
/// refuse the grades.
pub fn fill(
    table: Table,
    column: Option<&Assignment>,
    grades: &[Grade],
) -> Result<Filled, FillError> {
    match gradebook(&table, column)? {
        Some((table, entry)) => Ok(entry.fill(table, grades, &[])),
        None => fill_moodle(table, grades),
    }
}

/// Returns the assignment's maximum points, if the file states them. [`Grade::points`] must be
/// scaled to this maximum.
///
/// # Errors
///
/// As for [`fill`].
pub fn maximum(table: &Table, column: Option<&Assignment>) -> Result<Option<f64>, FillError> {
    match gradebook(table, column)? {
        Some((_, entry)) => Ok(entry.maximum),
        None => moodle::maximum(table.clone()),
    }
}

/// Detects a gradebook, and returns the table with its header selected and the column to fill in.
/// Returns `None` for a Moodle worksheet.
fn gradebook(
    table: &Table,
    column: Option<&Assignment>,
) -> Result<Option<(Table, Entry)>, FillError> {
    type Platform = (
        fn(&[String]) -> bool,
        fn(&Table, Option<&Assignment>) -> Result<Entry, FillError>,
    );
    let platforms: [Platform; 3] = [
        (canvas::is_header, canvas::entry),
        (brightspace::is_header, brightspace::entry),
        (blackboard::is_header, blackboard::entry),
    ];

    // Try Moodle first: its worksheet contains students' text, which could imitate another header.
    if moodle::is_worksheet(table) {
        return Ok(None);
    }
    for (is_header, entry) in platforms {
        if table.has_header(is_header) {
            let table = table.clone().header_where(is_header);
            let entry = entry(&table, column)?;
            return Ok(Some((table, entry)));
        }
    }
    if moodle::resembles_worksheet(table) {
        Ok(None)
    } else {
        Err(FillError::unknown(table))
    }
}
