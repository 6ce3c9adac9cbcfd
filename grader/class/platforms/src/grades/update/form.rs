//! A common interface for updating Moodle's worksheet and the other platforms' gradebooks.

use jiff::Timestamp;

use super::super::entry::Entry;
use super::super::moodle::{self, Columns, comment};
use super::super::{Assignment, FillError, Filled, Grade, canvas, gradebook, number, parse_number};
use super::record::{Change, Plan};
use super::shown::{Conventions, Shown};
use super::{key, messages};
use crate::download::Platform;
use crate::note::Note;
use crate::person::Person;
use crate::roster::worksheet;
use crate::table::Table;

/// The number of decimal places that we write, and that gradebook exports have.
const DECIMALS: usize = 2;

/// A downloaded file that is being updated. Its methods take a student's index in `people`.
pub(super) struct Form {
    table: Table,
    kind: Kind,
    /// The students, in the order of their rows.
    pub(super) people: Vec<Person>,
    pub(super) conventions: Conventions,
    /// The rows of a worksheet that must not reach the platform.
    left_out: Vec<usize>,
    /// The rows of a gradebook that must reach the platform. All others are left out.
    changed: Vec<usize>,
}

enum Kind {
    Worksheet(Columns),
    Gradebook(Entry),
}

impl Form {
    pub(super) fn read(table: Table, column: Option<&Assignment>) -> Result<Self, FillError> {
        let (table, kind) = match gradebook(&table, column)? {
            Some((table, entry)) => (table, Kind::Gradebook(entry)),
            None => {
                let table = moodle::select_header(table);
                let columns = Columns::find(&table)?;
                (table, Kind::Worksheet(columns))
            }
        };
        let (people, decimals) = match &kind {
            Kind::Worksheet(columns) => (columns.people(&table), columns.decimals(&table)),
            Kind::Gradebook(entry) => {
                let people = entry.students.iter().map(|(_, person)| person.clone());
                (people.collect(), DECIMALS)
            }
        };
        Ok(Self {
            conventions: Conventions {
                decimals,
                is_worksheet: matches!(kind, Kind::Worksheet(_)),
                clears_grades: canvas::is_header(table.headers()),
                has_policies: canvas::is_header(table.headers()),
            },
            table,
            kind,
            people,
            left_out: Vec::new(),
            changed: Vec::new(),
        })
    }

    pub(super) fn platform(&self) -> Platform {
        match &self.kind {
            Kind::Worksheet(_) => Platform::Moodle,
            Kind::Gradebook(entry) => entry.platform,
        }
    }

    pub(super) fn has_comments(&self) -> bool {
        matches!(&self.kind, Kind::Worksheet(columns) if columns.comment.is_some())
    }

    /// Returns the key of the student's upload record.
    pub(super) fn key(&self, student: usize) -> String {
        let person = &self.people[student];
        match &self.kind {
            Kind::Worksheet(_) => key::for_worksheet(person),
            Kind::Gradebook(entry) => key::for_gradebook(entry, person),
        }
    }

    /// Checks whether the student must not get a grade, for example because they are excused.
    pub(super) fn refuses(&self, student: usize) -> bool {
        let Kind::Gradebook(entry) = &self.kind else {
            return false;
        };
        let cell = self.table.cell(entry.students[student].0, entry.column);
        (entry.refusal)(cell.trim()).is_some()
    }

    pub(super) fn shown(&self, student: usize, saved_at: Timestamp) -> Shown {
        let cell = |row, column| self.table.cell(row, column).trim().to_owned();
        match &self.kind {
            Kind::Worksheet(columns) => {
                let submission = worksheet::submission(&self.table, student);
                Shown {
                    grade: cell(student, columns.grade),
                    comment: columns
                        .comment
                        .map(|at| cell(student, at))
                        .unwrap_or_default(),
                    graded_at: cell(student, columns.modified),
                    submitted_at: submission.time.unwrap_or_default().to_owned(),
                    is_reopened: submission.is_reopened,
                    is_draft: submission.is_draft,
                }
            }
            Kind::Gradebook(entry) => {
                let mut grade = cell(entry.students[student].0, entry.column);
                // Blackboard shows states such as "Needs Grading" in place of a grade.
                if entry.platform == Platform::Blackboard && parse_number(&grade).is_none() {
                    grade.clear();
                }
                Shown {
                    grade,
                    graded_at: saved_at.to_string(),
                    ..Shown::default()
                }
            }
        }
    }

    pub(super) fn leave_out(&mut self, student: usize) {
        if let Kind::Worksheet(_) = self.kind {
            self.left_out.push(student);
        }
    }

    /// Edits a student's row so that, once `grade` is filled in, the upload changes only what
    /// `plan` allows.
    pub(super) fn prepare(&mut self, student: usize, plan: &Plan, grade: &Grade) {
        let table = &mut self.table;
        let columns = match &self.kind {
            Kind::Worksheet(columns) => columns,
            Kind::Gradebook(entry) => {
                let row = entry.students[student].0;
                if plan.grade == Change::Clear {
                    table.set(row, entry.column, "");
                }
                if matches!(plan.grade, Change::Write | Change::Clear) {
                    self.changed.push(row);
                }
                return;
            }
        };

        match (plan.grade, grade.points) {
            (Change::Same, Some(points)) => {
                table.set(student, columns.grade, &number::points(points, '.'));
            }
            (Change::Keep, _) if self.conventions.decimals >= DECIMALS => {}
            // The cell may show a rounded grade, which Moodle would store. It skips an empty cell.
            _ => table.set(student, columns.grade, ""),
        }

        // Moodle imports a changed row as a whole, so even an unchanged comment must be valid HTML.
        let changes = |change| matches!(change, Change::Write | Change::Clear);
        let is_changed = changes(plan.grade) || changes(plan.comment);
        if let Some(column) = columns.comment {
            let text = match (plan.comment, &grade.comment) {
                (Change::Same, Some(text)) => Some(comment::html(text)),
                (Change::Clear, _) => Some(String::new()),
                (Change::Keep, _) if is_changed => {
                    Some(comment::restored(table.cell(student, column)))
                }
                _ => None,
            };
            if let Some(text) = text {
                table.set(student, column, &text);
            }
        }

        // Moodle skips rows that seem older than the stored grade. Give a changed row a time that
        // it can parse, and remove the time from the others so that they are skipped.
        let time = if is_changed {
            columns.readable_time(table, student)
        } else {
            Some("-".to_owned())
        };
        if let Some(time) = time {
            table.set(student, columns.modified, &time);
        }
    }

    pub(super) fn fill(self, grades: &[Grade]) -> Result<Filled, FillError> {
        match self.kind {
            Kind::Worksheet(_) => {
                let worksheet = moodle::fill(self.table, grades, &self.left_out)?;
                let mut filled = worksheet.filled;
                if worksheet.has_stale_rows {
                    filled.notes.push(Note::on_file(messages::FORCED_UPLOAD));
                }
                Ok(filled)
            }
            Kind::Gradebook(entry) => Ok(entry.fill(self.table, grades, &self.changed)),
        }
    }
}
