//! What Moodle's grading worksheet says about submissions and deadlines, in any language.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::cells::{says_draft, says_reopened};
use super::columns::{Column, find, simplify};
use super::error::RosterError;
use super::time::{self, TimeError};
use crate::table::{Row, Table};

/// The state of a student's current attempt.
pub(crate) struct Submission<'t> {
    /// The text of the submission time, or `None` if we do not recognise the worksheet's language.
    pub(crate) time: Option<&'t str>,
    pub(crate) is_draft: bool,
    pub(crate) is_reopened: bool,
}

pub(crate) fn submission(table: &Table, row: usize) -> Submission<'_> {
    let cell = |column| find(table.headers(), column).map(|at| table.cell(row, at).trim());
    let status = cell(Column::Status).unwrap_or_default();
    Submission {
        time: cell(Column::SubmittedAt),
        is_draft: says_draft(status),
        is_reopened: says_reopened(status),
    }
}

/// Checks for a time in any language, or the dash that means "never".
pub(crate) fn resembles_time(cell: &str) -> bool {
    /// The year has four digits, and the day and the time of day have at least one each.
    const MIN_DIGITS: usize = 6;
    let digits = cell.chars().filter(|char| char.is_numeric()).count();
    let has_year = cell
        .split(|char: char| !char.is_numeric())
        .any(|number| number.chars().count() == 4);
    cell.trim() == "-" || digits >= MIN_DIGITS && has_year && cell.contains(' ')
}

/// Checks for the two columns in which a worksheet says when the submission and the grade last
/// changed. This recognises a worksheet without understanding a word of it.
pub(super) fn has_modification_times(table: &Table) -> bool {
    /// The identifier, the status, the grade and "Grade can be changed" always come before them.
    const EARLIEST_COLUMN: usize = 4;
    let time_columns = (EARLIEST_COLUMN..table.headers().len()).filter(|&column| {
        // A majority is enough, because the instructor may have added a row of totals.
        let times = table.rows().filter(|row| resembles_time(&row[column]));
        times.count() * 2 > table.rows().len()
    });
    time_columns.count() >= 2
}

/// Parses a cell as a local time.
pub(crate) fn wall_clock(text: &str) -> Option<DateTime> {
    let time = time::read(text, &TimeZone::UTC, None).ok()??;
    Some(TimeZone::UTC.to_datetime(time))
}

/// Returns each row's due date, if an override has changed it.
///
/// Once an assignment has any override, the worksheet gives a due date for every student. If these
/// differ, we assume that the earliest is the regular deadline.
pub(super) fn overridden_due_dates(
    table: &Table,
    zone: &TimeZone,
) -> Result<Vec<Option<Timestamp>>, RosterError> {
    let dates = read_times(table, due_date_column(table), zone)?;
    let earliest = dates.iter().flatten().min();
    let latest = dates.iter().flatten().max();
    let is_own = |date: &Timestamp| Some(date) != earliest || earliest == latest;
    Ok(dates.iter().map(|date| date.filter(is_own)).collect())
}

/// Reads the time in each row of `column`. Without a column, no row has a time.
pub(super) fn read_times(
    table: &Table,
    column: Option<usize>,
    zone: &TimeZone,
) -> Result<Vec<Option<Timestamp>>, RosterError> {
    let Some(at) = column else {
        return Ok(vec![None; table.rows().len()]);
    };
    let order = time::order(table.cells(at));
    let read = |row: Row<'_>| {
        time::read(&row[at], zone, order).map_err(|cause| RosterError::time(table, row, at, cause))
    };
    table.rows().map(read).collect()
}

/// Finds the due date by its English header, or else by position. The status is followed by three
/// times: when submissions open, when they are due, and when they close.
fn due_date_column(table: &Table) -> Option<usize> {
    let headers = table.headers();
    let has_times = |column: usize| {
        let mut cells = table.cells(column).map(str::trim);
        cells.all(|cell| match time::read(cell, &TimeZone::UTC, None) {
            Ok(time) => time.is_some() || cell.is_empty(),
            Err(error) => error != TimeError::Invalid,
        })
    };
    let named = headers
        .iter()
        .position(|header| simplify(header) == "duedate");
    named.or_else(|| {
        let status = find(headers, Column::Status)?;
        let is_another = find(headers, Column::SubmittedAt) == Some(status + 2);
        (!is_another && (status + 1..=status + 3).all(has_times)).then_some(status + 2)
    })
}
