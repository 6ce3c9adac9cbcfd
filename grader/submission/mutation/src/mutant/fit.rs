//! Matching a mutant to the reference.

use std::path::Path;

use course::CourseError;
use source::{Edit, Files, SourceTree, apply};

use super::bodies::bodies;
use super::changes::{Change, Fit};
use super::folder::load_folder;
use super::misfit::Misfit;
use super::outlined::Outlined;
use super::patch;
use super::read::Mutant;

/// Matches `mutant` to the `reference`, which should still contain its unit tests, since a diff may
/// use them as context.
///
/// Returns a [`Misfit`] for each hunk that does not apply.
pub fn fit(mutant: &Mutant, reference: &SourceTree) -> Result<Fit, Vec<Misfit>> {
    fit_one(mutant, reference, &Outlined::of_tree(reference))
}

/// Like [`fit`] for several mutants, but analyses the `reference` only once.
pub fn fit_all(mutants: &[Mutant], reference: &SourceTree) -> Vec<Result<Fit, Vec<Misfit>>> {
    let outlined = Outlined::of_tree(reference);
    mutants
        .iter()
        .map(|mutant| fit_one(mutant, reference, &outlined))
        .collect()
}

/// Reads every mutant in `folder`, if it exists, and matches it to the `reference`.
///
/// Fails if any mutant is invalid or does not apply, since leaving it out would change a result.
pub fn fit_folder(
    folder: &Path,
    reference: &SourceTree,
) -> Result<Vec<(Mutant, Fit)>, CourseError> {
    let unusable = |path: &Path| CourseError::Unreadable {
        path: path.to_owned(),
        fault: "is invalid or does not apply to the reference; run `cargo xtask verify` on its \
                exercise to see how to correct it"
            .to_owned(),
    };
    let (mutants, errors) = load_folder(folder);
    if let Some(error) = errors.first().filter(|_| folder.exists()) {
        return Err(unusable(error.path()));
    }
    let fits = fit_all(&mutants, reference);
    let pair = |(mutant, fit): (Mutant, Result<Fit, _>)| match fit {
        Ok(fit) => Ok((mutant, fit)),
        Err(_) => Err(unusable(&mutant.path)),
    };
    mutants.into_iter().zip(fits).map(pair).collect()
}

fn fit_one(
    mutant: &Mutant,
    reference: &SourceTree,
    outlined: &Outlined<'_>,
) -> Result<Fit, Vec<Misfit>> {
    let changes = patched(mutant, reference)?;
    Ok(Fit {
        name: mutant.name.clone(),
        bodies: bodies(outlined, &changes),
        changes,
    })
}

fn patched(mutant: &Mutant, reference: &SourceTree) -> Result<Vec<Change>, Vec<Misfit>> {
    let rejected = |rejected: patch::HunkError| Misfit {
        mutant: mutant.path.display().to_string(),
        line: rejected.line,
        item: rejected.hunk,
        message: rejected.message,
        remedy: format!(
            "commit the reference as it is now, make the mistake in it, then run `cargo xtask \
             mutants EXERCISE --record {}`",
            mutant.name
        ),
    };
    patch::changes(&mutant.patch, reference)
        .map_err(|hunks| hunks.into_iter().map(rejected).collect())
}

/// Returns the files of `tree` with the changes of `fit` applied.
///
/// Panics if `fit` was made from another tree.
pub fn splice(tree: &SourceTree, fit: &Fit) -> Files {
    let mut files = tree.texts();
    for (path, text) in &mut files {
        let changes = fit.changes.iter().filter(|change| change.path == *path);
        let edits: Vec<Edit> = changes.map(|change| change.edit.clone()).collect();
        *text = apply(text, edits);
    }
    files
}

/// Returns the fit of a mutant `a-b` that turns the `reference` into the `mutated` files.
#[cfg(test)]
pub(super) fn fit_to(reference: &SourceTree, mutated: &Files) -> Fit {
    let versions = reference.texts().into_iter().map(|(path, old)| {
        let new = mutated[&path].clone();
        (path, (old, new))
    });
    let diff = patch::between(&versions.collect());
    let text = format!("# T\n\nWhat is wrong: w\nWhy people write it: y\n\n{diff}");
    let mutant = Mutant::parse(Path::new("a-b.patch"), &text).unwrap();
    fit(&mutant, reference).unwrap()
}

#[cfg(test)]
mod tests;
