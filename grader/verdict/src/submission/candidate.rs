//! The crates in a submission, and which exercise each is named after.

use super::label::exercise_named;
use super::listing::{Entry, Listing};
use super::text;
use crate::course;

/// A library crate in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Candidate {
    /// The crate's folder, with a `/` at its end unless it is empty.
    pub(super) folder: String,
    /// The folder that its `lib.rs` lies in, likewise.
    pub(super) sources: String,
    /// The name of that file: `lib.rs`, but for a single file that stands for the library.
    pub(super) root: String,
}

/// What a crate says of itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Identity {
    /// It is named after this exercise.
    Exercise(String),
    /// Its manifest gives a name of its own.
    Named,
    /// Nothing says what it is.
    Nameless,
}

/// Every folder with a `lib.rs`, but for modules that are called so and for the course's own tests.
pub(super) fn all(listing: &Listing) -> Vec<Candidate> {
    let mut found: Vec<Candidate> = listing
        .entries
        .keys()
        .filter_map(|path| path.strip_suffix("lib.rs"))
        .filter(|sources| sources.is_empty() || sources.ends_with('/'))
        .filter(|sources| !lies_inside_a_crate(sources))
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

/// Whether a folder is a part of a crate: below its `src`, or one that holds tests and examples.
fn lies_inside_a_crate(sources: &str) -> bool {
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

/// What a crate is: its manifest says it, or the nearest folder around it that is named after an
/// exercise.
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

/// The name in the manifest of the crate in `folder`.
fn package_name(listing: &Listing, folder: &str) -> Option<String> {
    let path = format!("{folder}Cargo.toml");
    let Some(Entry::Text(content)) = listing.entries.get(&path) else {
        return None;
    };
    let text = text::decode(&path, &content.bytes(&path).ok()?).ok()?;
    let manifest: toml_edit::DocumentMut = text.parse().ok()?;
    let name = manifest.get("package")?.get("name")?;
    Some(name.as_str()?.to_owned())
}
