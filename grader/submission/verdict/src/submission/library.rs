//! Reads a library crate by following its `mod` declarations from `lib.rs`.
//!
//! No other files are read, so they cannot cost any points.

use std::collections::BTreeSet;

use source::{Files, ROOT_FILE};

use super::bounds::{LARGEST_SUBMISSION, MOST_FILES};
use super::error::{SubmissionError, Unusable};
use super::listing::{Entry, Listing};
use super::text;

/// Reads the library in the folder `sources` of `listing`. `root` is the name of its root file,
/// which is normally `lib.rs`.
pub(super) fn read(listing: &Listing, sources: &str, root: &str) -> Result<Files, SubmissionError> {
    let mut files = Files::new();
    let mut size = 0;
    let mut waiting = vec![ROOT_FILE.to_owned()];
    let mut seen = BTreeSet::new();
    while let Some(path) = waiting.pop() {
        if !seen.insert(path.clone()) {
            continue;
        }
        let inner = path.trim_prefix("src/");
        let place = if path == ROOT_FILE {
            format!("{sources}{root}")
        } else {
            format!("{sources}{inner}")
        };
        let Some(entry) = listing.entries.get(&place) else {
            check_readable(listing, &place)?;
            continue;
        };
        let text = match entry {
            Entry::Text(content) => text::decode(&path, &content.bytes(&path)?)?,
            Entry::Link => return Err(Unusable::Link { path }.into()),
            Entry::Document(_) | Entry::Other => continue,
        };
        if path == ROOT_FILE && text.trim().is_empty() {
            return Err(Unusable::EmptyLibrary { path }.into());
        }
        size += text.len() as u64;
        if size > LARGEST_SUBMISSION {
            return Err(Unusable::TooLarge.into());
        }
        for module in source::declared_modules(&path, &text) {
            check_capitalisation(listing, sources, &module)?;
            waiting.extend(module.files());
        }
        files.insert(path, text);
        if files.len() > MOST_FILES {
            return Err(Unusable::TooManyFiles.into());
        }
    }
    Ok(files)
}

/// Returns an error if `place` is missing because its folder cannot be read, which is not the
/// student's fault.
fn check_readable(listing: &Listing, place: &str) -> Result<(), SubmissionError> {
    for (folder, error) in &listing.unreadable_paths {
        if place.starts_with(&format!("{folder}/")) {
            return Err(error.clone());
        }
    }
    Ok(())
}

/// Returns an error if a module's file has the wrong capitalisation. On Windows and macOS, `mod
/// clock;` also finds `Clock.rs`, but in the grader it does not.
fn check_capitalisation(
    listing: &Listing,
    sources: &str,
    module: &source::DeclaredModule,
) -> Result<(), Unusable> {
    let files = module.files();
    let wanted: Vec<_> = files.iter().map(|path| path.trim_prefix("src/")).collect();
    let exists = |file| listing.entries.contains_key(&format!("{sources}{file}"));
    if wanted.iter().any(exists) {
        return Ok(());
    }
    for file in &wanted {
        let place = format!("{sources}{file}").to_lowercase();
        let mut paths = listing.entries.keys();
        if let Some(found) = paths.find(|path| path.to_lowercase() == place) {
            return Err(Unusable::Misspelt {
                found: found.get(sources.len()..).unwrap_or(found).to_owned(),
                wanted: file.to_string(),
            });
        }
    }
    Ok(())
}
