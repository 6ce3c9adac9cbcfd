//! Handles a submission in which no crate was found, either by explaining the problem or by using
//! its only source file as the library.

use super::candidate::Candidate;
use super::error::{SubmissionError, Unusable};
use super::listing::Listing;

/// The maximum number of files that an error message names.
const MAX_NAMED_FILES: usize = 5;

/// Names that editors, mail programs and learning platforms give to a `lib.rs`.
const MANGLED_NAMES: [&str; 3] = ["lib.rs.txt", "lib.txt", "librs.sec"];

/// Returns the only file that could be the library for `exercise`, or an error that explains why
/// there is none.
pub(super) fn fall_back_to_single_file(
    listing: &Listing,
    exercise: &str,
) -> Result<Candidate, SubmissionError> {
    let exercise = exercise.to_owned();
    let sources: Vec<&str> = listing
        .entries
        .keys()
        .map(String::as_str)
        .filter(|path| path.ends_with(".rs") && !file_name(path).starts_with('.'))
        .collect();
    if let Some(found) = sources.iter().find(|path| is_called(path, "lib.rs")) {
        return Err(Unusable::Misspelt {
            found: (*found).to_owned(),
            wanted: "lib.rs".to_owned(),
        }
        .into());
    }
    let mut files = listing.entries.keys();
    if let Some(found) = files.find(|path| MANGLED_NAMES.iter().any(|name| is_called(path, name))) {
        return Err(Unusable::HiddenEnding {
            found: found.clone(),
            wanted: "lib.rs".to_owned(),
        }
        .into());
    }
    if let Some((_, error)) = listing.unreadable_paths.first() {
        return Err(error.clone());
    }
    let mut not_main = sources.clone();
    not_main.retain(|path| !is_called(path, "main.rs"));
    Err(match (&sources[..], &not_main[..]) {
        // A single file must be the library, even if a platform has renamed it.
        (_, [only]) => {
            let root = file_name(only);
            let folder = only[..only.len() - root.len()].to_owned();
            return Ok(Candidate {
                sources: folder.clone(),
                folder,
                root: root.to_owned(),
            });
        }
        ([main], []) => Unusable::OnlyMain {
            path: (*main).to_owned(),
        },
        ([], []) if listing.entries.is_empty() => Unusable::NothingInside { exercise },
        _ => Unusable::NoSources {
            exercise,
            found: describe_sources(&sources),
        },
    }
    .into())
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn is_called(path: &str, name: &str) -> bool {
    file_name(path).eq_ignore_ascii_case(name)
}

fn describe_sources(sources: &[&str]) -> String {
    if sources.is_empty() {
        return "and no other Rust file either".to_owned();
    }
    let shown = sources[..sources.len().min(MAX_NAMED_FILES)].join(", ");
    match sources.len().saturating_sub(MAX_NAMED_FILES) {
        0 => format!("only {shown}"),
        more => format!("only {shown} and {more} more"),
    }
}
