//! Check 11: tests must not require anything that the handout leaves open. Correct variants of the
//! reference use that freedom, and must pass every test.

use verdict::grade::TestBinary;
use verdict::score::Status;
use verdict::stage::Names;

use super::outcome::Outcome;
use super::second_run::run_with_retry;
use crate::report::Law;
use crate::under_test::{
    BuildError, ExerciseUnderTest, HANDOUT, PreparedMutant, UNSWITCHED, build_tests,
};

/// Runs every hidden and public test on a variant, reusing the `shared` binary if it contains the
/// variant.
pub(super) fn check(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    shared: Option<&TestBinary>,
) -> Outcome {
    let mut outcome = Outcome::default();
    if let (Some(binary), Some(number)) = (shared, variant.number) {
        outcome.fault = run_tests(exercise, variant, binary, number, &mut outcome).err();
        return outcome;
    }
    let suites = exercise.suites();
    match build_tests(exercise, &variant.files, &suites, &Names::fresh()) {
        Ok(binary) => {
            outcome.fault = run_tests(exercise, variant, &binary, UNSWITCHED, &mut outcome).err();
        }
        Err(BuildError::Internal(error)) => outcome.fault = Some(error),
        Err(BuildError::Rejected(error, _)) => {
            let message = format!("does not compile: {error}");
            outcome.breach(Law::Variants, &variant.file, message);
        }
    }
    outcome
}

/// Reports each test that fails on the variant. Fails if the sandbox does.
fn run_tests(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    binary: &TestBinary,
    number: u32,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let tests = binary.tests.iter().filter(|test| test.suite != HANDOUT);
    let results = run_with_retry(exercise, binary, &exercise.cases(tests, number))?;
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
        outcome.breach(Law::Variants, &variant.file, message);
    }
    Ok(())
}
