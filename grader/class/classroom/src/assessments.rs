//! Reads what people have assessed, and adds it to the students' attempts: the marks by hand, and
//! the results of required checks.
//!
//! Every command reads the tables again, so that an edit is all it takes to change a result.

pub(crate) mod cells;
mod checks;
pub(crate) mod marks;
pub(crate) mod tables;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use gradebook::check::Check;
use gradebook::rules::Conditions;
use gradebook::{Attempt, Gradebook, GradebookError, Rules, Student, StudentKey};
use platforms::roster::ScoresError;

use self::checks::{CheckTable, Results};
use self::marks::Marks;
use self::tables::MarksTables;
use crate::doubt::Kind;
use crate::people::IdLookup;

/// The contents of the markers' tables and of the checks' tables.
#[derive(Debug, Default)]
pub struct Assessments {
    /// The markers' tables, by exercise.
    pub(crate) marks: BTreeMap<String, MarksTables>,
    /// The checks' tables, by the name of the check.
    checks: BTreeMap<String, CheckTable>,
}

impl Assessments {
    /// Reads the tables of the `rules`. A table that does not exist yet has no results.
    pub fn read(rules: &Rules) -> Result<Self, ScoresError> {
        let mut assessments = Self::default();
        for exercise in rules.marked_by_hand() {
            let tables = MarksTables::read(rules, exercise)?;
            assessments.marks.insert(exercise.to_owned(), tables);
        }
        for column in rules.check_columns() {
            let table = CheckTable::read(&column)?;
            assessments.checks.insert(column.name.to_owned(), table);
        }
        Ok(assessments)
    }

    /// Returns the files that [`read`](Self::read) uses, or would use if they existed.
    pub fn files(rules: &Rules) -> Vec<PathBuf> {
        let mut files: Vec<PathBuf> = rules.check_columns().map(|column| column.file).collect();
        for exercise in rules.marked_by_hand() {
            files.push(rules.beside(format!("{}.csv", tables::stem(exercise))));
            // `read` reports a folder that cannot be listed.
            files.extend(tables::find(rules, exercise).unwrap_or_default());
        }
        files
    }

    /// Matches the rows that concern an `exercise` with the `students`.
    pub(crate) fn of<'a>(
        &'a self,
        exercise: &str,
        students: &'a [Student],
        gradebook: &Gradebook,
    ) -> Result<Assessed<'a>, GradebookError> {
        let lookup = IdLookup::new(students);
        let checks = self.checks.iter();
        let checks = checks.map(|(name, table)| (name.as_str(), Results::new(table, &lookup)));
        let marks = self.marks.get(exercise);
        Ok(Assessed {
            checks: checks.collect(),
            marks: marks
                .map(|it| Marks::new(it, exercise, gradebook, lookup))
                .transpose()?,
        })
    }
}

/// What people have assessed in one exercise, by student.
pub(crate) struct Assessed<'a> {
    pub(crate) marks: Option<Marks<'a>>,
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

/// Lists the files in the folder of `path` for whose name, in lower case, `is_wanted` is true. Locks,
/// backups and printouts are left out. A broken link counts, so that it gives an error.
fn files_beside(
    path: &Path,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<Vec<PathBuf>, ScoresError> {
    const OTHER_ENDINGS: [&str; 7] = [
        "~",
        ".bak",
        ".old",
        ".orig",
        ".tmp",
        ".pdf",
        ":zone.identifier",
    ];
    let folder = path.with_file_name(".");
    let unlisted = |error| ScoresError::Column {
        path: folder.clone(),
        fault: format!("cannot be listed: {error}"),
    };
    let entries = match folder.read_dir() {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(unlisted)?,
    };
    let mut files = Vec::new();
    for entry in entries {
        let file = path.with_file_name(entry.map_err(unlisted)?.file_name());
        let name = file
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .to_lowercase();
        let is_other =
            name.starts_with(['.', '~', '#']) || OTHER_ENDINGS.iter().any(|it| name.ends_with(it));
        if is_wanted(&name) && !is_other && !file.is_dir() {
            files.push(file);
        }
    }
    files.sort();
    Ok(files)
}
