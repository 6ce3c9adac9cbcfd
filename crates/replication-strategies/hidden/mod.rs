//! The hidden tests compare each kind of cluster with the reference on random calls, and script the
//! rare or large cases. The essential rules are checked on the submission alone, against what its
//! clients have seen, because correct solutions may number their writes differently.
//!
//! Four modules are helpers. `clusters` generates and makes calls on a leaderless cluster, and
//! `history` checks the essential rules on them. `leader_calls` generates calls for a single
//! leader. `explore` searches the states that three nodes can reach. Each of the other modules
//! tests one criterion. A file that ends in `_side.rs` is compiled once for each implementation.
//!
//! A scenario that ignores a call's result with `let _` leaves that result to another test.

// generated: modules
mod clusters;
mod deletes;
mod explore;
mod handoff;
mod history;
mod leader_calls;
mod multi_leader;
mod quorums;
mod single_leader;
mod trees;
mod versions;
// end generated

use std::panic::{AssertUnwindSafe, catch_unwind};

use ::replication_strategies as reference;
use chrono::{DateTime, TimeDelta, Utc};
use testbed::strategy::{BoxedStrategy, Strategy, edge};

use crate::{LeaderlessCluster, Record};

/// Adds nodes to a new cluster, home nodes first.
fn with_nodes(cluster: LeaderlessCluster, nodes: &[&str]) -> LeaderlessCluster {
    for node in nodes {
        cluster.add_node(node);
    }
    cluster
}

/// Makes a call that a student need not implement to pass, and returns `None` if it panics.
fn try_call<T>(call: impl Future<Output = T>) -> Option<T> {
    catch_unwind(AssertUnwindSafe(|| testbed::block_on(call))).ok()
}

/// Creates a cluster with three home nodes and R = 2, whose quorum is sloppy if that is implemented.
fn try_sloppy(w: usize) -> LeaderlessCluster {
    let strict = || LeaderlessCluster::new(3, 2, w);
    catch_unwind(|| strict().with_sloppy_quorum()).unwrap_or_else(|_| strict())
}

fn values_of(record: &Record) -> Vec<String> {
    let values = record.values.iter();
    values.map(|value| value.value.clone()).collect()
}

/// Returns every subset of the nodes, starting with the empty one.
fn subsets<'a>(nodes: &[&'a str]) -> Vec<Vec<&'a str>> {
    let mut subsets = vec![Vec::new()];
    for &node in nodes {
        for mut subset in subsets.clone() {
            subset.push(node);
            subsets.push(subset);
        }
    }
    subsets
}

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

/// The number of writes in the large tests of essential rules. It is below `MANY` because a
/// submission may copy all its data for each write.
const MISSED_WRITES: usize = 2_100;
