//! Most hidden tests make the same random calls on the submission's ring and on the reference's,
//! and compare only the results that their criterion covers. `rings` generates the calls, and
//! `rings_side.rs` performs them. `driver` adds the syllabus version's histories, which are longer and
//! have other names and sizes, and cites the sections in `version`.
//!
//! Each of the other modules tests one criterion, except that `shared` and `races` both test the
//! shared ring, on real threads. A test needs only the lesson's steps up to its own, so those of the
//! early steps remove nodes only if `remove_node` is written. This file builds small rings and
//! formats their contents.

// generated: modules
mod adding;
mod collisions;
mod hashing;
mod lookups;
mod races;
mod rebalancing;
mod removing;
mod replacing;
mod replicas;
mod rings;
mod shared;
mod simulation;
mod statistics;
mod the_ring;
mod version;
mod virtual_nodes;
// end generated

#[path = "../syllabus/public/driver/mod.rs"]
mod driver;

use ::consistent_hash as reference;
use testbed::check_text as check;

use crate::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};

/// Checks that two long lists are equal, and reports only their differences if they are not.
#[track_caller]
fn check_list(what: &str, got: &[String], want: &[String], rule: &str) {
    if got == want {
        return;
    }
    let beyond = |these: &[String], those: &[String]| {
        let extra: Vec<&str> = these
            .iter()
            .filter(|one| !those.contains(one))
            .map(String::as_str)
            .collect();
        match extra.len() {
            0 => "nothing".to_string(),
            1..=3 => extra.join(", "),
            more => format!("{} and {} more", extra[..3].join(", "), more - 3),
        }
    };
    panic!(
        "{what} has {} entries, expected {}. Missing: {}. Unexpected: {}. The rule: {rule}",
        got.len(),
        want.len(),
        beyond(want, got),
        beyond(got, want),
    );
}

/// Formats positions and their nodes. A long list is summarised by its length and sum.
fn positions<'a>(points: impl ExactSizeIterator<Item = (u64, &'a str)>) -> String {
    if points.len() == 0 {
        return "none".to_string();
    }
    if points.len() > 60 {
        let count = points.len();
        let sum = points.fold(0, |sum: u64, (position, _)| sum.wrapping_add(position));
        return format!("{count} positions with the sum {}", hex(sum));
    }
    let points = points.map(|(position, id)| match id {
        "" => hex(position),
        _ => format!("{} of {id}", hex(position)),
    });
    let points: Vec<String> = points.collect();
    match points.len() {
        1 => points.join(""),
        count => format!("{count} positions ({})", points.join(", ")),
    }
}

/// Returns the primary that the reference finds for `hash`. `nodes` holds ids and weights.
fn right_primary(virtual_nodes: usize, nodes: &[(&str, u32)], hash: u64) -> String {
    let mut ring = reference::ConsistentHashRing::new(reference::ConsistentHashConfig {
        virtual_nodes,
        replication_factor: 1,
    });
    for (id, weight) in nodes {
        ring.add_node(reference::PhysicalNode {
            id: id.to_string(),
            address: String::new(),
            weight: *weight,
        });
    }
    let found = ring.lookup_hash(hash);
    found.map_or_else(|| "no node".to_string(), |found| found.primary.id)
}

/// Formats a hash or position for a failure message.
fn hex(hash: u64) -> String {
    format!("{hash:#018x}")
}

/// Creates a node whose address is derived from its id.
fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_string(),
        address: format!("{id}.example:8080"),
        weight,
    }
}

/// A ring of nodes of weight 1, added in this order.
fn ring(virtual_nodes: usize, replication_factor: usize, ids: &[&str]) -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes,
        replication_factor,
    });
    for id in ids {
        ring.add_node(node(id, 1));
    }
    ring
}

/// Returns `count` keys, named `key_0`, `key_1` and so on.
fn keys(count: usize) -> Vec<String> {
    (0..count).map(|n| format!("key_{n}")).collect()
}
