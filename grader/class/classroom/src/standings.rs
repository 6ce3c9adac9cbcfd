//! Computes every student's points from the gradebook and the rules, without grading anything.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use course::{Course, Exercise};
use gradebook::calculation::{Cap, Step};
use gradebook::rules::Scale;
use gradebook::standing::standing;
use gradebook::{
    Change, Correction, Directory, Gradebook, GradebookError, Rules, Standing, Student, StudentKey,
};
use jiff::Zoned;
use jiff::tz::TimeZone;
use verdict::grade::scored_anew;
use verdict::score::{Outcome, Points, Verdict};

use crate::assessments::{Assessed, Assessments};
use crate::deadlines::{Deadlines, share_extension};
use crate::doubt::{Doubts, Kind};
use crate::error::ClassError;
use crate::explanation;
use crate::page::stats::{mean, median};

/// The results of the whole class in one exercise.
#[derive(Debug, Clone)]
pub struct Standings {
    /// The exercise.
    pub exercise: Exercise,
    /// The platform's scale.
    pub scale: Scale,
    /// The deadline without extensions.
    pub due: Option<Zoned>,
    /// The time zone of the class.
    pub zone: TimeZone,
    /// The students with an attempt, sorted by name.
    pub entries: Vec<Entry>,
    /// The students without an attempt who are on the roster or have a correction, sorted by name.
    pub absent: Vec<Absent>,
    /// The students whose points are open, each with the reason. See [`mark_open`](Self::mark_open).
    pub open: BTreeMap<StudentKey, Kind>,
    /// The changes in points since the last run.
    pub changes: Vec<Change>,
}

impl Standings {
    /// Fills in [`open`](Self::open) from the `doubts`.
    pub fn mark_open(&mut self, doubts: &Doubts) {
        let present = self.entries.iter().map(|entry| entry.student.key);
        let students = present.chain(self.absent.iter().map(|absent| absent.student.key));
        let open = students.filter_map(|key| Some((key, doubts.about(&self.exercise.name, key)?)));
        self.open = open.collect();

        // Students who are excused or have left raise no doubts, but half a grade is still no grade.
        for entry in &self.entries {
            if let Some(kind) = entry.missing_assessment() {
                self.open.entry(entry.student.key).or_insert(kind);
            }
        }
    }

    /// Returns the statistics that both the terminal and the overview show.
    pub fn totals(&self) -> Totals {
        let entries = self
            .entries
            .iter()
            .map(|it| (it.student.key, Some(it.grade), it.standing.passed));
        let absent = self
            .absent
            .iter()
            .map(|it| (it.student.key, it.grade, it.passed));
        let mut grades = Vec::new();
        let mut passed = 0;
        for (student, grade, has_passed) in entries.chain(absent) {
            if !self.open.contains_key(&student) {
                grades.extend(grade);
                passed += usize::from(has_passed);
            }
        }
        let is_late = |entry: &&Entry| explanation::lateness(&entry.standing).is_some();
        Totals {
            graded: grades.len(),
            passed,
            open: self.open.len(),
            late: self.entries.iter().filter(is_late).count(),
            mean: mean(&grades),
            median: median(grades),
        }
    }

    /// Returns the students who have a correction, with or without an attempt.
    pub(crate) fn corrections(&self) -> impl Iterator<Item = (&Student, &Correction)> {
        let entries = self
            .entries
            .iter()
            .map(|it| (&it.student, &it.standing.correction));
        let absent = self.absent.iter().map(|it| (&it.student, &it.correction));
        entries
            .chain(absent)
            .filter_map(|(student, correction)| Some((student, correction.as_ref()?)))
    }
}

/// The statistics of one exercise. Grades that are open count only as `open` and as `late`.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Totals {
    /// How many students have a grade, from a submission or from a correction.
    pub graded: usize,
    /// How many of them have passed.
    pub passed: usize,
    /// How many students' points are open.
    pub open: usize,
    /// How many of the attempts that count were late.
    pub late: usize,
    /// The mean of the grades, if there are any.
    pub mean: Option<f64>,
    /// The median of the grades, if there are any.
    pub median: Option<f64>,
}

/// One student in one exercise.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The student.
    pub student: Student,
    /// The student's result, scored with the current weights.
    pub standing: Standing,
    /// The grade on the platform's scale.
    pub grade: f64,
}

impl Entry {
    /// Returns what people still have to assess before the points are complete, if anything.
    fn missing_assessment(&self) -> Option<Kind> {
        if self.standing.correction.is_some() {
            return None;
        }
        self.standing
            .calculation
            .steps()
            .find_map(|(step, ..)| match step {
                Step::ByHand(mark) if mark.points.is_none() => Some(Kind::NotMarked),
                Step::Check(check) if check.result.is_none() => Some(Kind::NotChecked),
                _ => None,
            })
    }

