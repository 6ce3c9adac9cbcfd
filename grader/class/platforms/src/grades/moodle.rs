//! Moodle's grading worksheet.
//!
//! By default, the importer expects commas, UTF-8 and rows of equal length. It refuses the whole
//! file if a field ends in a backslash, and silently skips rows that it cannot use.

pub(super) mod comment;

use super::matching::{Rows, Unmatched};
use super::{FillError, Filled, Grade, number, parse_number};
use crate::note::{Causes, Note, excerpt};
use crate::person::{IdKind, Person};
use crate::roster::worksheet_columns;
pub(super) use crate::roster::worksheet_columns::{Columns, USERNAME, select_header};
use crate::table::{Table, is_formula};

const FILE: &str = "the worksheet";

const NO_GRADE: &str = "These grades are negative or not numbers, so they were left out";
const ZERO: &str = "These students have 0 points, which some versions of Moodle treat as \"no \
    change\"; after the upload, check that Moodle shows the zeros";
const LOCKED: &str =
    "These grades are locked in Moodle's gradebook, so Moodle will skip them; unlock them first";
const STALE: &str = "These students were graded before, on dates that Moodle's import cannot \
    read; when you upload, tick \"Allow updating records that have been modified more recently in \
    Moodle than in the spreadsheet\", or Moodle will skip them";
const NO_COMMENTS: &str = "The worksheet has no column for the comments of these students; switch \
    on \"Feedback comments\" in the assignment's settings and download the worksheet again, or \
    upload the feedback files";

/// A worksheet with the grades filled in.
pub(super) struct FilledWorksheet {
    pub(super) filled: Filled,
    /// Whether Moodle will skip some changed rows because it cannot parse their dates.
    pub(super) has_stale_rows: bool,
}

struct RowOutcome {
    /// Whether the row now contains the grade or the comment.
    is_filled: bool,
    /// Whether the row has changed, but Moodle will skip it because it cannot parse its date.
    is_stale: bool,
}

/// Checks whether the table is an intact worksheet, even one for an assignment without points.
pub fn is_worksheet(table: &Table) -> bool {
    matches!(
        Columns::find(&select_header(table.clone())),
        Ok(_) | Err(FillError::Words { .. } | FillError::NoGrades)
    )
}

/// Checks whether the table looks like a worksheet, although columns may have been removed.
pub(super) fn resembles_worksheet(table: &Table) -> bool {
    worksheet_columns::find_identifier(table).is_some()
}

/// Returns the assignment's maximum points, if the worksheet states them.
pub(super) fn maximum(worksheet: Table) -> Result<Option<f64>, FillError> {
    let table = select_header(worksheet);
    let column = Columns::find(&table)?.maximum;
    Ok(column.and_then(|column| table.cells(column).find_map(parse_number)))
}

/// Adds the worksheet's ids to each person in `wanted`, dropping any earlier participant number.
pub(crate) fn add_participant_numbers(
    worksheet: &Table,
    wanted: &mut [&mut Person],
) -> Result<Vec<Note>, FillError> {
    let table = select_header(worksheet.clone());
    let people = Columns::find(&table)?.people(&table);
    let rows = Rows::new(&people, FILE);
    let mut unmatched = Unmatched::default();
    let mut notes = Vec::new();
    for person in wanted {
        let row = rows.find(person, &mut unmatched);
        person.ids.retain(|id| id.kind != IdKind::MoodleParticipant);
        let before = person.clone();
        for id in row.into_iter().flat_map(|row| &people[row].ids) {
            if before.id(id.kind).is_none() {
                person.ids.push(id.clone());
            }
        }
    }
    unmatched.report(&rows, &mut notes);
    Ok(notes)
}

