//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use consistent_hash::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};

fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_owned(),
        address: format!("{id}:7000"),
        weight,
    }
}

/// A ring with the members `a`, `b` and `c`, of which `b` has the weight 0.
fn ring() -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    for (id, weight) in [("c", 1), ("a", 1), ("b", 0)] {
        ring.add_node(node(id, weight));
    }
    ring
}

fn keys() -> Vec<String> {
    (0..100).map(|number| format!("key-{number}")).collect()
}

#[test]
fn all_members_are_listed_in_the_order_of_their_ids() {
    let ring = ring();
    let ids: Vec<&str> = ring.nodes().iter().map(|node| node.id.as_str()).collect();
    assert_eq!(ids, ["a", "b", "c"]);
    assert_eq!(ring.node_count(), 3);
}

#[test]
fn statistics_count_each_key_once_and_include_idle_members() {
    let counts = ring().distribution_stats(&keys()).keys_per_node;
    assert_eq!(counts.values().sum::<usize>(), 100);
    assert_eq!(counts.get("b"), Some(&0));
}

#[test]
fn adding_an_unchanged_member_would_move_nothing() {
    assert_eq!(ring().simulate_add(&node("a", 1), &keys()), 0.0);
}

#[test]
fn draining_a_member_would_move_all_its_keys() {
    let ring = ring();
    let mut owned = keys();
    owned.retain(|key| ring.lookup(key).unwrap().primary.id == "a");
    assert_eq!(ring.simulate_add(&node("a", 0), &owned), 1.0);
}