    /// Returns a copy with the full verdicts from the gradebook.
    pub fn with_details(
        &self,
        gradebook: &Gradebook,
        exercise: &Exercise,
    ) -> Result<Self, GradebookError> {
        let stored = gradebook.attempts_of(&exercise.name, self.student.key)?;
        let mut entry = self.clone();
        for attempt in [&mut entry.standing.attempt, &mut entry.standing.latest] {
            if let Some(whole) = stored.iter().find(|stored| stored.number == attempt.number) {
                attempt.verdict = current_verdict(exercise, &whole.verdict);
            }
        }
        Ok(entry)
    }
}

/// A student without an attempt at an exercise.
#[derive(Debug, Clone)]
pub struct Absent {
    /// The student.
    pub student: Student,
    /// The points that the instructor has set by hand, if any.
    pub correction: Option<Correction>,
    /// The correction's grade on the platform's scale.
    pub grade: Option<f64>,
    /// Whether the correction reaches the passing score.
    pub passed: bool,
}

/// Stores the points of `standings`, and fills in which have changed.
fn record_points(
    gradebook: &mut Gradebook,
    mut standings: Vec<Standings>,
) -> Result<Vec<Standings>, GradebookError> {
    for results in &mut standings {
        let corrected = results
            .corrections()
            .map(|(student, correction)| (student.key, correction.points));
        // Entering the first marks completes a grade, and does not change one.
        let points = results
            .entries
            .iter()
            .filter(|entry| entry.missing_assessment().is_none())
            .map(|entry| (entry.student.key, entry.standing.points));
        results.changes =
            gradebook.tell_points(&results.exercise.name, &points.chain(corrected).collect())?;
    }
    Ok(standings)
}

/// Computes the standings, leaving `changes` empty. A student spends no late days on an exercise
/// from which they are `excused`.
fn compute(
    gradebook: &Gradebook,
    rules: &Rules,
    assessments: &Assessments,
    exercises: &[Exercise],
    excused: &BTreeSet<(StudentKey, String)>,
) -> Result<Vec<Standings>, GradebookError> {
    let mut students = gradebook.students()?;
    students.sort_by_cached_key(|student| student.person.name.to_lowercase());
    let directory = Directory::with_groups(&students, &gradebook.groups()?);
    let mut deadlines = Deadlines::new(rules, &directory);

    // Late days are spent in the order of the deadlines.
    let mut by_deadline: Vec<&Exercise> = exercises.iter().collect();
    by_deadline.sort_by_key(|exercise| deadlines.order(&exercise.name));
    let mut all = Vec::new();
    for exercise in by_deadline {
        let mut corrections = gradebook.corrections(&exercise.name)?;
        let entries = entries(
            gradebook,
            rules,
            exercise,
            &students,
            &corrections,
            &assessments.of(&exercise.name, &students),
            &deadlines,
        )?;
        for entry in &entries {
            if !excused.contains(&(entry.student.key, exercise.name.clone())) {
                deadlines.take_late_days(entry.student.key, entry.standing.late_days);
            }
        }

        let scale = rules.scale(&exercise.name);
        let present: BTreeSet<StudentKey> = entries.iter().map(|entry| entry.student.key).collect();
        let absent = students
            .iter()
            .filter(|student| !present.contains(&student.key))
            .map(|student| absent(exercise, scale, student, corrections.remove(&student.key)));
        let absent: Vec<Absent> = absent
            .filter(|absent| absent.student.is_listed || absent.correction.is_some())
            .collect();
        all.push(Standings {
            exercise: exercise.clone(),
            scale,
            due: rules.due(&exercise.name),
            zone: rules.zone(),
            open: BTreeMap::new(),
            changes: Vec::new(),
            entries,
            absent,
        });
    }

    // Restore the caller's order.
    all.sort_by_key(|results| {
        let mut names = exercises.iter().map(|exercise| &exercise.name);
        names.position(|name| *name == results.exercise.name)
    });
    Ok(all)
}

/// Computes the standings in every exercise of the course that the gradebook has records for, and
/// stores the points so that the next call can report changes. The verdicts have
/// [no details](Verdict::drop_details), so that a large class fits in memory.
pub fn all_standings(
    gradebook: &mut Gradebook,
    rules: &Rules,
    assessments: &Assessments,
    course: &Course,
) -> Result<Vec<Standings>, ClassError> {
    let attempted = gradebook.exercises()?;
    let written = course.written().into_iter();
    let known = written.filter(|name| attempted.iter().any(|other| other == name));
    let exercises: Vec<Exercise> = known
        .map(|name| course.exercise(name))
        .collect::<Result<_, _>>()?;
    let excused = excused(rules, course, &gradebook.students()?);
    let standings = compute(gradebook, rules, assessments, &exercises, &excused)?;
    Ok(record_points(gradebook, standings)?)
}

