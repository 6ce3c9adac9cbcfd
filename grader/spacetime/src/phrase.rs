//! The phrases by which the message of a failed test told its kind before there was a [record](crate::failure).
//!
//! The grader still reads them in results that were stored without one. So they never change.

/// Begins the message of a simulated cluster whose invariant was violated.
pub const BROKEN: &str = "broken: ";

/// Something that had to happen did not happen in time. No rule was seen broken.
pub const NO_PROGRESS: &str = "no progress: ";

/// A step failed that only prepares the situation which the test is about.
pub const IN_SETUP: &str = "while the test was being set up: ";

/// A call did not return.
pub const NOT_RETURNED: &str = "has not returned";

/// On standard error: the call that took long has returned after all.
pub const RETURNED: &str = "(the slow call has returned)";

/// A test caught a panic of the submission. The panic's own message follows.
pub const PANICS: &str = "the submission panics: ";

/// Ends the message of a comparison that forgives a panic now and then.
pub const PANICS_TOO_OFTEN: &str = "\nIt panics so often that this rule could not be checked.";
