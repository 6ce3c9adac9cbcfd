//! Tells the driver what the full exercise demands, and which sections of the handout say so.
//!
//! No essential rule needs `contains`, or the `new` of a register or a map. The clocks stand still
//! here, so that concurrent writes often have the same time. `world` tests clocks that jump.

use std::sync::Arc;

use crate::{LWWMap, LWWRegister, ManualClock, ORSet, ReplicaId};

pub(super) const LAWS: &str = "1.3";
pub(super) const GROWING_COUNTER: &str = "1.4";
pub(super) const COUNTER_BOTH_WAYS: &str = "1.5";
pub(super) const REGISTER: &str = "1.7, 1.8";
pub(super) const SET: &str = "1.9, 1.10";
pub(super) const MAP: &str = "1.12, 1.8";

/// A removal is a write even if the key is unknown (1.12).
pub(super) const REMOVES_ABSENT_KEYS: bool = true;

pub(super) fn new_register(replica: ReplicaId) -> LWWRegister<i64> {
    LWWRegister::with_clock(replica, Arc::new(ManualClock::new(0)))
}

pub(super) fn new_map(replica: ReplicaId) -> LWWMap<usize, i64> {
    LWWMap::with_clock(replica, Arc::new(ManualClock::new(0)))
}

pub(super) fn contains(set: &ORSet<usize>, values: &[usize]) -> Vec<bool> {
    let present = set.values();
    values.iter().map(|value| present.contains(value)).collect()
}

pub(super) fn describe_contains(value: usize) -> String {
    format!("values().contains(&{value})")
}
