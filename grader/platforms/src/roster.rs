//! Lists of a class: who is in it, by all the ids that people and platforms give them.
//!
//! Any table will do that has a column with ids. Moodle's grading worksheet and the grade lists of
//! Canvas, Blackboard, Brightspace and Gradescope are read as they are downloaded.

mod attribution;
mod cells;
mod columns;
mod error;
mod groups;
mod layout;
mod lookup;
pub(crate) mod no_student;
mod rows;
mod scores;
mod time;
pub(crate) mod worksheet;

use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::person::Person;
use crate::table::Table;
pub use attribution::{Attribution, Unclear, attribute};
pub use error::RosterError;
pub use scores::{ScoreRow, ScoreTable, ScoresError, read_scores};

#[doc(hidden)]
pub use RosterError as RosterFault;
#[doc(hidden)]
pub use ScoresError as ScoresFault;

/// Everybody who may hand in.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Roster {
    /// The people, in the order of the list.
    pub people: Vec<Enrolled>,
    /// Rows without an id, such as totals, each in one line.
    pub left_aside: Vec<String>,
    /// People in several rows with different times, one line each.
    pub repeated: Vec<String>,
    /// What Moodle writes in front of a participant's number, in the language of the list.
    participant: Option<String>,
}

/// Somebody on a roster, and what the list says about their hand-in.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Enrolled {
    /// Who it is.
    pub person: Person,
    /// The group that they hand in with.
    pub group: Option<String>,
    /// Whether their hand-in was late.
    pub late: Option<bool>,
    /// When they handed in.
    pub handed_in_at: Option<Timestamp>,
    /// Until when the platform gave them more time.
    pub extended_until: Option<Timestamp>,
    /// Whether what they uploaded is a draft, which was never submitted.
    pub is_draft: bool,
}

impl Roster {
    /// Reads a list as it was saved: separators, encodings and titles above the header are found out.
    /// Times without a zone are those of this computer's clock.
    ///
    /// # Errors
    ///
    /// If the file is no table, has no column with ids, or says something that can be read in two ways.
    pub fn read(path: &Path) -> Result<Self, RosterError> {
        Self::read_in(path, &TimeZone::system())
    }

    /// Like [`Roster::read`], with times without a zone as clocks in `zone` show them.
    ///
    /// # Errors
    ///
    /// As for [`Roster::read`].
    pub fn read_in(path: &Path, zone: &TimeZone) -> Result<Self, RosterError> {
        let table = Table::read(path)?.header_where(columns::is_header);
        rows::read(&table, zone).map_err(|cause| RosterError::File {
            path: path.to_owned(),
            cause: Box::new(cause),
        })
    }
}
