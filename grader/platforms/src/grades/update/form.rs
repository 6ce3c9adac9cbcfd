//! The file that is updated: reads its rows, and prepares them for the functions that fill grades in.

use jiff::Timestamp;

use super::super::entry::Entry;
use super::super::moodle::{self, Columns, comment};
use super::super::{Assignment, FillError, Filled, Grade, canvas, gradebook, number, parse_number};
use super::record::{Change, Plan};
use super::shown::{Conventions, Shown};
use crate::person::{IdKind, Person};
use crate::roster::worksheet;
use crate::table::Table;

/// The decimal places of the grades that are written, and of those in the files of gradebooks.
const DECIMALS: usize = 2;

pub(super) struct Form {
    table: Table,
    kind: Kind,
    /// The students, in the order of their rows.
    pub(super) people: Vec<Person>,
    pub(super) conventions: Conventions,
    /// The rows that must not reach the platform.
    left_out: Vec<usize>,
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
                let table = moodle::under_its_header(table);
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
        })
    }

    pub(super) fn platform(&self) -> &'static str {
        match &self.kind {
            Kind::Worksheet(_) => "Moodle",
            Kind::Gradebook(entry) => entry.platform,
        }
    }

    /// The points of a gradebook's assignment; 100 if it does not tell.
    pub(super) fn maximum(&self) -> f64 {
        let maximum = match &self.kind {
            Kind::Worksheet(_) => None,
            Kind::Gradebook(entry) => entry.maximum,
        };
        maximum.filter(|maximum| *maximum > 0.0).unwrap_or(100.0)
    }

    pub(super) fn has_comments(&self) -> bool {
        matches!(&self.kind, Kind::Worksheet(columns) if columns.comment.is_some())
    }

    /// What identifies a student's row in every download of this assignment, also once hidden names are shown.
    pub(super) fn key(&self, student: usize) -> String {
        let person = &self.people[student];
        let kinds = [
            IdKind::MoodleParticipant,
            IdKind::CanvasUser,
            IdKind::Username,
        ];
        let id = kinds.into_iter().find_map(|kind| person.id(kind));
        let id = id.or(person.ids.first()).map_or("", |id| &id.text);
        match &self.kind {
            Kind::Worksheet(_) => format!("Moodle/{id}"),
            Kind::Gradebook(entry) => format!("{}/{}/{id}", entry.platform, entry.assignment),
        }
    }

    /// Whether the platform takes no grade for the student, such as an excused one.
    pub(super) fn refuses(&self, student: usize) -> bool {
        matches!(&self.kind, Kind::Gradebook(entry)
            if (entry.refusal)(self.table.cell(entry.students[student].0, entry.column).trim()).is_some())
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
                if entry.platform == "Blackboard" && parse_number(&grade).is_none() {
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
        self.left_out.push(match &self.kind {
            Kind::Worksheet(_) => student,
            Kind::Gradebook(entry) => entry.students[student].0,
        });
    }

    /// Prepares a student's row so that filling `grade` in, and then the upload, change only what `plan` says.
    pub(super) fn prepare(&mut self, student: usize, plan: &Plan, grade: &Grade) {
        let table = &mut self.table;
        let columns = match &self.kind {
            Kind::Worksheet(columns) => columns,
            Kind::Gradebook(entry) => {
                if plan.grade == Change::Clear {
                    table.set(entry.students[student].0, entry.column, "");
                }
                return;
            }
        };
        match (plan.grade, grade.points) {
            (Change::Same, Some(points)) => {
                table.set(student, columns.grade, &number::points(points, '.'));
            }
            (Change::Keep, _) if self.conventions.decimals >= DECIMALS => {}
            // Moodle skips an empty cell, but would store a rounded grade.
            _ => table.set(student, columns.grade, ""),
        }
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
        // Moodle skips a row that is older than its grade, and reads this time only in English or in numbers.
        let time = match is_changed {
            true => columns.readable_time(table, student),
            false => Some("-".to_owned()),
        };
        if let Some(time) = time {
            table.set(student, columns.modified, &time);
        }
    }

    pub(super) fn fill(mut self, grades: &[Grade]) -> Result<Filled, FillError> {
        match self.kind {
            Kind::Worksheet(_) => moodle::fill(self.table, grades, &self.left_out),
            Kind::Gradebook(entry) => {
                if canvas::is_header(self.table.headers()) {
                    canvas::put_right(&mut self.table);
                }
                Ok(entry.fill(self.table, grades, &self.left_out))
            }
        }
    }
}
