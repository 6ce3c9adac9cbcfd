//! Why a roster cannot be read.

use std::path::PathBuf;

use super::TimeError;
use crate::note::{excerpt, list};
use crate::table::{Row, Table, TableError};

/// An error in reading a roster.
#[derive(Debug, thiserror::Error)]
pub enum RosterError {
    /// Another error, together with the path of the file.
    #[error("{}: {cause}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        cause: Box<RosterError>,
    },
    /// The file is not a valid table.
    #[error(transparent)]
    Table(#[from] TableError),
    /// No column holds ids.
    #[error(
        "no column identifies the students. The columns are {}. Rename the one that holds ids to \
         `student number`, `email`, `username` or `github`",
        quoted(headers)
    )]
    NoIds {
        /// The headers of the columns.
        headers: Vec<String>,
    },
    /// The first row is a student instead of a header.
    #[error(
        "the first row ({first}) is a student, not a header: add a row above it that names the \
         columns, such as `student number`, `name` and `email`"
    )]
    NoHeader {
        /// The contents of that row.
        first: String,
    },
    /// No row has an id.
    #[error("the roster names no student: no row below the header has an id")]
    Nobody,
    /// Two different students have the same id.
    #[error(
        "line {first} ({first_name}) and line {second} ({second_name}) both have the {what} \
         `{id}`; correct one of them"
    )]
    SameId {
        /// The first student's line number.
        first: usize,
        /// The first student's name.
        first_name: String,
        /// The second student's line number.
        second: usize,
        /// The second student's name.
        second_name: String,
        /// What kind of id it is.
        what: &'static str,
        /// The id.
        id: String,
    },
    /// A spreadsheet has rounded a number.
    #[error(
        "line {line}: `{value}` was a longer number, but a spreadsheet has kept only its first \
         digits; use the original file, or format the column `{column}` as text and save it again"
    )]
    Rounded {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// The text of the cell.
        value: String,
    },
    /// A time cannot be read completely, or has several meanings.
    #[error(
        "line {line}: `{value}` in the column `{column}` {cause}; write it like 2026-10-05 14:03, \
         or with a zone like 2026-10-05 14:03 +02:00"
    )]
    Time {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// The text of the cell.
        value: String,
        /// What is wrong with it.
        cause: TimeError,
    },
    /// A cell does not clearly say whether a submission was late.
    #[error(
        "line {line}: `{value}` in the column `{column}` does not say whether the submission was \
         late; write `yes` or `no`"
    )]
    Lateness {
        /// The line.
        line: usize,
        /// The column.
        column: String,
        /// The text of the cell.
        value: String,
    },
    /// Two rows of one student disagree about when they submitted.
    #[error(
        "lines {first} and {second} give different submission times for {name}; keep only the \
         line that belongs to the submitted files"
    )]
    TwoTimes {
        /// The line number of the first row.
        first: usize,
        /// The line number of the second row.
        second: usize,
        /// The student's name.
        name: String,
    },
}

impl RosterError {
    pub(super) fn time(table: &Table, row: Row<'_>, column: usize, cause: TimeError) -> Self {
        Self::Time {
            line: row.line(),
            column: excerpt(&table.headers()[column]),
            value: excerpt(&row[column]),
            cause,
        }
    }
}

/// Quotes the first few headers that are not empty, and counts the rest.
fn quoted(headers: &[String]) -> String {
    const MAX_LISTED: usize = 12;
    if headers.iter().all(String::is_empty) {
        return "without names".to_owned();
    }
    let names = headers.iter().filter(|name| !name.is_empty());
    list(names.map(|name| format!("`{}`", excerpt(name))), MAX_LISTED)
}

#[cfg(test)]
mod tests {
    use super::quoted;

    #[test]
    fn a_long_list_of_columns_says_how_many_are_left_out() {
        let headers: Vec<String> = ('a'..='o').map(String::from).collect();
        let twelve = "`a`, `b`, `c`, `d`, `e`, `f`, `g`, `h`, `i`, `j`, `k`, `l`";
        assert_eq!(quoted(&headers[..12]), twelve);
        assert_eq!(quoted(&headers), format!("{twelve} and 3 more"));
    }
}
