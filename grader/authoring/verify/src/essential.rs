//! Checks that the public tests and stories catch enough mutants, but not too many.
//!
//! An exercise with a lesson must catch a mutant of each essential rule. A core exercise or a
//! `strict` elective must catch every mutant that would not pass.

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, PreparedMutant};
use mutation::mutant::Cost;
use texts::lesson::FILE as LESSON;

use super::costs::{mutants_of, points_left};
use super::outcome::Observations;

/// How many mutants in ten must survive every public test, so that students' own tests have enough
/// left to find.
const UNSEEN_IN_TEN: usize = 6;
/// The share is lower for an exercise with a lesson, whose public tests show the central mistakes.
const UNSEEN_IN_TEN_WITH_LESSON: usize = 3;

/// Whether a mutant would not pass, judging by its `Costs:` or `Killed by:` line.
pub(super) fn is_fatal(exercise: &ExerciseUnderTest, mutant: &PreparedMutant) -> bool {
    let spec = exercise.kit.spec();
    mutant.costs == Some(Cost::Fails)
        || !points_left(spec, &mutant.killed_by).reaches(spec.passing_score)
}

/// Returns the mutants that must fail a public test or a story: the fatal ones of a strict exercise.
pub(super) fn must_be_caught(exercise: &ExerciseUnderTest) -> Vec<&PreparedMutant> {
    let is_required = |it: &&PreparedMutant| exercise.is_strict && is_fatal(exercise, it);
    exercise.mutants.iter().filter(is_required).collect()
}

/// Reports the mutants that [must be caught](must_be_caught), but were not.
pub(super) fn check_caught(
    exercise: &ExerciseUnderTest,
    observed: &Observations,
    report: &mut ExerciseReport,
) {
    if report.fault.is_some() || report.counts.tried == 0 {
        return;
    }
    let mut missed = must_be_caught(exercise);
    missed.retain(|mutant| !observed.caught_publicly.contains(&mutant.name));
    for mutant in missed {
        let mut message = "would fail this exercise, but passes `check`; add a public test or a \
                           story that rejects it"
            .to_owned();
        if !exercise.kit.exercise.is_of_syllabus() {
            message += &format!(". {}", advice(exercise));
        }
        report.breach(Check::Agreement, &mutant.file, message);
    }
}

fn advice(exercise: &ExerciseUnderTest) -> String {
    let name = exercise.name();
    format!("`cargo xtask mutants {name} --public` shows what they find")
}

/// Checks what the public tests catch. Only if they `have_seen_all` mutants, and not just the fatal
/// ones, can they be found to catch too many.
pub(super) fn check(
    exercise: &ExerciseUnderTest,
    observed: &Observations,
    have_seen_all: bool,
    report: &mut ExerciseReport,
) {
    // After a failure of the machine, some mutants may not have run.
    if report.fault.is_some() {
        return;
    }
    // A public test that fails on the reference fails on the mutants for the same reason.
    if report.counts.tried == 0 || observed.reference_fails_public_test {
        return;
    }
    let caught = &observed.caught_publicly;
    let has_lesson = exercise.kit.exercise.folder.join(LESSON).exists();
    let advice = advice(exercise);
    for rule in &exercise.kit.spec().essential_rules {
        if has_lesson && !mutants_of(exercise, rule).any(|it| caught.contains(&it.name)) {
            let message = format!(
                "reject no mutant of the essential rule \"{}\"; add a public test or a story. \
                 {advice}",
                rule.rule
            );
            report.breach(Check::Agreement, "the public tests", message);
        }
    }
    check_caught(exercise, observed, report);
    let required = must_be_caught(exercise);

    // Enough of the other mutants must get past the public tests.
    let in_ten = if has_lesson {
        UNSEEN_IN_TEN_WITH_LESSON
    } else {
        UNSEEN_IN_TEN
    };
    let tried = report.counts.tried.saturating_sub(required.len());
    let unseen = report.counts.unseen_by_public;
    if have_seen_all && unseen * 10 < tried * in_ten {
        let caught_count = tried - unseen;
        let max_caught = tried - (tried * in_ten).div_ceil(10);
        let qualifier = if required.is_empty() {
            ""
        } else {
            " that pass the exercise"
        };
        let message = format!(
            "catch {caught_count} of {tried} mutants{qualifier}, but may catch at most \
             {max_caught}: at least {in_ten} in ten must survive all public tests. Remove what \
             only the hidden tests should check; {advice}"
        );
        report.breach(Check::Agreement, "the public tests", message);
    }
}
