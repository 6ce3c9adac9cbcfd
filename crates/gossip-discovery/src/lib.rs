//! Nodes that exchange what they know with random peers, until all know the same.
//!
//! - [`ChitchatCluster`]: keys and values that each node publishes. Nodes compare digests, and send
//!   only the changes that the other one lacks (van Renesse and others, "Efficient Reconciliation
//!   and Flow Control for Anti-Entropy Protocols", 2008).
//! - [`GossipProtocol`]: the members of the cluster, by push, pull or both (Demers and others,
//!   "Epidemic Algorithms for Replicated Database Maintenance", 1987).
//! - [`AggregateGossip`]: averages, sums and counts over all nodes (Jelasity, Montresor, Babaoglu,
//!   "Gossip-Based Aggregation in Large Dynamic Networks", 2005).
// solution
//!
//! # Design
//!
//! The three protocols share no state. In the first two, only a node itself changes what is said
//! about it, and it numbers its changes. Two copies are compared by (generation, version), where
//! the generation rises with each restart, so no clocks of different nodes are compared.
//!
//! A digest names one version for each node, which means "I have every change up to here". A delta
//! therefore sends changes in the order of their versions, and may be cut off after any of them. A
//! deletion travels as a tombstone. A copy that has missed a tombstone that is now purged cannot be
//! repaired, and starts again from nothing.
//!
//! An aggregate keeps two sums constant over all nodes, that of the estimates and that of the
//! weights.
//!
//! # Limits
//!
//! - There is no network and no timer: the caller carries the messages, and starts each round.
//! - Members are suspected after a fixed number of silent rounds, and dead members are never
//!   forgotten.
//! - An exchange of aggregates changes both nodes at once, in memory. Over a network, a lost reply
//!   would change the sums.
//!
//! # Reading order
//!
//! 1. `member.rs` and `protocol.rs`: push, pull, and failure detection by heartbeat counters.
//! 2. `node_state.rs`: `delta` and `apply` for one node's keys. Read them without tombstones first.
//! 3. `cluster.rs`: the same for all nodes.
//! 4. `aggregate.rs`.
// end solution

use std::time::{SystemTime, UNIX_EPOCH};

#[cfg(test)]
#[path = "../hidden/mod.rs"]
mod hidden;
#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

mod aggregate;
mod cluster;
mod member;
mod node_state;
mod protocol;

pub use aggregate::AggregateGossip;
pub use cluster::{ChitchatCluster, ClusterState};
pub use member::{GossipMessage, GossipMode, MemberInfo, MemberState};
pub use node_state::{Change, Delta, Digest, NodeDelta, NodeDigest, NodeState};
pub use protocol::GossipProtocol;

/// Returns the milliseconds since 1970, so that a later start gets a greater generation.
fn generation_now() -> u64 {
    let since_1970 = SystemTime::now().duration_since(UNIX_EPOCH);
    since_1970.map_or(0, |time| time.as_millis() as u64)
}
