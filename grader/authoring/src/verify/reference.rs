//! Law 1: the reference, graded as a submission like any other, scores 100.

use super::lost_points::{findings, lost};
use super::outcome::Outcome;
use super::repeat;
use super::second_run::run_late;
use crate::report::{Breach, Law};
use crate::under_test::ExerciseUnderTest;
use verdict::grade::{HIDDEN, TestBinary, grade_ours};
use verdict::score::{self, Status, Verdict};
use verdict::stage::StagedTest;

/// Grades the reference, and repeats its tests if that is asked for.
///
/// `ready` is the binary that it shares with the mutants, with the contract's conformance probes in
/// it: there it is what it is when no mutant is chosen. If that one could not be built, the
/// reference is built alone, and so is not blamed for what the mutants did.
pub(super) fn check(exercise: &ExerciseUnderTest, ready: Option<&TestBinary>) -> Outcome {
    let mut outcome = Outcome::default();
    let options = exercise.options.alone();
    let verdict = grade_ours(&exercise.kit, &exercise.reference, ready, &options);
    if verdict.outcome == score::Outcome::GraderFault {
        outcome.fault = Some(findings(&verdict));
        return outcome;
    }
    // The reference ends: the machine may have been busy with other tasks.
    let only_late =
        ready.is_some_and(|ready| has_only_late_tests(exercise, ready, &verdict, &mut outcome));
    if !only_late {
        outcome.breaches = lost(&verdict);
    }
    if !only_late && outcome.breaches.is_empty() && !verdict.is_full() {
        let breach = Breach::new(Law::Reference, "the reference", verdict.summary.clone());
        outcome.breaches.push(breach);
    }
    outcome.counts.rounds = 1;
    if let Some(ready) = ready
        && outcome.breaches.is_empty()
    {
        repeat::check(exercise, ready, &mut outcome);
    }
    outcome
}

/// Whether all that failed were tests that had timed out, and pass with a later deadline.
fn has_only_late_tests(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    verdict: &Verdict,
    outcome: &mut Outcome,
) -> bool {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let failed: Vec<_> = tests.filter(|test| test.status != Status::Passed).collect();
    if failed.is_empty() || failed.iter().any(|test| test.status != Status::TimedOut) {
        return false;
    }
    let is_late = |test: &&StagedTest| {
        test.suite == HIDDEN && failed.iter().any(|late| late.name == test.name)
    };
    let late = ready.tests.iter().filter(is_late);
    let cases = exercise.cases(late, 0);
    let results = run_late(exercise, ready, &cases, outcome);
    results.len() == cases.len() && results.iter().all(|result| result.status == Status::Passed)
}
