//! Retries tests that time out, so that a busy machine does not make `verify` fail.

use super::outcome::Outcome;
use crate::under_test::ExerciseUnderTest;
use verdict::grade::{Case, TestBinary};
use verdict::score::{Status, TestResult};

/// The factor by which the deadline grows for the second run.
const RETRY_FACTOR: u32 = 4;

/// Runs the cases, and retries those that time out with a longer deadline.
pub(super) fn run_with_retry(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let mut results = run_once(exercise, binary, cases, outcome);
    for (case, result) in cases.iter().zip(&mut results) {
        if result.status == Status::TimedOut
            && let Some(second) =
                run_with_longer_deadline(exercise, binary, std::slice::from_ref(case), outcome)
                    .pop()
        {
            *result = second;
        }
    }
    results
}

/// Whether a mutant passes `case`. If the mutant hangs, a second run only wastes time. So after a
/// timeout the reference runs first: if it needs at most a third of the deadline, the machine is
/// not too busy, and the timeout counts.
pub(super) fn passes_in_time(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    case: &Case,
    outcome: &mut Outcome,
) -> bool {
    let mut status = |mutant, deadline| {
        let case = Case {
            mutant,
            deadline,
            ..case.clone()
        };
        let result = run_once(exercise, binary, &[case], outcome).pop();
        result.map(|result| result.status)
    };
    let mut result = status(case.mutant, case.deadline);
    // A mutant with a binary of its own has the number 0, and no reference beside it.
    if result == Some(Status::TimedOut)
        && (case.mutant == 0 || status(0, case.deadline / 3) != Some(Status::Passed))
    {
        result = status(case.mutant, case.deadline * RETRY_FACTOR);
    }
    result == Some(Status::Passed)
}

/// Runs cases that have timed out, with a later deadline.
pub(super) fn run_with_longer_deadline(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let late = cases.iter().map(|case| Case {
        deadline: case.deadline * RETRY_FACTOR,
        ..case.clone()
    });
    run_once(exercise, binary, &late.collect::<Vec<_>>(), outcome)
}

/// Runs the cases without retrying timeouts.
pub(super) fn run_once(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let options = exercise.options.for_mutants();
    exercise
        .run(binary, cases, &options)
        .unwrap_or_else(|error| {
            outcome.fault = Some(error);
            Vec::new()
        })
}
