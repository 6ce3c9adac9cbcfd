//! Tells the driver what this version of the exercise demands, and which sections say so.

use std::time::Duration;

pub(super) use super::network::Network;
use crate::{ReplicationManager, WalRecord};

pub(super) const LOG: &str = "1.3";
pub(super) const ACKNOWLEDGEMENTS: &str = "1.3";
pub(super) const VOTES: &str = "1.6";
pub(super) const SUCCESSOR: &str = "1.6";
pub(super) const FAILOVER: &str = "1.7";
pub(super) const PROMOTION: &str = "1.8";

/// Whether the managers use real sockets, and may read the real clock.
pub(super) const USES_TCP: bool = true;
/// Whether the driver plays the operator, who describes the cluster in `replicas`, repeats
/// elections, and calls `promote`, `demote` and `apply`.
pub(super) const HAS_OPERATOR: bool = true;
/// Whether `replicate` must wait too, and each call for exactly the replicas that its mode names.
pub(super) const WAITS_EXACTLY: bool = false;
/// Whether the first primary always has the id 1.
pub(super) const BEGINS_WITH_NODE_1: bool = true;
pub(super) const MIN_SYNC_TIMEOUT: Duration = Duration::ZERO;
/// How long a manager gets in real time, in case it measures its timeouts with `std::time`.
pub(super) const LAST_CHANCE: Duration = Duration::from_secs(5);

/// Whether the `manager` has won an election, as far as its API shows.
pub(super) async fn is_elected(manager: &ReplicationManager) -> bool {
    manager.is_primary().await
}

/// Returns the log of a manager, if its API shows it.
pub(super) async fn read_log(_: &ReplicationManager) -> Option<Vec<WalRecord>> {
    None
}

/// Returns the message for a cluster that has not done its job.
pub(super) fn no_progress(message: String) -> String {
    message
}

/// Plays a history. In this version, it may call any function.
pub(super) fn if_written<T>(play: impl FnOnce() -> T) -> Option<T> {
    Some(play())
}
