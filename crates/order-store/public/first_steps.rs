//! The exercises that this one builds on.

use consistent_hash::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
use vector_clock::{CausalOrder, VectorClock};

/// Section 1.1.
/// If this fails, finish `vector-clock` and `consistent-hash` first: your own crates are used here.
#[test_kit::test]
fn vector_clock_and_consistent_hash_are_finished() {
    let mut one = VectorClock::new();
    one.tick(&"eu".to_owned());
    let mut other = VectorClock::new();
    other.tick(&"us".to_owned());
    assert_eq!(
        one.compare(&other),
        CausalOrder::Concurrent,
        "clocks that have ticked at different nodes should be concurrent: finish `vector-clock` \
         first"
    );

    let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    for id in ["0", "1", "2", "3"] {
        ring.add_node(PhysicalNode {
            id: id.to_owned(),
            address: String::new(),
            weight: 1,
        });
    }
    let found = ring.lookup("1").expect("the ring has nodes");
    assert_eq!(
        found.replicas.len(),
        2,
        "a key should have two replicas beside its primary by default: finish `consistent-hash` \
         first"
    );
}
