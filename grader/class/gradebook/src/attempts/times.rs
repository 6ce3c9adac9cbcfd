//! Decides which of a student's attempts a submission time belongs to.
//!
//! A roster that is older or newer than its download gives the code the time of another version.
//! The gradebook keeps all times that it was told, so this depends on no order of reading.

use jiff::Timestamp;

use super::Attempt;

/// Takes a time that several of a student's `attempts` have from those that also have one of their
/// own. If that leaves it with more than one attempt, their times are in doubt.
pub(super) fn resolve(attempts: &mut [Attempt]) {
    while let Some((index, own)) = find_resolvable(attempts) {
        let attempt = &mut attempts[index];
        if attempt.times.first() != own.first() {
            // The platform's "on time" may have been about the other code too.
            attempt.late = attempt.late.filter(|is_late| *is_late);
        }
        attempt.handed_in_at = own.first().copied();
        attempt.times = own;
    }
    for index in 0..attempts.len() {
        let mut times = attempts[index].times.iter();
        attempts[index].is_time_reused = times.any(|time| is_shared(attempts, index, *time));
    }
}

/// Finds an attempt that has both shared times and times of its own, and returns the latter.
fn find_resolvable(attempts: &[Attempt]) -> Option<(usize, Vec<Timestamp>)> {
    attempts.iter().enumerate().find_map(|(index, attempt)| {
        let mut own = attempt.times.clone();
        own.retain(|time| !is_shared(attempts, index, *time));
        (!own.is_empty() && own.len() < attempt.times.len()).then_some((index, own))
    })
}

fn is_shared(attempts: &[Attempt], index: usize, time: Timestamp) -> bool {
    let attempt = &attempts[index];
    // Only the server gives the time of a push, and it may well log two in one second.
    attempt.commit.is_none()
        && attempts.iter().any(|other| {
            other.content != attempt.content
                && other.times.contains(&time)
                && !is_other_choice(attempt, other)
        })
}

/// Returns whether two attempts come from different folders of one submission, as they do when the
/// instructor changes an entry under `[choose]`.
fn is_other_choice(one: &Attempt, other: &Attempt) -> bool {
    let folders = one
        .verdict
        .folder
        .as_ref()
        .zip(other.verdict.folder.as_ref());
    one.verdict.submission == other.verdict.submission
        && folders.is_some_and(|(one, other)| one != other)
}
