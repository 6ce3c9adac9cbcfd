//! Computes the value that a replica must have from the changes it has seen. This applies the
//! handout's rules directly, without using a CRDT.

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
    /// The time that a register gave to this write.
    pub(super) time: u64,
    /// A bit set of the writes to the same key of a map that win against this one.
    pub(super) beaten_by: u64,
    /// A bit set of the writes to the same key of a map that were seen to lose against this one.
    pub(super) beats: u64,
}

/// Returns the numbers of writes to a map that no timestamps can put into one order, because each
/// has seen or beaten another of them, and is seen or beaten by another.
pub(super) fn unordered_writes(changes: &[Change]) -> Vec<u32> {
    let is_later = |one: &Change, other: &Change| (one.past | one.beats) >> other.number & 1 == 1;
    let mut rest: Vec<&Change> = changes.iter().collect();
    while let Some(first_or_last) = rest.iter().position(|write| {
        let is_first = !rest.iter().any(|other| is_later(write, other));
        is_first || !rest.iter().any(|other| is_later(other, write))
    }) {
        rest.remove(first_or_last);
    }
    rest.iter().map(|write| write.number).collect()
}

pub(super) fn visible(changes: &[Change], seen: u64) -> impl Iterator<Item = &Change> {
    let seen = move |change: &&Change| seen >> change.number & 1 == 1;
    changes.iter().filter(seen)
}

pub(super) fn latest<'a>(changes: impl Iterator<Item = &'a Change>) -> Option<&'a Change> {
    changes.max_by_key(|change| (change.time, change.replica))
}

pub(super) fn expected_counts(changes: &[&Change]) -> String {
    let sum: u32 = changes.iter().map(|change| change.with + 1).sum();
    format!("value {sum}")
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
    let seen: u64 = changes.iter().map(|change| 1 << change.number).sum();
    let winners = changes
        .iter()
        .filter(|change| !change.removes && change.beaten_by & seen == 0);
    braces(winners.map(|change| format!("{}:{}", change.with, change.number)))
}
