//! Sentences that tests write or quote.

use crate::failure::mark_seed;

/// Ends the message of a comparison that tolerates occasional panics, but met too many.
pub const PANICS_TOO_OFTEN: &str = "\nIt panics so often that this rule could not be checked.";

/// Returns the line that gives the seed of a failed run. The seed becomes part of the failure's
/// [record](crate::failure::Record).
#[must_use]
pub fn seed_line(seed: impl std::fmt::Display) -> String {
    format!("seed {} brings this run back", mark_seed(seed))
}

/// Whether `message` quotes the panic with which the standard library, Tokio or the testbed reports
/// that the system refused to start a thread.
#[must_use]
pub fn is_about_a_refused_thread(message: &str) -> bool {
    let phrases = [
        "failed to spawn thread",
        "OS can't spawn worker thread",
        "cannot start a thread",
    ];
    phrases.iter().any(|phrase| message.contains(phrase))
}
