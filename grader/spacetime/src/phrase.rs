//! The phrases that identify the kind of a failure in its message.
//!
//! The grader relies on them for results that were stored without a [record](crate::failure), so
//! they must never change.

/// Begins the message of a simulated cluster whose invariant was violated.
pub const BROKEN: &str = "broken: ";

/// Begins the message when an expected event did not happen in time.
pub const NO_PROGRESS: &str = "no progress: ";

/// Begins the message when a test failed while setting up its scenario.
pub const IN_SETUP: &str = "while the test was being set up: ";

/// Appears in the message about a call that hangs.
pub const NOT_RETURNED: &str = "has not returned";

/// Appears on standard error when a call that seemed to hang has returned.
pub const RETURNED: &str = "(the slow call has returned)";

/// A test caught a panic of the submission. The panic's own message follows.
pub const PANICS: &str = "the submission panics: ";

/// Ends the message of a comparison that tolerates occasional panics, but met too many.
pub const PANICS_TOO_OFTEN: &str = "\nIt panics so often that this rule could not be checked.";

const AFTER_SEED: &str = "brings this run back";

/// Returns the line that gives the seed of a failed run. Students' workspaces read the seed from it.
#[doc(hidden)]
#[must_use]
pub fn seed_line(seed: impl std::fmt::Display) -> String {
    format!("seed {seed} {AFTER_SEED}")
}

/// Whether `message` quotes the panic with which the standard library, Tokio or the testbed reports
/// that the system refused to start a thread.
#[doc(hidden)]
#[must_use]
pub fn is_about_a_refused_thread(message: &str) -> bool {
    let phrases = [
        "failed to spawn thread",
        "OS can't spawn worker thread",
        "cannot start a thread",
    ];
    phrases.iter().any(|phrase| message.contains(phrase))
}

/// Whether a failure's `message` contains a [`seed_line`].
#[doc(hidden)]
#[must_use]
pub fn names_a_seed(message: &str) -> bool {
    message.contains(AFTER_SEED)
}
