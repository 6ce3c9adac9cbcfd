//! Chooses which crate in a submission to grade.
//!
//! The grader never guesses. It ignores crates that are named after other exercises. Exactly one
//! crate must remain, or several with identical sources.

use std::collections::BTreeSet;

use source::Files;

use super::candidate::{Candidate, Identity, find_crates, identity};
use super::error::{SubmissionError, Unusable};
use super::library;
use super::listing::Listing;
use super::no_library;

/// The maximum number of candidates that are compared. More than this are probably the submissions
/// of a whole class.
const MAX_COMPARED: usize = 8;

/// Returns the crate that is meant for `exercise`, together with its sources.
pub(super) fn choose(
    listing: &Listing,
    exercise: &str,
    known: &[course::Entry],
) -> Result<(Candidate, Files), SubmissionError> {
    let crates: Vec<(Candidate, Identity)> = find_crates(listing)
        .into_iter()
        .map(|candidate| {
            let identity = identity(listing, &candidate, known);
            (candidate, identity)
        })
        .collect();
    let is_meant = |identity: &Identity| *identity == Identity::Exercise(exercise.to_owned());
    let some_is_meant = crates.iter().any(|(_, identity)| is_meant(identity));
    let mut eligible = Vec::new();
    let mut other_exercise = None;
    for (candidate, identity) in crates {
        match identity {
            Identity::Exercise(other) if other != exercise => {
                _ = other_exercise.get_or_insert(other)
            }
            // This may be an unrelated project, so use it only if no crate is named after the
            // exercise.
            Identity::Named if some_is_meant => {}
            // A nameless crate may be a copy or an earlier version, so it has to be compared.
            _ => eligible.push(candidate),
        }
    }
    if eligible.is_empty() {
        if let Some(found) = other_exercise {
            let exercise = exercise.to_owned();
            return Err(Unusable::OtherExercise { exercise, found }.into());
        }
        eligible.push(no_library::fall_back_to_single_file(listing, exercise)?);
    }

    let first = eligible[0].clone();
    if eligible.len() <= MAX_COMPARED {
        let read =
            |candidate: &Candidate| library::read(listing, &candidate.sources, &candidate.root);
        let mut versions = eligible.iter().map(read);
        let first_version = versions.next().expect("there is at least one");
        let same = match &first_version {
            Ok(files) => versions.all(|other| other.as_ref() == Ok(files)),
            // If no candidate can be read, that error is more useful than the ambiguity.
            Err(_) => versions.all(|other| other.is_err()),
        };
        if same {
            return first_version.map(|files| (first, files));
        }
    }
    let folders = eligible.into_iter().map(|candidate| candidate.folder);
    Err(SubmissionError::Ambiguous {
        exercise: exercise.to_owned(),
        candidates: folders.map(Into::into).collect(),
    })
}

/// Returns the exercises that the crates in `listing` are named after.
pub(super) fn exercises_in(listing: &Listing, known: &[course::Entry]) -> Vec<String> {
    let mut found = BTreeSet::new();
    for candidate in find_crates(listing) {
        if let Identity::Exercise(name) = identity(listing, &candidate, known) {
            found.insert(name);
        }
    }
    found.into_iter().collect()
}
