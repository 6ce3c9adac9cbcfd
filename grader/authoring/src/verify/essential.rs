//! How much a student sees at home: in the core every mistake that decides passing, elsewhere one for every essential
//! rule, and yet not all mistakes.

use super::costs::{mutants_of, points_left};
use super::mutants::PUBLIC_TEST;
use super::report::{ExerciseReport, Law};
use super::under_test::{ExerciseUnderTest, PreparedMutant};
use crate::lesson::FILE as LESSON;
use crate::mutant::Cost;

/// How many mutants in ten must survive every public test, so that students' own tests have enough left to find.
const UNSEEN_IN_TEN: usize = 6;
/// A lesson's tests show the central mistakes.
const UNSEEN_IN_TEN_WITH_LESSON: usize = 3;

/// The mutants that must fail at home: in the core, those that fail the exercise, by their header or by the tests that it names.
pub(super) fn deciding(exercise: &ExerciseUnderTest) -> Vec<&PreparedMutant> {
    let spec = exercise.kit.spec();
    let fails = |mutant: &&PreparedMutant| {
        mutant.costs == Some(Cost::Fails)
            || !points_left(spec, &mutant.killed_by).reaches(spec.passing_score)
    };
    let mutants = exercise.mutants.iter().filter(|_| exercise.is_core);
    mutants.filter(fails).collect()
}

/// `seen` names the mutants that a public test or a story rejects.
pub(super) fn check(exercise: &ExerciseUnderTest, seen: &[String], report: &mut ExerciseReport) {
    // A public test that fails on the reference fails on the mutants for the same reason.
    if report.counts.tried == 0
        || report
            .breaches
            .iter()
            .any(|it| it.culprit.starts_with(PUBLIC_TEST))
    {
        return;
    }
    let has_lesson = exercise.kit.exercise.folder.join(LESSON).exists();
    let advice = format!(
        "`cargo xtask mutants {} --public` shows what they find",
        exercise.name()
    );
    for rule in &exercise.kit.spec().essential_rules {
        if has_lesson && !mutants_of(exercise, &rule.tests).any(|it| seen.contains(&it.name)) {
            let message = format!(
                "reject no mutant of the essential rule \"{}\"; add a public test or a story. {advice}",
                rule.rule
            );
            report.breach(Law::Agreement, "the public tests", message);
        }
    }
    let deciding = deciding(exercise);
    for mutant in deciding.iter().filter(|it| !seen.contains(&it.name)) {
        let message = format!(
            "would fail this core exercise, but passes `check`; add a public test or a story that rejects it. {advice}"
        );
        report.breach(Law::Agreement, &mutant.file, message);
    }
    let in_ten = if has_lesson {
        UNSEEN_IN_TEN_WITH_LESSON
    } else {
        UNSEEN_IN_TEN
    };
    let tried = report.counts.tried.saturating_sub(deciding.len());
    let unseen = report.counts.unseen_by_public;
    if unseen * 10 < tried * in_ten {
        let message = format!(
            "catch {} of {tried} mutants{}, but may catch at most {}: at least {in_ten} in ten must survive all public \
             tests. Remove what only the hidden tests should check; {advice}",
            tried - unseen,
            if deciding.is_empty() {
                ""
            } else {
                " that pass the exercise"
            },
            tried - (tried * in_ten).div_ceil(10)
        );
        report.breach(Law::Agreement, "the public tests", message);
    }
}
