//! Retries tests that time out, so that a busy machine does not make `verify` fail.
//!
//! These functions return an error only if the sandbox fails.

use verdict::grade::{Case, TestBinary};
use verdict::score::{Status, TestResult};
use verdict::stage::StagedTest;

use crate::under_test::{ExerciseUnderTest, PreparedMutant, UNSWITCHED};

/// The factor by which the deadline grows for the second run.
const RETRY_FACTOR: u32 = 4;

/// Runs the cases, and retries those that time out with a longer deadline.
pub(super) fn run_with_retry(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
) -> Result<Vec<TestResult>, String> {
    let mut results = run_once(exercise, binary, cases)?;
    for (case, result) in cases.iter().zip(&mut results) {
        if result.status == Status::TimedOut {
            *result = run_case(exercise, binary, with_longer_deadline(case))?;
        }
    }
    Ok(results)
}

/// Whether `mutant` passes `test`. If the mutant hangs, a second run only wastes time. So after a
/// timeout the reference runs first: if it needs at most a third of the deadline, the machine is
/// not too busy, and the timeout counts.
pub(super) fn passes_in_time(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    test: &StagedTest,
    mutant: &PreparedMutant,
) -> Result<bool, String> {
    let case = exercise.kit.case(test, mutant.selector());
    let status = run_case(exercise, binary, case.clone())?.status;
    if status != Status::TimedOut {
        return Ok(status == Status::Passed);
    }

    // Only the shared binary contains the reference.
    if mutant.is_folded() {
        let on_reference = Case {
            deadline: case.deadline / 3,
            ..exercise.kit.case(test, UNSWITCHED)
        };
        if run_case(exercise, binary, on_reference)?.passed() {
            return Ok(false);
        }
    }
    Ok(run_case(exercise, binary, with_longer_deadline(&case))?.passed())
}

/// Runs cases that have timed out, with a later deadline.
pub(super) fn run_with_longer_deadline(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
) -> Result<Vec<TestResult>, String> {
    let cases: Vec<Case> = cases.iter().map(with_longer_deadline).collect();
    run_once(exercise, binary, &cases)
}

/// Runs the cases without retrying timeouts.
pub(super) fn run_once(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    cases: &[Case],
) -> Result<Vec<TestResult>, String> {
    exercise.run(binary, cases, &exercise.options.for_mutants())
}

fn run_case(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    case: Case,
) -> Result<TestResult, String> {
    let result = run_once(exercise, binary, &[case])?.pop();
    result.ok_or_else(|| "a test did not run".to_owned())
}

fn with_longer_deadline(case: &Case) -> Case {
    Case {
        deadline: case.deadline * RETRY_FACTOR,
        ..case.clone()
    }
}
