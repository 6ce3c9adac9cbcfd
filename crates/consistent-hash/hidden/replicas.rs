//! Criterion "replicas": copies on the next distinct physical nodes.

use std::collections::HashSet;

use testbed::strategy::{BoxedStrategy, prop_oneof, select};

use super::rings::{
    Call, Shown, add, add_hosts, agree_at_size, agree_with_the_reference, collisions, long_walks,
    lookup, on_a_ring, remove,
};
use super::shared::check_shared;
use crate::LookupResult;

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        60 => add(vec![0, 1, 1, 3]),
        25 => remove(),
        2 => add_hosts(),
        60 => lookup(),
    ];
    on_a_ring(1..9_usize, select(vec![1, 2, 3, 4, 5, 20, 100]), call)
}

#[test]
fn copies_agree_with_the_reference() {
    agree_with_the_reference("replicas", 90, calls, &[Shown::Copies]);

    // With 70 nodes and a replication factor of 100, every node gets a copy.
    agree_at_size(3, 70, 100, long_walks(), &[Shown::Copies]);
}

#[test]
fn every_copy_is_on_another_node() {
    let shown = &[Shown::Distinct];
    agree_with_the_reference("distinct nodes", 90, calls, shown);
    agree_with_the_reference("distinct nodes at collisions", 60, collisions, shown);

    // A node of weight 4,200 beside two others forces long walks to find three distinct nodes.
    agree_at_size(4_200, 2, 3, long_walks(), shown);
    // With 300 nodes and a replication factor of 1,000, a walk must remember hundreds of nodes.
    agree_at_size(3, 300, 1_000, long_walks(), shown);

    check_shared(
        "the numbers of different nodes in lookup(key) and lookup_hash(0)",
        |shared| [shared.lookup("key"), shared.lookup_hash(0)].map(count_holders),
        |plain| [plain.lookup("key"), plain.lookup_hash(0)].map(count_holders),
    );
}

fn count_holders(found: Option<LookupResult>) -> usize {
    let Some(found) = found else { return 0 };
    let nodes = found.replicas.iter().chain([&found.primary]);
    nodes.map(|node| &node.id).collect::<HashSet<_>>().len()
}
