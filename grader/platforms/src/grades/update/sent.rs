//! What Canvas has made of the last grade that it was sent. Its late policy deducts points only after the upload, so the
//! deduction shows in the next export, and nowhere else.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::super::{Assignment, canvas};
use super::Records;
use super::form::Form;
use crate::table::Table;

/// Notes the scores that `export` has for the grades in `records`. Any other table than Canvas's gradebook changes
/// nothing, and neither does one without their assignment. `saved_at` is when it was downloaded.
pub fn note_scores(export: &Table, saved_at: Timestamp, records: &mut Records) {
    let keys = records.keys();
    let assignments = keys.filter_map(|key| key.strip_prefix("Canvas/")?.split('/').next());
    let assignments: BTreeSet<String> = assignments.map(str::to_owned).collect();
    for assignment in assignments {
        let Some(table) = canvas::under_its_header(export.clone()) else {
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
