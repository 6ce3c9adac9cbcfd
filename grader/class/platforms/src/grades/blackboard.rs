//! Blackboard's Grade Center export.
//!
//! An assignment is identified by the number after the last `|` in its header, since the rest
//! depends on the user's language. For a header without a number, the importer creates a new text
//! column.

use super::entry::Entry;
use super::gradebook::{Column, choose};
use super::moodle::USERNAME;
use super::number::{self, Decimals, first_number};
use super::{Assignment, FillError};
use crate::download::Platform;
use crate::names::is_number;
use crate::person::{IdKind, Person};
use crate::roster::no_student::is_preview_user;
use crate::table::{Row, Table};

/// Parses a header such as `Homework 1 [Total Pts: 100 Score] |1344236`.
fn parse_header((at, header): (usize, &String)) -> Option<Column<'_>> {
    let (name, id) = header.rsplit_once('|')?;
    let (title, _) = name.rsplit_once('[')?;
    is_number(id).then_some(Column {
        at,
        id,
        title,
        header,
    })
}

pub(super) fn is_header(headers: &[String]) -> bool {
    headers
        .iter()
        .enumerate()
        .any(|column| parse_header(column).is_some())
}

/// Finds the assignment's column and the students' rows.
pub(super) fn entry(table: &Table, wanted: Option<&Assignment>) -> Result<Entry, FillError> {
    let items = || table.headers().iter().enumerate().filter_map(parse_header);
    // Skip calculated totals, whose headers have no fixed number of points.
    let columns: Vec<Column<'_>> = items()
        .filter(|column| !column.header.contains("up to"))
        .collect();
    let (column, assignment) = choose(&columns, wanted)?;
    let first = items().map(|column| column.at).next().unwrap_or_default();
    let Some(username) = table.column(&USERNAME).filter(|&username| username < first) else {
        let missing = "it has no column \"Username\" before the assignments".to_owned();
        return Err(FillError::NotThis {
            expected: "a Blackboard Grade Center file",
            missing,
        });
    };

    let number = table.column(&["Student ID"]);
    let person = |row: Row<'_>| {
        let number = number.map_or("", |at| &row[at]);
        let ids = [
            (IdKind::Username, &row[username]),
            (IdKind::StudentNumber, number),
        ];
        // The columns before the username hold the last name and then the first name.
        let name = (0..username)
            .rev()
            .map(|at| row[at].trim())
            .collect::<Vec<_>>()
            .join(" ");
        (row.position(), Person::new(&name, ids))
    };
    let people = table.rows().map(person);

    let (_, scale) = table.headers()[column].rsplit_once('[').unwrap_or_default();
    let maximum = first_number(scale.split(']').next().unwrap_or_default());
    Ok(Entry {
        platform: Platform::Blackboard,
        column,
        assignment,
        other_columns: (0..first).collect(),
        verbatim: vec![username],
        students: people
            .filter(|(_, person)| !is_preview_user(&person.ids))
            .collect(),
        description: Vec::new(),
        maximum: number::maximum(&maximum, Decimals::Any, table, first)?,
        above_maximum_note: "These students have more than the total points, which Blackboard \
            treats as extra credit",
        refusal: |_| None,
        prepare_for_import: |_| {},
    })
}
