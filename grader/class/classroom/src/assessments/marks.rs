//! Finds the marks of each attempt in the markers' cells, and says what is missing or unclear.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use gradebook::worth::{HandCriterion, HandMark};
use gradebook::{Attempt, Gradebook, GradebookError, MarkCell, MarkValue, StudentKey, content};
use platforms::note::excerpt;

use super::cells::{Cells, Edits, Owner, Said, Subject, describe, owner};
use super::tables::{MarksTables, Row, headers};
use crate::people::{IdLookup, display_name};

/// A cell, with the line of its row if that still exists.
type Placed = (MarkCell, Option<usize>);

/// Returns the name of an attempt's work. Its prefix keeps a spreadsheet from seeing a number.
pub(crate) fn code_of(attempt: &Attempt) -> String {
    match content::split(&attempt.content) {
        (code, "") => format!("code-{code:.12}"),
        (code, documents) => format!("code-{code:.12}-{documents:.8}"),
    }
}

/// Returns the name of the group that made an attempt, or else its name in the download.
pub(crate) fn submission_of(attempt: &Attempt) -> &str {
    let label = &attempt.verdict.submission;
    attempt.group.as_ref().unwrap_or(label).trim()
}

/// A row that no table has.
#[derive(Debug, Clone)]
pub(crate) struct NewRow {
    pub(crate) subject: Subject,
    pub(crate) attempt: Attempt,
    /// The marks that have been read before.
    pub(crate) marks: Vec<HandMark>,
}

/// What the markers need for one student.
#[derive(Debug, Clone, Default)]
pub(crate) struct Marking {
    pub(crate) new_rows: Vec<NewRow>,
    /// The attempts whose files they need, now or perhaps after a newer download has replaced this one.
    pub(crate) work: Vec<Attempt>,
}

/// The marks by hand in one exercise.
pub(crate) struct Marks<'a> {
    tables: &'a MarksTables,
    cells: Cells<'a>,
    lookup: IdLookup<'a>,
    /// The label and the content of the attempts whose rows may name only their code.
    marked_as_code: BTreeSet<(String, String)>,
}

impl<'a> Marks<'a> {
    pub(super) fn new(
        tables: &'a MarksTables,
        exercise: &str,
        gradebook: &Gradebook,
        lookup: IdLookup<'a>,
    ) -> Result<Self, GradebookError> {
        Ok(Self {
            cells: Cells::new(tables, gradebook.mark_cells(exercise)?, &lookup),
            marked_as_code: gradebook.marked_as_code(exercise)?,
            tables,
            lookup,
        })
    }

    pub(crate) fn edits(&self) -> &Edits {
        &self.cells.edits
    }

    /// Returns the names, in lower case, that a new table must not have.
    pub(crate) fn files(&self) -> &BTreeSet<String> {
        &self.cells.files
    }

    /// Returns what the rows for an attempt may be about. An earlier subject overrides a later one, so
    /// the student's own rows come before those for all authors.
    fn subjects(&self, attempt: &Attempt) -> Vec<Subject> {
        let mut codes = vec![code_of(attempt)];
        let key = (attempt.verdict.submission.clone(), attempt.content.clone());
        if !attempt.documents().is_empty() && self.marked_as_code.contains(&key) {
            codes.push(format!("code-{:.12}", attempt.content));
        }
        let owners = [
            Owner::Student(attempt.student),
            Owner::Authors(submission_of(attempt).to_owned()),
        ];
        let subjects = codes
            .iter()
            .flat_map(|code| owners.clone().map(|owner| (owner, code.clone())));
        subjects.collect()
    }

