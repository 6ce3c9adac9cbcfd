//! Reads class lists, and matches submissions to the students on them.
//!
//! Any table with a column of ids can serve as a roster. That includes Moodle's grading worksheet
//! and the unedited grade exports of Canvas, Blackboard, Brightspace and Gradescope.

mod attribution;
mod cells;
mod columns;
mod error;
mod groups;
mod layout;
mod lookup;
pub(crate) mod no_student;
mod repositories;
mod rows;
mod scores;
mod split_number;
mod time;
pub(crate) mod worksheet;
pub(crate) mod worksheet_columns;

use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::person::Person;
use crate::table::Table;
pub use attribution::{Attribution, Unclear, attribute};
pub use cells::is_formula_error;
pub use error::RosterError;
pub use scores::{ScoreRow, ScoreTable, ScoresError};
pub use time::TimeError;

/// The students of a class.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Roster {
    /// The people, in the order of the list.
    pub people: Vec<Enrolled>,
    /// A message for each row that was skipped because it has no id. Totals are not listed.
    pub left_aside: Vec<String>,
    /// Whether the submission times name their zone.
    pub times_have_zone: bool,
    /// Moodle's word for "Participant" in the roster's language.
    participant: Option<String>,
}

/// A student on a roster, with any details that it gives about their submission.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Enrolled {
    /// The student.
    pub person: Person,
    /// The group that they hand in with.
    pub group: Option<String>,
    /// The name of their repository, according to the code host.
    pub repository: Option<String>,
    /// Whether their submission was late.
    pub late: Option<bool>,
    /// When they handed in.
    pub handed_in_at: Option<Timestamp>,
    /// The extended deadline that the platform granted them.
    pub extended_until: Option<Timestamp>,
    /// Whether what they uploaded is a draft, which was never submitted.
    pub is_draft: bool,
    /// Whether the roster says that they have submitted something.
    pub has_submitted: bool,
    /// Whether Canvas or Blackboard excuses them from any of the assignments in the file.
    pub is_excused: bool,
    /// Whether Moodle's worksheet gives them more than 0 points.
    pub has_points: bool,
}

impl Roster {
    /// Reads a roster, detecting its separator, encoding and header row. Times without a zone are
    /// interpreted in `zone`.
    ///
    /// Fails if the file is not a table, has no column of ids, or contains an ambiguous id or date.
    pub fn read(path: &Path, zone: &TimeZone) -> Result<Self, RosterError> {
        let table = Table::read(path)?.header_where(columns::is_header);
        rows::read(&table, zone).map_err(|cause| RosterError::File {
            path: path.to_owned(),
            cause: Box::new(cause),
        })
    }
}
