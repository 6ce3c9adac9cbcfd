//! Reads the files that may contain a student's own tests.

use source::Files;

use super::bounds::{LARGEST_SUBMISSION, MOST_FILES};
use super::candidate::Candidate;
use super::error::SubmissionError;
use super::listing::{Entry, Listing};
use super::text;

/// Returns `library` plus the other Rust files in the crate's `tests/` and `src/`. Files that are
/// not valid text or exceed the size limits are skipped, so that they cannot cost the solution any
/// points.
pub(super) fn read(
    listing: &Listing,
    candidate: &Candidate,
    library: Files,
) -> Result<Files, SubmissionError> {
    let tests = format!("{}tests/", candidate.folder);
    let folders = [(tests.as_str(), "tests"), (&candidate.sources, "src")];
    read_folders(listing, &folders, library)
}

/// Adds the Rust files in `folders` to `library`. Each pair holds a folder of the listing and its
/// name in the crate.
fn read_folders(
    listing: &Listing,
    folders: &[(&str, &str)],
    mut library: Files,
) -> Result<Files, SubmissionError> {
    let mut room = LARGEST_SUBMISSION;
    for (folder, name) in folders {
        let inside = listing.entries.iter().filter_map(|(path, entry)| {
            let inner = path.strip_prefix(folder)?;
            inner
                .ends_with(".rs")
                .then(|| (format!("{name}/{inner}"), entry))
        });
        for (path, entry) in inside.take(MOST_FILES) {
            let Entry::Text(content) = entry else {
                continue;
            };
            let bytes = match content.bytes(&path) {
                Err(SubmissionError::Unusable(_)) => continue,
                bytes => bytes?,
            };
            if let Some(left) = room.checked_sub(bytes.len() as u64)
                && let Ok(text) = text::decode(&path, &bytes)
            {
                room = left;
                library.entry(path).or_insert(text);
            }
        }
    }
    Ok(library)
}

/// Reads tests that were submitted without a library. These are the Rust files in the outermost
/// `tests/` and `src/`. If neither folder exists, all files are treated as part of `tests/`.
pub(super) fn read_alone(listing: &Listing) -> Result<Files, SubmissionError> {
    let paths = || listing.entries.keys().filter(|path| path.ends_with(".rs"));
    let folders = paths().flat_map(|path| {
        let starts = path.match_indices('/').map(|(at, _)| at + 1).chain([0]);
        starts.map(|at| path.split_at(at))
    });
    let crates = folders.filter(|(_, rest)| rest.starts_with("tests/") || rest.starts_with("src/"));
    let outermost = crates
        .map(|(folder, _)| folder)
        .min_by_key(|folder| folder.len());
    if let Some(folder) = outermost {
        let tests = format!("{folder}tests/");
        let sources = format!("{folder}src/");
        return read_folders(
            listing,
            &[(&tests, "tests"), (&sources, "src")],
            Files::new(),
        );
    }
    let outermost = paths().min_by_key(|path| path.matches('/').count());
    let folder = outermost.and_then(|path| Some(&path[..=path.rfind('/')?]));
    read_folders(listing, &[(folder.unwrap_or(""), "tests")], Files::new())
}
