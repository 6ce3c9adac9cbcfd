//! Why a platform's file cannot be filled in.

use crate::note::excerpt;
use crate::table::Table;

/// Why a platform's file cannot be filled in, and what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FillError {
    /// No platform's file.
    #[error(
        "this is not a file that a platform imports grades from; its columns are {columns}. Download \
         Moodle's grading worksheet, or export the gradebook of Canvas, Blackboard or Brightspace"
    )]
    Unknown {
        /// What the header says.
        columns: String,
    },
    /// Another file than was expected.
    #[error("this is not {expected}: {missing}. Download it again and do not change its header")]
    NotThis {
        /// What the file should be.
        expected: &'static str,
        /// What it lacks.
        missing: String,
    },
    /// The platform would refuse the whole file.
    #[error(
        "line {line} has more cells than the header, so {platform} would refuse the file: download it again"
    )]
    WideRow {
        /// Counted from 1.
        line: usize,
        /// Who would refuse it.
        platform: &'static str,
    },
    /// Words instead of points.
    #[error(
        "this assignment is graded in words ({words}), not in points: set \"Grade type: Point\" in Moodle, then download the worksheet again"
    )]
    Words {
        /// The words of its scale.
        words: String,
    },
    /// No grades at all.
    #[error(
        "this assignment has the grade type \"None\", so Moodle accepts no grades for it: set \"Grade type: \
         Point\" in Moodle, then download the worksheet again"
    )]
    NoGrades,
    /// The platform would create an assignment, or there is nothing to fill.
    #[error("there is no assignment {wanted:?} in this gradebook. It has {known}")]
    NoAssignment {
        /// What was asked for.
        wanted: String,
        /// What there is.
        known: String,
    },
    /// It is not clear where the grades belong.
    #[error(
        "name the assignment that the grades are for with --column, preferably by its number. Possible \
         assignments: {known}"
    )]
    WhichAssignment {
        /// What there is to choose from.
        known: String,
    },
    /// The platform does not take grades for it.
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

/// Names for a message: the first few, quoted.
pub(super) fn listed(names: &[impl AsRef<str>]) -> String {
    const SHOWN: usize = 12;
    let shown = names
        .iter()
        .take(SHOWN)
        .map(|name| format!("\"{}\"", excerpt(name.as_ref())));
    let mut list = shown.collect::<Vec<_>>().join(", ");
    match names.len() {
        0 => "none".clone_into(&mut list),
        more if more > SHOWN => list.push_str(&format!(" and {} more", more - SHOWN)),
        _ => {}
    }
    list
}
