//! The hidden tests make random calls on the submission's `CapSimulator`. Each criterion compares
//! the results with the reference's. The essential rules are checked on the submission alone, so
//! that an unrelated mistake does not count as breaking one.
//!
//! The criteria are `quorums`, `strong`, `cuts`, `sessions` and `latency`. The rest are helpers:
//!
//! - `calls` and `session_runs` generate the calls, and `systems` runs a test on them.
//! - `submission` makes a call and `oracle` repeats it on the reference, both through `sides`.
//! - `observed` describes what the call did.
//! - `register` and `session_model` are the models for the essential rules of 1.4 and 1.6.
//! - `rules` has the explanations that several checks share.

// generated: modules
mod calls;
mod cuts;
mod latency;
mod observed;
mod oracle;
mod quorums;
mod register;
mod rules;
mod session_model;
mod session_runs;
mod sessions;
mod sides;
mod strong;
mod submission;
mod systems;
// end generated

use ::cap_analyzer as reference;
use testbed::strategy::edge;

use crate::{CapSimulator, Record, Version};

/// Returns the name by which the API knows a node.
pub(crate) fn name(node: u32) -> String {
    format!("node-{node}")
}

/// Stores `count` records with large versions at one node, using each key as its own value. Returns
/// the keys, starting with the edge cases.
pub(crate) fn preload(system: &mut CapSimulator, node: u32, count: usize) -> Vec<String> {
    let mut keys = edge::TEXTS.map(str::to_owned).to_vec();
    keys.extend((keys.len()..count).map(|number| format!("key {number}")));

    // Counts start at 1, and must leave room for later writes.
    let counts = &edge::NUMBERS[1..8];
    for (index, key) in keys.iter().enumerate() {
        let version = Version {
            count: counts[index % counts.len()],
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
