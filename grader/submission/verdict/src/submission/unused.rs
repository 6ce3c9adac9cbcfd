//! Lists the submitted files that do not affect the grade.

use std::collections::BTreeSet;

use formats::exported::is_supplied;
use source::Files;

use super::candidate::Candidate;
use super::listing::Listing;

/// Returns the unused files in the crate's folder. A folder with no used files is listed as one
/// entry. Source files that no `mod` declares come first, because they may have been left out by
/// mistake.
pub(super) fn unused_files(listing: &Listing, candidate: &Candidate, files: &Files) -> Vec<String> {
    let root = format!("{}{}", candidate.sources, candidate.root);
    let used: BTreeSet<String> = files
        .keys()
        .map(|path| path.trim_prefix("src/"))
        .map(|path| format!("{}{path}", candidate.sources))
        .chain([root.clone()])
        .collect();
    let mut unused: Vec<String> = listing
        .entries
        .keys()
        .chain(listing.unreadable_paths.iter().map(|(path, _)| path))
        .filter(|path| !used.contains(*path))
        .filter_map(|path| path.strip_prefix(&*candidate.folder))
        .filter(|path| !is_supplied(path))
        .map(|path| shortened(path, candidate, &used))
        .collect();
    unused.sort_by_key(|path| (rank(path), path.clone()));
    unused.dedup();
    unused
}

/// Returns the outermost folder around `path` that has no used files, or else `path` itself.
fn shortened(path: &str, candidate: &Candidate, used: &BTreeSet<String>) -> String {
    let folders = path.match_indices('/').map(|(at, _)| &path[..=at]);
    let is_unused = |folder: &&str| {
        let whole = format!("{}{folder}", candidate.folder);
        !used.iter().any(|used| used.starts_with(&whole))
    };
    folders
        .into_iter()
        .find(is_unused)
        .unwrap_or(path)
        .to_owned()
}

/// Returns a sort key that puts Rust files first and hidden files last.
fn rank(path: &str) -> u8 {
    let name = path.rsplit('/').next().unwrap_or(path);
    if name.starts_with('.') {
        2
    } else if name.ends_with(".rs") {
        0
    } else {
        1
    }
}
