//! Recognises rows that are not students: totals, maxima and the instructor's preview accounts.

use super::cells::{is_email, is_placeholder, is_total};
use crate::names::is_number;
use crate::person::{Id, IdKind};
use crate::table::{Row, Table};

/// A student number is longer than any number of points.
const MAX_POINTS_LEN: usize = 4;

/// Checks for a summary row, in which a number in one of the `id_columns` is really a count or a
/// sum.
pub(super) fn is_summary(table: &Table, row: Row<'_>, name: &str, id_columns: &[usize]) -> bool {
    let has_letters = |cell: &&str| cell.contains(char::is_alphabetic);
    let label = Some(name).filter(has_letters);
    let Some(label) = label.or_else(|| row.iter().find(has_letters)) else {
        return is_unlabelled_sum(table, row);
    };
    // A student may be called Sum or Mean.
    let has_id = || id_columns.iter().any(|&at| is_real_id(table, row, at));
    is_total(label) && !row.iter().any(is_email) && (!has_id() || is_unlabelled_sum(table, row))
}

/// Checks whether a cell has a login, or a number that is as long as those of other students.
fn is_real_id(table: &Table, row: Row<'_>, column: usize) -> bool {
    let id = row[column].trim();
    if is_number(id) {
        let alike = table.cells(column).map(str::trim);
        id.len() > MAX_POINTS_LEN && alike.filter(|other| other.len() == id.len()).count() > 1
    } else {
        id.contains(char::is_alphabetic) && !is_total(id) && !is_placeholder(id)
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
        cell.trim().len() > MAX_POINTS_LEN && parts.map(|parts| parts.iter().sum()) == number(cell)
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
    let has_name = ["Student, Test", "Test Student"].contains(&&row[0])
        || (&row[0], &row[1]) == ("Student", "Test");
    // A real student of that name has a student number or an ordinary login.
    let cell = |header| table.column(&[header]).map_or("", |at| row[at].trim());
    let is_enrolled = !cell("SIS User ID").is_empty()
        || !cell("SIS Login ID")
            .bytes()
            .all(|byte| byte.is_ascii_hexdigit());
    has_name && !is_enrolled || is_last && has_digest(at) && !has_digest(at - 1)
}

/// Whether these are the ids of Blackboard's *Student Preview*.
pub(crate) fn is_preview_user(ids: &[Id]) -> bool {
    let is_preview = |id: &Id| id.kind == IdKind::Username && id.text.ends_with("_previewuser");
    ids.iter().any(is_preview)
}

/// Checks for a teacher or an assistant in the roster of Classroom 50, which lists them too.
pub(super) fn is_classroom_50_staff(table: &Table, row: Row<'_>) -> bool {
    let role = table
        .column(&["github_id"])
        .and_then(|_| table.column(&["role"]));
    role.is_some_and(|at| matches!(row[at].trim(), "teacher" | "hta" | "ta"))
}
