//! Tells the driver what this version of the exercise demands, and which sections say so.

pub(super) use super::probe::{can_see_losses, look, observe};

pub(super) const PARTITIONS: &str = "1.2";
pub(super) const RULES: &str = "1.3";
pub(super) const FAULTS: &str = "1.6";
pub(super) const INVARIANTS: &str = "1.7";
pub(super) const SEEDS: &str = "1.8";

/// Whether the runners record events.
pub(super) const TRACES: bool = true;
/// Whether the rule about partitions needs `can_communicate`, and covers healing and other calls.
pub(super) const NEEDS_WHOLE_NETWORK: bool = true;
/// Whether each run checks all invariants. If it need not, `check_all_invariants` is essential.
pub(super) const RUNS_CHECK_ALL: bool = false;
