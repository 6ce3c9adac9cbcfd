//! Tells the driver what the full exercise demands, and which sections of the handout say so.

use std::collections::HashMap;

pub(super) use testbed::no_progress;

use crate::{GossipProtocol, MemberId};

pub(super) const JOINING: &str = "1.3, 1.9";
pub(super) const PROBES: &str = "1.5";
pub(super) const SUSPICION: &str = "1.6";
pub(super) const PRECEDENCE: &str = "1.7";
pub(super) const REFUTATION: &str = "1.8";
pub(super) const NEWS: &str = "1.9";
pub(super) const LOAD: &str = "1.9";

/// A timer replaces a pending one of the same name.
pub(super) const MAY_KEEP_OLD_TIMERS: bool = false;
/// A member reads the clock only to set `last_update`.
pub(super) const MAY_READ_CLOCK: bool = false;
/// A mistake in `update_metadata` must cost only the points of its own criterion.
pub(super) const ALWAYS_SETS_METADATA: bool = false;
/// That the gossip ends is an ordinary rule (1.12).
pub(super) const FORBIDS_FLOODS: bool = false;

/// A suspicion of the wrong length only costs points, so this asks for no more than `model` does.
pub(super) fn min_suspicion(probe_timeout: u64) -> u64 {
    probe_timeout.min(500)
}

/// Reads the member list, because no essential rule needs `get_metadata`.
pub(super) fn metadata<'a>(
    node: &'a GossipProtocol,
    id: &MemberId,
) -> Option<&'a HashMap<String, String>> {
    let member = node.all_members().into_iter().find(|it| it.id == *id)?;
    Some(&member.metadata)
}
