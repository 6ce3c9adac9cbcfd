//! Fills grades into a platform's file without overwriting what an instructor entered there.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use gradebook::StudentKey;
use gradebook::calculation::Lateness;
use platforms::grades::{self, Assignment, FillError, Filled, Grade, Records, Timing};
use platforms::note::Note;
use platforms::table::{Table, TableError};
use source::Files;
use verdict::grade::digest_of;
use verdict::score::{Outcome, Points};

use crate::doubt::Kind;
use crate::explanation::{self, Line};
use crate::exports::Export;
use crate::message::one_line;
use crate::results::{Entry, Standings};

/// The maximum number of findings in a comment on the platform.
const MAX_FINDINGS: usize = 3;

/// Why a platform's file cannot be filled in.
#[derive(Debug, thiserror::Error)]
pub enum GradesError {
    /// The file cannot be read as a table.
    #[error(transparent)]
    Table(#[from] TableError),
    /// The table is not a worksheet or gradebook that accepts these grades.
    #[error("{}: {fault}", path.display())]
    Fill {
        /// The path of the platform's file.
        path: PathBuf,
        /// What is wrong with it.
        fault: FillError,
    },
    /// Several exercises were graded, but the file holds only one.
    #[error(
        "{} can hold the grades of only one exercise, but {exercises} were graded; name one \
         exercise in the command",
        path.display()
    )]
    SeveralExercises {
        /// The path of the platform's file.
        path: PathBuf,
        /// The names of the graded exercises, separated by commas.
        exercises: String,
    },
}

/// Returns the maximum grade that a platform's worksheet or gradebook states, if any.
///
/// Fails if the file cannot be read, does not accept grades, or has no maximum although
/// `is_required`.
pub fn maximum_in(
    file: &Path,
    column: Option<&str>,
    is_required: bool,
) -> Result<Option<f64>, GradesError> {
    let column = column.map(Assignment::new);
    let in_file = |error| GradesError::Fill {
        path: file.to_owned(),
        fault: error,
    };
    let table = Table::read(file)?;
    let maximum = grades::maximum(&table, column.as_ref()).map_err(in_file)?;
    // Some errors appear only when the file is filled in, so do a dry run.
    grades::fill(table, column.as_ref(), &[]).map_err(in_file)?;
    if is_required && maximum.is_none() {
        return Err(in_file(FillError::NoMaximum));
    }
    Ok(maximum)
}

/// The students whose grades and comments on the platform are replaced, whatever they are.
#[derive(Debug, Clone)]
pub enum Overwrite {
    /// Only these students.
    Students(BTreeSet<StudentKey>),
    /// Every student.
    All,
}

impl Overwrite {
    pub(crate) fn includes(&self, student: StudentKey) -> bool {
        match self {
            Self::Students(named) => named.contains(&student),
            Self::All => true,
        }
    }
}

/// Fills the grades into a platform's file, replacing only values that `records` shows to be ours and
/// leaving out the students whose points are open. The new values are added to `records`, which the
/// caller must store in the gradebook before writing the file.
///
/// Fails if the file does not accept these grades.
pub fn fill_grades(
    export: &Export,
    column: Option<&str>,
    standings: &Standings,
    overwrite: &Overwrite,
    records: &mut Records,
) -> Result<Filled, GradesError> {
    let in_file = |fault| GradesError::Fill {
        path: export.path.clone(),
        fault,
    };
    let column = column.map(Assignment::new);
    let in_table = grades::maximum(&export.table, column.as_ref()).map_err(in_file)?;
    let ours = standings.scale.maximum;

    let (students, grades): (Vec<_>, Vec<_>) = standings
        .current()
        .map(|it| grade_of(standings, it))
        .unzip();
    let is_overwritten = |index: usize| overwrite.includes(students[index]);
    let updated = grades::update(
        export.table.clone(),
        column.as_ref(),
        export.first_read,
        &grades,
        ours,
        &is_overwritten,
        records,
    );
    let mut filled = updated.map_err(in_file)?;
    if let Some(theirs) = in_table.filter(|theirs| *theirs != ours) {
        filled.notes.push(Note::on_file(format!(
            "The platform gives {theirs} points for `{}`, but the rules say {ours}",
            standings.exercise.name
        )));
    }
    Ok(filled)
}

