//! Why a submission seems to hold no library, in words that help; or the one file that can only be
//! it.

use super::candidate::Candidate;
use super::fault::{SubmissionFault, Unusable};
use super::listing::Listing;

/// How many of the files found are named.
const MOST_NAMED: usize = 5;

/// What editors, mail programs and learning platforms make of `lib.rs`.
const HIDDEN: [&str; 3] = ["lib.rs.txt", "lib.txt", "librs.sec"];

/// What to take where no crate was found that could be `exercise`, or why there is nothing. `others`
/// are the exercises whose crates were found in its place.
pub(super) fn explain(
    listing: &Listing,
    exercise: &str,
    others: Vec<String>,
) -> Result<Candidate, SubmissionFault> {
    let exercise = exercise.to_owned();
    if let Some(found) = others.into_iter().next() {
        return Err(Unusable::OtherExercise { exercise, found }.into());
    }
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
    if let Some(found) = files.find(|path| HIDDEN.iter().any(|name| is_called(path, name))) {
        return Err(Unusable::HiddenEnding {
            found: found.clone(),
            wanted: "lib.rs".to_owned(),
        }
        .into());
    }
    if let Some((_, fault)) = listing.closed.first() {
        return Err(fault.clone());
    }
    let mut not_main = sources.clone();
    not_main.retain(|path| !is_called(path, "main.rs"));
    Err(match (&sources[..], &not_main[..]) {
        // One file is the library, whatever a platform renamed it to.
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
            found: found(&sources),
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

fn found(sources: &[&str]) -> String {
    if sources.is_empty() {
        return "no Rust file at all".to_owned();
    }
    let shown = sources[..sources.len().min(MOST_NAMED)].join(", ");
    match sources.len().saturating_sub(MOST_NAMED) {
        0 => format!("only {shown}"),
        more => format!("only {shown} and {more} more"),
    }
}
