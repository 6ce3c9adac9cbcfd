//! Finds the columns of a worksheet. Moodle writes the headers in the user's language, so unless
//! they are in English, we go by the order and content of the columns.

use std::collections::BTreeSet;

use super::worksheet;
use crate::fill_error::FillError;
use crate::number::{Number, parse_number};
use crate::participant::{Identifier, number_at_end};
use crate::person::{IdKind, Person};
use crate::table::Table;

const IDENTIFIER: &str = "Identifier";
const MODIFIED: &str = "Last modified (grade)";
const NO_GRADE_COLUMN: &str =
    "the column for the grade cannot be identified; set Moodle to English first";

/// Moodle's header for student numbers, in several languages.
const STUDENT_NUMBER: [&str; 8] = [
    "ID number",
    "ID-Nummer",
    "ID-nummer",
    "Numéro d'identification",
    "Número de ID",
    "Número de identificação",
    "Codice identificativo",
    "Numer ID",
];
pub(crate) const USERNAME: [&str; 10] = [
    "Username",
    "Anmeldename",
    "Benutzername",
    "Nom d'utilisateur",
    "Nombre de usuario",
    "Nome de utilizador",
    "Nome utente",
    "Identificação de usuário",
    "Gebruikersnaam",
    "Nazwa użytkownika",
];

/// The values of the column "Grade can be changed", in several languages.
const YES: [&str; 12] = [
    "yes", "ja", "oui", "sí", "si", "sì", "sim", "tak", "да", "ano", "evet", "bai",
];
const NO: [&str; 12] = [
    "no", "nein", "non", "não", "nee", "nej", "nei", "nie", "нет", "ne", "hayır", "ez",
];

/// The indices of a worksheet's columns.
pub(crate) struct Columns {
    identifier: usize,
    name: Option<usize>,
    id_columns: Vec<(usize, IdKind)>,
    pub(crate) grade: usize,
    pub(crate) maximum: Option<usize>,
    changeable: Option<usize>,
    pub(crate) modified: usize,
    pub(crate) comment: Option<usize>,
}

fn is_english(headers: &[String]) -> bool {
    let has = |name: &str| headers.iter().any(|header| header == name);
    has(IDENTIFIER) && has(MODIFIED)
}

/// Selects the worksheet's header row. Students' text could imitate a header, but they cannot write
/// to the first column, so that column is checked first.
pub(crate) fn select_header(table: Table) -> Table {
    if names_participants(&table) {
        table
    } else {
        table.header_where(is_english)
    }
}

/// Whether every row begins with the same word and a number.
fn names_participants(table: &Table) -> bool {
    let mut words = table
        .cells(0)
        .map(|cell| Some(Identifier::parse(cell)?.word));
    let first = words.next().flatten();
    first.is_some() && words.all(|word| word == first)
}

/// Finds the column of participant numbers, which only Moodle's files have.
pub(crate) fn find_identifier(table: &Table) -> Option<usize> {
    table
        .column(&[IDENTIFIER])
        .or_else(|| names_participants(table).then_some(0))
}

/// Finds "Last modified (grade)", which is the last column of times.
fn find_modified(table: &Table) -> Option<usize> {
    table.column(&[MODIFIED]).or_else(|| {
        (1..table.headers().len())
            .rfind(|&column| all_cells(table, column, worksheet::resembles_time))
    })
}

/// Finds "Grade can be changed", which is the last column of yes and no before `modified`.
fn find_changeable(table: &Table, modified: usize) -> Option<usize> {
    let is_yes_or_no = |cell: &str| is_one_of(cell, &YES) || is_one_of(cell, &NO);
    table
        .column(&["Grade can be changed"])
        .or_else(|| (1..modified).rfind(|&column| all_cells(table, column, is_yes_or_no)))
}

