//! Finds out what has become of the uploaded grades. An instructor may have changed them, and
//! Canvas's late policy deducts points after the upload, so both are only visible in a later export.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::super::{Assignment, FillError, maximum};
use super::form::Form;
use super::{Kept, Records, key};
use crate::table::Table;

/// Works like [`note_scores`] for a file whose assignment is known, and so also covers the rows that
/// we have never written. Returns the keys of the file's rows.
///
/// Fails if the file does not accept grades, or the assignment is missing or ambiguous.
pub fn note_first_scores(
    export: &Table,
    column: Option<&Assignment>,
    saved_at: Timestamp,
    records: &mut Records,
) -> Result<Vec<String>, FillError> {
    let form = Form::read(export.clone(), column)?;
    let keys: Vec<String> = (0..form.people.len()).map(|row| form.key(row)).collect();
    for key in &keys {
        records.entry(key.clone()).or_default();
    }
    note_scores(export, saved_at, records);
    Ok(keys)
}

/// Updates `records` with what a platform's file, downloaded at `saved_at`, shows for their rows.
/// Returns whether the file has any of those rows.
pub fn note_scores(export: &Table, saved_at: Timestamp, records: &mut Records) -> bool {
    let assignments = records.keys().map(|key| key::assignment(key));
    let assignments: BTreeSet<Option<String>> =
        assignments.map(|it| it.map(str::to_owned)).collect();
    let mut has_rows = false;
    for assignment in assignments {
        let column = assignment.as_deref().map(Assignment::new);
        let Ok(form) = Form::read(export.clone(), column.as_ref()) else {
            continue;
        };
        let maximum = maximum(export, column.as_ref()).ok().flatten();
        for (student, person) in form.people.iter().enumerate() {
            let Some(record) = records.get_mut(&form.key(student)) else {
                continue;
            };
            has_rows = true;
            let shown = form.shown(student, saved_at);
            let kept = |percent| Kept {
                person: person.clone(),
                percent,
            };
            let maximum = maximum.or(record.sent().map(|sent| sent.maximum));
            let current = match (shown.points(), maximum) {
                _ if form.refuses(student) => Some(kept(None)),
                (Some(points), Some(maximum)) => Some(kept(Some(points * 100.0 / maximum))),
                (Some(_), None) => continue,
                (None, _) => None,
            };
            record.note_change(&shown, form.conventions, current);
            if form.conventions.has_policies {
                record.note_score(&shown, maximum);
            }
        }
    }
    has_rows
}
