//! The mutant that each story runs on.

use std::collections::BTreeMap;
use std::error::Error;

use course::{CourseError, Exercise};
use mutation::mutant::{self, Fit};
use source::SourceTree;

/// The names of the mutants, by story.
pub fn mutant_names(exercise: &Exercise) -> Result<BTreeMap<String, String>, CourseError> {
    let pairs = mutant::story_mutants(&exercise.folder)?;
    Ok(pairs.into_iter().collect())
}

pub fn fit_mutant(
    exercise: &Exercise,
    name: &str,
    reference: &SourceTree,
) -> Result<Fit, Box<dyn Error>> {
    let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
    let mutant = mutants.iter().find(|it| it.name == name);
    let fit = mutant.and_then(|mutant| mutant::fit(mutant, reference).ok());
    Ok(fit.ok_or(format!(
        "the patch `{name}` is missing or does not apply to the reference; run `cargo xtask \
         verify` in the course to see why"
    ))?)
}
