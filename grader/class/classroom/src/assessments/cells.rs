//! Combines what the markers' tables say now with what the gradebook has read from them before.
//!
//! A row names the work that it marks, so that its marks never pass to other work. It belongs to the
//! student whose ids it has. A row without ids belongs to all authors of the submission that it names,
//! which suits a group, and also a class without a roster.

use std::collections::{BTreeSet, HashMap};
use std::mem::discriminant;

use gradebook::{MarkCell, MarkValue, StudentKey};
use platforms::note::excerpt;
use platforms::person::Person;

use super::tables::{MarksTables, Row};
use crate::people::IdLookup;

/// Whom a row belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Owner {
    Student(StudentKey),
    /// The authors of the submission with this name.
    Authors(String),
}

/// An owner, and the name of the work that is marked.
pub(crate) type Subject = (Owner, String);

/// What all tables say, or have said, about one [`Subject`].
#[derive(Default)]
pub(super) struct Said<'a> {
    /// The rows in today's tables.
    pub(super) rows: Vec<&'a Row>,
    /// The cells that count, each with the line of its row if that still exists.
    pub(super) cells: Vec<(MarkCell, Option<usize>)>,
}

/// How the tables differ from what the gradebook has.
#[derive(Debug, Clone, Default)]
pub(crate) struct Edits {
    pub(crate) new: Vec<MarkCell>,
    /// The numbers of the stored cells that no longer count.
    pub(crate) replaced: Vec<i64>,
    /// A description of each value that has changed.
    pub(crate) lines: Vec<String>,
}

/// The cells of all tables, matched with the students.
pub(super) struct Cells<'a> {
    pub(super) said: HashMap<Subject, Said<'a>>,
    pub(super) edits: Edits,
    /// The names of the files that exist, or from which cells have been read, in lower case.
    pub(super) files: BTreeSet<String>,
}

impl<'a> Cells<'a> {
    pub(super) fn new(
        tables: &'a MarksTables,
        stored: Vec<(i64, MarkCell)>,
        lookup: &IdLookup<'_>,
    ) -> Self {
        let files = tables
            .files
            .iter()
            .chain(stored.iter().map(|(_, cell)| &cell.file));
        let mut cells = Self {
            files: files.map(|name| name.to_lowercase()).collect(),
            said: HashMap::new(),
            edits: Edits::default(),
        };
        let mut subjects = HashMap::<Subject, (Vec<&Row>, Vec<(i64, MarkCell)>)>::new();
        for row in &tables.rows {
            if let Some(owner) = owner(&row.person, &row.submission, lookup) {
                subjects
                    .entry((owner, row.code.clone()))
                    .or_default()
                    .0
                    .push(row);
            }
        }
        for (number, cell) in stored {
            let person = Person {
                ids: cell.ids.clone(),
                ..Person::default()
            };
            if let Some(owner) = owner(&person, &cell.submission, lookup) {
                subjects
                    .entry((owner, cell.code.clone()))
                    .or_default()
                    .1
                    .push((number, cell));
            }
        }
        for (subject, (rows, stored)) in subjects {
            cells
                .said
                .insert(subject, merge(rows, stored, &mut cells.edits));
        }
        cells.edits.lines.sort();
        cells.edits.lines.dedup();
        cells
    }
}

/// Returns the owner of a row, unless its ids are unknown or contradict each other.
pub(super) fn owner(person: &Person, submission: &str, lookup: &IdLookup<'_>) -> Option<Owner> {
    if person.ids.is_empty() {
        return Some(Owner::Authors(submission.to_owned()));
    }
    Some(Owner::Student(lookup.find(person).ok()??.key))
}

/// Decides which cells count for one subject. A stored cell gives way to a newer value in its own file.
/// Once its row is gone, it also gives way to any other file.
fn merge<'a>(rows: Vec<&'a Row>, stored: Vec<(i64, MarkCell)>, edits: &mut Edits) -> Said<'a> {
    let mut cells = Vec::new();
    for row in &rows {
        for cell in &row.cells {
            if !stored.iter().any(|(_, old)| is_unchanged(old, cell)) {
                edits.new.push(cell.clone());
            }
            cells.push((cell.clone(), Some(row.line)));
        }
    }

    // Look at the cells whose rows still exist first, since they can replace the others.
    let line_of = |cell: &MarkCell| {
        rows.iter()
            .find(|row| row.file == cell.file)
            .map(|row| row.line)
    };
    let mut stored = stored;
    stored.sort_by_key(|(_, cell)| line_of(cell).is_none());
    for (number, old) in stored {
        if cells.iter().any(|(cell, _)| is_unchanged(&old, cell)) {
            continue;
        }
        let line = line_of(&old);
        let newer = cells.iter().find(|(cell, its_line)| {
            is_same_column(&old, cell)
                && its_line.is_some()
                && (line.is_none() || cell.file == old.file)
        });
        let Some((newer, _)) = newer else {
            cells.push((old, line));
            continue;
        };
        edits.replaced.push(number);
        if newer.value != old.value {
            edits.lines.push(format!(
                "{}, `{}`: {} before, now {} in {}",
                excerpt(&old.submission),
                old.criterion,
                describe(&old.value),
                describe(&newer.value),
                newer.file
            ));
        }
    }
    Said { rows, cells }
}

fn is_same_column(one: &MarkCell, other: &MarkCell) -> bool {
    one.criterion == other.criterion && discriminant(&one.value) == discriminant(&other.value)
}

fn is_unchanged(old: &MarkCell, new: &MarkCell) -> bool {
    old.file == new.file && old.criterion == new.criterion && old.value == new.value
}

/// Formats the contents of a cell for a message.
pub(super) fn describe(value: &MarkValue) -> String {
    match value {
        MarkValue::Points(points) => points.to_string(),
        MarkValue::Comment(text) if text.is_empty() => "no comment".to_owned(),
        MarkValue::Comment(text) => format!("the comment `{}`", excerpt(text)),
    }
}
