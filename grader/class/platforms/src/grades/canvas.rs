//! Canvas's gradebook export.
//!
//! The importer identifies an assignment by the number after its title, and creates a new one for
//! any other header. It also treats an empty cell as a request to remove the score. We therefore
//! upload only the assignment being graded, and only the rows that change.

use super::entry::Entry;
use super::gradebook::{Column, choose};
use super::number::{self, Decimals};
use super::{Assignment, FillError};
use crate::download::Platform;
use crate::names::is_number;
use crate::person::{IdKind, Person};
use crate::roster::no_student::is_canvas_test_student;
use crate::table::{Row, Table};

/// The importer treats a column as a total if its header contains any of these.
const TOTALS: [&str; 8] = [
    "Current Score",
    "Current Points",
    "Current Grade",
    "Final Score",
    "Final Points",
    "Final Grade",
    "Override Score",
    "Override Grade",
];

pub(super) fn is_header(headers: &[String]) -> bool {
    section(headers).is_some()
}

/// Returns the index of the column "Section", if these are the headers of a Canvas gradebook.
fn section(headers: &[String]) -> Option<usize> {
    let begins = |names: &[&str]| {
        names
            .iter()
            .zip(headers)
            .all(|(name, header)| name == header)
    };
    if !begins(&["Student", "ID"]) && !begins(&["LastName", "FirstName", "ID"]) {
        return None;
    }
    headers.iter().position(|header| header == "Section")
}

/// Parses a header such as `Homework 1 (5512)`.
fn assignment((at, header): (usize, &String)) -> Option<Column<'_>> {
    let (title, id) = header.strip_suffix(')')?.rsplit_once('(')?;
    let is_total = TOTALS.iter().any(|total| header.contains(total));
    (is_number(id) && !is_total).then_some(Column {
        at,
        id,
        title,
        header,
    })
}

/// Finds the assignment's column and the students' rows.
pub(super) fn entry(table: &Table, wanted: Option<&Assignment>) -> Result<Entry, FillError> {
    let section = section(table.headers()).expect("the caller has selected Canvas's header");
    let columns = table.headers().iter().enumerate().skip(section + 1);
    let (column, id) = choose(&columns.filter_map(assignment).collect::<Vec<_>>(), wanted)?;
    let is_maximum = |row: &Row<'_>| row[0].contains("Points Possible");
    let possible = table
        .rows()
        .find(is_maximum)
        .map(|row| row[column].to_owned())
        .unwrap_or_default();
    if possible.contains("read only") {
        return Err(FillError::ReadOnly {
            assignment: table.headers()[column].clone(),
        });
    }

    // Rows without an id describe the assignments, and the test student is really the instructor.
    let has_id = |row: &Row<'_>| (1..section).any(|column| !row[column].trim().is_empty());
    let is_student =
        |row: &Row<'_>| has_id(row) && !is_maximum(row) && !is_canvas_test_student(table, *row);
    let description = table
        .rows()
        .filter(|row| is_maximum(row) || !has_id(row) && row[0].trim().is_empty())
        .map(|row| row.position());
    let students = table
        .rows()
        .filter(is_student)
        .map(|row| (row.position(), person(row, &table.headers()[..section])));
    let students: Vec<(usize, Person)> = students.collect();
    // The importer reads the university's ids only in rows without Canvas's own.
    let has_own_id = |(_, person): &(usize, Person)| person.id(IdKind::CanvasUser).is_some();
    let ids: &[&str] = if students.iter().all(has_own_id) {
        &["ID"]
    } else {
        &["ID", "SIS User ID", "SIS Login ID"]
    };

    Ok(Entry {
        platform: Platform::Canvas,
        column,
        assignment: id,
        other_columns: (0..=section).collect(),
        verbatim: ids.iter().filter_map(|id| table.column(&[id])).collect(),
        students,
        description: description.collect(),
        maximum: number::maximum(&possible, Decimals::AtMostTwo, table, section + 1)?,
        above_maximum_note: "These students have more than the points possible, which Canvas \
            treats as extra credit",
        refusal: |current| match current {
            "N/A" => Some(
                "These students do not have this assignment in Canvas (N/A), so their grades were \
                 left out",
            ),
            _ if current.eq_ignore_ascii_case("EX") => Some(
                "These students are excused in Canvas (EX), so their grades were left out; enter \
                 the grades in Canvas if they should count",
            ),
            _ => None,
        },
        prepare_for_import,
    })
}

/// Converts the table to an encoding and a separator that the importer accepts.
fn prepare_for_import(table: &mut Table) {
    table.make_utf8();
    if table.headers()[0] == "LastName" {
        // Canvas does not recognise this header after a byte order mark.
        table.drop_byte_order_mark();
    }
    if table.dialect().separator == '\t' {
        table.set_separator(',');
    }
}

fn person(row: Row<'_>, headers: &[String]) -> Person {
    let ids = row.iter().zip(headers).flat_map(|(text, header)| {
        let kinds: &[IdKind] = match header.as_str() {
            "ID" => &[IdKind::CanvasUser],
            "SIS User ID" => &[IdKind::StudentNumber],
            "SIS Login ID" if text.contains('@') => &[IdKind::Username, IdKind::Email],
            "SIS Login ID" => &[IdKind::Username],
            _ => &[],
        };
        kinds.iter().map(move |&kind| (kind, text))
    });
    let name = match headers[0].as_str() {
        "LastName" => format!("{} {}", &row[1], &row[0]),
        _ => row[0].to_owned(),
    };
    Person::new(&name, ids)
}
