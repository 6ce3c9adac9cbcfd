//! Why a roster cannot be read.

use std::path::PathBuf;

use crate::note::excerpt;
use crate::table::TableError;

/// Why a list of a class cannot be read, and what to do.
#[derive(Debug, thiserror::Error)]
pub enum RosterError {
    /// Which file it was.
    #[error("{}: {cause}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        cause: Box<RosterError>,
    },
    /// The file is no table.
    #[error(transparent)]
    Table(#[from] TableError),
    /// No column holds ids.
    #[error(
        "no column identifies the students. The columns are {}. Rename the one that holds ids to `student \
         number`, `email`, `username` or `github`",
        quoted(headers)
    )]
    NoIds {
        /// What the columns are called.
        headers: Vec<String>,
    },
    /// There are people in the place of the header.
    #[error(
        "the first row ({first}) is a student, not a header: add a row above it that names the columns, such \
         as `student number`, `name` and `email`"
    )]
    NoHeader {
        /// What stands in the row.
        first: String,
    },
    /// A header without rows.
    #[error("the roster names no student: no row below the header has an id")]
    Nobody,
    /// Two rows have one id.
    #[error(
        "line {first} ({first_name}) and line {second} ({second_name}) both have the {what} `{id}`; \
         correct one of them"
    )]
    SameId {
        /// The line of the first.
        first: usize,
        /// Who it is.
        first_name: String,
        /// The line of the second.
        second: usize,
        /// Who it is.
        second_name: String,
        /// What kind of id it is.
        what: &'static str,
        /// The id.
        id: String,
    },
    /// A spreadsheet has rounded a number.
    #[error(
        "line {line}: `{value}` was a longer number, but a spreadsheet has kept only its first digits; use the \
         original file, or format the column `{column}` as text and save it again"
    )]
    Rounded {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// What stands there.
        value: String,
    },
    /// A date can mean two days.
    #[error(
        "line {line}: `{value}` in the column `{column}` can mean two different days; write dates such as \
         2026-10-05 14:03"
    )]
    TwoDays {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// What stands there.
        value: String,
    },
    /// Something is no time.
    #[error(
        "line {line}: `{value}` in the column `{column}` is not a time that can be read; write it as \
         2026-10-05 14:03, or leave it empty"
    )]
    NoTime {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// What stands there.
        value: String,
    },
}

fn quoted(headers: &[String]) -> String {
    let names: Vec<String> = headers
        .iter()
        .filter(|name| !name.is_empty())
        .take(12)
        .map(|name| format!("`{}`", excerpt(name)))
        .collect();
    match names.len() {
        0 => "without names".to_owned(),
        _ => names.join(", "),
    }
}