    fn said_about(&self, attempt: &Attempt) -> Vec<&Said<'a>> {
        let subjects = self.subjects(attempt);
        subjects
            .iter()
            .filter_map(|it| self.cells.said.get(it))
            .collect()
    }

    /// Returns an attempt's mark in each criterion.
    pub(super) fn of(&self, attempt: &Attempt) -> Vec<HandMark> {
        self.marks_in(&self.said_about(attempt))
    }

    /// Returns the mark in each criterion. Whatever the tables disagree on is left out.
    fn marks_in(&self, said: &[&Said<'_>]) -> Vec<HandMark> {
        let marks = self.tables.criteria.iter().map(|criterion| {
            let [points, comments] = deciding_cells(said, criterion);
            HandMark {
                criterion: criterion.clone(),
                points: match agreed(&points) {
                    Some(MarkValue::Points(points)) => Some(*points),
                    _ => None,
                },
                comment: match agreed(&comments) {
                    Some(MarkValue::Comment(text)) => text.clone(),
                    _ => String::new(),
                },
            }
        });
        marks.collect()
    }

    /// Describes the cells that give an attempt different marks or comments, if there are any.
    pub(crate) fn disagreement(&self, attempt: &Attempt) -> Option<String> {
        let said = self.said_about(attempt);
        let columns = self
            .tables
            .criteria
            .iter()
            .flat_map(|it| deciding_cells(&said, it));
        let mut columns = columns.filter(|cells| !cells.is_empty() && agreed(cells).is_none());
        let Some(cells) = columns.next() else {
            return self.deleted_exception(attempt);
        };
        let places = cells.iter().map(|(cell, line)| {
            let value = describe(&cell.value);
            match line {
                Some(line) => format!("{value} in line {line} of {}", self.path(&cell.file)),
                None => format!("{value} in a lost row of {}", self.path(&cell.file)),
            }
        });
        Some(format!(
            "`{}` has {}; enter the same everywhere, or remove the row or the file that is wrong",
            cells[0].0.criterion,
            places.collect::<Vec<_>>().join(", and ")
        ))
    }

    /// Detects a member's own row that has vanished from its table. Either the marker has withdrawn it,
    /// or an older copy has replaced the table.
    fn deleted_exception(&self, attempt: &Attempt) -> Option<String> {
        let [own, shared, ..] = self.said_about(attempt)[..] else {
            return None;
        };
        let mut files = own.cells.iter().map(|(cell, _)| &cell.file);
        let file = files.find(|file| self.tables.files.contains(file))?;
        (own.rows.is_empty() && self.marks_in(&[own, shared]) != self.marks_in(&[shared])).then(|| {
            format!(
                "{} no longer has the student's own row; copy the group's row again, with their id \
                 and the marks that should count",
                self.path(file)
            )
        })
    }

    /// Returns a row in which all marks that an attempt lacks can be entered.
    fn row_to_fill_in(&self, attempt: &Attempt) -> Option<&Row> {
        let missing = missing_headers(attempt);
        let mut rows = self.said_about(attempt).into_iter().flat_map(|it| &it.rows);
        rows.find(|row| missing.iter().all(|it| row.criteria.contains(it)))
            .copied()
    }

    /// Says where to enter the marks that an `attempt` lacks. `all` are the student's attempts.
    pub(crate) fn missing(&self, attempt: &Attempt, all: &[Attempt]) -> String {
        let Some(row) = self.row_to_fill_in(attempt) else {
            return "grade the class again, which writes a row for the markers".to_owned();
        };
        let file = self.path(&row.file);
        let has_marks = |attempt: &Attempt| attempt.marks.iter().any(|it| it.points.is_some());
        if !has_marks(attempt) && all.iter().any(has_marks) {
            return format!(
                "the marks are for other work, and attempt {} counts now; fill in line {} of {file}",
                attempt.number, row.line
            );
        }
        format!(
            "fill in `{}` in {file}",
            missing_headers(attempt).join("` and `")
        )
    }

    /// Returns the rows for an attempt that have been lost, so that its marks can still be changed. If it
    /// `needs_marks` and has no row for them, it gets one for the `owner`.
    pub(crate) fn new_rows(
        &self,
        attempt: &Attempt,
        owner: Owner,
        needs_marks: bool,
    ) -> Vec<NewRow> {
        let mut subjects = self.subjects(attempt);
        subjects.retain(|it| {
            self.cells
                .said
                .get(it)
                .is_some_and(|said| said.rows.is_empty())
        });
        if self.deleted_exception(attempt).is_some() {
            subjects.clear();
        } else if subjects.is_empty() && needs_marks && self.row_to_fill_in(attempt).is_none() {
            subjects.push((owner, code_of(attempt)));
        }
        let rows = subjects.into_iter().map(|subject| NewRow {
            marks: self.marks_in(self.cells.said.get(&subject).as_slice()),
            attempt: attempt.clone(),
            subject,
        });
        rows.collect()
    }

    /// Describes each row with marks that fits none of the `attempts`, with the students whom it
    /// may be meant for.
    pub(super) fn strays(
        &self,
        attempts: &BTreeMap<StudentKey, Vec<Attempt>>,
    ) -> Vec<(Vec<StudentKey>, String)> {
        let mut used = HashSet::new();
        let mut authors = HashMap::<_, BTreeSet<_>>::new();
        for attempt in attempts.values().flatten() {
            for (owner, code) in self.subjects(attempt) {
                authors
                    .entry(code.clone())
                    .or_default()
                    .insert(attempt.student);
                used.insert((owner, code));
            }
        }

        let mut strays = Vec::new();
        for row in self.tables.rows.iter().filter(|row| !row.cells.is_empty()) {
            let owner = owner(&row.person, &row.submission, &self.lookup);
            if owner.is_some_and(|owner| used.contains(&(owner, row.code.clone()))) {
                continue;
            }
            let student = self.lookup.find(&row.person);
            let problem = match &student {
                Err(conflict) => conflict.clone(),
                Ok(None) if !row.person.ids.is_empty() => {
                    format!("no student has the id of {}", display_name(&row.person))
                }
                Ok(None) => format!(
                    "no submission `{}` has the code `{}`",
                    excerpt(&row.submission),
                    excerpt(&row.code)
                ),
                Ok(Some(_)) => format!("the student has no code `{}`", excerpt(&row.code)),
            };
            let candidates = match student {
                Ok(Some(student)) => vec![student.key],
                _ if row.person.ids.is_empty() => Vec::new(),
                // The row may be meant to replace a group's marks for one of its members.
                _ => authors
                    .get(&row.code)
                    .into_iter()
                    .flatten()
                    .copied()
                    .collect(),
            };
            let place = format!("{}, line {}", self.path(&row.file), row.line);
            strays.push((candidates, format!("{place}: {problem}")));
        }
        strays
    }

    fn path(&self, file: &str) -> String {
        self.tables.folder.join(file).display().to_string()
    }
}