/// Returns a text that changes whenever a grade or a comment for [`fill_grades`] does.
pub fn grades_digest(standings: &Standings) -> String {
    // Students who have left are included, because their leaving calls for no new upload.
    let grades = standings.entries.iter().map(|it| grade_of(standings, it));
    let settled = grades.filter(|(_, grade)| !grade.is_open && grade.points.is_some());
    let rows = settled.map(|(student, grade)| {
        let row = (grade.points, grade.comment);
        (
            student.to_string(),
            serde_json::to_string(&row).expect("a grade is JSON"),
        )
    });
    digest_of(&rows.collect::<Files>())
}

/// Returns a student's grade. It has no points if there is neither a submission nor a correction.
fn grade_of(standings: &Standings, entry: &Entry) -> (StudentKey, Grade) {
    let points = entry.calculation.for_upload();
    let grade = Grade {
        person: entry.student.person.clone(),
        points: points.map(|points| standings.scale.of(f64::from(points))),
        timing: timing(entry),
        // `update` itself compares a grade with the platform's, and may be told to replace it.
        is_open: entry.open_because().any(|kind| kind != Kind::OnPlatform),
        comment: points.map(|_| comment(standings, entry)),
    };
    (entry.student.key, grade)
}

/// Writes the short feedback for the platform's comment field.
fn comment(standings: &Standings, entry: &Entry) -> String {
    let steps = explanation::steps(&entry.calculation);
    let Some(standing) = entry.standing() else {
        return steps.iter().map(Line::plain).collect();
    };
    let verdict = &standing.attempt.verdict;
    let mut lines = Vec::new();
    // The first line has the points that count.
    if steps.len() == 1 && standing.passed_over.is_empty() {
        lines.push(verdict.summary.clone());
    } else {
        let passed = if standings.has_passed(entry) {
            "passed"
        } else {
            "not passed"
        };
        lines.push(format!(
            "{} of 100 points: {passed} (from {})",
            entry.calculation.points(),
            standings.exercise.spec.passing_score
        ));
        let submission = explanation::submission(standings, entry);
        lines.extend(submission.iter().chain(&steps).map(Line::plain));
    }

    lines.extend(verdict::report::next_step_lines(verdict));
    lines.extend(verdict::report::essential_rule_lines(verdict));
    if verdict.outcome == Outcome::Graded {
        let lost = verdict
            .criteria
            .iter()
            .filter(|row| !row.points.reaches(row.max));
        lines.extend(lost.map(|row| format!("{}: {} of {}", row.name, row.points, row.max)));
    } else {
        let findings = verdict.findings.iter().take(MAX_FINDINGS);
        lines.extend(findings.map(|finding| {
            let place = finding.place.as_ref();
            let place = place.map_or(String::new(), |place| format!("{place}: "));
            one_line(&format!("{place}{}", finding.message))
        }));
    }
    lines.join("\n")
}

/// Returns whether the student was late, and if so, whether our grade already includes a penalty.
///
/// The platform judges the latest submission by its own deadline, whichever attempt counts here.
fn timing(entry: &Entry) -> Timing {
    let Some(standing) = entry.standing() else {
        return Timing::NotLate;
    };
    let is_penalized = match standing.lateness {
        Lateness::Late(_, cost) => cost > Points::ZERO && entry.calculation.correction().is_none(),
        _ => false,
    };
    match standing.latest.late {
        Some(false) => Timing::NotLate,
        _ if is_penalized => Timing::Penalized,
        Some(true) => Timing::Late,
        None => Timing::NotLate,
    }
}
