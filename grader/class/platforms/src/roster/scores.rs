//! Reads scores that were graded elsewhere, such as the points of an exam.

use std::path::{Path, PathBuf};

use super::cells::{clean, says_pending};
use super::columns::simplify;
use super::error::RosterError;
use super::layout::Layout;
use super::no_student::is_summary;
use super::split_number;
use crate::note::excerpt;
use crate::person::{IdKind, Person};
use crate::table::{Row, Table, unguarded};

/// One student's score in an external table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScoreRow {
    /// The line number, counted from 1.
    pub line: usize,
    /// The student, who has no ids if the row has none.
    pub person: Person,
    /// The trimmed text of the score's cell.
    pub text: String,
    /// Whether the platform says that the work is not fully graded yet. The cell may have the
    /// points so far.
    pub is_pending: bool,
}

impl ScoreRow {
    /// Whether the cell has no result. Moodle exports a blank as a dash, and Canvas as `N/A`.
    pub fn is_blank(&self) -> bool {
        self.says(&["", "-", "--", "–", "—", "n/a"])
    }

    /// Whether the cell says that the student was absent.
    pub fn is_absent(&self) -> bool {
        self.says(&["absent", "missing"])
    }

    /// Whether the cell says that the student is excused.
    pub fn is_excused(&self) -> bool {
        self.says(&["excused", "ex", "exempt"])
    }

    fn says(&self, words: &[&str]) -> bool {
        words
            .iter()
            .any(|word| self.text.eq_ignore_ascii_case(word))
    }
}

/// Why a column of results cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ScoresError {
    /// The file is not a table, or its ids cannot be read.
    #[error(transparent)]
    Roster(#[from] RosterError),
    /// It is not clear which cells hold the results.
    #[error("{}: {fault}", path.display())]
    Column {
        /// The file.
        path: PathBuf,
        /// What is wrong, and what to do.
        fault: String,
    },
}

/// A table of scores, from which several columns can be read without parsing it again.
#[derive(Debug)]
pub struct ScoreTable {
    path: PathBuf,
    table: Table,
    /// The students, each with the index of their row.
    students: Vec<(usize, Person)>,
    /// What to do if a column is missing, or is there twice.
    advice: &'static str,
}

impl ScoreTable {
    /// Reads the table that has the column `header`. Students are identified as in a roster, and
    /// summary rows are skipped.
    ///
    /// Fails if the table or its ids cannot be read, or it does not have exactly one such column.
    pub fn read(path: &Path, header: &str) -> Result<Self, ScoresError> {
        Self::read_with_advice(path, header, "Name one with `header` in class.toml")
    }

    /// Works like [`read`](Self::read), with other `advice` in the errors about the headers.
    pub fn read_with_advice(
        path: &Path,
        header: &str,
        advice: &'static str,
    ) -> Result<Self, ScoresError> {
        let in_file = |cause| RosterError::File {
            path: path.to_owned(),
            cause: Box::new(cause),
        };
        let wanted = simplify(header);
        // A title above the table may have the column's name too.
        let is_header = |cells: &[String]| {
            let filled = || cells.iter().filter(|cell| !cell.is_empty());
            filled().count() > 1 && filled().any(|cell| simplify(cell) == wanted)
        };
        let table = Table::read(path).map_err(RosterError::from)?;
        let mut scores = Self {
            path: path.to_owned(),
            table: table.header_where(is_header),
            students: Vec::new(),
            advice,
        };
        scores.find(header)?;

        // Collect the students, skipping repeated headers and summary rows.
        let table = &scores.table;
        let headers = table.headers();
        let mut layout = Layout::detect(table).map_err(in_file)?;
        layout.needs_one_id = true;
        for row in table.rows() {
            let cells = row.iter().map(str::trim);
            if cells.eq(headers.iter().map(String::as_str)) {
                continue;
            }
            let Some(mut person) = layout.person_in(table, row).map_err(in_file)? else {
                continue;
            };
            if person.ids.is_empty() && is_summary(table, row, &person.name, &[]) {
                continue;
            }
            if (headers.len()..row.width()).any(|at| !row[at].trim().is_empty()) {
                return Err(scores.column_error(format!(
                    "line {} has more cells than the header; if a number in it has a decimal \
                     comma, use a decimal point instead",
                    row.line()
                )));
            }
            // A participant number may belong to another student in the next assignment.
            person.ids.retain(|id| id.kind != IdKind::MoodleParticipant);
            scores.students.push((row.position(), person));
        }
        Ok(scores)
    }

