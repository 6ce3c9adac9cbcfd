//! Reads what people have assessed, and adds it to the students' attempts: the marks by hand, and
//! the results of required checks.
//!
//! The tables are the only record of these. Every command reads them again, so that an edit is all
//! it takes to change a result.

mod checks;
pub(crate) mod marks;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use gradebook::check::Check;
use gradebook::rules::Conditions;
use gradebook::{Attempt, Rules, Student, StudentKey};
use platforms::roster::ScoresError;

use self::checks::{CheckTable, Results};
use self::marks::{Marks, MarksTable};
use crate::doubt::Kind;
use crate::people::IdLookup;

/// The contents of the markers' tables and of the checks' tables.
#[derive(Debug, Default)]
pub struct Assessments {
    /// The markers' tables, by exercise.
    marks: BTreeMap<String, MarksTable>,
    /// The checks' tables, by the name of the check.
    checks: BTreeMap<String, CheckTable>,
}

impl Assessments {
    /// Reads the tables of the `rules`. A table that does not exist yet has no results.
    pub fn read(rules: &Rules) -> Result<Self, ScoresError> {
        let mut assessments = Self::default();
        for (exercise, file) in rules.marks_files() {
            let table = MarksTable::read(&file, rules.by_hand(exercise))?;
            assessments.marks.insert(exercise.to_owned(), table);
        }
        for column in rules.check_columns() {
            let table = CheckTable::read(&column)?;
            assessments.checks.insert(column.name.to_owned(), table);
        }
        Ok(assessments)
    }

    /// Returns the files that [`read`](Self::read) uses.
    pub fn files(rules: &Rules) -> Vec<PathBuf> {
        let checks = rules.check_columns().map(|column| column.file);
        rules.marks_files().into_values().chain(checks).collect()
    }

    /// Matches the rows that concern an `exercise` with the `students`.
    pub(crate) fn of(&self, exercise: &str, students: &[Student]) -> Assessed<'_> {
        let lookup = IdLookup::new(students);
        let marks = self.marks.get(exercise);
        let checks = self.checks.iter();
        Assessed {
            marks: marks.map(|table| Marks::new(table, &lookup)),
            checks: checks
                .map(|(name, table)| (name.as_str(), Results::new(table, &lookup)))
                .collect(),
        }
    }
}

/// What people have assessed in one exercise, by student.
pub(crate) struct Assessed<'a> {
    marks: Option<Marks<'a>>,
    checks: BTreeMap<&'a str, Results<'a>>,
}

impl Assessed<'_> {
    /// Fills in the marks of a student's `attempts`, and the results of the checks in their
    /// `conditions`.
    pub(crate) fn apply(
        &self,
        student: StudentKey,
        attempts: &mut [Attempt],
        conditions: &mut Conditions,
    ) {
        if let Some(marks) = &self.marks {
            for attempt in attempts {
                attempt.marks = marks.of(attempt);
            }
        }
        for check in &mut conditions.checks {
            let results = self.checks.get(check.name.as_str());
            check.result = results.and_then(|results| results.of(student));
        }
    }

    /// Returns the doubt about the marks of the attempt that `counts`, if they are not complete.
    pub(crate) fn unmarked(&self, counts: &Attempt, all: &[Attempt]) -> Option<(Kind, String)> {
        self.marks.as_ref()?.doubt(counts, all)
    }

    /// Returns the doubt about a student's result in a `check`, if there is one.
    pub(crate) fn unchecked(&self, student: StudentKey, check: &Check) -> Option<(Kind, String)> {
        self.checks.get(check.name.as_str())?.doubt(student, check)
    }

    /// Describes each row with marks that fits none of the `attempts`, with the students whom it
    /// may be meant for.
    pub(crate) fn stray_marks(
        &self,
        attempts: &BTreeMap<StudentKey, Vec<Attempt>>,
    ) -> Vec<(Vec<StudentKey>, String)> {
        let marks = self.marks.as_ref();
        marks.map_or_else(Vec::new, |marks| marks.strays(attempts))
    }

    /// Describes each result of a `check` that belongs to no student.
    pub(crate) fn stray_results(&self, check: &Check) -> &[String] {
        let results = self.checks.get(check.name.as_str());
        results.map_or(&[], |results| &results.strays)
    }
}

/// Returns the error for an invalid cell in a `line` of the table at `path`.
fn invalid_cell(path: &Path, line: usize, problem: &str) -> ScoresError {
    ScoresError::Column {
        path: path.to_owned(),
        fault: format!("line {line}: {problem}"),
    }
}

/// Returns whether there is anything at `path`. A broken link counts, so that it gives an error.
fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}
