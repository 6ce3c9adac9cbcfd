//! Gives grades back: fills in the files that platforms hand out for it, and writes our own table.
//!
//! No platform's file is built from nothing. Importers refuse or skip what differs from their own
//! download, so the download is filled in, and whatever they would pass over in silence is a [`Note`].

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
pub use number::parse_number;
pub use sheet::{Flavour, Value, csv, read_csv};
pub use update::{Kept, Record, Records, Sent, Timing, Updated, note_scores, update, update_timed};

pub use crate::note::Note;
use crate::person::Person;
use crate::table::Table;

#[doc(hidden)]
pub use FillError as FillFault;

/// What one person gets.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Grade {
    /// Who gets it.
    pub person: Person,
    /// On the platform's own scale; none if the person is excused or has no grade, which leaves the
    /// platform's cell as it is.
    pub points: Option<f64>,
    /// The points that earlier runs wrote for the person: a platform's file with others was changed there.
    pub previous: Vec<f64>,
    /// Plain text, for platforms whose file has room for it. Without one, the platform's stays.
    pub comment: Option<String>,
}

/// A platform's file with the grades in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Filled {
    /// The file to upload.
    pub bytes: Vec<u8>,
    /// How many people's rows have their grade or comment now.
    pub filled: usize,
    /// Who was not matched, what the platform will skip, and what has to be checked by hand.
    pub notes: Vec<Note>,
}

/// Fills in Moodle's grading worksheet, in whatever language it is.
///
/// # Errors
///
/// If this is no such worksheet, or one that Moodle would refuse whole.
pub fn fill_moodle(worksheet: Table, grades: &[Grade]) -> Result<Filled, FillError> {
    moodle::fill(worksheet, grades, &[])
}

/// Gives people the numbers that a worksheet of Moodle's has for them.
pub(crate) fn participants(
    worksheet: &Table,
    people: &mut [&mut Person],
) -> Result<Vec<Note>, FillError> {
    moodle::participants(worksheet, people)
}

/// Fills in one column of the gradebook that Canvas exports, and leaves out the other assignments.
///
/// # Errors
///
/// If this is no such gradebook, or does not have the column: Canvas would create an assignment.
pub fn fill_canvas(
    gradebook: Table,
    column: &Assignment,
    grades: &[Grade],
) -> Result<Filled, FillError> {
    let mut table = gradebook.header_where(canvas::is_header);
    let entry = canvas::entry(&table, Some(column))?;
    canvas::put_right(&mut table);
    Ok(entry.fill(table, grades, &[]))
}

/// Fills in whichever platform's file this is. Gradebooks with several assignments need `column`. It may replace what
/// an instructor has entered on the platform; [`update()`] does not.
///
/// # Errors
///
/// If no platform's file looks like this, or as the function of its platform.
pub fn fill(
    table: Table,
    column: Option<&Assignment>,
    grades: &[Grade],
) -> Result<Filled, FillError> {
    let Some((mut table, entry)) = gradebook(&table, column)? else {
        return moodle::fill(table, grades, &[]);
    };
    if canvas::is_header(table.headers()) {
        canvas::put_right(&mut table);
    }
    Ok(entry.fill(table, grades, &[]))
}

/// The most points that the platform gives for an assignment, if its file tells: the scale that
/// [`Grade::points`] must be on.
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

/// The table under its own header, and where grades belong in it; nothing if it is Moodle's worksheet.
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
    // First, since students write into it.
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
    if moodle::was_worksheet(table) {
        Ok(None)
    } else {
        Err(FillError::unknown(table))
    }
}
