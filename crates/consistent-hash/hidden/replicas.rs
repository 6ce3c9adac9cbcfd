//! Criterion "replicas": copies on the next distinct physical nodes.

use testbed::strategy::{BoxedStrategy, prop_oneof, select};

use super::rings::{
    Call, Shown, add, add_hosts, agree_at_size, agree_with_the_reference, long_walks, lookup,
    remove_if_written, with_new_ids,
};

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        60 => add(vec![0, 1, 1, 3]),
        25 => remove_if_written(),
        2 => add_hosts(),
        60 => lookup(),
    ];
    with_new_ids(1..9_usize, select(vec![1, 2, 3, 4, 5, 20, 100]), call)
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
    agree_with_the_reference("distinct nodes", 120, calls, shown);

    // A node of weight 4,200 beside two others forces long walks to find three distinct nodes.
    agree_at_size(4_200, 2, 3, long_walks(), shown);
    // With 300 nodes and a replication factor of 1,000, a walk must remember hundreds of nodes.
    agree_at_size(3, 300, 1_000, long_walks(), shown);
}