/// Fills in the grades, and omits the rows in `left_out`.
pub(super) fn fill(
    worksheet: Table,
    grades: &[Grade],
    left_out: &[usize],
) -> Result<FilledWorksheet, FillError> {
    // Repair anything that would upset the importer or a spreadsheet.
    let mut table = select_header(worksheet);
    let mut notes = Vec::new();
    prepare_for_import(&mut table)?;
    let columns = Columns::find(&table)?;
    let people = columns.people(&table);
    guard_formulas(&mut table, &columns);
    table.pad_all_backslashes();

    let pairs = Rows::new(&people, FILE).pair(grades, &mut notes);
    let mut causes = Causes::default();
    let mut filled = 0;
    let mut has_stale_rows = false;
    for (row, grade) in pairs {
        let mut report = |cause| causes.add(cause, &people[row]);
        let outcome = fill_row(&mut table, &columns, row, grade, &mut report)?;
        filled += usize::from(outcome.is_filled);
        has_stale_rows |= outcome.is_stale;
    }
    causes.report(&people, &mut notes);
    Ok(FilledWorksheet {
        filled: Filled {
            bytes: table.to_bytes_without(left_out),
            filled,
            changed: 0,
            notes,
        },
        has_stale_rows,
    })
}

/// Escapes cells that a spreadsheet would run as formulas. This is safe in every column, because
/// Moodle matches rows only by identifiers such as "Participant 4711".
fn guard_formulas(table: &mut Table, columns: &Columns) {
    let rows = table.rows().len();
    if let Some(column) = columns.comment {
        for row in 0..rows {
            // Moodle stores comments as HTML: students would see an apostrophe, but not a
            // paragraph's tags.
            if is_formula(table.cell(row, column)) {
                let comment = format!("<p>{}</p>", table.cell(row, column));
                table.set(row, column, &comment);
            }
        }
    }
    table.guard_formulas(&[]);
}

/// Undoes the changes by a spreadsheet that would make Moodle refuse the file.
fn prepare_for_import(table: &mut Table) -> Result<(), FillError> {
    table.drop_titles();
    table.pad_rows().map_err(|line| FillError::WideRow {
        line,
        platform: "Moodle",
    })?;
    table.make_utf8();
    table.set_separator(',');
    Ok(())
}

/// Writes one student's grade and comment, and calls `report` with each warning about the row.
fn fill_row(
    table: &mut Table,
    columns: &Columns,
    row: usize,
    grade: &Grade,
    report: &mut impl FnMut(&'static str),
) -> Result<RowOutcome, FillError> {
    let points = grade
        .points
        .filter(|points| points.is_finite() && *points >= 0.0);
    if grade.points.is_some() && points.is_none() {
        report(NO_GRADE);
    }

    // If the cell already has the right value, keep Moodle's formatting of it.
    let current = parse_number(table.cell(row, columns.grade));
    let new_points = points.filter(|points| current != Some(*points));
    if let Some(points) = new_points {
        let maximum = columns
            .maximum
            .and_then(|column| parse_number(table.cell(row, column)));
        if let Some(maximum) = maximum
            && points > maximum
        {
            return Err(FillError::AboveMaximum {
                student: excerpt(&grade.person.name),
                points: number::points(points, '.'),
                maximum: number::points(maximum, '.'),
            });
        }
        if points == 0.0 {
            report(ZERO);
        }
        if columns.is_locked(table, row) {
            report(LOCKED);
        }
        table.set(row, columns.grade, &number::points(points, '.'));
    }

    let comment = grade.comment.as_deref().map(comment::html);
    if comment.is_some() && columns.comment.is_none() {
        report(NO_COMMENTS);
    }
    let comment = comment.zip(columns.comment);
    let is_new = |(comment, column): &(String, usize)| table.cell(row, *column) != comment;
    let is_changed = new_points.is_some() || comment.as_ref().is_some_and(is_new);
    let is_stale = is_changed && columns.looks_stale(table, row);
    if is_stale {
        report(STALE);
    }
    if let Some((comment, column)) = &comment {
        table.set(row, *column, comment);
    }
    Ok(RowOutcome {
        is_filled: points.is_some() || comment.is_some(),
        is_stale,
    })
}
