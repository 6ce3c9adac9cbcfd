//! Moodle's grading worksheet.
//!
//! Its importer takes a comma, UTF-8 and rows of equal length without being asked, refuses the whole file
//! for one field that ends in a backslash, and passes over single rows without a word.

mod columns;
pub(super) mod comment;

pub(super) use self::columns::{Columns, USERNAME, under_its_header};
use super::matching::{Rows, Unmatched};
use super::{FillError, Filled, Grade, number, parse_number};
use crate::note::{Causes, Note};
use crate::person::{IdKind, Person};
use crate::table::{Table, is_formula};

const FILE: &str = "the worksheet";

const NO_GRADE: &str = "These grades are negative or not numbers, so they were left out";
const ABOVE: &str = "These grades are above the maximum, so Moodle will skip them without a message; raise the maximum in Moodle \
     or lower the grades";
const ZERO: &str = "These students have 0 points, which some versions of Moodle treat as \"no change\"; after the upload, check \
     that Moodle shows the zeros";
const LOCKED: &str =
    "These grades are locked in Moodle's gradebook, so Moodle will skip them; unlock them first";
pub(super) const STALE: &str = "These students were graded before, on dates that Moodle's import cannot read; when you \
    upload, tick \"Allow updating records that have been modified more recently in Moodle than in the spreadsheet\", or \
    Moodle will skip them";
const BY_HAND: &str = "These students were graded by hand in Moodle, so their grades are unchanged; to replace such a grade, empty \
     its cell in the worksheet, and to keep it in every file, enter it with `correct`";
const REPLACED: &str = "These students had another grade in Moodle, which the upload will replace";
const OLD_WORKSHEET: &str = "If you have uploaded grades since you downloaded this worksheet, download it again and \
    repeat the command, or Moodle will skip the grades. If you tick \"Allow updating records that have been modified \
    more recently in Moodle than in the spreadsheet\" instead, Moodle accepts the grades, but erases the comment of \
    every student who has none in this file";
const NO_COMMENTS: &str = "The worksheet has no column for the comments of these students; switch on \"Feedback comments\" in the \
     assignment's settings and download the worksheet again, or upload the feedback files";
const BACKSLASH: &str =
    "A backslash before a quote makes Moodle's import fail, so a space was added after it";

/// Whether this is a worksheet with all that is needed.
pub(super) fn is_worksheet(table: &Table) -> bool {
    matches!(
        Columns::find(&under_its_header(table.clone())),
        Ok(_) | Err(FillError::Words { .. } | FillError::NoGrades)
    )
}

/// Whether this was a worksheet before somebody changed it.
pub(super) fn was_worksheet(table: &Table) -> bool {
    columns::identifier(table).is_some()
}

/// The most points that the assignment gives, if the worksheet tells.
pub(super) fn maximum(worksheet: Table) -> Result<Option<f64>, FillError> {
    let table = under_its_header(worksheet);
    let column = Columns::find(&table)?.maximum;
    let cell = |column| {
        let mut rows = 0..table.rows().len();
        rows.find_map(|row| parse_number(table.cell(row, column)))
    };
    Ok(column.and_then(cell))
}

/// Gives each of `wanted` the ids that the worksheet has for them, and no participant number but that.
pub(super) fn participants(
    worksheet: &Table,
    wanted: &mut [&mut Person],
) -> Result<Vec<Note>, FillError> {
    let table = under_its_header(worksheet.clone());
    let people = Columns::find(&table)?.people(&table);
    let rows = Rows::new(&people, FILE);
    let (mut unmatched, mut notes) = (Unmatched::default(), Vec::new());
    for person in wanted {
        let row = rows.find(person, &mut unmatched);
        person.ids.retain(|id| id.kind != IdKind::MoodleParticipant);
        let known = row
            .map(|row| people[row].ids.as_slice())
            .unwrap_or_default();
        let new: Vec<_> = known
            .iter()
            .filter(|id| person.id(id.kind).is_none())
            .cloned()
            .collect();
        person.ids.extend(new);
    }
    unmatched.tell(&rows, &mut notes);
    Ok(notes)
}

