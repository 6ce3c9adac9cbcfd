//! Small rings that you can draw on paper.

use std::collections::HashSet;

use crate::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode, hash_key, hash_vnode};

fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_string(),
        address: format!("{id}.example:8080"),
        weight,
    }
}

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

/// Section 1.3.
#[test_kit::test]
fn positions_are_those_of_the_handout() {
    for (key, position) in [
        ("abc", 0xba78_16bf_8f01_cfea),
        ("clé", 0x51cb_cf30_514d_0802),
        (" Abc\n", 0x2a46_74d4_9370_beee),
    ] {
        assert_eq!(
            hash_key(key),
            position,
            "the position of {key:?} should be the first eight bytes of its SHA-256 digest, big-endian"
        );
    }
    let position = hash_vnode("node-1", 0);
    assert_eq!(
        position, 0x1e76_4963_f03e_78af,
        "virtual node 0 of node-1 should have the position of the key \"node-1#0\""
    );
    assert_eq!(
        hash_vnode("node-1", 70_000),
        hash_key("node-1#70000"),
        "the index of a virtual node should have no upper limit"
    );
}

/// Section 1.4.
#[test_kit::test]
fn the_order_of_arrival_leaves_no_trace() {
    let (one, other) = (ring(10, 1, &["a", "b"]), ring(10, 1, &["b", "a"]));
    assert_eq!(
        one.ring_debug(),
        other.ring_debug(),
        "rings with the same members should be equal, in whatever order the nodes were added"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_key_belongs_to_the_next_position() {
    let ring = ring(1, 1, &["a", "b"]);
    let (a, b) = (hash_vnode("a", 0), hash_vnode("b", 0));
    for (hash, primary) in [
        (0, "b"),
        (b, "b"),
        (b + 1, "a"),
        (a, "a"),
        (a + 1, "b"),
        (u64::MAX, "b"),
    ] {
        let found = ring.lookup_hash(hash).map(|found| found.primary.id);
        assert_eq!(
            found.as_deref(),
            Some(primary),
            "{hash:#x} should belong to the first position at or after it, wrapping around at the end of the \
             ring: b is at {b:#x}, and a is at {a:#x}"
        );
    }
}

/// Section 1.8.
#[test_kit::test]
fn the_smaller_id_owns_a_shared_position() {
    let (smaller, greater) = ("node-48493b8c24e2efef", "node-ef3145663cbe4414");
    for ids in [[smaller, greater], [greater, smaller]] {
        for (leaves, stays) in [(smaller, greater), (greater, smaller)] {
            let mut ring = ring(1, 2, &ids);
            assert_eq!(
                holders(&ring, "chai"),
                [smaller, greater],
                "when two nodes share a position, the walk should meet the smaller id first; the nodes were \
                 added in the order {ids:?}"
            );
            ring.remove_node(leaves);
            assert_eq!(
                holders(&ring, "chai"),
                [stays],
                "when {leaves} leaves, the other node should keep the position"
            );
        }
    }
}

/// Section 1.9. It also checks what the removal of the same node returns (1.10).
#[test_kit::test]
fn a_newcomer_moves_keys_at_its_positions_and_a_leaver_too() {
    for (others, weight) in [
        (&["a", "b"][..], 1),
        (&["a", "b"], 3),
        (&["a"], 0),
        (&[], 1),
    ] {
        let mut ring = ring(10, 1, others);
        let indices = 0..10 * weight as usize;
        let positions: HashSet<_> = indices.map(|index| hash_vnode("c", index)).collect();
        assert_eq!(
            [ring.add_node(node("c", weight)), ring.remove_node("c")],
            [positions.clone(), positions],
            "`add_node` and `remove_node` should both return all positions of c, which has weight {weight} and joins {others:?}"
        );
        for unknown in ["c", "ab", ""] {
            assert_eq!(
                (ring.remove_node(unknown), ring.node_count()),
                (HashSet::new(), others.len()),
                "after c has left, removing {unknown:?} should return an empty set and leave the members {others:?} in the ring"
            );
        }
    }
}

/// Section 1.11.
#[test_kit::test]
fn a_member_that_is_added_again_is_replaced() {
    let mut ring = ring(10, 1, &["a", "b"]);
    ring.add_node(node("b", 5));
    let weights: Vec<u32> = ring.nodes().iter().map(|node| node.weight).collect();
    assert_eq!(
        weights,
        [1, 5],
        "b should be listed once, with its new weight: adding a member again replaces it"
    );
}

/// The ids of the nodes that hold a key, the primary first.
fn holders(ring: &ConsistentHashRing, key: &str) -> Vec<String> {
    let Some(found) = ring.lookup(key) else {
        panic!("`lookup({key:?})` returned `None`, although the ring has positions");
    };
    let nodes = [found.primary].into_iter().chain(found.replicas);
    nodes.map(|node| node.id).collect()
}

/// Section 1.5. On a scale of 0 to 100, b is at 4.2, c at 7.6 and a at 62.7.
#[test_kit::test]
fn three_teas_find_their_servers() {
    let ring = ring(1, 1, &["a", "b", "c"]);
    assert_eq!(
        ring.ring_debug(),
        ["b", "c", "a"].map(|id| (hash_vnode(id, 0), id.to_string())),
        "with one virtual node, `add_node` should put each node at `hash_vnode(id, 0)`, and \
         `ring_debug` should list these positions in ascending order"
    );
    for (key, at, primary) in [
        ("rooibos", 5.1, "c"),
        ("assam", 30.5, "a"),
        ("chai", 79.1, "b"),
    ] {
        assert_eq!(
            holders(&ring, key)[0],
            primary,
            "{key} is at {at} of 100, and should belong to the next node clockwise: b is at 4.2, \
             c at 7.6 and a at 62.7"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
fn the_weight_multiplies_the_positions() {
    for weight in [1, 3, 0, 300] {
        let mut ring = ring(2, 1, &[]);
        ring.add_node(node("a", weight));
        let count = 2 * weight as usize;
        let mut expected: Vec<_> = (0..count)
            .map(|index| (hash_vnode("a", index), "a".to_string()))
            .collect();
        expected.sort();
        assert_eq!(
            ring.lookup("chai").is_some(),
            weight > 0,
            "a lookup should find a node if and only if some node has a position; the only node has weight {weight}"
        );
        assert_eq!(
            ring.ring_debug(),
            expected,
            "with 2 virtual nodes, weight {weight} should give the positions of indices 0..{count}"
        );
    }
}

/// Section 1.14.
#[test_kit::test]
fn virtual_nodes_even_out_the_shares() {
    let keys: Vec<String> = (0..5_000).map(|number| format!("key_{number}")).collect();
    for (virtual_nodes, shares) in [(1, [55.1, 41.5, 3.4]), (150, [34.6, 31.3, 34.1])] {
        let stats = ring(virtual_nodes, 3, &["a", "b", "c"]).distribution_stats(&keys);
        for (id, share) in ["a", "b", "c"].into_iter().zip(shares) {
            let count = stats.keys_per_node.get(id).copied().unwrap_or(0);
            assert!(
                (count as f64 / 50.0 - share).abs() < 2.5,
                "with {virtual_nodes} positions per node, {id} should be the primary of about {share}% \
                 of 5,000 keys; got {count}"
            );
        }
    }
}

/// Section 1.7. Clockwise, the positions are b#0, c#0, b#1, a#1, a#0 and c#1.
#[test_kit::test]
fn the_walk_skips_machines_that_have_a_copy() {
    let ring = ring(2, 3, &["a", "b", "c"]);
    assert_eq!(
        holders(&ring, "assam"),
        ["a", "c", "b"],
        "the walk from assam meets a, a, c and then, after wrapping around, b; it should take each machine once"
    );
    assert_eq!(
        holders(&ring, "chai"),
        ["c", "b", "a"],
        "the walk from chai meets c, b, c, b and a, and should take each machine once"
    );
}

/// Section 1.7.
#[test_kit::test]
fn each_copy_is_on_another_machine_while_there_are_enough() {
    for (machines, copies) in [(1, 3), (2, 3), (3, 3), (5, 4), (100, 200)] {
        let mut ring = ring(4, copies, &[]);
        ring.add_node(node("drained", 0));
        for number in 0..machines {
            ring.add_node(node(&format!("node-{number}"), 1));
        }
        for key in ["rooibos", "assam", "chai"] {
            let holders = holders(&ring, key);
            let distinct: HashSet<_> = holders.iter().filter(|id| *id != "drained").collect();
            assert_eq!(
                [holders.len(), distinct.len()],
                [copies.min(machines); 2],
                "with a replication factor of {copies} and {machines} nodes that are not drained, {key} should \
                 have as many copies as possible up to that factor, each on a different one of those nodes; got \
                 {holders:?}"
            );
        }
    }
}

/// Section 1.9. It also checks the removal of the same node (1.10).
#[test_kit::test]
fn the_arcs_that_move_end_at_the_node_that_joins_or_leaves() {
    let mut ring = ring(2, 1, &["a", "b", "c"]);
    let positions = HashSet::from([hash_vnode("d", 0), hash_vnode("d", 1)]);
    assert_eq!(
        ring.add_node(node("d", 1)),
        positions,
        "`add_node` should return the positions of d#0 and d#1, where the arcs that move end"
    );
    assert_eq!(
        holders(&ring, "chai"),
        ["d"],
        "chai should move to d, because it lies in the arc that ends at d#1"
    );
    assert_eq!(
        ring.remove_node("d"),
        positions,
        "`remove_node` should return the positions that d had"
    );
    assert_eq!(
        holders(&ring, "chai"),
        ["c"],
        "chai should return to c: without d, the next position after chai is c#1 again"
    );
}

/// Section 1.11.
#[test_kit::test]
fn a_smaller_weight_gives_positions_up() {
    let mut shrunk = ring(2, 1, &["a"]);
    shrunk.add_node(node("b", 3));
    shrunk.add_node(node("b", 1));
    assert_eq!(
        shrunk.ring_debug(),
        ring(2, 1, &["a", "b"]).ring_debug(),
        "a client that saw b go from weight 3 to 1 should agree with one that only saw weight 1"
    );
}
