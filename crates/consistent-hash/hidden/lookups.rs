//! Criterion "lookups": the first position at or after the hash, around the circle.

use testbed::strategy::{Just, prop_oneof};

use super::rings::{
    Shown, add, add_hosts, agree_with_the_reference, lookup, lookup_position, on_a_ring, remove,
};

#[test]
fn known_keys_belong_to_the_nodes_that_other_clients_find() {
    let calls = || {
        let call = prop_oneof![
            60 => add(vec![0, 1, 1, 2, 3]),
            20 => remove(),
            1 => add_hosts(),
            120 => lookup(),
        ];
        on_a_ring(1..9_usize, Just(1), call)
    };
    agree_with_the_reference("lookups", 250, calls, &[Shown::Primary]);
}

#[test]
fn a_hash_at_a_position_belongs_to_the_node_that_stands_there() {
    let calls = || {
        let call = prop_oneof![add(vec![1]), lookup_position()];
        on_a_ring(1..9_usize, Just(1), call)
    };
    agree_with_the_reference("positions", 80, calls, &[Shown::Primary]);
}
