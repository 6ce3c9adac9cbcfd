//! The Grade Center that Blackboard downloads and reads back.
//!
//! The number behind the last `|` of a column's name is the assignment; without one, Blackboard creates a
//! column for text. The language of the names is the user's, so the number decides.

use super::entry::Entry;
use super::gradebook::{Column, choose};
use super::moodle::USERNAME;
use super::number::{self, Decimals, first_number};
use super::{Assignment, FillError};
use crate::names::is_number;
use crate::person::{Id, IdKind, Person};
use crate::roster::no_student::is_preview_user;
use crate::table::{Row, Table};

/// `Homework 1 [Total Pts: 100 Score] |1344236` in its parts.
fn item((at, header): (usize, &String)) -> Option<Column<'_>> {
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
        .any(|column| item(column).is_some())
}

/// Where the grades belong in a table under this header.
pub(super) fn entry(table: &Table, wanted: Option<&Assignment>) -> Result<Entry, FillError> {
    let items = || table.headers().iter().enumerate().filter_map(item);
    // Totals are worked out and have no fixed number of points.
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
        let ids = [
            (IdKind::Username, Some(username)),
            (IdKind::StudentNumber, number),
        ];
        let ids = ids
            .into_iter()
            .filter_map(|(kind, at)| Some(Id::new(kind, &row[at?])));
        // The names come first, the last name before the first.
        let name = (0..username)
            .rev()
            .map(|at| row[at].trim())
            .collect::<Vec<_>>()
            .join(" ");
        (
            row.position(),
            Person {
                name,
                ids: ids.filter(|id| !id.text.is_empty()).collect(),
            },
        )
    };
    let people = table.rows().map(person);
    let (_, scale) = table.headers()[column].rsplit_once('[').unwrap_or_default();
    let maximum = first_number(scale.split(']').next().unwrap_or_default());
    Ok(Entry {
        platform: "Blackboard",
        column,
        assignment,
        others: (0..first).collect(),
        verbatim: vec![username],
        students: people
            .filter(|(_, person)| !is_preview_user(&person.ids))
            .collect(),
        maximum: number::maximum(&maximum, Decimals::Any, table, first)?,
        above: "These students have more than the total points, which Blackboard treats as extra credit",
        refusal: |_| None,
    })
}
