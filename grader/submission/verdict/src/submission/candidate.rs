//! Finds the crates in a submission, and the exercise that each is named after.

use super::label::exercise_named;
use super::listing::Listing;

/// A library crate in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Candidate {
    /// The crate's folder. It ends with `/` unless it is empty.
    pub(super) folder: String,
    /// The folder that contains the crate's `lib.rs`. It ends with `/` unless it is empty.
    pub(super) sources: String,
    /// The name of the root file. This is `lib.rs`, unless a single file with another name serves
    /// as the library.
    pub(super) root: String,
}

/// What a crate's name says about which exercise it solves.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Identity {
    /// The crate is named after this exercise.
    Exercise(String),
    /// The crate's manifest has a name that matches no exercise.
    Named,
    /// The crate has no package name, and no enclosing folder is named after an exercise.
    Nameless,
}

/// Returns every folder with a `lib.rs`, except for those inside another crate's modules or tests.
pub(super) fn find_crates(listing: &Listing) -> Vec<Candidate> {
    let mut found: Vec<Candidate> = listing
        .entries
        .keys()
        .filter_map(|path| path.strip_suffix("lib.rs"))
        .filter(|sources| sources.is_empty() || sources.ends_with('/'))
        .filter(|sources| !is_inside_a_crate(sources))
        .map(|sources| Candidate {
            folder: sources
                .strip_suffix("src/")
                .filter(|folder| folder.is_empty() || folder.ends_with('/'))
                .unwrap_or(sources)
                .to_owned(),
            sources: sources.to_owned(),
            root: "lib.rs".to_owned(),
        })
        .collect();
    found.sort_by_key(|candidate| {
        let depth = candidate.folder.matches('/').count();
        (depth, candidate.folder.clone())
    });
    found
}

/// Returns whether a folder is part of a crate, because it is below `src` or holds tests or
/// examples.
fn is_inside_a_crate(sources: &str) -> bool {
    let parts: Vec<&str> = sources.trim_end_matches('/').split('/').collect();
    let above = &parts[..parts.len() - 1];
    above.contains(&"src")
        || parts.iter().any(|part| {
            matches!(
                *part,
                "tests" | "benches" | "examples" | "public" | "hidden" | "mutants"
            )
        })
}

/// Identifies a crate by its package name, or else by the nearest enclosing folder that is named
/// after an exercise.
pub(super) fn identity(
    listing: &Listing,
    candidate: &Candidate,
    known: &[course::Entry],
) -> Identity {
    let package = package_name(listing, &candidate.folder);
    let around = candidate.folder.trim_end_matches('/').rsplit('/');
    let names = package.as_deref().into_iter().chain(around);
    let named = names
        .chain([&*listing.name])
        .find_map(|name| exercise_named(name, known));
    match named {
        Some(exercise) => Identity::Exercise(exercise.to_owned()),
        None if package.is_some() => Identity::Named,
        None => Identity::Nameless,
    }
}

/// Returns the package name from the manifest in `folder`.
fn package_name(listing: &Listing, folder: &str) -> Option<String> {
    let text = listing.text(&format!("{folder}Cargo.toml"))?;
    let manifest: toml_edit::DocumentMut = text.parse().ok()?;
    let name = manifest.get("package")?.get("name")?;
    Some(name.as_str()?.to_owned())
}
