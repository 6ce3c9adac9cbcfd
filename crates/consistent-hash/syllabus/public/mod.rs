//! The syllabus's scenarios, and checks of the essential rules.

use crate::{ConsistentHashConfig, ConsistentHashRing, LookupResult, PhysicalNode};

pub(super) mod driver;
pub(super) mod essential;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;

pub(super) fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_owned(),
        address: format!("{id}.example:8080"),
        weight,
    }
}

/// Returns a ring with `count` nodes of weight 1, named `node0`, `node1` and so on.
pub(super) fn ring_of(count: usize, virtual_nodes: usize, copies: usize) -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes,
        replication_factor: copies,
    });
    for number in 0..count {
        ring.add_node(node(&format!("node{number}"), 1));
    }
    ring
}

pub(super) fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("key_{number}")).collect()
}

pub(super) fn find(ring: &ConsistentHashRing, key: &str) -> LookupResult {
    let found = ring.lookup(key);
    found.unwrap_or_else(|| panic!("lookup({key:?}) returned None, but the ring has nodes"))
}
