//! Check 11: tests must not require anything that the handout leaves open. Correct variants of the
//! reference use that freedom, and must pass every test.

use super::outcome::Outcome;
use super::second_run::run_with_retry;
use crate::report::{Breach, Law};
use crate::under_test::{BuildError, ExerciseUnderTest, HANDOUT, PreparedMutant, build_tests};
use verdict::grade::{Case, TestBinary};
use verdict::score::Status;
use verdict::stage::Names;

/// Runs every hidden and public test on a variant, reusing the `shared` binary if it contains the
/// variant.
pub(super) fn check(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    shared: Option<&TestBinary>,
) -> Outcome {
    let mut outcome = Outcome::default();
    if let (Some(binary), Some(number)) = (shared, variant.number) {
        test(exercise, variant, binary, number, &mut outcome);
        return outcome;
    }
    let suites = exercise.suites();
    match build_tests(exercise, &variant.files, &suites, &Names::fresh()) {
        Ok(binary) => test(exercise, variant, &binary, 0, &mut outcome),
        Err(BuildError::Internal(error)) => outcome.fault = Some(error),
        Err(BuildError::Rejected(error, _)) => {
            let message = format!("does not compile: {error}");
            let breach = Breach::new(Law::Variants, variant.file.clone(), message);
            outcome.breaches.push(breach);
        }
    }
    outcome
}

fn test(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    binary: &TestBinary,
    number: u32,
    outcome: &mut Outcome,
) {
    let tests = binary.tests.iter().filter(|test| test.suite != HANDOUT);
    let cases: Vec<Case> = tests.map(|test| exercise.kit.case(test, number)).collect();
    let results = run_with_retry(exercise, binary, &cases, outcome);
    for result in results
        .iter()
        .filter(|result| result.status != Status::Passed)
    {
        let message = format!(
            "fails test `{}`: {}; change the test to accept this variant, or state the rule in \
             the handout and remove the variant",
            result.name,
            result.message.as_deref().unwrap_or_default()
        );
        let breach = Breach::new(Law::Variants, variant.file.clone(), message);
        outcome.breaches.push(breach);
    }
}
