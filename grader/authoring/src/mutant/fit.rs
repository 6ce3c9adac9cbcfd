//! Matching a mutant to the reference.

use rules::source::{Edit, Files, SourceTree, apply};

use super::bodies::bodies;
use super::changes::{Change, Fit};
use super::compat::{match_up, released};
use super::misfit::Misfit;
use super::outlined::Outlined;
use super::patch;
use super::read::{Mistake, Mutant};

/// Matches `mutant` to the `reference`, which should still contain its unit tests, since a diff may
/// use them as context.
///
/// # Errors
///
/// Returns a [`Misfit`] for each hunk that does not apply. In the `.rs` format, unknown items,
/// unmarked changes and unnecessary markers are errors too.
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

fn fit_one(
    mutant: &Mutant,
    reference: &SourceTree,
    outlined: &Outlined<'_>,
) -> Result<Fit, Vec<Misfit>> {
    if let Some(fit) = released::fit(mutant, reference, released::RELEASE) {
        return Ok(fit);
    }
    let changes = match &mutant.mistake {
        Mistake::Items(items) => match_up(mutant, items, outlined)?,
        Mistake::Patch(text) => patched(mutant, text, reference)?,
    };
    Ok(Fit {
        name: mutant.name.clone(),
        bodies: bodies(outlined, &changes),
        changes,
    })
}

fn patched(
    mutant: &Mutant,
    text: &str,
    reference: &SourceTree,
) -> Result<Vec<Change>, Vec<Misfit>> {
    let rejected = |rejected: patch::HunkError| Misfit {
        mutant: mutant.path.display().to_string(),
        line: rejected.line,
        item: rejected.hunk,
        message: rejected.message,
        remedy: format!(
            "make the mistake in the reference as it is now, then run `cargo xtask mutants \
             EXERCISE --record {}`",
            mutant.name
        ),
    };
    patch::changes(text, reference).map_err(|hunks| hunks.into_iter().map(rejected).collect())
}

/// Returns the files of `tree` with the changes of `fit` applied.
///
/// # Panics
///
/// If `fit` was made from another tree.
#[must_use]
pub fn splice(tree: &SourceTree, fit: &Fit) -> Files {
    let mut files = tree.texts();
    for (path, text) in &mut files {
        let changes = fit.changes.iter().filter(|change| change.path == *path);
        let edits: Vec<Edit> = changes.map(|change| change.edit.clone()).collect();
        *text = apply(text, edits);
    }
    files
}

#[cfg(test)]
mod tests;
