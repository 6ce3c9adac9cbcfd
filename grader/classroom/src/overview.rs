//! Builds the data for the class page from the standings.

use std::collections::BTreeSet;

use gradebook::{Gradebook, GradebookError, StudentKey, Ungraded};
use grader::report::html;
use grader::score::{Outcome, Row, Status, Verdict};
use jiff::{Timestamp, Zoned};
use platforms::person::Person;

use crate::page::{self, Overview, REPORT_HEADING};
use crate::reasons;
use crate::run::Question;
use crate::standings::{Absent, Entry, Standings};
use crate::tables::key;

/// Builds the data for the class page. `open` lists the unresolved questions about the exercise
/// `asked`.
///
/// # Errors
///
/// The gradebook cannot be read.
pub fn overview(
    title: &str,
    gradebook: &Gradebook,
    standings: &[Standings],
    asked: &str,
    open: &[Question],
) -> Result<Overview, GradebookError> {
    let exercises = standings.iter().map(|results| {
        let entries = results.entries.iter().map(|entry| {
            let report = html::fragment(&entry.standing.attempt.verdict, REPORT_HEADING);
            Ok((entry.clone(), report))
        });
        exercise(results, entries)
    });
    let exercises = exercises.collect::<Result<_, _>>()?;
    from_exercises(title, gradebook, standings, exercises, asked, open)
}

/// Completes an overview from its `exercises`, which must be in the same order as `standings`.
pub(crate) fn from_exercises(
    title: &str,
    gradebook: &Gradebook,
    standings: &[Standings],
    mut exercises: Vec<page::Exercise>,
    asked: &str,
    open: &[Question],
) -> Result<Overview, GradebookError> {
    let index = standings
        .iter()
        .position(|results| results.exercise.name == asked);
    if let Some(index) = index {
        for question in open {
            for person in &question.people {
                add_undecided(&mut exercises[index], person, &question.text);
            }
        }
    }

    let mut students = gradebook.students()?;
    let elsewhere = add_ungraded(gradebook, standings, &mut exercises)?;
    let mut leavers = gradebook.leavers()?;
    for entry in standings.iter().flat_map(|results| &results.entries) {
        leavers.remove(&entry.student.key);
    }
    students.retain(|student| !elsewhere.contains(&student.key) && !leavers.contains(&student.key));
    students.sort_by_cached_key(|student| student.person.name.to_lowercase());
    let students = students.into_iter().map(|student| page::Student {
        key: key(&student.person),
        name: student.person.name,
    });
    Ok(Overview {
        title: title.to_owned(),
        made_at: Some(Zoned::now().strftime("%Y-%m-%d %H:%M").to_string()),
        students: students.collect(),
        exercises,
        without_names: false,
        similar: Vec::new(),
    })
}

/// Adds the submissions without a verdict to `exercises`. Returns the students to omit because
/// other shards grade all of their work.
fn add_ungraded(
    gradebook: &Gradebook,
    standings: &[Standings],
    exercises: &mut [page::Exercise],
) -> Result<BTreeSet<StudentKey>, GradebookError> {
    let entries = standings.iter().flat_map(|results| &results.entries);
    let graded: BTreeSet<StudentKey> = entries.map(|entry| entry.student.key).collect();
    let mut elsewhere = BTreeSet::new();
    for (results, exercise) in standings.iter().zip(exercises) {
        let ungraded = gradebook.ungraded(&results.exercise.name)?;
        for absent in results
            .absent
            .iter()
            .filter(|absent| absent.correction.is_none())
        {
            let student = &absent.student;
            let remark = match ungraded.get(&student.key) {
                Some(Ungraded::OtherShard) if !graded.contains(&student.key) => {
                    elsewhere.insert(student.key);
                    continue;
                }
                Some(Ungraded::OtherShard) => "Another shard grades this submission.",
                Some(Ungraded::LeftAside) => {
                    "This submission is a draft or contains only text, so it is not graded."
                }
                Some(Ungraded::GradedAsOtherVersion) => {
                    "This submission was graded with the other version of the exercise, so it \
                     does not count until you grade it again."
                }
                Some(_) => "The last run gave no verdict; its output says why.",
                None => continue,
            };
            add_undecided(exercise, &student.person, remark);
        }
    }
    Ok(elsewhere)
}

