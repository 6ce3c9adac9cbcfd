//! Which of the crates in a submission is meant.
//!
//! The tool never guesses: a crate that is named after another exercise is left aside, and of what
//! remains there must be one, or several with the same sources.

use std::collections::BTreeSet;

use super::candidate::{Candidate, Identity, all, identity};
use super::fault::SubmissionFault;
use super::library;
use super::listing::Listing;
use super::nothing;
use crate::course;
use rules::source::Files;

/// More candidates than this are not compared: they are the hand-ins of a class.
const MOST_COMPARED: usize = 8;

/// The one crate that is meant for `exercise`, with its sources.
pub(super) fn choose(
    listing: &Listing,
    exercise: &str,
    known: &[course::Entry],
) -> Result<(Candidate, Files), SubmissionFault> {
    let all: Vec<(Candidate, Identity)> = all(listing)
        .into_iter()
        .map(|candidate| {
            let identity = identity(listing, &candidate, known);
            (candidate, identity)
        })
        .collect();
    let is_meant = |identity: &Identity| *identity == Identity::Exercise(exercise.to_owned());
    let some_is_meant = all.iter().any(|(_, identity)| is_meant(identity));
    let mut open: Vec<Candidate> = all
        .iter()
        .filter(|(_, identity)| match identity {
            Identity::Exercise(_) => is_meant(identity),
            // Another project of the student's, beside the exercise.
            Identity::Named => !some_is_meant,
            // A copy, or an earlier version.
            Identity::Nameless => true,
        })
        .map(|(candidate, _)| candidate.clone())
        .collect();
    if open.is_empty() {
        let others = all.into_iter().filter_map(|(_, identity)| match identity {
            Identity::Exercise(other) => Some(other),
            _ => None,
        });
        open.push(nothing::explain(listing, exercise, others.collect())?);
    }
    let first = open[0].clone();
    if open.len() <= MOST_COMPARED {
        let read =
            |candidate: &Candidate| library::read(listing, &candidate.sources, &candidate.root);
        let mut versions = open.iter().map(read);
        let first_version = versions.next().expect("there is at least one");
        let same = match &first_version {
            Ok(files) => versions.all(|other| other.as_ref() == Ok(files)),
            // Where none can be read, what is wrong says more than how many there are.
            Err(_) => versions.all(|other| other.is_err()),
        };
        if same {
            return first_version.map(|files| (first, files));
        }
    }
    let folders = open.into_iter().map(|candidate| candidate.folder);
    Err(SubmissionFault::Ambiguous {
        exercise: exercise.to_owned(),
        candidates: folders.map(Into::into).collect(),
    })
}

/// The exercises that crates of a listing are named after.
pub(super) fn exercises_in(listing: &Listing, known: &[course::Entry]) -> Vec<String> {
    let mut found = BTreeSet::new();
    for candidate in all(listing) {
        if let Identity::Exercise(name) = identity(listing, &candidate, known) {
            found.insert(name);
        }
    }
    found.into_iter().collect()
}
