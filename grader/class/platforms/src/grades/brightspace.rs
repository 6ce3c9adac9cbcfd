//! Brightspace's grade export.
//!
//! The importer accepts ids, points and the end-of-line indicator, but no names or totals.

use super::entry::Entry;
use super::gradebook::{Column, choose};
use super::number::{self, Decimals, first_number};
use super::{Assignment, FillError};
use crate::download::Platform;
use crate::person::{IdKind, Person};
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

/// Parses a header such as `Homework 1 Points Grade <Numeric MaxPoints:10 Weight:5>`.
fn parse_header((at, header): (usize, &String)) -> Option<Column<'_>> {
    let (title, _) = header.rsplit_once(POINTS)?;
    Some(Column {
        at,
        id: "",
        title,
        header,
    })
}

/// Finds the assignment's column and the students' rows.
pub(super) fn entry(table: &Table, wanted: Option<&Assignment>) -> Result<Entry, FillError> {
    let headers = table.headers().iter().enumerate();
    let columns: Vec<_> = headers.filter_map(parse_header).collect();
    let (column, assignment) = choose(&columns, wanted)?;

    let person = |row: Row<'_>| {
        let cell = |name| table.column(&[name]).map_or("", |at| row[at].trim());
        // The export prefixes ids with `#`, so that spreadsheets keep their leading zeros.
        let ids = IDS.map(|(name, kind)| (kind, cell(name).trim_start_matches('#')));
        let name = format!("{} {}", cell("First Name"), cell("Last Name"));
        (row.position(), Person::new(&name, ids))
    };

    let maximum = table.headers()[column]
        .split_once(MAXIMUM)
        .and_then(|(_, rest)| rest.split('>').next());
    let maximum = first_number(maximum.unwrap_or_default());
    let first = columns.first().map_or(column, |first| first.at);
    let other_columns: Vec<usize> = ["OrgDefinedId", "Username", END]
        .iter()
        .filter_map(|name| table.column(&[name]))
        .collect();
    Ok(Entry {
        platform: Platform::Brightspace,
        column,
        assignment,
        // Brightspace identifies the assignment by its title, so that must not change either.
        verbatim: other_columns.iter().copied().chain([column]).collect(),
        other_columns,
        students: table.rows().map(person).collect(),
        description: Vec::new(),
        maximum: number::maximum(&maximum, Decimals::AtMostTwo, table, first)?,
        above_maximum_note: "These grades are above the maximum, and Brightspace will cap them \
            unless the item is set to \"can exceed\"",
        refusal: |_| None,
        prepare_for_import: |_| {},
    })
}
