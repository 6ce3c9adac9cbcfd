//! Why a platform's file cannot be filled in.

use crate::note::{excerpt, list};
use crate::table::Table;

/// Why a platform's file cannot be filled in, and what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FillError {
    /// The file is not in any supported platform's format.
    #[error(
        "this is not a file that a platform imports grades from; its columns are {columns}. \
         Download Moodle's grading worksheet, or export the gradebook of Canvas, Blackboard or \
         Brightspace"
    )]
    Unknown {
        /// The file's column names, as a list for the message.
        columns: String,
    },
    /// The file is not in the expected format.
    #[error("this is not {expected}: {missing}. Download it again and do not change its header")]
    NotThis {
        /// What the file should be.
        expected: &'static str,
        /// What it lacks.
        missing: String,
    },
    /// A row has more cells than the header.
    #[error(
        "line {line} has more cells than the header, so {platform} would refuse the file: \
         download it again"
    )]
    WideRow {
        /// The line number, counted from 1.
        line: usize,
        /// The platform's name.
        platform: &'static str,
    },
    /// The assignment is graded on a scale of words instead of points.
    #[error(
        "this assignment is graded in words ({words}), not in points: set \"Grade type: Point\" \
         in Moodle, then download the worksheet again"
    )]
    Words {
        /// The words of its scale.
        words: String,
    },
    /// The assignment is set up not to be graded.
    #[error(
        "this assignment has the grade type \"None\", so Moodle accepts no grades for it: set \
         \"Grade type: Point\" in Moodle, then download the worksheet again"
    )]
    NoGrades,
    /// Neither the file nor the class's rules say how many points the assignment is worth.
    #[error(
        "this file gives the assignment no maximum points, so the grades cannot be scaled: \
         download it again, and leave it unedited. If the platform has no maximum for an \
         exercise, set `maximum` in class.toml"
    )]
    NoMaximum,
    /// Moodle would skip a grade without a message.
    #[error(
        "the grade of {student}, {points}, is above the assignment's maximum of {maximum}, so \
         Moodle would skip it: raise the maximum in Moodle and download the worksheet again, or \
         lower `maximum` in class.toml"
    )]
    AboveMaximum {
        /// The first student with such a grade.
        student: String,
        /// Their grade.
        points: String,
        /// The worksheet's maximum.
        maximum: String,
    },
    /// The gradebook has no column for the requested assignment.
    #[error("there is no assignment {wanted:?} in this gradebook. It has {known}")]
    NoAssignment {
        /// The requested id or title.
        wanted: String,
        /// The assignments in the gradebook.
        known: String,
    },
    /// The user has to choose an assignment.
    #[error(
        "name the assignment that the grades are for with --column, preferably by its number. \
         Possible assignments: {known}"
    )]
    WhichAssignment {
        /// The assignments to choose from.
        known: String,
    },
    /// The assignment's column is read-only.
    #[error(
        "{assignment} is read-only in this gradebook, so the platform will not import grades for it"
    )]
    ReadOnly {
        /// The column.
        assignment: String,
    },
}

impl FillError {
    pub(super) fn unknown(table: &Table) -> Self {
        Self::Unknown {
            columns: listed(table.headers()),
        }
    }
}

/// Quotes the first few names for a message, and counts the rest.
pub(super) fn listed(names: &[impl AsRef<str>]) -> String {
    const MAX_LISTED: usize = 12;
    if names.is_empty() {
        return "none".to_owned();
    }
    let quote = |name| format!("\"{}\"", excerpt(name));
    list(names.iter().map(AsRef::as_ref).map(quote), MAX_LISTED)
}
