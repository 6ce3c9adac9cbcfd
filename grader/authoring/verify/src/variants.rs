//! Check 11: tests must not require anything that the handout leaves open. Correct variants of the
//! reference use that freedom, and must pass every test.

use builds::report::Check;
use builds::under_test::{ExerciseUnderTest, HANDOUT, PreparedMutant, Runnable};

use super::outcome::Outcome;

/// Runs every hidden and public test on a variant, in the `shared` binary if it is there.
pub(super) fn check<'a>(
    exercise: &'a ExerciseUnderTest,
    variant: &PreparedMutant,
    shared: Option<Runnable<'a>>,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let build = || Runnable::build(exercise, &variant.files, &exercise.suites());
    let built = shared.map_or_else(build, Ok);
    let Some(runnable) = outcome.require_build(Check::Variants, variant, built)? else {
        return Ok(());
    };
    let results = runnable.run_with_retry(&runnable.cases(|test| test.suite != HANDOUT))?;
    for result in results.iter().filter(|result| !result.passed()) {
        let message = format!(
            "fails test `{}`: {}; change the test to accept this variant, or state the rule in \
             the handout and remove the variant",
            result.name,
            result.message.as_deref().unwrap_or_default()
        );
        outcome.breach(Check::Variants, &variant.file, message);
    }
    Ok(())
}
