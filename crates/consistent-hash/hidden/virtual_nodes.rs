//! Criterion "virtual nodes": how many positions a node has.

use testbed::check_eq;
use testbed::strategy::{Just, prop_oneof};

use super::rings::{Shown, add, agree_with_the_reference, lookup, with_new_ids};
use crate::ConsistentHashConfig;

#[test]
fn the_default_is_150_virtual_nodes_and_three_copies() {
    let config = ConsistentHashConfig::default();
    check_eq(
        "virtual_nodes and replication_factor of the default",
        (config.virtual_nodes, config.replication_factor),
        (150, 3),
        "The default configuration must have 150 virtual nodes and a replication factor of 3. \
         (1.6)",
    );
}

#[test]
fn weights_agree_with_the_reference() {
    let calls = || {
        let call =
            prop_oneof![30 => add(vec![0, 1, 2, 3, 12]), 2 => add(vec![300]), 40 => lookup()];
        with_new_ids(1..5_usize, Just(2), call)
    };
    agree_with_the_reference("weights", 60, calls, &[Shown::Primary]);
}
