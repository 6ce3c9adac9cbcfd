//! Computes the value that a replica must have from the changes it has seen. This applies the
//! handout's rules directly, without using a CRDT.

use std::fmt::Write;

use super::braces;

/// The names of the replicas, deliberately unsorted.
pub(super) const NAMES: [&str; 5] = ["c", "a", "e", "A", "aé"];
/// The number of distinct values or keys. It is small so that changes often conflict.
pub(super) const DOMAIN: u32 = 3;

/// A change as the model knows it.
pub(super) struct Change {
    pub(super) number: u32,
    pub(super) replica: &'static str,
    pub(super) removes: bool,
    pub(super) with: u32,
    /// A bit set of the changes that the replica had seen when it made this one.
    pub(super) past: u64,
    /// The change's time, which only the last-writer-wins types use.
    pub(super) time: u64,
}

pub(super) fn visible(changes: &[Change], seen: u64) -> impl Iterator<Item = &Change> {
    let seen = move |change: &&Change| seen >> change.number & 1 == 1;
    changes.iter().filter(seen)
}

pub(super) fn latest<'a>(changes: impl Iterator<Item = &'a Change>) -> Option<&'a Change> {
    changes.max_by_key(|change| (change.time, change.replica))
}

pub(super) fn expected_counts(changes: &[&Change]) -> String {
    let count = |name: Option<&str>| -> u32 {
        let of = changes.iter();
        let of = of.filter(|change| name.is_none_or(|name| name == change.replica));
        of.map(|change| change.with + 1).sum()
    };
    let mut text = format!("value {}", count(None));
    for name in NAMES {
        let _ = write!(text, ", {name}: {}", count(Some(name)));
    }
    text
}

/// Returns the expected content of a set. An insertion survives unless it was seen by a later
/// removal or insertion of the same value.
pub(super) fn expected_set(changes: &[&Change]) -> String {
    let stays = |insertion: &&&Change| {
        let covers = |later: &&Change| {
            later.with == insertion.with && later.past >> insertion.number & 1 == 1
        };
        !insertion.removes && !changes.iter().any(covers)
    };
    let there = changes.iter().filter(stays);
    let mut values: Vec<u32> = there.map(|insertion| insertion.with).collect();
    values.sort_unstable();
    values.dedup();
    braces(values)
}

pub(super) fn expected_map(changes: &[&Change]) -> String {
    let get = |key: u32| {
        let writes = changes.iter().copied().filter(|change| change.with == key);
        let last = latest(writes).filter(|change| !change.removes);
        last.map(|change| change.number)
    };
    let there = (0..DOMAIN).filter_map(|key| Some(format!("{key}:{}", get(key)?)));
    braces(there)
}
