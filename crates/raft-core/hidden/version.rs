//! Tells the driver what the full exercise demands, and which sections of the handout say so.

pub(super) use testbed::no_progress;

pub(super) const ONE_LEADER: &str = "1.11";
pub(super) const COMPLETE_LEADER: &str = "1.13";
pub(super) const LOGS_MATCH: &str = "1.12";
pub(super) const COMMITMENT: &str = "1.9";
pub(super) const PROGRESS: &str = "1.11";
pub(super) const TIMERS: &str = "1.6, 1.15";

/// No essential rule needs `is_committed`.
pub(super) const CHECKS_IS_COMMITTED: bool = false;
/// The handout promises split votes only among three members, which the cold starts test.
pub(super) const SKEWS_TIMERS: bool = true;
