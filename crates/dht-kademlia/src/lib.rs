//! Kademlia: a hash table spread over nodes of which each knows only a few others.
// solution
//!
//! # Design
//!
//! Node ids and keys are numbers of 256 bits, and the distance between two of them is their XOR.
//! Bucket i of the routing table holds up to k nodes that share exactly i leading bits with the
//! local id. A node thus knows its neighbourhood well and the rest of the space coarsely, and each
//! round of a lookup typically gains at least one bit.
//!
//! A lookup is iterative: the asking node keeps up to α requests in flight, always to the nearest
//! nodes that it has not asked, and stops when the k nearest that are not silent have answered. A
//! full bucket prefers its old nodes. A newcomer waits until the oldest node fails a ping, so a
//! flood of new ids cannot displace nodes that work.
//!
//! `Dht` stores data under its hash. A reader can then check a value, and goes on searching if a
//! node lies.
//!
//! # Limits
//!
//! - Values never expire, and have no versions: after a second `put`, a `get` may still find the
//!   first value.
//! - No task runs in the background. The caller has to call `check_oldest` and `republish`, and the
//!   transport sets the timeouts.
//! - Ids are free to choose, so an attacker with k ids next to a key can hide that key.
//! - `closest` sorts the whole routing table for every request. The table has only O(k log n)
//!   entries.
//!
//! # Reading order
//!
//! 1. `id.rs`: the XOR distance.
//! 2. `bucket.rs`, then `table.rs`.
//! 3. `lookup.rs`: the state of one lookup, without a network.
//! 4. `node.rs`: `search` drives a lookup; `bootstrap`, `put` and `get` are built on it.
//! 5. `dht.rs`: content addressing.
//!
//! `fingers.rs` is Chord's routing table, for comparison. Nothing else uses it.
// end solution

#[cfg(test)]
#[path = "../hidden/mod.rs"]
mod hidden;
#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

mod bucket;
mod dht;
mod error;
mod fingers;
mod id;
// solution
mod lookup;
// end solution
mod message;
mod node;
mod table;

pub use bucket::KBucket;
pub use dht::Dht;
pub use error::DhtError;
pub use fingers::FingerTable;
pub use id::{Key, NodeId};
pub use message::{KademliaMessage, NodeAddr, Reply, Transport};
pub use node::KademliaNode;
pub use table::RoutingTable;
