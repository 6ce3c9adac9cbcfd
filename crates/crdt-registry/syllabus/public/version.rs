//! Tells the driver what this version of the exercise demands, and which sections say so.

use crate::{LWWMap, LWWRegister, ORSet, ReplicaId};

pub(super) const LAWS: &str = "1.1";
pub(super) const GROWING_COUNTER: &str = "1.2";
pub(super) const COUNTER_BOTH_WAYS: &str = "1.2";
pub(super) const REGISTER: &str = "1.3";
pub(super) const SET: &str = "1.4";
pub(super) const MAP: &str = "1.5";

/// Whether removing an absent key from a map must count as a write.
pub(super) const REMOVES_ABSENT_KEYS: bool = false;

pub(super) fn new_register(replica: ReplicaId) -> LWWRegister<i64> {
    LWWRegister::new(replica)
}

pub(super) fn new_map(replica: ReplicaId) -> LWWMap<usize, i64> {
    LWWMap::new(replica)
}

/// Returns for each of the `values` whether it is in the `set`.
pub(super) fn contains(set: &ORSet<usize>, values: &[usize]) -> Vec<bool> {
    values.iter().map(|value| set.contains(value)).collect()
}

/// Returns the call that shows whether the `value` is in a set.
pub(super) fn describe_contains(value: usize) -> String {
    format!("contains(&{value})")
}
