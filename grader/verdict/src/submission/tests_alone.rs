//! Reads tests that were submitted without a library.

use rules::source::Files;

use super::candidate::Candidate;
use super::error::SubmissionError;
use super::listing::Listing;
use super::test_files;

/// Returns the Rust files in the outermost `tests/` and `src/`. If neither folder exists, all files
/// are treated as part of `tests/`.
pub(super) fn read(listing: &Listing) -> Result<Files, SubmissionError> {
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
        let candidate = Candidate {
            folder: folder.to_owned(),
            sources: format!("{folder}src/"),
            root: "lib.rs".to_owned(),
        };
        return test_files::read(listing, &candidate, Files::new());
    }
    let outermost = paths().min_by_key(|path| path.matches('/').count());
    let folder = outermost.and_then(|path| Some(&path[..=path.rfind('/')?]));
    test_files::read_folders(listing, &[(folder.unwrap_or(""), "tests")], Files::new())
}
