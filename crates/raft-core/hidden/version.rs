//! Tells the driver what the full exercise demands, and which sections of the handout say so.

use std::time::Duration;

pub(super) use testbed::no_progress;

pub(super) const ONE_LEADER: &str = "1.11";
pub(super) const COMPLETE_LEADER: &str = "1.13";
pub(super) const LOGS_MATCH: &str = "1.12";
pub(super) const COMMITMENT: &str = "1.9";
pub(super) const PROGRESS: &str = "1.11";
pub(super) const TIMERS: &str = "1.6, 1.15";

/// No essential rule needs `is_committed`.
pub(super) const CHECKS_IS_COMMITTED: bool = false;
/// Drawing a timeout only once is an ordinary mistake, even if two members happen to draw the same.
/// The skew ends such a tie, and `timers` tests split votes on many pairs of members instead.
pub(super) const TIMER_SKEW: Duration = Duration::from_micros(1);
