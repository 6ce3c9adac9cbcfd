//! The hidden tests compare each type with the reference on random calls, and check the essential
//! rules separately, in simulated elections and on real threads.
//!
//! The criteria are in `detectors`, `elections`, `shards` and `members`. Each has a file ending in
//! `_side.rs`, which makes the calls on both implementations. The other modules are helpers:
//!
//! - `election_cluster` carries messages between nodes of the kind that `election_node` defines,
//!   and `election_pair` is such a node that runs both implementations.
//! - `member_calls` and `member_races` hold the random and the concurrent scenarios of `members`.
//! - `threads` makes calls overlap.

// generated: modules
mod detectors;
mod election_cluster;
mod election_node;
mod election_pair;
mod elections;
mod member_calls;
mod member_races;
mod members;
mod shards;
mod threads;
// end generated

use std::panic::{AssertUnwindSafe, catch_unwind};

use ::cluster_manager as reference;
pub(crate) use testbed::check;
pub(crate) use threads::{at_once, repeat_race};
use tokio::sync::watch;

use crate::{ClusterConfig, ClusterManager, NodeId};

const EQUAL_SHARES: &str = "The healthy members must own all shards, in equal shares. (1.6)";
const SERVING: &str = "`serving` must list exactly the healthy members whose latest probes say \
                       that they are alive and ready. (1.6)";

pub(crate) fn ids(numbers: impl IntoIterator<Item = u64>) -> Vec<NodeId> {
    numbers.into_iter().map(NodeId).collect()
}

/// Returns a closed channel if `subscribe` panics, since a student need not implement it to pass.
fn or_closed<T: Default>(subscribe: impl FnOnce() -> watch::Receiver<T>) -> watch::Receiver<T> {
    catch_unwind(AssertUnwindSafe(subscribe)).unwrap_or_else(|_| watch::channel(T::default()).1)
}

fn manager_with_shards(num_shards: u32) -> ClusterManager {
    ClusterManager::new(ClusterConfig {
        num_shards,
        ..ClusterConfig::default()
    })
}
