//! Tells the driver what this version of the exercise demands, and which sections say so.

pub(super) const ONE_LEADER: &str = "1.2";
pub(super) const COMPLETE_LEADER: &str = "1.2";
pub(super) const LOGS_MATCH: &str = "1.3";
pub(super) const COMMITMENT: &str = "1.4";
pub(super) const PROGRESS: &str = "1.4";
pub(super) const TIMERS: &str = "1.4, 1.5";

/// Whether `is_committed` must agree with `commit_index`.
pub(super) const CHECKS_IS_COMMITTED: bool = true;
/// Whether the timers of two nodes never fire together, except in a cold start.
pub(super) const SKEWS_TIMERS: bool = false;

/// Returns the message for a cluster that has not done its job.
pub(super) fn no_progress(message: String) -> String {
    message
}
