//! Writes grades into a platform's worksheet, or as CSV.

use std::path::{Path, PathBuf};

use gradebook::calculation::{Lateness, Step};
use gradebook::rules::Scale;
use gradebook::{Gradebook, GradebookError, Rules, Standing, Student, StudentKey, Ungraded};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use platforms::grades::{self, Assignment, FillError, Flavour, Grade, Value};
use platforms::note::Note;
use platforms::person::{IdKind, Person};
use platforms::table::{Table, TableError};
use verdict::score::{Outcome, Points, StudentTests, Verdict};

use crate::explanation::{self, Line};
use crate::message::one_line;
use crate::standings::{Absent, Entry, Standings};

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
                grade: self.scaled_grade(
                    &entry.student,
                    points,
                    Some(comment(self.standings, entry)),
                ),
                standing: Some(&entry.standing),
            });
        }
        for absent in &self.standings.absent {
            let correction = absent.correction.as_ref();
            let points = correction.map(|correction| correction.points);
            let comment = correction.map(|it| explanation::of_correction(it).plain());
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
fn comment(standings: &Standings, entry: &Entry) -> String {
    let standing = &entry.standing;
    let verdict = &standing.attempt.verdict;
    let steps = explanation::steps(standing);
    let mut lines = Vec::new();
    // The first line has the points that count.
    if steps.len() == 1 && standing.attempt.number == standing.latest.number {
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
        let submission = explanation::submission(standings, standing);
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

/// Returns a table with a row for each student and exercise. Times are in UTC, except that the
/// Excel flavours use `zone`.
///
/// Points that are open appear only in the extra column `so far`, so that they cannot be imported
/// by accident. If any student has left the course, another column says who is on the roster.
/// With marks by hand or required checks, a column has the steps of the calculation.
pub fn csv(
    gradebook: &Gradebook,
    standings: &[Standings],
    flavour: Flavour,
    zone: &TimeZone,
) -> Result<Vec<u8>, GradebookError> {
    let leavers = gradebook.leavers()?;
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
    let is_by_people = |entry: &Entry| {
        let mut steps = entry.standing.calculation.steps();
        steps.any(|(step, ..)| matches!(step, Step::ByHand(_) | Step::Check(_)))
    };
    let has_calculation = standings
        .iter()
        .flat_map(|it| &it.entries)
        .any(is_by_people);
    let mut entries = standings.iter().flat_map(|it| &it.entries);
    let has_commits = entries.any(|it| it.standing.attempt.commit.is_some());
    let has_open = standings.iter().any(|results| !results.open.is_empty());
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
        .chain(has_commits.then_some("commit"))
        .chain(has_tests.then_some("own tests of 100"))
        .chain(has_calculation.then_some("calculation"))
        .chain(has_leavers.then_some("on the roster"))
        .chain(
            has_open
                .then_some(["so far", "open because"])
                .into_iter()
                .flatten(),
        )
        .collect();

    let mut rows = Vec::new();
    let mut add = |results: &Standings, student: &Student, result: Cells| {
        let open = results.open.get(&student.key);
        let points = result.points.map(f64::from);
        let settled = |value: Value| {
            if open.is_some() {
                Value::Nothing
            } else {
                value
            }
        };
        let mut row = identity_cells(&student.person);
        row.extend([
            results.exercise.name.as_str().into(),
            settled(result.grade.into()),
            results.scale.maximum.into(),
            settled(points.into()),
            settled(yes_or_no(result.passed)),
            result.outcome.into(),
            (result.attempts as f64).into(),
            result.handed_in_at.map(time).into(),
            result.late.into(),
            result.correction.into(),
            result.label.into(),
        ]);
        if has_commits {
            row.push(result.commit.into());
        }
        if has_tests {
            row.push(result.tests.map(|tests| f64::from(tests.score)).into());
        }
        if has_calculation {
            let steps = result
                .steps
                .iter()
                .map(|it| format!("{}: {}", it.label, it.text));
            row.push(steps.collect::<Vec<_>>().join("; ").into());
        }
        if has_leavers {
            row.push(yes_or_no(!leavers.contains(&student.key)));
        }
        if has_open {
            row.push(open.and(points).into());
            row.push(open.map(|kind| kind.reason()).into());
        }
        rows.push(row);
    };
    for results in standings {
        for entry in &results.entries {
            add(results, &entry.student, Cells::of_entry(entry));
        }
    }
    for results in standings {
        let ungraded = gradebook.ungraded(&results.exercise.name)?;
        for absent in &results.absent {
            let reason = ungraded.get(&absent.student.key).map(|it| it.reason);
            add(results, &absent.student, Cells::of_absent(absent, reason));
        }
    }
    Ok(grades::csv(&columns, rows, flavour))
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

/// What the CSV table says about one student's result.
#[derive(Default)]
struct Cells {
    grade: Option<f64>,
    points: Option<Points>,
    passed: bool,
    outcome: String,
    attempts: usize,
    handed_in_at: Option<Timestamp>,
    late: Option<String>,
    correction: Option<String>,
    label: Option<String>,
    commit: Option<String>,
    tests: Option<StudentTests>,
    steps: Vec<Line>,
}

impl Cells {
    fn of_absent(absent: &Absent, reason: Option<Ungraded>) -> Self {
        let correction = absent.correction.as_ref();
        Self {
            grade: absent.grade,
            points: correction.map(|correction| correction.points),
            passed: absent.passed,
            outcome: reason
                .map_or("nothing handed in", Ungraded::outcome)
                .to_owned(),
            correction: correction.map(|correction| correction.reason.clone()),
            ..Self::default()
        }
    }

    fn of_entry(entry: &Entry) -> Self {
        let standing = &entry.standing;
        let verdict = &standing.attempt.verdict;
        Self {
            grade: Some(entry.grade),
            points: Some(standing.points),
            passed: standing.passed,
            outcome: outcome_name(verdict),
            attempts: standing.attempts,
            handed_in_at: standing.attempt.handed_in_at,
            late: match standing.lateness {
                Lateness::TimeUnknown => Some("time unknown".to_owned()),
                _ => explanation::lateness(standing),
            },
            correction: standing.correction.as_ref().map(|it| it.reason.clone()),
            label: Some(verdict.submission.clone()),
            commit: standing.attempt.commit.clone(),
            tests: verdict.student_tests,
            steps: explanation::steps(standing),
        }
    }
}

/// Returns the outcome's name in JSON reports.
fn outcome_name(verdict: &Verdict) -> String {
    let word = serde_json::to_value(verdict.outcome).expect("an outcome is a word");
    word.as_str().unwrap_or_default().to_owned()
}
