//! Exam sheets: a page for each student of a roster, and a key for the examiner.

#![warn(unreachable_pub)]
#![allow(missing_docs, reason = "the package is internal")]

mod deal;
mod drawing;
mod edition;
mod files;
mod inquiry;
mod migrate;
mod own_code;
mod pages;
mod printed;
mod prose;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use course::{Course, Exercise};
use exam_questions::{Pool, Scope};
use platforms::person::Person;
use platforms::roster::Roster;
use source::Files;
use source::deep_stack::on_a_deep_stack;

use edition::Edition;
pub use files::ExamFiles;
pub use inquiry::Inquiry;
use own_code::OwnQuestions;
pub use printed::Printed;

/// The students who take an exam.
pub struct Exam {
    students: Vec<Person>,
    /// Each student's sources, or the reason why there are none. Empty unless they were set.
    submissions: Vec<Result<Files, String>>,
    /// The new questions about each student's code, by the student's index.
    own_questions: BTreeMap<usize, OwnQuestions>,
    /// Rows of the roster and submissions that were not used, one line each.
    pub notes: Vec<String>,
}

/// The contents of an exam's files.
pub struct Papers {
    /// The record, in JSON.
    pub record: String,
    /// A page for each student.
    pub sheets: String,
    /// The answers.
    pub key: String,
    /// How many sheets were there before. They come first, and are unchanged.
    pub kept: usize,
    /// How many sheets are new.
    pub added: usize,
    /// What the instructor should know about the earlier sheets, one line each.
    pub notes: Vec<String>,
}

/// An error in generating the papers.
#[derive(Debug, thiserror::Error)]
pub enum ExamError {
    /// The printed exam has another seed, or one of its files is lost and cannot be written again
    /// as it was.
    #[error("the printed sheets belong to another exam")]
    OtherExam,
    /// The simulation does not build, or its stories yield too few questions.
    #[error("{0}")]
    Course(String),
}

impl Exam {
    /// Creates an exam for everyone on the `roster`.
    pub fn new(roster: Roster) -> Self {
        Self {
            students: roster.people.into_iter().map(|row| row.person).collect(),
            submissions: Vec::new(),
            own_questions: BTreeMap::new(),
            notes: roster
                .left_aside
                .iter()
                .map(|row| format!("no sheet was made for this row of the roster: {row}"))
                .collect(),
        }
    }

    /// Returns the students in the order of the rosters.
    pub fn students(&self) -> &[Person] {
        &self.students
    }

    /// Sets the code that [`Self::inquire`] asks about. For each of the [students](Self::students),
    /// in order, `submissions` has the sources or the reason why there are none.
    pub fn set_submissions(&mut self, submissions: Vec<Result<Files, String>>) {
        assert_eq!(submissions.len(), self.students.len());
        self.submissions = submissions;
    }

    /// Keeps all that is `printed`, and adds a sheet within the `scope` for each student who has
    /// none.
    ///
    /// Fails if the printed exam has another seed or a lost file that cannot be restored, if the
    /// simulation does not build, or if its stories yield too few questions.
    pub fn papers_after(
        &self,
        printed: &Printed,
        course: &Course,
        exercise: &Exercise,
        seed: &str,
        scope: &Scope,
    ) -> Result<Papers, ExamError> {
        let edition = Edition {
            exam: self,
            printed,
            exercise: &exercise.name,
            seed,
            scope,
        };
        let pool = || {
            Pool::build(course, exercise, deal::hash(seed)).map_err(|error| {
                format!("the course's own questions could not be prepared: {error}")
            })
        };
        on_a_deep_stack(|| edition.papers(pool))
            .map_err(|error| ExamError::Course(error.to_string()))?
    }
}
