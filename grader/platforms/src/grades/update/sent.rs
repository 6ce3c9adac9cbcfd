//! Finds out what Canvas did with the uploaded grades. Its late policy deducts points after the
//! upload, so the deduction is only visible in the next export.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::super::{Assignment, canvas};
use super::form::Form;
use super::{Records, key};
use crate::table::Table;

/// Updates `records` with the scores in a Canvas export that was downloaded at `saved_at`. Does
/// nothing if the table is not a Canvas gradebook, or lacks the records' assignment.
pub fn note_scores(export: &Table, saved_at: Timestamp, records: &mut Records) {
    let assignments = records.keys().filter_map(|key| key::canvas_assignment(key));
    let assignments: BTreeSet<String> = assignments.map(str::to_owned).collect();
    for assignment in assignments {
        let Some(table) = canvas::select_header(export.clone()) else {
            return;
        };
        let Ok(form) = Form::read(table, Some(&Assignment::Id(assignment))) else {
            continue;
        };
        for student in 0..form.people.len() {
            if let Some(record) = records.get_mut(&form.key(student)) {
                record.note_score(&form.shown(student, saved_at), form.maximum());
            }
        }
    }
}