/// Finds "Maximum grade": the last column before `end` that follows a column of grades, and has the
/// same number in every row.
fn find_maximum(table: &Table, end: usize) -> Option<usize> {
    table.column(&["Maximum grade"]).or_else(|| {
        (2..end).rfind(|&column| {
            is_constant(table, column, |cell| parse_number(cell).is_some())
                && may_hold_grades(table, column - 1)
        })
    })
}

/// Finds "Grade", which precedes the `maximum`, or `changeable` if there is no maximum.
fn find_grade(table: &Table, maximum: Option<usize>, changeable: Option<usize>) -> Option<usize> {
    if let Some(column) = table.column(&["Grade"]) {
        return Some(column);
    }
    if let Some(maximum) = maximum {
        return maximum.checked_sub(1);
    }
    let column = changeable?.checked_sub(1)?;
    may_hold_grades(table, column).then_some(column)
}

fn may_hold_grades(table: &Table, column: usize) -> bool {
    let is_grade = |cell: &str| cell.trim().is_empty() || parse_number(cell).is_some();
    column > 0 && all_cells(table, column, is_grade)
}

fn not_a_worksheet(reason: &str) -> FillError {
    FillError::NotThis {
        expected: "Moodle's grading worksheet",
        missing: reason.to_owned(),
    }
}

/// Checks whether a cell lists a grading scale, separated by line breaks or by three spaces.
fn is_scale(cell: &str) -> bool {
    cell.contains('\n') || cell.trim().contains("   ")
}

impl Columns {
    pub(crate) fn find(table: &Table) -> Result<Self, FillError> {
        // Start with the columns that are easy to recognise in any language.
        let identifier = find_identifier(table).ok_or_else(|| {
            not_a_worksheet("no column names participants by number, such as \"Participant 4711\"")
        })?;
        let modified = find_modified(table).ok_or_else(|| {
            not_a_worksheet("it has no column that says when a grade was last changed")
        })?;
        let changeable = find_changeable(table, modified);

        // Before those comes the grade, followed by either its maximum or its scale.
        let end = changeable.unwrap_or(modified);
        let maximum = find_maximum(table, end);
        if maximum.is_none()
            && let Some(scale) = (2..end).find(|&column| is_constant(table, column, is_scale))
        {
            return Err(FillError::Words {
                words: table.cell(0, scale).replace(['\r', '\n'], " "),
            });
        }
        // Only columns with English headers may have been reordered.
        let is_english = is_english(table.headers());
        let grade = find_grade(table, maximum, changeable)
            .filter(|column| is_english || (1..modified).contains(column))
            .ok_or_else(|| not_a_worksheet(NO_GRADE_COLUMN))?;

        let comment = match table.headers().get(modified + 1) {
            Some(_) if !is_english => Some(modified + 1),
            _ => table.column(&["Feedback comments"]),
        };
        // An assignment without points has no maximum after the grade. Older versions of Moodle
        // never export one, so we refuse such a file only if it cannot take comments either.
        if maximum.is_none() && comment.is_none() && changeable == Some(grade + 1) {
            return Err(FillError::NoGrades);
        }

        // The remaining columns may contain further ids.
        let taken = [Some(identifier), Some(grade), comment];
        let ids_end = if is_english {
            table.headers().len()
        } else {
            grade
        };
        let id_columns = (1..ids_end)
            .filter(|column| !taken.contains(&Some(*column)))
            .filter_map(|column| Some((column, id_kind(table, column)?)))
            .collect();
        Ok(Self {
            identifier,
            name: find_name(table, grade),
            id_columns,
            grade,
            maximum,
            changeable,
            modified,
            comment,
        })
    }

