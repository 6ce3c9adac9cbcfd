//! From the rows of a table to people.

use std::collections::HashMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::cells::{
    clean, extended_until, is_nothing, says_draft, says_late, status_says_late, whole,
};
use super::columns::{Column, find, in_words};
use super::error::RosterError;
use super::layout::Layout;
use super::time::{self, Unclear};
use super::{Enrolled, Roster, worksheet};
use crate::person::{Id, IdKind, Person};
use crate::table::Table;

pub(super) fn read(table: &Table, zone: &TimeZone) -> Result<Roster, RosterError> {
    let layout = Layout::of(table)?;
    let times = times(table, &layout, zone)?;
    let column = |kind| find(table.headers(), kind);
    let (group, late, status) = (
        column(Column::Group),
        column(Column::Late),
        column(Column::Status).filter(|_| layout.participant.is_some()),
    );
    let handed_in = column(Column::HandedIn);
    let due_dates = match layout.participant {
        Some(_) => worksheet::overridden_due_dates(table, zone),
        None => vec![None; times.len()],
    };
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
            let said = row.iter().find(|cell| !cell.trim().is_empty());
            let said = said.unwrap_or_default().trim();
            let line = row.line();
            roster
                .left_aside
                .push(format!("line {line} (`{said}`) has no id"));
            continue;
        }
        let text = |column: Option<usize>| column.map(|at| row[at].trim()).unwrap_or_default();
        let enrolled = Enrolled {
            person: Person {
                name: match (&layout.participant, &ids[0]) {
                    _ if !name.is_empty() => name,
                    // Moodle hides the names.
                    (Some(word), id) if id.kind == IdKind::MoodleParticipant => {
                        format!("{word} {id}")
                    }
                    (_, id) => id.text.clone(),
                },
                ids,
            },
            group: Some(whole(&clean(text(group))).to_owned()).filter(|group| !is_nothing(group)),
            late: says_late(text(late)).or_else(|| {
                // Who has handed in nothing is not on time.
                let is_there = handed_in.is_none() || !is_nothing(text(handed_in));
                status_says_late(text(status)).filter(|_| is_there)
            }),
            handed_in_at,
            extended_until: extended_until(text(status), zone).max(due_dates[row.position()]),
            is_draft: says_draft(text(status)),
        };
        if let Some(first) = known(&enrolled, &mut seen, &roster, &lines, row.line())? {
            if let Some(said) = later(&mut roster.people[first], &enrolled) {
                roster.repeated.push(format!(
                    "{} appears in lines {} and {} with different submission times; the later one, {said}, counts",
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

/// Takes over the later time of two rows for one student; gives it where both have one.
fn later(known: &mut Enrolled, again: &Enrolled) -> Option<Timestamp> {
    let (before, now) = (known.handed_in_at, again.handed_in_at);
    if now > before {
        known.late = again.late;
    }
    known.handed_in_at = before.max(now);
    known.extended_until = known.extended_until.max(again.extended_until);
    known
        .handed_in_at
        .filter(|_| before.is_some() && now.is_some() && before != now)
}

/// Notes the ids of a person; returns the place of an earlier row for the same person.
fn known(
    enrolled: &Enrolled,
    seen: &mut HashMap<Id, usize>,
    roster: &Roster,
    lines: &[usize],
    line: usize,
) -> Result<Option<usize>, RosterError> {
    // A folder may be a group's.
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
            what: in_words(id.kind),
            id: id.text.clone(),
        });
    }
    let ids = enrolled.person.ids.iter().filter(own).cloned();
    seen.extend(ids.map(|id| (id, roster.people.len())));
    Ok(None)
}

/// When each row's hand-in came, if a column tells.
fn times(
    table: &Table,
    layout: &Layout,
    zone: &TimeZone,
) -> Result<Vec<Option<Timestamp>>, RosterError> {
    let none = vec![None; table.rows().len()];
    let Some(at) = find(table.headers(), Column::HandedIn) else {
        return Ok(none);
    };
    let texts: Vec<&str> = table
        .rows()
        .map(|row| table.cell(row.position(), at).trim())
        .collect();
    // Some columns of that name say only whether there is something.
    if texts
        .iter()
        .all(|text| !text.contains(|letter: char| letter.is_ascii_digit()))
    {
        return Ok(none);
    }
    let order = time::order(texts.iter().copied());
    let rows = table.rows().zip(texts);
    rows.map(|(row, text)| {
        let (line, column, value) = (row.line(), table.headers()[at].clone(), text.to_owned());
        match time::read(text, zone, order) {
            Ok(time) => Ok(time),
            // Moodle writes dates in any language, and they are no more than welcome.
            Err(_) if layout.participant.is_some() => Ok(None),
            Err(Unclear::TwoDays) => Err(RosterError::TwoDays {
                line,
                column,
                value,
            }),
            Err(Unclear::NoTime) => Err(RosterError::NoTime {
                line,
                column,
                value,
            }),
        }
    })
    .collect()
}
