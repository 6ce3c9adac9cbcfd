//! Puts points into one column of a gradebook.

use std::collections::BTreeSet;

use super::matching::Rows;
use super::{Filled, Grade, number, parse_number};
use crate::download::Platform;
use crate::note::{Causes, Note};
use crate::person::Person;
use crate::table::Table;

const VERBATIM_FORMULAS: &str = "A spreadsheet would run these cells as formulas, but the \
    platform needs them unchanged; upload the file without opening it in a spreadsheet";

/// An assignment's column in a gradebook, with the platform's rules for filling it in.
pub(super) struct Entry {
    pub(super) platform: Platform,
    pub(super) column: usize,
    /// The assignment's id, or its title if the file has no ids.
    pub(super) assignment: String,
    /// The other columns to upload, most of which identify the student.
    pub(super) other_columns: Vec<usize>,
    /// The columns whose text the platform matches on upload, so that no apostrophe may be added.
    pub(super) verbatim: Vec<usize>,
    /// The students, each with their row.
    pub(super) students: Vec<(usize, Person)>,
    /// The rows that describe the assignment, which every upload keeps.
    pub(super) description: Vec<usize>,
    pub(super) maximum: Option<f64>,
    /// The note for grades above the maximum.
    pub(super) above_maximum_note: &'static str,
    /// Given a cell's current text, returns the reason why it must not be graded, if there is one.
    pub(super) refusal: fn(&str) -> Option<&'static str>,
    /// Converts the table to a form that the platform's importer accepts.
    pub(super) prepare_for_import: fn(&mut Table),
}

impl Entry {
    /// Fills in the column. The upload has only this assignment, and only the rows that the `grades`
    /// change or that are `changed` already. Any other cell, even an empty one, could replace what
    /// has been entered on the platform since the export.
    pub(super) fn fill(self, mut table: Table, grades: &[Grade], changed: &[usize]) -> Filled {
        (self.prepare_for_import)(&mut table);
        let (rows, people): (Vec<usize>, Vec<Person>) = self.students.into_iter().unzip();
        let mut notes = Vec::new();
        let mut causes = Causes::default();
        // A file that is separated by semicolons uses decimal commas.
        let decimal = if table.dialect().separator == ';' {
            ','
        } else {
            '.'
        };

        let mut changed: BTreeSet<usize> = changed.iter().copied().collect();
        for (at, grade) in Rows::new(&people, "the gradebook").pair(grades, &mut notes) {
            let Some(points) = grade.points else { continue };
            let mut report = |cause| causes.add(cause, &people[at]);
            let current = table.cell(rows[at], self.column).trim();
            if !points.is_finite() {
                report("These grades are not numbers, so they were left out");
                continue;
            }
            if let Some(refusal) = (self.refusal)(current) {
                report(refusal);
                continue;
            }
            if self.maximum.is_some_and(|maximum| points > maximum) {
                report(self.above_maximum_note);
            }
            if parse_number(current) != Some(points) {
                table.set(rows[at], self.column, &number::points(points, decimal));
                changed.insert(rows[at]);
            }
        }

        causes.report(&people, &mut notes);
        if grades.iter().any(|grade| grade.comment.is_some()) {
            let platform = self.platform;
            notes.push(Note::on_file(format!(
                "The gradebook of {platform} cannot import comments, so give the students their \
                 feedback files instead"
            )));
        }

        table.drop_titles();
        let formulas = table.guard_formulas(&self.verbatim);
        Note::add(&mut notes, VERBATIM_FORMULAS, formulas);
        table.keep_columns(|at| at == self.column || self.other_columns.contains(&at));
        let left_out: Vec<usize> = (0..table.rows().len())
            .filter(|row| !changed.contains(row) && !self.description.contains(row))
            .collect();
        Filled {
            bytes: table.to_bytes_without(&left_out),
            filled: changed.len(),
            changed: 0,
            notes,
        }
    }
}