    /// Returns the student in each row.
    pub(crate) fn people(&self, table: &Table) -> Vec<Person> {
        let person = |row: crate::table::Row<'_>| {
            let number = number_at_end(row[self.identifier].trim());
            let others = self.id_columns.iter().map(|&(at, kind)| (kind, &row[at]));
            let ids = std::iter::once((IdKind::MoodleParticipant, number)).chain(others);
            Person::new(self.name.map_or("", |at| &row[at]), ids)
        };
        table.rows().map(person).collect()
    }

    /// Returns how many decimal places Moodle displays. A spreadsheet may have dropped trailing
    /// zeros, so we go by the grade or maximum that has the most digits after its decimal point.
    pub(crate) fn decimals(&self, table: &Table) -> usize {
        let columns = self.maximum.into_iter().chain([self.grade]);
        let cells = columns.flat_map(|at| table.cells(at));
        let numbers = cells.filter_map(|cell| cell.parse::<Number>().ok());
        let decimals = numbers.map(|number| number.digits().1.len());
        decimals.max().unwrap_or(0)
    }

    /// Returns the time of a row's grade in a numeric format, if we can parse the original but
    /// Moodle's importer cannot.
    pub(crate) fn readable_time(&self, table: &Table, row: usize) -> Option<String> {
        let is_known_language = worksheet::submission(table, row).time.is_some();
        let time = worksheet::wall_clock(table.cell(row, self.modified))?;
        (is_known_language && self.looks_stale(table, row))
            .then(|| time.strftime("%Y-%m-%d %H:%M").to_string())
    }

    pub(crate) fn is_locked(&self, table: &Table, row: usize) -> bool {
        self.changeable
            .is_some_and(|column| is_one_of(table.cell(row, column), &NO))
    }

    /// Checks whether the time of the row's grade is in a language other than English. The importer
    /// cannot parse such a time, and skips the row as being older than the stored grade.
    pub(crate) fn looks_stale(&self, table: &Table, row: usize) -> bool {
        let time = table.cell(row, self.modified);
        let mut words = time
            .split(|char: char| !char.is_alphabetic())
            .filter(|word| !word.is_empty());
        time.contains(|char: char| char.is_numeric())
            && !words.all(|word| is_one_of(word, &ENGLISH_TIMES))
    }
}

const ENGLISH_TIMES: [&str; 21] = [
    "monday",
    "tuesday",
    "wednesday",
    "thursday",
    "friday",
    "saturday",
    "sunday",
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
    "am",
    "pm",
];

/// Finds the column of names, which is normally the second. Anonymous worksheets have the status
/// there instead, which can be recognised because it repeats in many rows.
fn find_name(table: &Table, grade: usize) -> Option<usize> {
    if is_english(table.headers()) {
        return table.column(&["Full name"]);
    }
    let different: BTreeSet<&str> = table.cells(1).collect();
    // The identifier and the status always precede the grade, so names would be a third column.
    let has_room = grade > 2;
    let is_mostly_distinct = different.len() * 2 > table.rows().len();
    (has_room && is_mostly_distinct).then_some(1)
}

/// Returns the kind of id in a column, if it contains ids.
fn id_kind(table: &Table, column: usize) -> Option<IdKind> {
    let header = table.headers()[column].as_str();
    let is_email =
        |cell: &str| cell.trim().is_empty() || cell.contains('@') && !cell.trim().contains(' ');
    if is_one_of(header, &STUDENT_NUMBER) {
        Some(IdKind::StudentNumber)
    } else if is_one_of(header, &USERNAME) {
        Some(IdKind::Username)
    } else if all_cells(table, column, is_email)
        && table.rows().any(|row| !row[column].trim().is_empty())
    {
        Some(IdKind::Email)
    } else {
        None
    }
}

fn all_cells(table: &Table, column: usize, predicate: impl Fn(&str) -> bool) -> bool {
    table.rows().len() > 0 && table.cells(column).all(predicate)
}

/// Checks that all cells of a column have the same text, and that it satisfies `predicate`.
fn is_constant(table: &Table, column: usize, predicate: impl Fn(&str) -> bool) -> bool {
    let values: BTreeSet<&str> = table.cells(column).collect();
    values.len() == 1 && values.into_iter().all(predicate)
}

fn is_one_of(text: &str, words: &[&str]) -> bool {
    let text = text.trim().to_lowercase().replace('’', "'");
    words.iter().any(|word| word.to_lowercase() == text)
}
