//! Part of check 2: a student's first build of the starter must have no warnings.

use builds::report::Check;
use builds::under_test::ExerciseUnderTest;
use starter::derive::UNKEPT_LINTS;
use verdict::compile;

use super::outcome::Outcome;

pub(super) fn check(exercise: &ExerciseUnderTest, outcome: &mut Outcome) -> Result<(), String> {
    // If either is missing, a more serious problem has already been reported.
    let (Some(starter), Some(_)) = (&exercise.derived.starter, &exercise.derived.both) else {
        return Ok(());
    };
    let kit = &exercise.kit;
    let warnings = compile::warnings(&kit.recipe, starter, &UNKEPT_LINTS, &kit.work_folder);
    for warning in warnings.map_err(|error| error.to_string())? {
        let message = format!(
            "does not build without a warning: {warning}; put what causes it into a `// solution` \
             region"
        );
        outcome.breach(Check::Nothing, "the starter", message);
    }
    Ok(())
}
