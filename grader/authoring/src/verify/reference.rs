//! Check 1: the reference, graded as a submission like any other, scores 100.

use verdict::grade::{HIDDEN, TestBinary, grade_ours};
use verdict::score::{self, Status, Verdict};
use verdict::stage::StagedTest;

use super::lost_points::{findings, lost_points};
use super::outcome::Outcome;
use super::repeat;
use super::second_run::run_with_longer_deadline;
use crate::report::{Breach, Law};
use crate::under_test::{ExerciseUnderTest, UNSWITCHED};

/// Grades the reference, and repeats its tests if that is asked for.
///
/// `binary` is the shared binary, which acts as the reference when no mutant is selected. If it
/// could not be built, the reference is built alone, so that it is not blamed for a broken mutant.
pub(super) fn check(exercise: &ExerciseUnderTest, binary: Option<&TestBinary>) -> Outcome {
    let mut outcome = Outcome::default();
    let options = exercise.options.single_job();
    let verdict = grade_ours(&exercise.kit, &exercise.reference, binary, &options);
    if verdict.outcome == score::Outcome::GraderFault {
        outcome.fault = Some(findings(&verdict));
        return outcome;
    }
    // A timeout may only mean that the machine was busy with other tasks.
    let mut only_late = false;
    if let Some(binary) = binary {
        match has_only_late_tests(exercise, binary, &verdict) {
            Ok(passes_now) => only_late = passes_now,
            Err(error) => outcome.fault = Some(error),
        }
    }
    if !only_late {
        outcome.breaches = lost_points(&verdict);
    }
    if !only_late && outcome.breaches.is_empty() && !verdict.is_full() {
        let breach = Breach::new(Law::Reference, "the reference", verdict.summary.clone());
        outcome.breaches.push(breach);
    }
    outcome.counts.rounds = 1;
    if let Some(binary) = binary
        && outcome.breaches.is_empty()
    {
        repeat::check(exercise, binary, &mut outcome);
    }
    outcome
}

/// Whether every failure was a timeout that goes away with a longer deadline.
fn has_only_late_tests(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    verdict: &Verdict,
) -> Result<bool, String> {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let failed: Vec<_> = tests.filter(|test| test.status != Status::Passed).collect();
    if failed.is_empty() || failed.iter().any(|test| test.status != Status::TimedOut) {
        return Ok(false);
    }
    let is_late = |test: &&StagedTest| {
        test.suite == HIDDEN && failed.iter().any(|late| late.name == test.name)
    };
    let late = binary.tests.iter().filter(is_late);
    let cases = exercise.cases(late, UNSWITCHED);
    let results = run_with_longer_deadline(exercise, binary, &cases)?;
    Ok(results.len() == cases.len() && results.iter().all(|result| result.passed()))
}
