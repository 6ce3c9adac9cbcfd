//! Reads the results of a check that is passed or failed, such as an oral check.

use std::collections::BTreeMap;
use std::path::PathBuf;

use gradebook::StudentKey;
use gradebook::check::{Check, CheckResult};
use gradebook::rules::CheckColumn;
use platforms::note::excerpt;
use platforms::roster::{ScoreRow, ScoreTable, ScoresError};

use super::{exists, invalid_cell};
use crate::doubt::Kind;
use crate::people::{IdLookup, display_name};

const RESULTS: &str = "`passed`, `failed`, `absent` or `excused`";

/// The column with the results of one check.
#[derive(Debug)]
pub(super) struct CheckTable {
    path: PathBuf,
    header: String,
    exists: bool,
    /// The rows that have a result.
    rows: Vec<(ScoreRow, CheckResult)>,
}

impl CheckTable {
    pub(super) fn read(column: &CheckColumn<'_>) -> Result<Self, ScoresError> {
        let mut table = Self {
            path: column.file.clone(),
            header: column.header.to_owned(),
            exists: exists(&column.file),
            rows: Vec::new(),
        };
        if !table.exists {
            return Ok(table);
        }
        for row in ScoreTable::read(&column.file, column.header)?.column(column.header)? {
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
                    return Err(invalid_cell(&column.file, row.line, &problem));
                }
            };
            table.rows.push((row, result));
        }
        Ok(table)
    }
}

/// The results of one check, by student.
pub(super) struct Results<'a> {
    table: &'a CheckTable,
    /// Each student's results, with their line numbers.
    by_student: BTreeMap<StudentKey, Vec<(usize, CheckResult)>>,
    /// Descriptions of the rows that belong to no student, or to several.
    pub(super) strays: Vec<String>,
}

impl<'a> Results<'a> {
    pub(super) fn new(table: &'a CheckTable, students: &IdLookup<'_>) -> Self {
        let mut by_student = BTreeMap::<_, Vec<_>>::new();
        let mut strays = Vec::new();
        for (row, result) in &table.rows {
            let place = format!("{}, line {}", table.path.display(), row.line);
            match students.find(&row.person) {
                Ok(Some(student)) => {
                    let results = by_student.entry(student.key).or_default();
                    results.push((row.line, *result));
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
                let lines: Vec<String> = results.iter().map(|(it, _)| it.to_string()).collect();
                let lines = lines.join(" and ");
                format!("lines {lines} of {file} have different results; keep one")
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