/// Returns the students whom the rules excuse, each with an exercise or column. An invalid scheme or
/// an unknown id excuses no one, and is reported by a [`Review`](crate::Review).
pub(crate) fn excused(
    rules: &Rules,
    course: &Course,
    students: &[Student],
) -> BTreeSet<(StudentKey, String)> {
    let mut excused = BTreeSet::new();
    let Some(Ok(weighting)) = rules.scheme().map(|scheme| scheme.resolve(course)) else {
        return excused;
    };
    let directory = Directory::new(students);
    for excuse in &weighting.scheme.excused {
        if let Ok(student) = directory.find(&excuse.student) {
            let items = weighting.excused_by(excuse);
            excused.extend(items.map(|item| (student.key, item.to_owned())));
        }
    }
    excused
}

/// Removes the students who have [`left`](Gradebook::leavers), for use in class statistics.
pub fn without_leavers<'a>(
    standings: &'a [Standings],
    left: &BTreeSet<StudentKey>,
) -> Cow<'a, [Standings]> {
    if left.is_empty() {
        return Cow::Borrowed(standings);
    }
    let mut standings = standings.to_vec();
    for results in &mut standings {
        results
            .entries
            .retain(|entry| !left.contains(&entry.student.key));
        results
            .absent
            .retain(|absent| !left.contains(&absent.student.key));
        results
            .changes
            .retain(|change| !left.contains(&change.student));
        results.open.retain(|student, _| !left.contains(student));
    }
    Cow::Owned(standings)
}

fn absent(
    exercise: &Exercise,
    scale: Scale,
    student: &Student,
    correction: Option<Correction>,
) -> Absent {
    let points = correction.as_ref().map(|correction| correction.points);
    Absent {
        student: student.clone(),
        correction,
        grade: points.map(|points| scale.of(f64::from(points))),
        passed: points.is_some_and(|points: Points| points.reaches(exercise.spec.passing_score)),
    }
}

/// Returns an entry for each of the `students` who has an attempt at `exercise`.
fn entries(
    gradebook: &Gradebook,
    rules: &Rules,
    exercise: &Exercise,
    students: &[Student],
    corrections: &BTreeMap<StudentKey, Correction>,
    assessed: &Assessed<'_>,
    deadlines: &Deadlines<'_>,
) -> Result<Vec<Entry>, GradebookError> {
    let enrolments = gradebook.enrolments(&exercise.name)?;
    let scale = rules.scale(&exercise.name);
    let mut entries = Vec::with_capacity(students.len());
    for student in students {
        let mut attempts = gradebook.attempts_of(&exercise.name, student.key)?;
        for attempt in &mut attempts {
            attempt.verdict = current_verdict(exercise, &attempt.verdict);
            attempt.cap = Cap::of(&exercise.spec, &attempt.verdict);
            attempt.verdict.drop_details();
        }

        let enrolment = enrolments.get(&student.key);
        share_extension(&mut attempts, enrolment);
        let mut conditions = deadlines.conditions(&exercise.name, student, enrolment, &attempts);
        assessed.apply(student.key, &mut attempts, &mut conditions);
        if let Some(standing) = standing(&attempts, &conditions, corrections.get(&student.key)) {
            entries.push(Entry {
                student: student.clone(),
                grade: scale.of(f64::from(standing.points)),
                standing,
            });
        }
    }
    Ok(entries)
}

/// Applies the current weights to a verdict. Returns `None` if the set of tests has changed since
/// it was graded.
pub(crate) fn rescored(exercise: &Exercise, verdict: &Verdict) -> Option<Verdict> {
    if verdict.outcome == Outcome::Graded && !has_current_tests(exercise, verdict) {
        return None;
    }
    Some(scored_anew(&exercise.spec, verdict))
}

/// Returns whether `verdict` names exactly the tests that the exercise has now.
fn has_current_tests(exercise: &Exercise, verdict: &Verdict) -> bool {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let names: BTreeSet<&str> = tests.map(|test| test.name.as_str()).collect();
    names == exercise.spec.tests()
}

/// Returns the [`rescored`] verdict if possible, and otherwise the stored one.
pub(crate) fn current_verdict(exercise: &Exercise, verdict: &Verdict) -> Verdict {
    let mut verdict = rescored(exercise, verdict).unwrap_or_else(|| verdict.clone());
    if !exercise.has_diagnosis() {
        verdict.findings.retain(|finding| finding.mistake.is_none());
    }
    verdict
}
