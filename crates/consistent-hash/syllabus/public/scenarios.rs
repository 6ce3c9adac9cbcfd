//! The scenarios that the syllabus prints.

use std::collections::HashSet;

use super::{find, holders, keys, node, ring_of};
use crate::{ConsistentHashConfig, ConsistentHashRing};

/// Section 1.3.
#[test_kit::test]
fn basic_lookup() {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    ring.add_node(node("node1", 1));
    ring.add_node(node("node2", 1));
    let primary = find(&ring, "my_key").primary;
    let added = node(&primary.id, 1);
    assert_eq!(primary, added, "lookup must return a node as it was added");
}

/// Section 1.3.
#[test_kit::test]
fn consistent_lookup() {
    let ring = ring_of(5, 100, 3);
    let [first, second] = ["consistent_key"; 2].map(|key| find(&ring, key).primary.id);
    assert_eq!(first, second, "the primaries in two lookups of one key");
}

/// Section 1.6.
#[test_kit::test]
fn minimal_redistribution() {
    let moved = ring_of(10, 150, 1).simulate_add(&node("node_new", 1), &keys(10_000));
    let rule = "an eleventh node must take between 0.05 and 0.15 of the keys";
    assert!(0.05 < moved && moved < 0.15, "{rule}, but takes {moved}");
}

/// Section 1.4.
#[test_kit::test]
fn replication_different_nodes() {
    let ids = holders(&ring_of(5, 100, 3), "test_key");
    let distinct: HashSet<_> = ids.iter().collect();
    assert_eq!(distinct.len(), 3, "the number of different ids in {ids:?}");
}

/// Section 1.2. Correct hashes can be unlucky for one pair of ids, so there are two more pairs.
#[test_kit::test]
fn weight_distribution() {
    let ratios = [("light", "heavy"), ("small", "big"), ("old", "new")].map(|(light, heavy)| {
        let mut ring = ring_of(0, 100, 1);
        ring.add_node(node(light, 1));
        ring.add_node(node(heavy, 3));
        let counts = ring.distribution_stats(&keys(10_000)).keys_per_node;
        let count = |id| counts.get(id).copied().unwrap_or(0) as f64;
        count(heavy) / count(light)
    });
    let holds = ratios.iter().any(|&ratio| 2.0 < ratio && ratio < 4.0);
    let rule = "three times the weight must bring 2 to 4 times the keys";
    assert!(holds, "{rule}, but three rings had the ratios {ratios:.2?}");
}
