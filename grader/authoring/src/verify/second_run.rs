//! Running what is known to end, on a machine that may be busy: a test that times out gets a second
//! run with a later deadline before its result counts. The public tests on a mutant are a special case, since it may hang in them.

use super::outcome::Outcome;
use crate::under_test::ExerciseUnderTest;
use verdict::grade::{Case, TestBinary};
use verdict::score::{Status, TestResult};

/// How many times its first deadline a test has in its second run.
const SECOND_DEADLINE: u32 = 4;

/// Runs cases, and those that time out once more. Without negative controls: what is run here is ours.
pub(super) fn run_to_the_end(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let mut results = run_once(exercise, ready, cases, outcome);
    for (case, result) in cases.iter().zip(&mut results) {
        if result.status == Status::TimedOut
            && let Some(second) =
                run_late(exercise, ready, std::slice::from_ref(case), outcome).pop()
        {
            *result = second;
        }
    }
    results
}

/// Whether a mutant passes `case`. If the mutant hangs, a second run only wastes time. So after a timeout the reference runs first:
/// if it needs at most a third of the deadline, the machine is not too busy, and the timeout counts.
pub(super) fn passes_in_time(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    case: &Case,
    outcome: &mut Outcome,
) -> bool {
    let mut status = |mutant, deadline| {
        let case = Case {
            mutant,
            deadline,
            ..case.clone()
        };
        let result = run_once(exercise, ready, &[case], outcome).pop();
        result.map(|result| result.status)
    };
    let mut result = status(case.mutant, case.deadline);
    // A mutant with a binary of its own has the number 0, and no reference beside it.
    if result == Some(Status::TimedOut)
        && (case.mutant == 0 || status(0, case.deadline / 3) != Some(Status::Passed))
    {
        result = status(case.mutant, case.deadline * SECOND_DEADLINE);
    }
    result == Some(Status::Passed)
}

/// Runs cases that have timed out, with a later deadline.
pub(super) fn run_late(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let late = cases.iter().map(|case| Case {
        deadline: case.deadline * SECOND_DEADLINE,
        ..case.clone()
    });
    run_once(exercise, ready, &late.collect::<Vec<_>>(), outcome)
}

/// Runs cases for which a timeout is an answer.
pub(super) fn run_once(
    exercise: &ExerciseUnderTest,
    ready: &TestBinary,
    cases: &[Case],
    outcome: &mut Outcome,
) -> Vec<TestResult> {
    let options = exercise.options.for_mutants();
    exercise
        .run(ready, cases, &options)
        .unwrap_or_else(|fault| {
            outcome.fault = Some(fault);
            Vec::new()
        })
}
