//! The hidden tests.

// generated: modules
mod clusters;
mod deletes;
mod explore;
mod handoff;
mod history;
mod multi_leader;
mod quorums;
mod single_leader;
mod trees;
mod versions;
// end generated

use ::replication_strategies as reference;
use chrono::{DateTime, TimeDelta, Utc};
use testbed::strategy::{BoxedStrategy, Strategy, edge};

/// Returns the time `seconds` after the Unix epoch.
pub(crate) fn time(seconds: u32) -> DateTime<Utc> {
    DateTime::from_timestamp(seconds.into(), 0).expect("any u32 is a valid time")
}

/// Generates times that often tie, and sometimes differ by under a second or lie far in the future.
pub(crate) fn times() -> BoxedStrategy<DateTime<Utc>> {
    let just_after = |nanos| time(1) + TimeDelta::nanoseconds(nanos);
    edge::or(
        (0..3_u32).prop_map(time),
        vec![just_after(1), just_after(1_000_000), time(u32::MAX)],
    )
}

/// Returns `count` distinct keys, starting with the edge cases.
pub(crate) fn keys(count: usize) -> Vec<String> {
    let mut keys = edge::TEXTS.map(str::to_owned).to_vec();
    keys.extend((keys.len()..count).map(|number| format!("key {number}")));
    keys
}

/// The number of keys in large tests that involve hash trees. It is below `MANY` because a
/// submission may recompute each hash from all its keys.
pub(crate) const DIFFERING_KEYS: usize = 1_100;
