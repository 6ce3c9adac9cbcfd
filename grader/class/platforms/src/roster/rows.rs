//! Builds a roster from the rows of a table.

use std::collections::HashMap;

use jiff::tz::{TimeZone, offset};

use super::cells::{
    clean, extended_until, is_placeholder, says_draft, says_late, says_submitted, status_says_late,
    strip_zero_fraction,
};
use super::columns::{Column, find, kind_name};
use super::error::RosterError;
use super::layout::Layout;
use super::no_student::is_summary;
use super::worksheet_columns::Columns;
use super::{Enrolled, Roster, worksheet};
use crate::note::excerpt;
use crate::number::parse_number;
use crate::person::{Id, IdKind, Person};
use crate::table::Table;

pub(super) fn read(table: &Table, zone: &TimeZone) -> Result<Roster, RosterError> {
    let layout = Layout::detect(table)?;
    let column = |kind| find(table.headers(), kind);
    let group = column(Column::Group);
    let late = column(Column::Late);
    let repository = column(Column::Repository);
    let submitted = column(Column::SubmittedAt);

    // A column called "Submitted" may contain just yes or no.
    let has_digits = |at: &usize| table.cells(*at).any(|cell| cell.contains(char::is_numeric));
    let read_times = |zone| worksheet::read_times(table, submitted.filter(has_digits), zone);
    let times = read_times(zone)?;
    // No class has this zone, so reading in it moves exactly those times that name none.
    let elsewhere = TimeZone::fixed(offset(-23));
    let are_local = read_times(&elsewhere).is_ok_and(|moved| moved != times);

    // Only Moodle's worksheet has a status, grades and due dates that we understand.
    let mut status = None;
    let mut grade = None;
    let mut due_dates = vec![None; times.len()];
    if layout.is_worksheet() {
        status = column(Column::Status);
        grade = Columns::find(table).ok().map(|columns| columns.grade);
        due_dates = worksheet::overridden_due_dates(table, zone)?;
    }

    let mut roster = Roster {
        participant: layout.participant.clone(),
        times_have_zone: times.iter().any(Option::is_some) && !are_local,
        ..Roster::default()
    };
    let mut seen: HashMap<Id, usize> = HashMap::new();
    let mut lines = Vec::new();
    for (row, handed_in_at) in table.rows().zip(times) {
        let Some(Person { name, ids }) = layout.person_in(table, row)? else {
            continue;
        };
        if ids.is_empty() {
            if !is_summary(table, row, &name, &[]) {
                let label = row.iter().find(|cell| !cell.trim().is_empty());
                let label = excerpt(label.unwrap_or_default());
                let line = row.line();
                roster
                    .left_aside
                    .push(format!("line {line} (`{label}`) has no id"));
            }
            continue;
        }

        let text = |column: Option<usize>| column.map(|at| row[at].trim()).unwrap_or_default();
        let is_late = says_late(text(late));
        if let Some(at) = late
            && is_late.is_none()
            && !is_placeholder(text(late))
        {
            return Err(RosterError::Lateness {
                line: row.line(),
                column: excerpt(&table.headers()[at]),
                value: excerpt(&row[at]),
            });
        }
        let extension = match (extended_until(text(status), zone), status, submitted) {
            (Err(cause), Some(at), Some(_)) => {
                return Err(RosterError::time(table, row, at, cause));
            }
            // In a language that we do not know, no submission has a time to compare it with.
            (extension, ..) => extension.unwrap_or_default(),
        };
        let enrolled = Enrolled {
            person: Person {
                name: match (&layout.participant, &ids[0]) {
                    _ if !name.is_empty() => name,
                    // An anonymous worksheet has no names.
                    (Some(word), id) if id.kind == IdKind::MoodleParticipant => {
                        format!("{word} {id}")
                    }
                    (_, id) => id.text.clone(),
                },
                ids,
            },
            group: Some(strip_zero_fraction(&clean(text(group))).to_owned())
                .filter(|group| !is_placeholder(group)),
            repository: Some(clean(text(repository))).filter(|name| !is_placeholder(name)),
            late: is_late.or_else(|| {
                // A student without a submission is neither late nor on time.
                if submitted.is_some() && is_placeholder(text(submitted)) {
                    return None;
                }
                status_says_late(text(status))
            }),
            handed_in_at,
            extended_until: extension.max(due_dates[row.position()]),
            is_draft: says_draft(text(status)),
            is_excused: row
                .iter()
                .skip(1)
                .any(|cell| matches!(cell.trim(), "EX" | "Exempt")),
            has_points: parse_number(text(grade)).is_some_and(|points| points > 0.0),
            has_submitted: match status {
                Some(_) => says_submitted(text(status), submitted.map(|at| &row[at])),
                // Both columns spell "yes" in the same ways.
                None => {
                    handed_in_at.is_some()
                        || is_late == Some(true)
                        || says_late(text(submitted)) == Some(true)
                }
            },
        };

        if let Some(first) = register_ids(&enrolled, &mut seen, &roster, &lines, row.line())? {
            let known = &mut roster.people[first];
            if let (Some(one), Some(other)) = (known.handed_in_at, enrolled.handed_in_at)
                && one != other
            {
                return Err(RosterError::TwoTimes {
                    first: lines[first],
                    second: row.line(),
                    name: excerpt(&enrolled.person.name),
                });
            }
            merge_rows(known, enrolled);
            continue;
        }
        roster.people.push(enrolled);
        lines.push(row.line());
    }

    if roster.people.is_empty() {
        return Err(RosterError::Nobody);
    }
    Ok(roster)
}

/// Fills the gaps in a student's first row from their second.
fn merge_rows(known: &mut Enrolled, again: Enrolled) {
    known.repository = known.repository.take().or(again.repository);
    known.late = known.late.or(again.late);
    known.has_submitted |= again.has_submitted;
    known.handed_in_at = known.handed_in_at.or(again.handed_in_at);
    known.extended_until = known.extended_until.max(again.extended_until);
}

/// Adds a student's ids to `seen`, or returns their position if they are already on the roster.
/// Fails if another student has one of the ids.
fn register_ids(
    enrolled: &Enrolled,
    seen: &mut HashMap<Id, usize>,
    roster: &Roster,
    lines: &[usize],
    line: usize,
) -> Result<Option<usize>, RosterError> {
    // The members of a group may share a folder.
    let own = |id: &&Id| id.kind != IdKind::Folder;
    for id in enrolled.person.ids.iter().filter(own) {
        let Some(&first) = seen.get(id) else {
            continue;
        };
        if roster.people[first].person == enrolled.person {
            return Ok(Some(first));
        }
        return Err(RosterError::SameId {
            first: lines[first],
            first_name: roster.people[first].person.name.clone(),
            second: line,
            second_name: enrolled.person.name.clone(),
            what: kind_name(id.kind),
            id: id.text.clone(),
        });
    }
    let ids = enrolled.person.ids.iter().filter(own).cloned();
    seen.extend(ids.map(|id| (id, roster.people.len())));
    Ok(None)
}
