//! Tells the driver what the full exercise demands, and which sections of the handout say so.

pub(super) use super::probe::{can_see_losses, look, observe};

pub(super) const PARTITIONS: &str = "1.6";
pub(super) const RULES: &str = "1.6";
pub(super) const FAULTS: &str = "1.9";
pub(super) const INVARIANTS: &str = "1.10";
pub(super) const SEEDS: &str = "1.4";

/// A bug in tracing must cost only the criterion "events".
pub(super) const TRACES: bool = false;
/// The essential rules need only the network's `send` and `partition` (1.3).
pub(super) const NEEDS_WHOLE_NETWORK: bool = false;
/// A run checks all invariants before its first step, and `check_all_invariants` is a side feature.
pub(super) const RUNS_CHECK_ALL: bool = true;
