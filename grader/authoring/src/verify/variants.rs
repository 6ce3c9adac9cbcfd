//! Law 11: what the handout leaves open, no test may ask for. Correct variants of the reference, which
//! use this freedom, pass every test.

use super::outcome::Outcome;
use super::second_run::run_to_the_end;
use crate::report::{Breach, Law};
use crate::under_test::{ExerciseUnderTest, HANDOUT, PreparedMutant, Unbuilt, built};
use verdict::grade::{Case, TestBinary};
use verdict::score::Status;
use verdict::stage::Names;

/// Runs every hidden and public test on a variant: in the `shared` binary, if it is in there.
pub(super) fn check(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    shared: Option<&TestBinary>,
) -> Outcome {
    let mut outcome = Outcome::default();
    if let (Some(ready), Some(number)) = (shared, variant.number) {
        test(exercise, variant, ready, number, &mut outcome);
        return outcome;
    }
    let suites = exercise.suites();
    match built(exercise, &variant.files, &suites, &Names::fresh()) {
        Ok(ready) => test(exercise, variant, &ready, 0, &mut outcome),
        Err(Unbuilt::Fault(fault)) => outcome.fault = Some(fault),
        Err(Unbuilt::Rejected(said, _)) => {
            let message = format!("does not compile: {said}");
            let breach = Breach::new(Law::Variants, variant.file.clone(), message);
            outcome.breaches.push(breach);
        }
    }
    outcome
}

fn test(
    exercise: &ExerciseUnderTest,
    variant: &PreparedMutant,
    ready: &TestBinary,
    number: u32,
    outcome: &mut Outcome,
) {
    let tests = ready.tests.iter().filter(|test| test.suite != HANDOUT);
    let cases: Vec<Case> = tests.map(|test| exercise.kit.case(test, number)).collect();
    let results = run_to_the_end(exercise, ready, &cases, outcome);
    for result in results
        .iter()
        .filter(|result| result.status != Status::Passed)
    {
        let message = format!(
            "fails test `{}`: {}; change the test to accept this variant, or state the rule in the handout and remove the variant",
            result.name,
            result.message.as_deref().unwrap_or_default()
        );
        let breach = Breach::new(Law::Variants, variant.file.clone(), message);
        outcome.breaches.push(breach);
    }
}
