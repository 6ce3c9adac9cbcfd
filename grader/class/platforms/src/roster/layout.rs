//! Finds the ids and names in a roster, using both the headers and the cells.

use std::collections::HashSet;

use super::cells::{
    clean, is_email, is_formula_error, is_null, is_placeholder, is_rounded, is_total,
    strip_zero_fraction,
};
use super::columns::{self, Column, find, simplify};
use super::error::RosterError;
use super::no_student::{
    is_canvas_test_student, is_classroom_50_staff, is_preview_user, is_summary,
};
use super::worksheet;
use crate::participant::{Identifier, number_at_end};
use crate::person::{Id, IdKind, Person};
use crate::table::{Row, Table};

/// The columns of a roster that identify the students.
pub(super) struct Layout {
    /// Whether the table only refers to known students, so that one intact id in a row is enough.
    pub(super) needs_one_id: bool,
    ids: Vec<(IdKind, usize)>,
    /// The word before each participant number, if the roster is a Moodle worksheet.
    pub(super) participant: Option<String>,
    is_canvas: bool,
    full_name: Option<usize>,
    first_name: Option<usize>,
    last_name: Option<usize>,
}

impl Layout {
    pub(super) fn detect(table: &Table) -> Result<Self, RosterError> {
        let headers = table.headers();
        let is_canvas = columns::is_canvas(headers);
        let participant = if is_canvas {
            None
        } else {
            find_participants(table)
        };

        // Start with the columns whose headers name a kind of id.
        let mut ids: Vec<(IdKind, usize)> = [
            IdKind::StudentNumber,
            IdKind::Email,
            IdKind::Username,
            IdKind::GitLogin,
            IdKind::CanvasUser,
            IdKind::MoodleParticipant,
            IdKind::Folder,
        ]
        .into_iter()
        .filter_map(|kind| Some((kind, find(headers, Column::Id(kind))?)))
        .collect();
        // Classroom 50 has GitHub's number for an account here, and its login under `username`.
        let is_number_of_account = |at: usize| {
            let mut cells = table.cells(at).map(str::trim).filter(|it| !it.is_empty());
            Some(at) == table.column(&["github_id"]) && cells.all(crate::names::is_number)
        };
        ids.retain(|(_, at)| !is_number_of_account(*at));
        if let Some((at, _)) = participant {
            ids.retain(|(kind, found)| *kind != IdKind::MoodleParticipant && *found != at);
            ids.push((IdKind::MoodleParticipant, at));
        }

        // Add a column that is just called `id`, unless we already have ids of its kind.
        let is_free = |ids: &[(IdKind, usize)], kind, at| {
            ids.iter()
                .all(|(taken, place)| *taken != kind && *place != at)
        };
        if let Some(at) = find(headers, Column::SomeId) {
            let kind = if is_canvas {
                IdKind::CanvasUser
            } else {
                infer_id_kind(table, at)
            };
            if is_free(&ids, kind, at) {
                ids.push((kind, at));
            }
        }

        // Email addresses can be recognised under any header.
        for at in 0..headers.len() {
            // Looking for an `@` first saves cleaning every cell of a large table.
            if is_free(&ids, IdKind::Email, at)
                && table.rows().any(|row| row[at].contains(['@', '＠']))
                && infer_id_kind(table, at) == IdKind::Email
            {
                ids.push((IdKind::Email, at));
                break;
            }
        }

        if headers.iter().any(|header| is_email(header)) {
            return Err(RosterError::NoHeader {
                first: headers.join(", "),
            });
        }
        if ids.is_empty() {
            return Err(RosterError::NoIds {
                headers: headers.to_vec(),
            });
        }
        Ok(Self {
            ids,
            participant: participant.map(|(_, word)| word),
            is_canvas,
            needs_one_id: false,
            full_name: find(headers, Column::Name),
            first_name: find(headers, Column::FirstName),
            last_name: find(headers, Column::LastName),
        })
    }

    pub(super) fn is_worksheet(&self) -> bool {
        self.participant.is_some()
    }

    /// Returns the student in a row, or `None` for a row that the platform added. A summary row
    /// gives a person without ids.
    pub(super) fn person_in(
        &self,
        table: &Table,
        row: Row<'_>,
    ) -> Result<Option<Person>, RosterError> {
        let name = self.name_in(row);
        let has_number = |&(kind, at): &(IdKind, usize)| {
            kind == IdKind::MoodleParticipant && parse_identifier(&row[at]).is_some()
        };
        let id_columns: Vec<usize> = self.ids.iter().map(|(_, at)| *at).collect();
        let ids = if !self.ids.iter().any(has_number) && is_summary(table, row, &name, &id_columns)
        {
            Vec::new()
        } else {
            self.ids_in(table, row)?
        };
        // Canvas adds rows for maxima and settings.
        let is_added = self.is_canvas && (ids.is_empty() || is_canvas_test_student(table, row));
        let is_added = is_added || is_classroom_50_staff(table, row);
        Ok((!is_added && !is_preview_user(&ids)).then_some(Person { name, ids }))
    }

