//! Reads the markers' table, and finds the marks of each attempt in it.
//!
//! A row names the code that it marks, so that its marks never pass to other code. It belongs to
//! the student whose ids it has. A row without ids belongs to all authors of the submission that it
//! names, which suits a group, and also a class without a roster.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};

use gradebook::worth::{HandCriterion, HandMark};
use gradebook::{Attempt, StudentKey};
use platforms::note::excerpt;
use platforms::number::Number;
use platforms::person::Person;
use platforms::roster::{ScoreRow, ScoreTable, ScoresError};
use verdict::score::Points;

use super::{exists, invalid_cell};
use crate::doubt::Kind;
use crate::people::{IdLookup, display_name};

pub(crate) const CODE: &str = "code";
pub(crate) const SUBMISSION: &str = "submission";
/// LibreOffice also has numbered ones, such as `Err:510`.
const FORMULA_ERRORS: [&str; 5] = ["#NAME?", "#ERROR!", "#VALUE!", "#REF!", "#DIV/0!"];

/// The markers' table of one exercise.
#[derive(Debug)]
pub(crate) struct MarksTable {
    path: PathBuf,
    criteria: Vec<HandCriterion>,
    /// The file, if it exists.
    pub(crate) file: Option<ScoreTable>,
    rows: Vec<Row>,
}

#[derive(Debug)]
pub(crate) struct Row {
    line: usize,
    person: Person,
    submission: String,
    code: String,
    /// A mark for each criterion.
    marks: Vec<HandMark>,
}

impl MarksTable {
    pub(crate) fn read(path: &Path, criteria: &[HandCriterion]) -> Result<Self, ScoresError> {
        let mut table = Self {
            path: path.to_owned(),
            criteria: criteria.to_vec(),
            file: None,
            rows: Vec::new(),
        };
        if !exists(path) {
            return Ok(table);
        }

        let advice = "Restore the header, or move the file away so that the next class run \
                      writes a new one";
        let file = ScoreTable::read_with_advice(path, CODE, advice)?;
        let rows = file.column(CODE)?.into_iter().zip(file.texts(SUBMISSION)?);
        table.rows.extend(rows.map(|(row, submission)| Row {
            line: row.line,
            person: row.person,
            submission,
            code: row.text,
            marks: Vec::new(),
        }));
        for criterion in criteria {
            let [points, comment] = headers(criterion);
            let cells = file.optional_column(&points)?;
            let rows = table.rows.iter_mut().zip(file.texts(&comment)?);
            for (index, (row, comment)) in rows.enumerate() {
                let points = match &cells {
                    Some(cells) => parse_points(&cells[index], criterion)
                        .map_err(|problem| invalid_cell(path, row.line, &problem))?,
                    None => None,
                };
                check_comment(&comment)
                    .map_err(|problem| invalid_cell(path, row.line, &problem))?;
                row.marks.push(HandMark {
                    criterion: criterion.clone(),
                    points,
                    comment,
                });
            }
        }
        table.file = Some(file);
        Ok(table)
    }
}

/// Returns the headers above a criterion's points and comments. The first has the maximum, so that
/// marks are not reused if that changes.
pub(crate) fn headers(HandCriterion { name, points }: &HandCriterion) -> [String; 2] {
    [format!("{name} (of {points})"), format!("{name} comment")]
}

/// Returns the name of an attempt's code. Its prefix keeps a spreadsheet from seeing a number.
pub(crate) fn code_of(attempt: &Attempt) -> String {
    match gradebook::content::split(&attempt.content) {
        (code, "") => format!("code-{code:.12}"),
        (code, documents) => format!("code-{code:.12}-{documents:.8}"),
    }
}

/// Returns the name of the group that made an attempt, or else its name in the download.
pub(crate) fn submission_of(attempt: &Attempt) -> &str {
    let label = &attempt.verdict.submission;
    attempt.group.as_ref().unwrap_or(label).trim()
}

fn parse_points(cell: &ScoreRow, criterion: &HandCriterion) -> Result<Option<Points>, String> {
    if cell.is_blank() {
        return Ok(None);
    }
    let maximum = criterion.points;
    let reason = match cell.text.parse::<Number>() {
        Err(error) => error.to_string(),
        Ok(number) if number.is_negative() => "it is negative".to_owned(),
        Ok(number) if number.to_f64() > f64::from(maximum) => "it is too high".to_owned(),
        Ok(number) => return Ok(Some(number.to_f64().into())),
    };
    Err(format!(
        "`{}` is not a valid mark for `{}`, because {reason}; write the points from 0 to {maximum}",
        excerpt(&cell.text),
        criterion.name
    ))
}

/// Refuses what a spreadsheet leaves of a comment that it took for a formula.
fn check_comment(comment: &str) -> Result<(), String> {
    let comment = comment.trim();
    let code = comment.strip_prefix("Err:");
    if FORMULA_ERRORS.contains(&comment) || code.is_some_and(|it| it.parse::<u16>().is_ok()) {
        return Err(format!(
            "the comment `{comment}` is a spreadsheet's error, which arises if a comment begins \
             with `=`, `+` or `-`; write it again with a word at its start"
        ));
    }
    Ok(())
}

fn is_entered(mark: &HandMark) -> bool {
    mark.points.is_some() || !mark.comment.is_empty()
}

/// Whom a row belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Owner<'a> {
    Student(StudentKey),
    /// The authors of the submission with this name.
    Authors(&'a str),
}

