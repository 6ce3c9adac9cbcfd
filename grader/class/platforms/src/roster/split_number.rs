//! Finds numbers such as `45,5` that were typed without quotes into a table whose cells are
//! separated by commas. Such a number loses its decimals, and shifts the rest of its row.
//!
//! Two whole numbers side by side are usually just that, so we look at the rest of the table for a
//! reason to doubt it.

use std::fmt;

use super::cells::{is_placeholder, says_pending};
use super::columns::simplify;
use crate::names::is_number;
use crate::number::Number;
use crate::person::Person;
use crate::table::{Row, Table};

/// A student's row, and the student.
type Student<'t> = (Row<'t>, &'t Person);

/// Two neighbouring cells that may be one number.
pub(super) struct SplitNumber<'t> {
    row: Row<'t>,
    /// The column of the first cell.
    column: usize,
    /// Whether the reason for the doubt is that the row is longer than another line.
    is_too_long: bool,
}

impl fmt::Display for SplitNumber<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let whole = self.row[self.column].trim();
        let decimals = self.row[self.column + 1].trim();
        write!(
            formatter,
            "line {}: `{whole},{decimals}` may be a number with a decimal comma, which also \
             separates the cells; write {whole}.{decimals} if it is one number, and otherwise ",
            self.row.line()
        )?;
        if self.is_too_long {
            write!(formatter, "give every row as many cells as the header")
        } else {
            write!(formatter, "{whole}.0,{decimals}")
        }
    }
}

/// Finds a number that may have been split in the `last` column or an earlier one.
pub(super) fn find<'t>(
    table: &Table,
    students: &[Student<'t>],
    last: usize,
) -> Option<SplitNumber<'t>> {
    if table.dialect().separator != ',' {
        return None;
    }
    let widths = students.iter().map(|(row, _)| row.width());
    let min_width = widths.min()?.min(table.headers().len());

    (0..=last).find_map(|column| {
        let mut pairs = students.iter().filter(|it| is_pair(it, column));
        let (first, _) = pairs.clone().next()?;
        let too_long = pairs.find(|(row, _)| row.width() > min_width);
        if let Some((row, _)) = too_long {
            return Some(SplitNumber {
                row: *row,
                column,
                is_too_long: true,
            });
        }
        let header = &table.headers()[column + 1];
        let is_doubtful = is_for_text(header, students, column + 1)
            || has_only_decimals(table, students, column + 1);
        is_doubtful.then_some(SplitNumber {
            row: *first,
            column,
            is_too_long: false,
        })
    })
}

/// Whether the cell in `column` and the next one would read as a number with a decimal comma.
fn is_pair((row, person): &Student<'_>, column: usize) -> bool {
    let whole = row[column].trim_start().trim_start_matches(['+', '-']);
    let is_id = |at: usize| person.ids.iter().any(|id| id.text == row[at].trim());
    is_number(whole)
        && is_number(decimals(&row[column + 1]))
        && [column, column + 1]
            .into_iter()
            .all(|at| !row.is_quoted(at) && !is_id(at))
}

/// Removes what may follow the digits of a number.
fn decimals(cell: &str) -> &str {
    cell.trim_end().trim_end_matches('%').trim_end()
}

/// Whether no number belongs in a column, to judge by its `header` or its other cells.
fn is_for_text(header: &str, students: &[Student<'_>], column: usize) -> bool {
    const STEMS: [&str; 9] = [
        "comment", "coment", "komment", "remar", "notes", "feedback", "reason", "merkung",
        "observa",
    ];
    let header = simplify(header);
    let cells = || students.iter().map(|(row, _)| &row[column]);
    let numbers = cells().filter(|cell| cell.parse::<Number>().is_ok());
    STEMS.iter().any(|stem| header.contains(stem))
        || cells().filter(|cell| is_prose(cell)).count() > numbers.count() / 2
}

/// Whether all that a column has could be the decimals of the column before it.
fn has_only_decimals(table: &Table, students: &[Student<'_>], column: usize) -> bool {
    // Brightspace ends each row with a marker, so its rows have lost no cell.
    if table.column(&["End-of-Line Indicator"]).is_some() {
        return false;
    }
    let filled = || {
        let students = students.iter();
        students.filter(|(row, _)| !row[column].trim().is_empty())
    };
    if !filled().all(|student| is_pair(student, column - 1)) {
        return false;
    }

    // `note` is a remark in English, but a grade in French and German.
    if ["", "note"].contains(&simplify(&table.headers()[column]).as_str()) {
        return true;
    }
    // Under any other title, only halves and quarters stand out from a column of points.
    let digits = || filled().map(|(row, _)| decimals(&row[column]));
    digits().all(|digits| ["0", "00", "25", "5", "50", "75"].contains(&digits))
        && digits().any(|digits| ["00", "5"].contains(&digits))
}

/// Checks for text that is neither a result nor a word that stands in for one.
fn is_prose(cell: &str) -> bool {
    const RESULTS: [&str; 5] = ["absent", "missing", "excused", "exempt", "ex"];
    let cell = cell.trim();
    cell.contains(char::is_alphabetic)
        && !is_placeholder(cell)
        && !says_pending(cell)
        && !RESULTS.iter().any(|word| cell.eq_ignore_ascii_case(word))
}