    /// Returns the name in the form `Ada Example`. Moodle's full names are never reordered.
    fn name_in(&self, row: Row<'_>) -> String {
        let [full, first, last] = [self.full_name, self.first_name, self.last_name]
            .map(|at| at.map_or("", |at| row[at].trim()));
        let name = match (full, first, last) {
            ("", first, last) => format!("{first} {last}"),
            // Some rosters use the header "Name" for the last name.
            (full, first, "") if !first.is_empty() && !full.contains(first) => {
                format!("{first} {full}")
            }
            (full, ..) => match full.split_once(',') {
                Some((last, first)) if !first.contains(',') && !self.is_worksheet() => {
                    format!("{} {last}", first.trim())
                }
                _ => full.to_owned(),
            },
        };
        name.trim().to_owned()
    }

    /// Returns the ids in a row, sorted so that the university's come first.
    fn ids_in(&self, table: &Table, row: Row<'_>) -> Result<Vec<Id>, RosterError> {
        let mut ids = Vec::new();
        let mut rounded = None;
        for &(kind, at) in &self.ids {
            let text = clean(&row[at]);
            if is_formula_error(&text) {
                continue;
            }
            if is_rounded(&text) {
                rounded.get_or_insert(RosterError::Rounded {
                    line: row.line(),
                    column: table.headers()[at].clone(),
                    value: text,
                });
                continue;
            }
            let text = match kind {
                IdKind::MoodleParticipant => number_at_end(&text),
                IdKind::GitLogin => {
                    let address = text.trim_end_matches('/');
                    let login = address.rsplit('/').next().unwrap_or_default();
                    login.trim_start_matches('@')
                }
                IdKind::Email => text.trim_start_matches("mailto:"),
                IdKind::Folder => &text,
                // Brightspace prefixes ids with `#`.
                _ => strip_zero_fraction(text.trim_prefix('#')),
            };
            // `nan` or `sum` can be a student's login, but then no other row has it.
            let is_own_login = || {
                matches!(kind, IdKind::Username | IdKind::GitLogin)
                    && table.cells(at).filter(|cell| *cell == &row[at]).count() == 1
            };
            let is_word = is_null(text) || is_total(text);
            if is_word && is_own_login() || !is_word && !is_placeholder(text) {
                ids.push(Id::new(kind, text));
            }
        }
        ids.sort();
        let is_identified = ids.iter().any(|id| !id.kind.belongs_to_one_assignment());
        match rounded {
            Some(error) if !(self.needs_one_id && is_identified) => Err(error),
            _ => Ok(ids),
        }
    }
}

/// Finds Moodle's column of participants, and the word before their numbers.
///
/// The header depends on the language, so we look for a column in which most cells resemble
/// `Participant 4711`. Logins such as `Student1` do so too, and therefore a word that we do not
/// know counts only if the table is laid out like a worksheet.
fn find_participants(table: &Table) -> Option<(usize, String)> {
    let headers = table.headers();
    let taken = [
        Column::Group,
        Column::Name,
        Column::Id(IdKind::Username),
        Column::Id(IdKind::GitLogin),
        Column::Id(IdKind::Folder),
    ]
    .map(|kind| find(headers, kind));

    for (at, header) in headers.iter().enumerate() {
        if taken.contains(&Some(at)) || simplify(header).starts_with("section") {
            continue;
        }
        let cells = table.cells(at);
        let Some(first) = cells.clone().find_map(parse_identifier) else {
            continue;
        };
        let is_from_moodle =
            first.has_known_word() || at == 0 && worksheet::has_modification_times(table);
        // Count distinct values, to rule out a column that repeats a text such as `Autumn 2026`.
        let distinct: HashSet<&str> = cells
            .filter(|cell| parse_identifier(cell).is_some_and(|other| other.word == first.word))
            .collect();
        if is_from_moodle && distinct.len() * 2 > table.rows().len() {
            return Some((at, first.word.to_owned()));
        }
    }
    None
}

/// Parses `Participant 4711`, but returns `None` for ids such as `student4711` and `ST4711`.
fn parse_identifier(text: &str) -> Option<Identifier<'_>> {
    /// Up to this many ASCII letters are an abbreviation. In other scripts they can be a word.
    const MAX_ABBREVIATION_LEN: usize = 4;
    let identifier = Identifier::parse(text)?;
    let word = identifier.word;
    let letters = word.chars().filter(|letter| letter.is_alphabetic()).count();
    let is_abbreviation = word.is_ascii() && letters <= MAX_ABBREVIATION_LEN;
    if is_abbreviation || word.starts_with(char::is_lowercase) {
        return None;
    }
    Some(identifier)
}

/// Infers the kind of id in a column from the majority of its cells.
fn infer_id_kind(table: &Table, at: usize) -> IdKind {
    let cells = table.cells(at).map(clean);
    let cells: Vec<String> = cells.filter(|text| !is_placeholder(text)).collect();
    let is_mostly =
        |test: fn(&str) -> bool| cells.iter().filter(|cell| test(cell)).count() * 2 > cells.len();
    if is_mostly(is_email) {
        IdKind::Email
    } else if is_mostly(resembles_student_number) {
        IdKind::StudentNumber
    } else {
        IdKind::Username
    }
}

fn resembles_student_number(text: &str) -> bool {
    /// This allows for a prefix or separators, as in `ST4711` and `21-947-110`.
    const MAX_NON_DIGITS: usize = 2;
    let digits = text.bytes().filter(u8::is_ascii_digit).count();
    digits > 0 && text.chars().count() - digits <= MAX_NON_DIGITS
}
