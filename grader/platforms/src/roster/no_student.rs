//! Recognises rows that are not students: totals, maxima and the instructor's preview accounts.

use super::cells::{is_email, is_total};
use crate::names::is_number;
use crate::person::{Id, IdKind};
use crate::table::{Row, Table};

/// Checks for a summary row, in which a number in the id column is really a count or a sum.
pub(super) fn is_summary(table: &Table, row: Row<'_>, name: &str) -> bool {
    let has_letters = |cell: &&str| cell.contains(char::is_alphabetic);
    let label = Some(name).filter(has_letters);
    match label.or_else(|| row.iter().find(has_letters)) {
        Some(label) => is_total(label) && !row.iter().any(is_email),
        None => is_unlabelled_sum(table, row),
    }
}

/// Whether this is the last row, and has the sum of the student numbers above.
fn is_unlabelled_sum(table: &Table, row: Row<'_>) -> bool {
    /// With fewer rows, a number may be the sum by chance: 1, 2, 3.
    const MIN_ROWS: usize = 3;
    let above = row.position();
    if above + 1 != table.rows().len() || above < MIN_ROWS {
        return false;
    }
    let number = |cell: &str| cell.trim().parse::<u64>().ok().map(u128::from);
    let cells = row.iter().enumerate();
    let mut numbers = cells.filter(|(_, cell)| is_number(cell.trim()));
    numbers.any(|(column, cell)| {
        let parts: Option<Vec<u128>> = table.cells(column).take(above).map(number).collect();
        // A student number is longer than any number of points.
        cell.trim().len() > 4 && parts.map(|parts| parts.iter().sum()) == number(cell)
    })
}

/// Whether a row of Canvas's gradebook is that of *Student View*.
///
/// Its name depends on the language, but it always comes last and has a hash as its login.
pub(crate) fn is_canvas_test_student(table: &Table, row: Row<'_>) -> bool {
    let is_digest =
        |cell: &str| cell.len() == 40 && cell.bytes().all(|byte| byte.is_ascii_hexdigit());
    let has_digest = |at: usize| {
        let login = table.column(&["SIS Login ID"]);
        login.is_some_and(|login| is_digest(table.cell(at, login).trim()))
    };
    let at = row.position();
    let is_last = at > 0 && at + 1 == table.rows().len();
    &row[0] == "Student, Test"
        || &row[0] == "Test Student"
        || (&row[0], &row[1]) == ("Student", "Test")
        || is_last && has_digest(at) && !has_digest(at - 1)
}

/// Whether these are the ids of Blackboard's *Student Preview*.
pub(crate) fn is_preview_user(ids: &[Id]) -> bool {
    let is_preview = |id: &Id| id.kind == IdKind::Username && id.text.ends_with("_previewuser");
    ids.iter().any(is_preview)
}
