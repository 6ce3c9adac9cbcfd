//! Law 2, as the student meets it first: the starter builds without a warning.

use super::outcome::Outcome;
use crate::derive::UNKEPT_LINTS;
use crate::report::{Breach, Law};
use crate::under_test::ExerciseUnderTest;
use verdict::compile;

/// Adds each warning about the starter to what was found.
pub(super) fn check(exercise: &ExerciseUnderTest, outcome: &mut Outcome) {
    // Without both, something worse is wrong, and told.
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
        Err(fault) => outcome.fault = outcome.fault.take().or(Some(fault.to_string())),
    }
}
