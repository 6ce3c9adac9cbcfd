//! Tells the driver what this version of the exercise demands, and which sections say so.

use std::collections::HashMap;

use crate::{GossipProtocol, MemberId};

pub(super) const JOINING: &str = "1.2";
pub(super) const PROBES: &str = "1.3";
pub(super) const SUSPICION: &str = "1.4";
pub(super) const PRECEDENCE: &str = "1.5";
pub(super) const REFUTATION: &str = "1.5";
pub(super) const NEWS: &str = "1.7";
pub(super) const LOAD: &str = "1.7";

/// Whether a member may rely on a timer that fires although a later one has its name (1.1).
pub(super) const MAY_KEEP_OLD_TIMERS: bool = true;
/// Whether a member may measure its waits with the real clock.
pub(super) const MAY_READ_CLOCK: bool = true;
/// Whether the histories of every rule call `update_metadata`, or only those about news.
pub(super) const ALWAYS_SETS_METADATA: bool = true;
/// Whether members that answer each other without end fail a test.
pub(super) const FORBIDS_FLOODS: bool = true;

/// Returns how many milliseconds a suspect must get for its refutation.
pub(super) fn min_suspicion(probe_timeout: u64) -> u64 {
    probe_timeout
}

/// Returns the metadata that the `node` has for the member `id`.
pub(super) fn metadata<'a>(
    node: &'a GossipProtocol,
    id: &MemberId,
) -> Option<&'a HashMap<String, String>> {
    node.get_metadata(id)
}

/// Returns the message for a cluster that has not done its job.
pub(super) fn no_progress(message: String) -> String {
    message
}
