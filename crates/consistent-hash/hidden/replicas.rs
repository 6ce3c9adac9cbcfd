//! Criterion "replicas": copies on the next distinct physical nodes.

use testbed::check;
use testbed::strategy::{prop_oneof, select};

use super::rings::{Shown, add, add_hosts, agree_with_the_reference, lookup, on_a_ring, remove};
use super::{copies, hex, node, ring};

#[test]
fn copies_agree_with_the_reference() {
    let calls = || {
        let call = prop_oneof![
            60 => add(vec![0, 1, 1, 3]),
            10 => remove(),
            5 => add_hosts(),
            60 => lookup(),
        ];
        on_a_ring(1..9_usize, select(vec![1, 2, 3, 4, 5, 20, 100]), call)
    };
    agree_with_the_reference("replicas", 160, calls, &[Shown::Copies]);
}

#[test]
fn every_copy_is_on_another_node() {
    // Many virtual nodes of few nodes: the next position often belongs to the same node.
    for factor in 1..=7 {
        let mut ring = ring(20, factor, &["n1", "n2", "n3", "n4", "n5"]);
        ring.add_node(node("drained", 0));
        for part in 0..=64 {
            let hash = (u64::MAX / 64) * part;
            let holders = copies(&ring, hash);
            let mut distinct = holders.clone();
            distinct.sort();
            distinct.dedup();
            let expected = factor.min(5);
            check(
                distinct.len() >= expected && distinct.len() == holders.len(),
                &format!(
                    "lookup_hash({}) on 5 nodes with replication_factor {factor}",
                    hex(hash)
                ),
                &holders,
                &format!(
                    "{expected} different nodes: two copies on one machine are lost together (1.7)"
                ),
            );
        }
    }
}
