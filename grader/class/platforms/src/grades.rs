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
mod gradebook;
mod matching;
mod moodle;
mod number;
mod sheet;
mod update;

pub use crate::fill_error::FillError;
pub use crate::number::parse_number;
use entry::Entry;
pub use gradebook::Assignment;
pub(crate) use moodle::add_participant_numbers;
pub use moodle::is_worksheet;
pub use sheet::{Flavour, Value, csv};
pub use update::canvas_user;
pub use update::{Kept, Record, Records, Sent, Timing, note_first_scores, note_scores, update};

pub use crate::note::Note;
use crate::person::Person;
use crate::table::Table;

/// The grade and comment for one student.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Grade {
    /// The student.
    pub person: Person,
    /// The points on the platform's scale. `None` leaves the cell unchanged, for a student who is
    /// excused or has no grade.
    pub points: Option<f64>,
    /// Whether the submission was late. This shows which scores Canvas's late policy has lowered.
    pub timing: Timing,
    /// Whether the points are in doubt, in which case [`update()`] leaves the row out.
    pub is_open: bool,
    /// A comment in plain text, for platforms that import comments. `None` keeps the existing one.
    pub comment: Option<String>,
}

/// A platform's file with the grades in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Filled {
    /// The file to upload. Except for a Moodle worksheet, it has only the rows that change.
    pub bytes: Vec<u8>,
    /// The number of students who have a grade or a comment in the file, or whose grade it removes.
    pub filled: usize,
    /// The number of rows in which the platform would get a new value.
    pub changed: usize,
    /// Who was not matched, what the platform will skip, and what has to be checked by hand.
    pub notes: Vec<Note>,
}

/// Detects the platform and fills in its file. `column` is required if the file has several
/// assignments.
///
/// Unlike [`update()`], this may replace grades that the instructor entered on the platform.
///
/// Fails if the file is not recognised, the assignment is missing or ambiguous, or the platform
/// would refuse the grades.
pub fn fill(
    table: Table,
    column: Option<&Assignment>,
    grades: &[Grade],
) -> Result<Filled, FillError> {
    match gradebook(&table, column)? {
        Some((table, entry)) => Ok(entry.fill(table, grades, &[])),
        None => Ok(moodle::fill(table, grades, &[])?.filled),
    }
}

/// Returns the assignment's maximum points, if the file states a positive number of them.
/// [`Grade::points`] must be scaled to this maximum.
pub fn maximum(table: &Table, column: Option<&Assignment>) -> Result<Option<f64>, FillError> {
    let maximum = match gradebook(table, column)? {
        Some((_, entry)) => entry.maximum,
        None => moodle::maximum(table.clone())?,
    };
    Ok(maximum.filter(|maximum| *maximum > 0.0))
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
