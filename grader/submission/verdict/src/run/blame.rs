//! Finds the panic in the submission that made a test fail.
//!
//! A test may report many panics. It tolerates some, such as a `todo!()` in a function that it does
//! not grade, and others only follow from an earlier one.

use sandbox::{Observation, PanicReport};

use super::status::Status;
use crate::stage::{PANIC_IN_DROP, Staged};

/// Parts of messages that show that an earlier panic has left something unusable behind.
const AFTER_ANY_PANIC: [&str; 4] = ["PoisonError", "Poisoned", "poisoned", PANIC_IN_DROP];
/// Parts of messages that show that another thread or task has gone.
const AFTER_A_LOST_THREAD: [&str; 7] = [
    "Any { .. }",
    "a scoped thread panicked",
    "JoinError",
    "RecvError",
    "SendError",
    "Disconnected",
    "Closed",
];

/// The panic that made a test fail.
pub(super) struct Blame<'a> {
    pub(super) panic: &'a PanicReport,
    /// The message of the later panic that the test saw instead, such as a `PoisonError`.
    pub(super) symptom: Option<&'a str>,
}

/// Returns whether a panic's `message` is that of `todo!()` or `unimplemented!()`.
pub(crate) fn is_todo(message: &str) -> bool {
    message.contains("not yet implemented") || message.starts_with("not implemented")
}

/// Returns the submission's panic that made the test fail, if there is one. The panic may have:
///
/// - ended the test,
/// - been caught and quoted by a hidden test,
/// - poisoned a mutex, or
/// - ended a task or a thread, so that the test timed out or saw a wrong value.
pub(super) fn blame(status: Status, observation: &Observation) -> Option<Blame<'_>> {
    let panics = observation.panics.as_slice();
    // If a panic has ended the test's body, the harness reports it last.
    let last = panics.len().checked_sub(1)?;
    let assertion = panics.iter().position(|panic| panic.hidden);
    let seen = match (status, assertion) {
        (Status::Panicked, _) => last,
        (Status::Crashed, None) if panics[last].message.starts_with(PANIC_IN_DROP) => last,
        // The test's other threads may fail because its body is unwinding.
        (Status::Failed, Some(index @ 1..)) if panics[index - 1] == panics[last] => index - 1,
        (Status::Failed | Status::Swallowed, Some(index)) => behind_assertion(panics, index)?,
        (Status::TimedOut, _) => first_in_background(panics)?,
        _ => return None,
    };

    let mut origin = seen;
    while let Some(earlier) = cause_of(panics, origin) {
        origin = earlier;
    }
    let panic = &panics[origin];
    // Any other panic in `drop` is best explained as the crash that it causes.
    if panic.hidden || status == Status::Crashed && !is_todo(&panic.message) {
        return None;
    }
    let symptom = (origin != seen).then(|| panics[seen].message.as_str());
    Some(Blame { panic, symptom })
}

/// Returns the index of the panic that explains the failed assertion at `index`. A panic that the
/// test has caught and ignored explains nothing.
fn behind_assertion(panics: &[PanicReport], index: usize) -> Option<usize> {
    let earlier = &panics[..index];
    let is_quoted = |panic: &PanicReport| {
        !panic.message.is_empty() && panics[index].message.contains(&panic.message)
    };
    if let Some(quoted) = earlier.iter().rposition(is_quoted) {
        Some(quoted)
    } else if mentions(&panics[index], &AFTER_ANY_PANIC) {
        Some(index)
    } else {
        first_in_background(earlier)
    }
}

/// If the panic at `index` only follows from an earlier one, returns the index of that one.
fn cause_of(panics: &[PanicReport], index: usize) -> Option<usize> {
    let panic = &panics[index];
    let earlier = &panics[..index];
    if mentions(panic, &AFTER_ANY_PANIC) {
        earlier.iter().rposition(|panic| !panic.hidden)
    } else if mentions(panic, &AFTER_A_LOST_THREAD) {
        first_in_background(earlier)
    } else {
        None
    }
}

fn mentions(panic: &PanicReport, phrases: &[&str]) -> bool {
    let message = &panic.message;
    !is_todo(message) && phrases.iter().any(|phrase| message.contains(phrase))
}

/// Returns the index of the submission's first panic in a task or on another thread.
fn first_in_background(panics: &[PanicReport]) -> Option<usize> {
    panics.iter().position(|panic| {
        let file = &panic.file;
        let is_theirs = Staged::student_file(file).is_some() || file.starts_with("/rustc/");
        panic.is_background && is_theirs
    })
}