/// Summarises one exercise. `entries` yields each entry with its full verdicts and its rendered
/// report.
pub(crate) fn exercise(
    standings: &Standings,
    entries: impl Iterator<Item = Result<(Entry, String), GradebookError>>,
) -> Result<page::Exercise, GradebookError> {
    let spec = &standings.exercise.spec;
    let mut submissions = Vec::new();
    let mut tally = Tally::default();
    let mut last: Option<Timestamp> = None;
    for entry in entries {
        let (entry, report) = entry?;
        let verdict = &entry.standing.attempt.verdict;
        if verdict.outcome == Outcome::Graded {
            tally.add(verdict);
        }
        let provenance = verdict.provenance.as_ref();
        last = last.max(provenance.and_then(|provenance| provenance.graded_at.parse().ok()));
        submissions.push(graded_submission(standings, &entry, report));
    }
    submissions.extend(standings.absent.iter().filter_map(correction_only));

    Ok(page::Exercise {
        id: spec.id.clone(),
        title: spec.title.clone(),
        scale: page::Scale {
            maximum: standings.scale.maximum,
            passing: standings.scale.of(f64::from(spec.passing_score)),
        },
        graded_at: last.map(|time| time.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()),
        hand_ins: submissions,
        criteria: tally.criteria(),
        tests: tally.tests,
    })
}

/// Adds a submission without a verdict, unless the student has an earlier one that still counts.
fn add_undecided(exercise: &mut page::Exercise, person: &Person, why: &str) {
    let mut submission = page::HandIn::without_verdict(key(person));
    submission.remarks.push(why.to_owned());
    if exercise
        .hand_ins
        .iter()
        .all(|known| known.student != submission.student)
    {
        exercise.hand_ins.push(submission);
    }
}

/// Returns the page's entry for a student who has a correction but no submission.
fn correction_only(absent: &Absent) -> Option<page::HandIn> {
    let correction = absent.correction.as_ref()?;
    Some(page::HandIn {
        points: absent.grade,
        passed: absent.passed,
        correction: Some(page::Correction {
            before: None,
            reason: correction.reason.clone(),
        }),
        ..page::HandIn::without_verdict(key(&absent.student.person))
    })
}

fn graded_submission(standings: &Standings, entry: &Entry, report: String) -> page::HandIn {
    let standing = &entry.standing;
    let verdict = &entry.standing.attempt.verdict;
    let before = verdict
        .points
        .map(|points| standings.scale.of(f64::from(points)));
    page::HandIn {
        student: key(&entry.student.person),
        points: Some(entry.grade),
        outcome: Some(verdict.outcome),
        passed: standing.passed,
        late: reasons::lateness(entry),
        correction: standing
            .correction
            .as_ref()
            .map(|correction| page::Correction {
                before,
                reason: correction.reason.clone(),
            }),
        remarks: Vec::new(),
        seconds: verdict.times.total_ms / 1000.0,
        report,
    }
}

/// Accumulates the class's results by criterion and by test. The first verdict determines the rows.
#[derive(Default)]
struct Tally {
    graded: usize,
    /// The `average` fields hold sums until `criteria` divides them.
    sums: Vec<page::Criterion>,
    tests: Vec<page::Test>,
}

impl Tally {
    fn add(&mut self, verdict: &Verdict) {
        if self.graded == 0 {
            verdict
                .graded_criteria()
                .for_each(|row| self.add_criterion(row));
        }
        self.graded += 1;
        for (sum, row) in self.sums.iter_mut().zip(verdict.graded_criteria()) {
            sum.average += f64::from(row.points);
            sum.full += usize::from(row.points.reaches(row.max));
        }
        let results = verdict.criteria.iter().flat_map(|row| &row.tests);
        for result in results.filter(|result| result.status != Status::NotRun) {
            let tests = self.tests.iter_mut();
            for test in tests.filter(|test| test.name == result.name) {
                test.ran += 1;
                test.passed += usize::from(result.status == Status::Passed);
            }
        }
    }

    fn add_criterion(&mut self, row: &Row) {
        self.sums.push(page::Criterion {
            name: row.name.clone(),
            maximum: f64::from(row.max),
            average: 0.0,
            full: 0,
            graded: 0,
        });
        self.tests.extend(row.tests.iter().map(|test| page::Test {
            name: test.name.clone(),
            criterion: row.name.clone(),
            passed: 0,
            ran: 0,
        }));
    }

    fn criteria(&self) -> Vec<page::Criterion> {
        let averaged = |sum: &page::Criterion| page::Criterion {
            average: sum.average / self.graded as f64,
            graded: self.graded,
            ..sum.clone()
        };
        self.sums.iter().map(averaged).collect()
    }
}
