//! The hidden tests.

// generated: modules
mod calls;
mod cuts;
mod latency;
mod quorums;
mod sessions;
mod strong;
mod systems;
// end generated

use ::cap_analyzer as reference;
use testbed::strategy::edge;

use crate::{CapSimulator, Record, Version};

pub(crate) fn name(node: u32) -> String {
    format!("node-{node}")
}

/// Stores `count` records with large versions at one node, using each key as its own value. Returns
/// the keys, starting with the edge cases.
pub(crate) fn preload(system: &mut CapSimulator, node: u32, count: usize) -> Vec<String> {
    let mut keys = edge::TEXTS.map(str::to_owned).to_vec();
    keys.extend((keys.len()..count).map(|number| format!("key {number}")));
    for (index, key) in keys.iter().enumerate() {
        let version = Version {
            count: edge::NUMBERS[1 + index % 7],
            node,
        };
        let record = Record {
            version,
            value: key.clone().into_bytes(),
            causes: Default::default(),
        };
        system.network().store(node, node, key, &record);
    }
    keys
}
