//! The patches that stories run on: a mutant for each story, and the correct variants.

use std::collections::BTreeMap;
use std::error::Error;

use rules::source::SourceTree;
use verdict::course::{CourseError, Exercise};

use crate::mutant::{self, Fit, Mutant};

/// The names of the mutants, by story.
pub(crate) fn mutant_names(exercise: &Exercise) -> Result<BTreeMap<String, String>, CourseError> {
    let pairs = mutant::story_mutants(&exercise.folder)?;
    Ok(pairs.into_iter().collect())
}

pub(crate) fn fit_mutant(
    exercise: &Exercise,
    name: &str,
    reference: &SourceTree,
) -> Result<Fit, Box<dyn Error>> {
    let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
    let mutant = mutants.iter().find(|it| it.name == name);
    fit(mutant.ok_or_else(|| unusable(name))?, reference)
}

pub(crate) fn fit_variants(
    exercise: &Exercise,
    reference: &SourceTree,
) -> Result<Vec<Fit>, Box<dyn Error>> {
    let folder = exercise.folder.join("honest");
    let (variants, errors) = mutant::load_folder(&folder);
    match errors.into_iter().next() {
        Some(error) if folder.is_dir() => Err(error.into()),
        _ => variants.iter().map(|it| fit(it, reference)).collect(),
    }
}

fn fit(mutant: &Mutant, reference: &SourceTree) -> Result<Fit, Box<dyn Error>> {
    mutant::fit(mutant, reference).map_err(|_| unusable(&mutant.name))
}

fn unusable(name: &str) -> Box<dyn Error> {
    format!(
        "the patch `{name}` is missing or does not apply to the reference; run `cargo xtask \
         verify` in the course to see why"
    )
    .into()
}