/// Fills the grades in, and leaves out the rows `left_out`.
pub(super) fn fill(
    worksheet: Table,
    grades: &[Grade],
    left_out: &[usize],
) -> Result<Filled, FillError> {
    let mut table = under_its_header(worksheet);
    let mut notes = Vec::new();
    put_right(&mut table, &mut notes)?;
    let columns = Columns::find(&table)?;
    let people = columns.people(&table);
    guard_formulas(&mut table, &columns);
    let mut causes = Causes::default();
    for row in table.part_all_backslashes() {
        causes.add(BACKSLASH, &people[row]);
    }
    let is_old = |(row, grade): &(usize, &Grade)| {
        !grade.previous.is_empty() && table.cell(*row, columns.grade).trim().is_empty()
    };
    let pairs = Rows::new(&people, FILE).pair(grades, &mut notes);
    if pairs.iter().any(is_old) {
        notes.push(Note::on_file(OLD_WORKSHEET));
    }
    let mut filled = 0;
    for (row, grade) in pairs {
        let mut tell = |cause| causes.add(cause, &people[row]);
        filled += usize::from(fill_row(&mut table, &columns, row, grade, &mut tell));
    }
    causes.tell(&people, &mut notes);
    Ok(Filled {
        bytes: table.to_bytes_without(left_out),
        filled,
        notes,
    })
}

/// Keeps a spreadsheet from running what the worksheet came with. Moodle matches rows by "Participant 4711" alone.
fn guard_formulas(table: &mut Table, columns: &Columns) {
    let rows = table.rows().len();
    if let Some(column) = columns.comment {
        for row in 0..rows {
            // Moodle stores comments as HTML: students would see an apostrophe, but not a paragraph's tags.
            if is_formula(table.cell(row, column)) {
                let comment = format!("<p>{}</p>", table.cell(row, column));
                table.set(row, column, &comment);
            }
        }
    }
    table.guard_formulas(&[]);
}

/// Undoes what spreadsheets do to a worksheet, as far as Moodle minds.
fn put_right(table: &mut Table, notes: &mut Vec<Note>) -> Result<(), FillError> {
    if table.drop_titles() {
        notes.push(Note::on_file(
            "The lines above the header were left out, because Moodle would otherwise refuse the file",
        ));
    }
    let short = table.fill_up().map_err(|line| FillError::WideRow {
        line,
        platform: "Moodle",
    })?;
    if !short.is_empty() {
        let lines = short
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
            .join(", ");
        notes.push(Note::on_file(format!(
            "Rows with too few cells were padded with empty cells: line {lines}"
        )));
    }
    table.make_utf8();
    table.separate_by(',');
    Ok(())
}

/// Says whether the row has the grade or the comment now, and tells what Moodle will make of it.
fn fill_row(
    table: &mut Table,
    columns: &Columns,
    row: usize,
    grade: &Grade,
    tell: &mut impl FnMut(&'static str),
) -> bool {
    let points = grade
        .points
        .filter(|points| points.is_finite() && *points >= 0.0);
    if grade.points.is_some() && points.is_none() {
        tell(NO_GRADE);
    }
    let there = parse_number(table.cell(row, columns.grade));
    let is_foreign = |there: f64| Some(there) != points && !grade.previous.contains(&there);
    if points.is_some() && there.is_some_and(is_foreign) {
        if !grade.previous.is_empty() {
            tell(BY_HAND);
            return false;
        }
        tell(REPLACED);
    }
    // A grade that is there already stays as Moodle wrote it.
    let new_points = points.filter(|points| there != Some(*points));
    if let Some(points) = new_points {
        let maximum = columns
            .maximum
            .and_then(|column| parse_number(table.cell(row, column)));
        if maximum.is_some_and(|maximum| points > maximum) {
            tell(ABOVE);
        }
        if points == 0.0 {
            tell(ZERO);
        }
        if columns.is_locked(table, row) {
            tell(LOCKED);
        }
        table.set(row, columns.grade, &number::points(points, '.'));
    }
    let comment = grade.comment.as_deref().map(comment::html);
    if comment.is_some() && columns.comment.is_none() {
        tell(NO_COMMENTS);
    }
    let comment = comment.zip(columns.comment);
    let is_new = |(comment, column): &(String, usize)| table.cell(row, *column) != comment;
    if (new_points.is_some() || comment.as_ref().is_some_and(is_new))
        && columns.looks_stale(table, row)
    {
        tell(STALE);
    }
    if let Some((comment, column)) = &comment {
        table.set(row, *column, comment);
    }
    points.is_some() || comment.is_some()
}
