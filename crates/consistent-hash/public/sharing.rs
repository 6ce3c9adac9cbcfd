//! The shared ring.

use crate::{ConsistentHashConfig, PhysicalNode, SharedRing, hash_vnode};

/// Section 1.15.
#[test_kit::test]
fn threads_share_a_ring() {
    let ring = SharedRing::new(ConsistentHashConfig::default());
    std::thread::scope(|scope| {
        for n in 0..3 {
            let ring = &ring;
            scope.spawn(move || {
                let moved = ring.add_node(PhysicalNode {
                    id: format!("node{n}"),
                    address: format!("10.0.0.{n}:8080"),
                    weight: 1,
                });
                assert!(
                    moved.contains(&hash_vnode(&format!("node{n}"), 0)),
                    "`add_node` should return the positions of the new node"
                );
            });
        }
    });
    assert_eq!(
        ring.node_count(),
        3,
        "the shared ring should have three nodes: each of three threads has added one"
    );

    let position = hash_vnode("node1", 0);
    for found in [ring.lookup("node1#0"), ring.lookup_hash(position)] {
        let found = found.expect("a lookup should find a node");
        assert_eq!(
            (found.primary.id.as_str(), found.replicas.len()),
            ("node1", 2),
            "a lookup at a position of node1 should find that node and two replicas"
        );
    }
    assert!(
        ring.remove_node("node1").contains(&position),
        "`remove_node` should return the positions that the node had"
    );
}