/// Returns the cells that decide a criterion's points, and those that decide its comment. Points come
/// from the first subject that has any, and never with a comment from a later one.
fn deciding_cells<'s>(said: &[&'s Said<'_>], criterion: &HandCriterion) -> [Vec<&'s Placed>; 2] {
    let [header, _] = headers(criterion);
    let mut comments = Vec::new();
    for said in said {
        let cells = said
            .cells
            .iter()
            .filter(|(cell, _)| cell.criterion == header);
        let (points, texts): (Vec<_>, Vec<_>) =
            cells.partition(|(cell, _)| matches!(cell.value, MarkValue::Points(_)));
        if comments.is_empty() {
            comments = texts;
        }
        if !points.is_empty() {
            return [points, comments];
        }
    }
    [Vec::new(), comments]
}

/// Returns the value of the `cells`, if they all have the same.
fn agreed<'s>(cells: &[&'s Placed]) -> Option<&'s MarkValue> {
    let (first, _) = cells.first()?;
    let is_agreed = cells.iter().all(|(cell, _)| cell.value == first.value);
    is_agreed.then_some(&first.value)
}

/// Returns the header of each criterion in which an attempt has no points.
fn missing_headers(attempt: &Attempt) -> Vec<String> {
    let empty = attempt.marks.iter().filter(|mark| mark.points.is_none());
    empty
        .map(|mark| headers(&mark.criterion)[0].clone())
        .collect()
}
