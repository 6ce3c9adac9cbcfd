//! The grades that Brightspace exports and reads back.
//!
//! Its importer takes ids, points and the sign that ends a line, and no names or totals.

use super::entry::Entry;
use super::gradebook::{Column, choose};
use super::number::{self, Decimals, first_number};
use super::{Assignment, FillError};
use crate::person::{Id, IdKind, Person};
use crate::table::{Row, Table};

const POINTS: &str = " Points Grade";
const MAXIMUM: &str = "MaxPoints:";
const END: &str = "End-of-Line Indicator";
const IDS: [(&str, IdKind); 3] = [
    ("OrgDefinedId", IdKind::StudentNumber),
    ("Username", IdKind::Username),
    ("Email", IdKind::Email),
];

pub(super) fn is_header(headers: &[String]) -> bool {
    let has = |name: &str| headers.iter().any(|header| header == name);
    has(END) && (has("OrgDefinedId") || has("Username"))
}

/// `Homework 1 Points Grade <Numeric MaxPoints:10 Weight:5>` in its parts.
fn item((at, header): (usize, &String)) -> Option<Column<'_>> {
    let (title, _) = header.rsplit_once(POINTS)?;
    Some(Column {
        at,
        id: "",
        title,
        header,
    })
}

/// Where the grades belong in a table under this header.
pub(super) fn entry(table: &Table, wanted: Option<&Assignment>) -> Result<Entry, FillError> {
    let (column, assignment) = choose(
        &table
            .headers()
            .iter()
            .enumerate()
            .filter_map(item)
            .collect::<Vec<_>>(),
        wanted,
    )?;
    let person = |row: Row<'_>| {
        let ids = IDS.iter().filter_map(|(name, kind)| {
            let text = &row[table.column(&[name])?];
            // Exports put this before ids, so that spreadsheets keep their zeros.
            Some(Id::new(*kind, text.trim().trim_start_matches('#')))
        });
        let name = |name| table.column(&[name]).map_or("", |at| row[at].trim());
        let name = format!("{} {}", name("First Name"), name("Last Name"));
        (
            row.position(),
            Person {
                name,
                ids: ids.filter(|id| !id.text.is_empty()).collect(),
            },
        )
    };
    let maximum = table.headers()[column]
        .split_once(MAXIMUM)
        .and_then(|(_, rest)| rest.split('>').next());
    let maximum = first_number(maximum.unwrap_or_default());
    let first = table.headers().iter().enumerate().find_map(item);
    let first = first.map_or(column, |first| first.at);
    let others: Vec<usize> = ["OrgDefinedId", "Username", END]
        .iter()
        .filter_map(|name| table.column(&[name]))
        .collect();
    Ok(Entry {
        platform: "Brightspace",
        column,
        assignment,
        // It knows an assignment by its title alone.
        verbatim: others.iter().copied().chain([column]).collect(),
        others,
        students: table.rows().map(person).collect(),
        maximum: number::maximum(&maximum, Decimals::AtMostTwo, table, first)?,
        above: "These grades are above the maximum, and Brightspace will cap them unless the item is set to \"can exceed\"",
        refusal: |_| None,
    })
}