/// The rows of a table, matched with the students.
pub(crate) struct Marks<'a> {
    table: &'a MarksTable,
    /// The rows of each owner and code.
    rows: HashMap<(Owner<'a>, String), Vec<&'a Row>>,
    /// The student of each row, or why its ids contradict each other.
    students: Vec<Result<Option<StudentKey>, String>>,
}

impl<'a> Marks<'a> {
    pub(crate) fn new(table: &'a MarksTable, lookup: &IdLookup<'_>) -> Self {
        let mut rows = HashMap::<_, Vec<_>>::new();
        let mut students = Vec::new();
        for row in &table.rows {
            let student = lookup.find(&row.person).map(|it| it.map(|it| it.key));
            let owner = match student {
                Ok(Some(key)) => Some(Owner::Student(key)),
                _ if row.person.ids.is_empty() => Some(Owner::Authors(&row.submission)),
                _ => None,
            };
            if let Some(owner) = owner {
                rows.entry((owner, row.code.clone())).or_default().push(row);
            }
            students.push(student);
        }
        Self {
            table,
            rows,
            students,
        }
    }

    /// Returns the rows for an attempt: first the student's own, and then those for all authors.
    pub(crate) fn rows_for<'s>(&'s self, attempt: &'s Attempt) -> [&'s [&'s Row]; 2] {
        let owners = [
            Owner::Student(attempt.student),
            Owner::Authors(submission_of(attempt)),
        ];
        owners.map(|owner| {
            let rows = self.rows.get(&(owner, code_of(attempt)));
            rows.map_or(&[][..], Vec::as_slice)
        })
    }

    /// Returns the lines of the rows that are for any of the `attempts`.
    pub(crate) fn lines_for<'s>(
        &'s self,
        attempts: impl Iterator<Item = &'s Attempt>,
    ) -> BTreeSet<usize> {
        let rows = attempts
            .flat_map(|attempt| self.rows_for(attempt))
            .flatten();
        rows.map(|row| row.line).collect()
    }

    /// Returns what has been entered for an attempt in the criterion at `index`, with the line
    /// numbers. An entry for the student replaces those for their group.
    fn entries<'s>(&'s self, attempt: &'s Attempt, index: usize) -> Vec<(usize, &'s HandMark)> {
        let [own, shared] = self.rows_for(attempt).map(|rows| {
            let marks = rows.iter().map(|row| (row.line, &row.marks[index]));
            marks
                .filter(|(_, mark)| is_entered(mark))
                .collect::<Vec<_>>()
        });
        if own.is_empty() { shared } else { own }
    }

    /// Returns an attempt's mark in each criterion. It has no points if rows contradict each other.
    pub(super) fn of(&self, attempt: &Attempt) -> Vec<HandMark> {
        let criteria = self.table.criteria.iter().enumerate();
        let marks = criteria.map(
            |(index, criterion)| match &self.entries(attempt, index)[..] {
                [(_, first), others @ ..] if others.iter().all(|(_, it)| it == first) => {
                    (*first).clone()
                }
                _ => HandMark {
                    criterion: criterion.clone(),
                    points: None,
                    comment: String::new(),
                },
            },
        );
        marks.collect()
    }

    pub(super) fn doubt(&self, counts: &Attempt, all: &[Attempt]) -> Option<(Kind, String)> {
        let index = counts.marks.iter().position(|it| it.points.is_none())?;
        let file = self.table.path.display();
        let entries = self.entries(counts, index);
        if entries.iter().any(|(_, mark)| *mark != entries[0].1) {
            let lines: Vec<String> = entries.iter().map(|(it, _)| it.to_string()).collect();
            let lines = lines.join(" and ");
            let detail = format!("lines {lines} of {file} have different marks; keep one");
            return Some((Kind::NotMarked, detail));
        }

        let has_entries = |attempt: &Attempt| attempt.marks.iter().any(is_entered);
        if !has_entries(counts) && all.iter().any(has_entries) {
            let detail = format!(
                "the marks are for other code, and attempt {} counts now; fill in its row in {file}, which has `{}`",
                counts.number,
                code_of(counts)
            );
            return Some((Kind::NotMarked, detail));
        }
        let empty = counts.marks.iter().filter(|mark| mark.points.is_none());
        let empty: Vec<String> = empty.map(|it| headers(&it.criterion)[0].clone()).collect();
        let detail = format!("fill in `{}` in {file}", empty.join("` and `"));
        Some((Kind::NotMarked, detail))
    }

    pub(super) fn strays(
        &self,
        attempts: &BTreeMap<StudentKey, Vec<Attempt>>,
    ) -> Vec<(Vec<StudentKey>, String)> {
        let used = self.lines_for(attempts.values().flatten());
        let mut authors = HashMap::<_, Vec<_>>::new();
        for attempt in attempts.values().flatten() {
            let of_code = authors.entry(code_of(attempt)).or_default();
            of_code.push(attempt.student);
        }

        let mut strays = Vec::new();
        for (row, student) in self.table.rows.iter().zip(&self.students) {
            if used.contains(&row.line) || !row.marks.iter().any(is_entered) {
                continue;
            }
            let problem = match student {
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
                Ok(Some(student)) => vec![*student],
                _ if row.person.ids.is_empty() => Vec::new(),
                // The row may be meant to replace a group's marks for one of its members.
                _ => authors.get(&row.code).cloned().unwrap_or_default(),
            };
            let place = format!("{}, line {}", self.table.path.display(), row.line);
            strays.push((candidates, format!("{place}: {problem}")));
        }
        strays
    }
}
