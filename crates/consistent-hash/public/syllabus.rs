//! The tests of the syllabus.

use std::collections::HashSet;

use crate::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};

fn node(id: &str, host: usize, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_owned(),
        address: format!("10.0.0.{host}:8080"),
        weight,
    }
}

/// A ring of `node0`, `node1` and so on.
fn ring(virtual_nodes: usize, replication_factor: usize, nodes: usize) -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes,
        replication_factor,
    });
    for number in 0..nodes {
        ring.add_node(node(&format!("node{number}"), number, 1));
    }
    ring
}

fn keys() -> Vec<String> {
    (0..10_000).map(|number| format!("key_{number}")).collect()
}

/// Section 1.5.
#[test_kit::test]
fn test_basic_lookup() {
    let members = [node("node1", 1, 1), node("node2", 2, 1)];
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    for member in &members {
        ring.add_node(member.clone());
    }
    let primary = ring
        .lookup("my_key")
        .expect("the lookup should find a node, because the ring has two")
        .primary;
    assert!(
        members.contains(&primary),
        "the primary should be one of the two members; got {primary:?}"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_consistent_lookup() {
    let ring = ring(100, 3, 5);
    let primary = || {
        ring.lookup("consistent_key")
            .expect("the lookup should find a node, because the ring has five")
            .primary
            .id
    };
    assert_eq!(
        primary(),
        primary(),
        "both lookups should find the same primary: the ring has not changed between them"
    );
}

/// Section 1.13.
#[test_kit::test]
fn test_minimal_redistribution() {
    let moving = ring(150, 1, 10).simulate_add(&node("node_new", 100, 1), &keys());
    assert!(
        moving > 0.05 && moving < 0.15,
        "`simulate_add` should report that an eleventh node takes about 1/11 of the keys (0.05 to \
         0.15); got {moving}"
    );
}

/// Section 1.7.
#[test_kit::test]
fn test_replication_different_nodes() {
    let found = ring(100, 3, 5)
        .lookup("test_key")
        .expect("the lookup should find a node, because the ring has five");
    let mut ids: HashSet<_> = found.replicas.into_iter().map(|node| node.id).collect();
    ids.insert(found.primary.id);
    assert_eq!(
        ids.len(),
        3,
        "the three copies should be on three different nodes: two copies on one machine are lost \
         together"
    );
}

/// Section 1.6, hint 4.
#[test_kit::test]
fn test_weight_distribution() {
    // Correct hashes can be unlucky for one pair of ids, so there are two more pairs.
    let ratios = [("light", "heavy"), ("small", "big"), ("old", "new")].map(|(light, heavy)| {
        let mut ring = ring(100, 1, 0);
        ring.add_node(node(light, 1, 1));
        ring.add_node(node(heavy, 2, 3));
        let counts = ring.distribution_stats(&keys()).keys_per_node;
        let count = |id| counts.get(id).copied().unwrap_or(0) as f64;
        count(heavy) / count(light)
    });
    assert!(
        ratios.iter().any(|&ratio| ratio > 2.0 && ratio < 4.0),
        "`distribution_stats` should count about three times as many keys for weight 3 as for \
         weight 1 (2 to 4); three rings had the ratios {ratios:.2?}"
    );
}
