//! Which columns of a roster hold ids, by their names and by what is in them.

use std::collections::HashSet;

use super::cells::{
    clean, is_address, is_formula_error, is_nothing, is_rounded, number_at_end, whole,
};
use super::columns::{self, Column, find, plain};
use super::error::RosterError;
use super::no_student::{is_canvas_test_student, is_preview_user, is_summary};
use crate::person::{Id, IdKind, Person};
use crate::table::{Row, Table};

/// Where what stands in a roster.
pub(super) struct Layout {
    ids: Vec<(IdKind, usize)>,
    /// Moodle's grading worksheet: the word in front of each participant's number.
    pub(super) participant: Option<String>,
    is_canvas: bool,
    /// The columns of the whole name, the first name and the last name.
    names: [Option<usize>; 3],
}

impl Layout {
    pub(super) fn of(table: &Table) -> Result<Self, RosterError> {
        let headers = table.headers();
        let is_canvas = columns::is_canvas(headers);
        let participant = participants(table).filter(|_| !is_canvas);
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
        if let Some((at, _)) = participant {
            ids.retain(|(kind, found)| *kind != IdKind::MoodleParticipant && *found != at);
            ids.push((IdKind::MoodleParticipant, at));
        }
        let is_free = |ids: &[(IdKind, usize)], kind, at| {
            ids.iter()
                .all(|(taken, place)| *taken != kind && *place != at)
        };
        if let Some(at) = find(headers, Column::SomeId) {
            let kind = if is_canvas {
                IdKind::CanvasUser
            } else {
                kind_of(table, at)
            };
            if is_free(&ids, kind, at) {
                ids.push((kind, at));
            }
        }
        // Addresses are known by themselves, whatever stands above them.
        let addresses = |&at: &usize| {
            is_free(&ids, IdKind::Email, at)
                && table.rows().any(|row| row[at].contains(['@', '＠']))
                && kind_of(table, at) == IdKind::Email
        };
        let addresses = (0..headers.len()).find(addresses);
        ids.extend(addresses.map(|at| (IdKind::Email, at)));
        if headers.iter().any(|header| is_address(header)) {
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
            names: [Column::Name, Column::FirstName, Column::LastName]
                .map(|kind| find(headers, kind)),
        })
    }

    /// Whose row it is: without ids if it has none or sums up the others, and nothing if the platform has added it.
    pub(super) fn person_in(
        &self,
        table: &Table,
        row: Row<'_>,
    ) -> Result<Option<Person>, RosterError> {
        let name = self.name_in(row);
        let has_number = |&(kind, at): &(IdKind, usize)| {
            kind == IdKind::MoodleParticipant && word_before_number(&row[at]).is_some()
        };
        let ids = if !self.ids.iter().any(has_number) && is_summary(table, row, &name) {
            Vec::new()
        } else {
            self.ids_in(table, row)?
        };
        // Canvas adds rows for maxima and settings.
        let is_added = self.is_canvas && (ids.is_empty() || is_canvas_test_student(table, row));
        Ok((!is_added && !is_preview_user(&ids)).then_some(Person { name, ids }))
    }

    /// The name to show: `Ada Example`, however the list writes it. Moodle writes full names in their order.
    fn name_in(&self, row: Row<'_>) -> String {
        let [whole, first, last] = self.names.map(|at| at.map_or("", |at| row[at].trim()));
        let name = match (whole, first, last) {
            ("", first, last) => format!("{first} {last}"),
            // Some lists call the last name no more than that.
            (whole, first, "") if !first.is_empty() && !whole.contains(first) => {
                format!("{first} {whole}")
            }
            (whole, ..) => match whole.split_once(',') {
                Some((last, first)) if !first.contains(',') && self.participant.is_none() => {
                    format!("{} {last}", first.trim())
                }
                _ => whole.to_owned(),
            },
        };
        name.trim().to_owned()
    }

    /// The ids in a row, the ones that a university gives first.
    fn ids_in(&self, table: &Table, row: Row<'_>) -> Result<Vec<Id>, RosterError> {
        let mut ids = Vec::new();
        for &(kind, at) in &self.ids {
            let text = clean(&row[at]);
            if is_formula_error(&text) {
                continue;
            }
            if is_rounded(&text) {
                return Err(RosterError::Rounded {
                    line: row.line(),
                    column: table.headers()[at].clone(),
                    value: text,
                });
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
                // Brightspace marks ids.
                _ => whole(text.strip_prefix('#').unwrap_or(&text)),
            };
            if !is_nothing(text) {
                ids.push(Id::new(kind, text));
            }
        }
        ids.sort();
        Ok(ids)
    }
}

/// The column of Moodle's participants and the word in it, such as `Participant 4711` or, in German,
/// `Teilnehmer/in4711`. Its name depends on the language too, so most of the cells decide.
fn participants(table: &Table) -> Option<(usize, String)> {
    let headers = table.headers();
    let others = [
        Column::Group,
        Column::Name,
        Column::Id(IdKind::Username),
        Column::Id(IdKind::Folder),
    ];
    let others = others.map(|kind| find(headers, kind));
    let is_section = |at: usize| plain(&headers[at]).starts_with("section");
    let free = (0..headers.len()).filter(|&at| !others.contains(&Some(at)) && !is_section(at));
    free.into_iter().find_map(|at| {
        let cells = table.rows().map(|row| table.cell(row.position(), at));
        let word = cells.clone().find_map(word_before_number)?;
        // Many students share a text such as `Autumn 2026`, but no two a participant's number.
        let different: HashSet<&str> = cells
            .filter(|cell| word_before_number(cell) == Some(word))
            .collect();
        (different.len() * 2 > table.rows().len()).then(|| (at, word.to_owned()))
    })
}

/// The word in `Participant 4711`; nothing in ids such as `student4711` and `ST4711`.
fn word_before_number(text: &str) -> Option<&str> {
    let text = text.trim();
    let number = number_at_end(text);
    let word = text[..text.len() - number.len()].trim_end();
    let initial = word.chars().next()?;
    let letters = word.chars().filter(|letter| letter.is_alphabetic());
    let is_long = letters.count() > 4 || !word.is_ascii();
    (!number.is_empty() && is_long && !initial.is_lowercase()).then_some(word)
}

/// What kind of ids a column holds, by most of its cells.
fn kind_of(table: &Table, at: usize) -> IdKind {
    let cells = table.rows().map(|row| clean(&row[at]));
    let cells: Vec<String> = cells.filter(|text| !is_nothing(text)).collect();
    let most =
        |is: &dyn Fn(&str) -> bool| cells.iter().filter(|cell| is(cell)).count() * 2 > cells.len();
    let digits = |text: &str| text.bytes().filter(u8::is_ascii_digit).count();
    if most(&is_address) {
        IdKind::Email
    } else if most(&|text| digits(text) > 0 && text.chars().count() - digits(text) <= 2) {
        IdKind::StudentNumber
    } else {
        IdKind::Username
    }
}