    /// Whether the table has exactly one column `header`.
    pub fn has_column(&self, header: &str) -> bool {
        self.find(header).is_ok()
    }

    /// Reads each student's score from a column. Every column has the same students in the same
    /// order.
    ///
    /// Fails if the table has no such column or several, or if a decimal comma may have split a
    /// number in it or before it.
    pub fn column(&self, header: &str) -> Result<Vec<ScoreRow>, ScoresError> {
        let column = self.find(header)?;
        let is_pending = self.pending_rule(column);
        let rows: Vec<Row<'_>> = self.table.rows().collect();
        let students = self.students.iter().map(|(at, person)| (rows[*at], person));
        let students: Vec<_> = students.collect();
        if let Some(split) = split_number::find(&self.table, &students, column) {
            return Err(self.column_error(split.to_string()));
        }
        let scores = self.students.iter().map(|(at, person)| {
            let row = rows[*at];
            let text = clean(&row[column]);
            ScoreRow {
                line: row.line(),
                person: person.clone(),
                is_pending: says_pending(&text) || is_pending(row),
                text,
            }
        });
        Ok(scores.collect())
    }

    /// Works like [`column`](Self::column), but returns `None` if there is no such column.
    pub fn optional_column(&self, header: &str) -> Result<Option<Vec<ScoreRow>>, ScoresError> {
        self.find_optional(header)?
            .map(|_| self.column(header))
            .transpose()
    }

    /// Returns each student's cell in a column of free text. A missing column has empty cells.
    pub fn texts(&self, header: &str) -> Result<Vec<String>, ScoresError> {
        let column = self.find_optional(header)?;
        let texts = self.students.iter().map(|(row, _)| {
            let text = column.map_or("", |column| self.table.cell(*row, column));
            unguarded(text).trim().to_owned()
        });
        Ok(texts.collect())
    }

    /// Returns a test for rows that Gradescope has not finished grading. An assignment's export has
    /// a status for this, while a course's export shows a submission time but no score.
    fn pending_rule(&self, column: usize) -> impl Fn(Row<'_>) -> bool {
        let table = &self.table;
        let status = table.column(&["Max Points"]).and(table.column(&["Status"]));
        let time = format!("{} - Submission Time", table.headers()[column]);
        let time = table.column(&[&time]);
        move |row| {
            let is_filled = |at: usize| !row[at].trim().is_empty();
            status.is_some_and(|at| row[at].trim().eq_ignore_ascii_case("ungraded"))
                || time.is_some_and(is_filled) && !is_filled(column)
        }
    }

    fn find_optional(&self, header: &str) -> Result<Option<usize>, ScoresError> {
        let wanted = simplify(header);
        let is_there = self.table.headers().iter().any(|it| simplify(it) == wanted);
        is_there.then(|| self.find(header)).transpose()
    }

    fn find(&self, header: &str) -> Result<usize, ScoresError> {
        /// The number of columns that the error message lists.
        const MAX_LISTED: usize = 100;
        let headers = self.table.headers();
        let wanted = simplify(header);
        let mut columns: Vec<usize> = (0..headers.len())
            .filter(|&at| !headers[at].is_empty() && simplify(&headers[at]) == wanted)
            .collect();
        if columns.len() > 1 && columns.iter().any(|&at| headers[at] == header) {
            columns.retain(|&at| headers[at] == header);
        }
        if let [column] = columns[..] {
            return Ok(column);
        }

        let names: Vec<String> = headers
            .iter()
            .take(MAX_LISTED)
            .map(|name| excerpt(name))
            .collect();
        Err(self.column_error(format!(
            "expected one column `{header}`, found {}; the columns are `{}`. {}",
            columns.len(),
            names.join("`, `"),
            self.advice
        )))
    }

    fn column_error(&self, message: String) -> ScoresError {
        ScoresError::Column {
            path: self.path.clone(),
            fault: message,
        }
    }
}
