//! Builds a roster from the rows of a table.

use std::collections::HashMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::cells::{
    clean, extended_until, is_placeholder, says_draft, says_late, status_says_late,
    strip_zero_fraction,
};
use super::columns::{Column, find, kind_name};
use super::error::RosterError;
use super::layout::Layout;
use super::time::{self, ParseTimeError};
use super::{Enrolled, Roster, worksheet};
use crate::person::{Id, IdKind, Person};
use crate::table::Table;

pub(super) fn read(table: &Table, zone: &TimeZone) -> Result<Roster, RosterError> {
    let layout = Layout::detect(table)?;
    let times = read_submission_times(table, &layout, zone)?;
    let column = |kind| find(table.headers(), kind);
    let group = column(Column::Group);
    let late = column(Column::Late);
    let submitted = column(Column::SubmittedAt);

    // Only Moodle's worksheet has a status and due dates that we understand.
    let mut status = None;
    let mut due_dates = vec![None; times.len()];
    if layout.is_worksheet() {
        status = column(Column::Status);
        due_dates = worksheet::overridden_due_dates(table, zone);
    }

    let mut roster = Roster {
        participant: layout.participant.clone(),
        ..Roster::default()
    };
    let mut seen: HashMap<Id, usize> = HashMap::new();
    let mut lines = Vec::new();
    for (row, handed_in_at) in table.rows().zip(times) {
        let Some(Person { name, ids }) = layout.person_in(table, row)? else {
            continue;
        };
        if ids.is_empty() {
            let label = row.iter().find(|cell| !cell.trim().is_empty());
            let label = label.unwrap_or_default().trim();
            let line = row.line();
            roster
                .left_aside
                .push(format!("line {line} (`{label}`) has no id"));
            continue;
        }

        let text = |column: Option<usize>| column.map(|at| row[at].trim()).unwrap_or_default();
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
            late: says_late(text(late)).or_else(|| {
                // A student without a submission is neither late nor on time.
                if submitted.is_some() && is_placeholder(text(submitted)) {
                    return None;
                }
                status_says_late(text(status))
            }),
            handed_in_at,
            extended_until: extended_until(text(status), zone).max(due_dates[row.position()]),
            is_draft: says_draft(text(status)),
        };

        if let Some(first) = register_ids(&enrolled, &mut seen, &roster, &lines, row.line())? {
            if let Some(time) = merge_rows(&mut roster.people[first], &enrolled) {
                roster.repeated.push(format!(
                    "{} appears in lines {} and {} with different submission times; the later \
                     one, {time}, counts",
                    enrolled.person.name,
                    lines[first],
                    row.line()
                ));
            }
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

/// Merges a student's second row into the first, keeping the later submission time. Returns that
/// time if the rows give two different ones.
fn merge_rows(known: &mut Enrolled, again: &Enrolled) -> Option<Timestamp> {
    let before = known.handed_in_at;
    let now = again.handed_in_at;
    if now > before {
        known.late = again.late;
    }
    known.handed_in_at = before.max(now);
    known.extended_until = known.extended_until.max(again.extended_until);
    match (before, now) {
        (Some(before), Some(now)) if before != now => known.handed_in_at,
        _ => None,
    }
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

/// Reads the submission time of each row, if the roster has a column for it.
fn read_submission_times(
    table: &Table,
    layout: &Layout,
    zone: &TimeZone,
) -> Result<Vec<Option<Timestamp>>, RosterError> {
    let none = vec![None; table.rows().len()];
    let Some(at) = find(table.headers(), Column::SubmittedAt) else {
        return Ok(none);
    };
    let texts: Vec<&str> = table.cells(at).map(str::trim).collect();
    // A column called "Submitted" may contain just yes or no.
    if texts
        .iter()
        .all(|text| !text.contains(|letter: char| letter.is_ascii_digit()))
    {
        return Ok(none);
    }

    let order = time::order(texts.iter().copied());
    let rows = table.rows().zip(texts);
    rows.map(|(row, text)| {
        let line = row.line();
        let column = table.headers()[at].clone();
        let value = text.to_owned();
        match time::read(text, zone, order) {
            Ok(time) => Ok(time),
            // Moodle's dates may be in a language that we cannot parse. The status still says
            // whether the submission was late.
            Err(_) if layout.is_worksheet() => Ok(None),
            Err(ParseTimeError::Ambiguous) => Err(RosterError::TwoDays {
                line,
                column,
                value,
            }),
            Err(ParseTimeError::Invalid) => Err(RosterError::NoTime {
                line,
                column,
                value,
            }),
        }
    })
    .collect()
}
