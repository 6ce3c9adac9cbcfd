//! Check 1: the reference, graded as a submission like any other, scores 100.

use builds::report::Check;
use builds::under_test::{ExerciseUnderTest, Runnable};
use verdict::grade::{HIDDEN, grade_ours};
use verdict::score::{self, Status, Verdict};

use super::lost_points::{findings, lost_points};
use super::outcome::Outcome;
use super::repeat;

/// Grades the reference, and repeats its tests if that is asked for.
///
/// If the `shared` binary could not be built, the reference is built alone, so that it is not
/// blamed for a broken mutant.
pub(super) fn check(
    exercise: &ExerciseUnderTest,
    shared: Option<Runnable<'_>>,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let options = exercise.options.single_job();
    let binary = shared.as_ref().map(|it| it.binary.as_ref());
    let verdict = grade_ours(&exercise.kit, &exercise.reference, binary, &options);
    if verdict.outcome == score::Outcome::GraderFault {
        return Err(findings(&verdict));
    }
    // A timeout may only mean that the machine was busy with other tasks.
    let is_only_late = match &shared {
        Some(reference) => has_only_late_tests(reference, &verdict)?,
        None => false,
    };
    if !is_only_late {
        outcome.breaches = lost_points(&verdict);
        if outcome.breaches.is_empty() && !verdict.is_full() {
            outcome.breach(Check::Reference, "the reference", verdict.summary);
        }
    }
    outcome.counts.rounds = 1;
    match shared {
        Some(reference) if outcome.breaches.is_empty() => repeat::check(&reference, outcome),
        _ => Ok(()),
    }
}

/// Whether every failure was a timeout that goes away with a longer deadline.
fn has_only_late_tests(reference: &Runnable<'_>, verdict: &Verdict) -> Result<bool, String> {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let failed: Vec<_> = tests.filter(|test| test.status != Status::Passed).collect();
    if failed.is_empty() || failed.iter().any(|test| test.status != Status::TimedOut) {
        return Ok(false);
    }
    let is_late = |name: &str| failed.iter().any(|late| late.name == name);
    for case in reference.cases(|test| test.suite == HIDDEN && is_late(&test.name)) {
        if !reference.retry(&case)?.passed() {
            return Ok(false);
        }
    }
    Ok(true)
}
