//! Writes grades into a platform's worksheet, or as CSV or `JUnit` XML.

mod compat;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use gradebook::rules::Scale;
use gradebook::standing::Lateness;
use gradebook::{Gradebook, GradebookError, Rules, Standing, Student, StudentKey, Ungraded};
use grader::report::junit;
use grader::score::{Outcome, Points, StudentTests, Verdict};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use platforms::grades::{self, Assignment, FillError, Flavour, Grade, Value};
use platforms::note::Note;
use platforms::person::{IdKind, Person};
use platforms::table::{Table, TableError};

use crate::message::one_line;
use crate::reasons;
use crate::standings::{Absent, Entry, Standings};

pub use compat::fill_grades;

// The former name, kept for compatibility.
#[doc(hidden)]
pub use GradesError as GradesFault;

/// The id columns of the CSV table.
pub(crate) const IDS: [(&str, IdKind); 4] = [
    ("student number", IdKind::StudentNumber),
    ("email", IdKind::Email),
    ("username", IdKind::Username),
    ("git login", IdKind::GitLogin),
];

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
/// # Errors
///
/// The file cannot be read, does not accept grades, or has no maximum although `is_required`.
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

/// A worksheet or gradebook as it was downloaded, with the exercise whose grades go into it.
pub(crate) struct GradesFile<'a> {
    path: &'a Path,
    pub(crate) table: Table,
    pub(crate) column: Option<Assignment>,
    standings: &'a Standings,
    /// The maximum grade according to the file.
    maximum: Option<f64>,
    pub(crate) scale: Scale,
}

/// One student's grade for a [`GradesFile`].
pub(crate) struct GradeRow<'a> {
    pub(crate) student: StudentKey,
    pub(crate) grade: Grade,
    /// The result of the student's attempts, or `None` if they have none.
    pub(crate) standing: Option<&'a Standing>,
}

impl<'a> GradesFile<'a> {
    pub(crate) fn read(
        path: &'a Path,
        column: Option<&str>,
        standings: &'a [Standings],
        rules: &Rules,
    ) -> Result<Self, GradesError> {
        let [results] = standings else {
            let names = standings
                .iter()
                .map(|results| results.exercise.name.as_str());
            return Err(GradesError::SeveralExercises {
                path: path.to_owned(),
                exercises: names.collect::<Vec<_>>().join(", "),
            });
        };
        let mut file = Self {
            path,
            table: Table::read(path)?,
            column: column.map(Assignment::new),
            standings: results,
            maximum: None,
            scale: results.scale,
        };
        file.maximum = grades::maximum(&file.table, file.column.as_ref())
            .map_err(|error| file.wrap_error(error))?;
        if !rules.has_maximum(&results.exercise.name) {
            let unknown = || file.wrap_error(FillError::NoMaximum);
            file.scale.maximum = file.maximum.ok_or_else(unknown)?;
        }
        Ok(file)
    }

    pub(crate) fn wrap_error(&self, error: FillError) -> GradesError {
        GradesError::Fill {
            path: self.path.to_owned(),
            fault: error,
        }
    }

    /// Returns each student's grade. It has no points if there is neither a submission nor a
    /// correction.
    pub(crate) fn rows(&self) -> Vec<GradeRow<'a>> {
        let mut rows = Vec::new();
        for entry in &self.standings.entries {
            let points = Some(entry.standing.points);
            rows.push(GradeRow {
                student: entry.student.key,
                grade: self.scaled_grade(&entry.student, points, Some(comment(entry))),
                standing: Some(&entry.standing),
            });
        }
        for absent in &self.standings.absent {
            let correction = absent.correction.as_ref();
            let points = correction.map(|correction| correction.points);
            let comment = correction.map(reasons::correction);
            rows.push(GradeRow {
                student: absent.student.key,
                grade: self.scaled_grade(&absent.student, points, comment),
                standing: None,
            });
        }
        rows
    }

    /// Converts a student's `points` to the platform's scale.
    fn scaled_grade(
        &self,
        student: &Student,
        points: Option<Points>,
        comment: Option<String>,
    ) -> Grade {
        let scaled = |points: Points| self.scale.of(f64::from(points));
        Grade {
            person: student.person.clone(),
            points: points.map(scaled),
            comment,
            ..Grade::default()
        }
    }

    pub(crate) fn note_on_maximum(&self) -> Option<Note> {
        let maximum = self
            .maximum
            .filter(|maximum| *maximum != self.scale.maximum)?;
        Some(Note::on_file(format!(
            "The platform gives {maximum} points for `{}`, but the rules say {}",
            self.standings.exercise.name, self.scale.maximum
        )))
    }
}

