//! Computes every student's points from the gradebook and the rules, without grading anything.

use std::collections::{BTreeMap, BTreeSet};

use course::{Course, Exercise};
use gradebook::rules::Scale;
use gradebook::standing::standing;
use gradebook::worth::Cap;
use gradebook::{Correction, Directory, Gradebook, GradebookError, Rules, Student, StudentKey};
use verdict::score::Points;

use crate::assessments::{Assessed, Assessments};
use crate::deadlines::{Deadlines, share_extension};
use crate::error::ClassError;
use crate::standings::{Absent, Entry, Standings, current_verdict};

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
/// [no details](verdict::score::Verdict::drop_details), so that a large class fits in memory.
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
