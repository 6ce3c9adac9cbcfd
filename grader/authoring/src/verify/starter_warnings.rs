//! Part of check 2: a student's first build of the starter must have no warnings.

use verdict::compile;

use super::outcome::Outcome;
use crate::derive::UNKEPT_LINTS;
use crate::report::{Breach, Law};
use crate::under_test::ExerciseUnderTest;

pub(super) fn check(exercise: &ExerciseUnderTest, outcome: &mut Outcome) {
    // If either is missing, a more serious problem has already been reported.
    let (Some(starter), Some(_)) = (&exercise.derived.starter, &exercise.derived.both) else {
        return;
    };
    let kit = &exercise.kit;
    match compile::warnings(&kit.recipe, starter, &UNKEPT_LINTS, &kit.work_folder) {
        Ok(found) => outcome.breaches.extend(found.into_iter().map(|warning| {
            let message = format!(
                "does not build without a warning: {warning}; put what causes it into a \
                 `// solution` region"
            );
            Breach::new(Law::Nothing, "the starter", message)
        })),
        Err(error) => outcome.fault = outcome.fault.take().or(Some(error.to_string())),
    }
}