/// Writes the short feedback for the platform's comment field.
fn comment(entry: &Entry) -> String {
    let standing = &entry.standing;
    let verdict = &standing.latest.verdict;
    // The first line has the points that count.
    let is_from_tests = verdict.points == Some(standing.points);
    let mut lines = Vec::new();
    if is_from_tests {
        lines.push(verdict.summary.clone());
    } else {
        let passed = if standing.passed {
            "passed"
        } else {
            "not passed"
        };
        lines.push(format!(
            "{} of 100 points: {passed} (from {})",
            standing.points, verdict.passing_score
        ));
        lines.extend(reasons::all(entry));
        lines.push(match (verdict.outcome, verdict.points) {
            (Outcome::Graded, Some(points)) => {
                format!("The tests gave your latest hand-in {points} of 100 points.")
            }
            _ => format!("Your latest hand-in: {}", verdict.summary),
        });
    }

    lines.extend(grader::report::next_step_lines(verdict));
    lines.extend(grader::report::essential_rule_lines(verdict));
    if is_from_tests {
        lines.extend(reasons::all(entry));
    }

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

/// Returns a table with a row for each student and exercise. Times are in UTC, except that the
/// Excel flavours use `zone`.
#[must_use]
pub fn csv(standings: &[Standings], flavour: Flavour, zone: &TimeZone) -> Vec<u8> {
    let ungraded = vec![BTreeMap::new(); standings.len()];
    csv_with(standings, &ungraded, &BTreeSet::new(), flavour, zone)
}

/// Works like [`csv()`], but distinguishes ungraded submissions from missing ones. If any student
/// has left the course, an extra column says who is on the roster.
///
/// # Errors
///
/// The gradebook cannot be read.
pub fn csv_of_gradebook(
    gradebook: &Gradebook,
    standings: &[Standings],
    flavour: Flavour,
    zone: &TimeZone,
) -> Result<Vec<u8>, GradebookError> {
    let ungraded = standings
        .iter()
        .map(|results| gradebook.ungraded(&results.exercise.name));
    let ungraded: Vec<_> = ungraded.collect::<Result<_, _>>()?;
    let leavers = gradebook.leavers()?;
    Ok(csv_with(standings, &ungraded, &leavers, flavour, zone))
}

/// Formats the grades as CSV. `ungraded` has a map for each of the `standings`.
fn csv_with(
    standings: &[Standings],
    ungraded: &[BTreeMap<StudentKey, Ungraded>],
    leavers: &BTreeSet<StudentKey>,
    flavour: Flavour,
    zone: &TimeZone,
) -> Vec<u8> {
    let time = |time: Timestamp| match flavour {
        Flavour::Plain => time.to_string(),
        Flavour::Excel | Flavour::ExcelInEnglish => {
            let local = time.to_zoned(zone.clone());
            local.strftime("%Y-%m-%d %H:%M").to_string()
        }
    };

    let has_tests = standings
        .iter()
        .any(|results| results.exercise.spec.student_tests_percent.is_some());
    let has_leavers = !leavers.is_empty();
    let ids = IDS.iter().map(|(name, _)| *name);
    let columns: Vec<&str> = ["name"]
        .into_iter()
        .chain(ids)
        .chain([
            "exercise",
            "grade",
            "maximum",
            "points of 100",
            "passed",
            "outcome",
            "attempts",
            "handed in at",
            "late",
            "correction",
            "hand-in",
        ])
        .chain(has_tests.then_some("own tests of 100"))
        .chain(has_leavers.then_some("on the roster"))
        .collect();

    let mut rows = Vec::new();
    let mut add = |mut row: Vec<Value>, tests: Option<StudentTests>, student: &Student| {
        if has_tests {
            row.push(tests.map(|tests| f64::from(tests.score)).into());
        }
        if has_leavers {
            row.push(yes_or_no(!leavers.contains(&student.key)));
        }
        rows.push(row);
    };
    for results in standings {
        for entry in &results.entries {
            let tests = entry.standing.attempt.verdict.student_tests;
            add(graded_row(results, entry, &time), tests, &entry.student);
        }
    }
    for (results, ungraded) in standings.iter().zip(ungraded) {
        for absent in &results.absent {
            let reason = ungraded.get(&absent.student.key).copied();
            add(absent_row(results, absent, reason), None, &absent.student);
        }
    }
    grades::csv(&columns, rows, flavour)
}

fn yes_or_no(is_true: bool) -> Value {
    if is_true { "yes" } else { "no" }.into()
}

/// Returns the cells with a person's name and ids.
fn identity_cells(person: &Person) -> Vec<Value> {
    let ids = IDS.iter().map(|(_, kind)| person.id(*kind));
    let ids = ids.map(|id| id.map(|id| id.text.clone()).into());
    [person.name.as_str().into()]
        .into_iter()
        .chain(ids)
        .collect()
}

/// A row without a verdict.
fn absent_row(standings: &Standings, absent: &Absent, reason: Option<Ungraded>) -> Vec<Value> {
    let is_open =
        reason.is_some_and(|reason| reason != Ungraded::LeftAside) && absent.correction.is_none();
    let correction = absent.correction.as_ref();
    let points = correction.map(|correction| f64::from(correction.points));
    let mut row = identity_cells(&absent.student.person);
    row.extend::<[Value; 11]>([
        standings.exercise.name.as_str().into(),
        absent.grade.into(),
        standings.scale.maximum.into(),
        points.into(),
        (!is_open).then_some(yes_or_no(absent.passed)).into(),
        reason.map_or("nothing handed in", Ungraded::outcome).into(),
        0.0.into(),
        Value::Nothing,
        Value::Nothing,
        correction
            .map(|correction| correction.reason.clone())
            .into(),
        Value::Nothing,
    ]);
    row
}

fn graded_row(
    standings: &Standings,
    entry: &Entry,
    time: &dyn Fn(Timestamp) -> String,
) -> Vec<Value> {
    let standing = &entry.standing;
    let verdict = &standing.attempt.verdict;
    let mut row = identity_cells(&entry.student.person);
    let late = match standing.lateness {
        Lateness::TimeUnknown => Some("time unknown".to_owned()),
        _ => reasons::lateness(entry),
    };
    row.extend::<[Value; 11]>([
        standings.exercise.name.as_str().into(),
        entry.grade.into(),
        standings.scale.maximum.into(),
        f64::from(standing.points).into(),
        yes_or_no(standing.passed),
        outcome_name(verdict).into(),
        (standing.attempts as f64).into(),
        standing.attempt.handed_in_at.map(time).into(),
        late.into(),
        standing
            .correction
            .as_ref()
            .map(|correction| correction.reason.clone())
            .into(),
        verdict.submission.as_str().into(),
    ]);
    row
}

/// Returns the outcome's name in JSON reports.
fn outcome_name(verdict: &Verdict) -> String {
    let word = serde_json::to_value(verdict.outcome).expect("an outcome is a word");
    word.as_str().unwrap_or_default().to_owned()
}

/// Returns all students' test results as `JUnit` XML.
#[must_use]
pub fn junit(standings: &[Standings]) -> String {
    let entries = standings.iter().flat_map(|results| &results.entries);
    let keyed: Vec<(String, &Verdict)> = entries
        .map(|entry| (key(&entry.student.person), &entry.standing.attempt.verdict))
        .collect();
    junit::of_class(keyed.iter().map(|(key, verdict)| (key.as_str(), *verdict)))
}

/// Returns the best id for identifying a person in output files, or their name if they have no id.
#[must_use]
pub fn key(person: &Person) -> String {
    let best = person.ids.iter().min_by_key(|id| id.kind);
    best.map_or_else(|| person.name.clone(), |id| id.text.clone())
}
