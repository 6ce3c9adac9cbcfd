//! Reads the results of a check that is passed or failed, such as an oral check.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use gradebook::StudentKey;
use gradebook::check::{Check, CheckResult};
use gradebook::rules::CheckColumn;
use platforms::note::excerpt;
use platforms::roster::{ScoreRow, ScoreTable, ScoresError};

use super::{files_beside, invalid_cell};
use crate::doubt::Kind;
use crate::people::{IdLookup, display_name};

const RESULTS: &str = "`passed`, `failed`, `absent` or `excused`";

/// The column with the results of one check.
#[derive(Debug)]
pub(super) struct CheckTable {
    path: PathBuf,
    header: String,
    exists: bool,
    /// The rows that have a result, each with its file.
    rows: Vec<(PathBuf, ScoreRow, CheckResult)>,
}

impl CheckTable {
    pub(super) fn read(column: &CheckColumn<'_>) -> Result<Self, ScoresError> {
        let files = with_copies(&column.file)?;
        let mut table = Self {
            path: files.first().unwrap_or(&column.file).clone(),
            header: column.header.to_owned(),
            exists: !files.is_empty(),
            rows: Vec::new(),
        };
        for file in files {
            table.add(&file)?;
        }
        Ok(table)
    }

    fn add(&mut self, file: &Path) -> Result<(), ScoresError> {
        for row in ScoreTable::read(file, &self.header)?.column(&self.header)? {
            let result = match row.text.to_ascii_lowercase().as_str() {
                _ if row.is_pending || row.is_blank() => continue,
                // Canvas calls a pass `complete`.
                "passed" | "pass" | "yes" | "complete" => CheckResult::Passed,
                "failed" | "fail" | "not passed" | "no" | "incomplete" => CheckResult::Failed,
                _ if row.is_absent() => CheckResult::Absent,
                _ if row.is_excused() => CheckResult::Excused,
                _ => {
                    let text = excerpt(&row.text);
                    let problem = format!("`{text}` is not the result of a check; write {RESULTS}");
                    return Err(invalid_cell(file, row.line, &problem));
                }
            };
            self.rows.push((file.to_owned(), row, result));
        }
        Ok(())
    }
}

/// Returns the `file` if it exists, and then any workbook of the same name and any conflicted copy.
fn with_copies(file: &Path) -> Result<Vec<PathBuf>, ScoresError> {
    let stem = file
        .file_stem()
        .unwrap_or_default()
        .to_string_lossy()
        .to_lowercase();
    let mut files = files_beside(file, |name| {
        name.strip_prefix(&stem).is_some_and(|rest| {
            let is_copy = rest.starts_with([' ', '.', '_']) && rest.contains("conflict");
            is_copy || [".csv", ".xlsx", ".ods"].contains(&rest)
        })
    })?;
    files.retain(|other| other != file);
    if file.symlink_metadata().is_ok() {
        files.insert(0, file.to_owned());
    }
    Ok(files)
}

/// The results of one check, by student.
pub(super) struct Results<'a> {
    table: &'a CheckTable,
    /// Each student's results, with their files and lines.
    by_student: BTreeMap<StudentKey, Vec<(String, CheckResult)>>,
    /// Descriptions of the rows that belong to no student, or to several.
    pub(super) strays: Vec<String>,
}

impl<'a> Results<'a> {
    pub(super) fn new(table: &'a CheckTable, students: &IdLookup<'_>) -> Self {
        let mut by_student = BTreeMap::<_, Vec<_>>::new();
        let mut strays = Vec::new();
        for (file, row, result) in &table.rows {
            let place = format!("{}, line {}", file.display(), row.line);
            match students.find(&row.person) {
                Ok(Some(student)) => {
                    let results = by_student.entry(student.key).or_default();
                    results.push((place, *result));
                }
                Ok(None) => {
                    let name = display_name(&row.person);
                    strays.push(format!("{place}: {name} with `{}`", excerpt(&row.text)));
                }
                Err(conflict) => strays.push(format!("{place}: {conflict}")),
            }
        }
        Self {
            table,
            by_student,
            strays,
        }
    }

    /// Returns a student's result, unless the table has none or several.
    pub(super) fn of(&self, student: StudentKey) -> Option<CheckResult> {
        let ((_, first), others) = self.by_student.get(&student)?.split_first()?;
        let is_clear = others.iter().all(|(_, result)| result == first);
        is_clear.then_some(*first)
    }

    pub(super) fn doubt(&self, student: StudentKey, check: &Check) -> Option<(Kind, String)> {
        if check.result.is_some() {
            return None;
        }
        let file = self.table.path.display();
        let header = &self.table.header;
        let detail = match self.by_student.get(&student) {
            Some(results) => {
                let places: Vec<&str> = results.iter().map(|(it, _)| it.as_str()).collect();
                format!(
                    "{}, have different results; keep one",
                    places.join(", and ")
                )
            }
            None if self.table.exists => {
                format!("write {RESULTS} in the column `{header}` of {file}")
            }
            None => format!(
                "create {file} with a column of ids, such as `email`, and a column `{header}` \
                 that says {RESULTS}"
            ),
        };
        Some((Kind::NotChecked, detail))
    }
}
