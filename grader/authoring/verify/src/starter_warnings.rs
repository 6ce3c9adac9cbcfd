//! Part of check 2: a student's first build of the starter must have no warnings or errors.

use builds::report::Check;
use builds::under_test::ExerciseUnderTest;
use starter::derive::UNKEPT_LINTS;
use verdict::compile;

use super::outcome::Outcome;

pub(super) fn check(exercise: &ExerciseUnderTest, outcome: &mut Outcome) -> Result<(), String> {
    if !outcome.breaches.is_empty() {
        return Ok(());
    }
    // If either is missing, a more serious problem has already been reported.
    let (Some(starter), Some(_)) = (&exercise.derived.starter, &exercise.derived.both) else {
        return Ok(());
    };
    let kit = &exercise.kit;
    let warnings = compile::warnings(&kit.recipe, starter, &UNKEPT_LINTS, &kit.work_folder);
    for warning in warnings.map_err(|error| error.to_string())? {
        let message = format!(
            "does not build cleanly: {warning}; put what causes it into a `// solution` \
             region, or mark a private field that it needs as `// given`"
        );
        outcome.breach(Check::Nothing, "the starter", message);
    }
    Ok(())
}
