//! Places in a bucket, and the nearest nodes of a table.

use super::network::{addr, first_bytes, introduce, node, wired};
use crate::{KBucket, RoutingTable};

/// Section 1.3.
#[test_kit::test]
fn the_nearest_node_is_the_one_with_the_least_xor() {
    let mut table = RoutingTable::new(addr(0).id, 20);
    for id in [0b0100, 0b0111, 0b1000] {
        table.add(addr(id));
    }
    // The distances are 0b0010, 0b0001 and 0b1110.
    assert_eq!(
        table.closest(&addr(0b0110).id, 2),
        [addr(0b0111), addr(0b0100)],
        "expected the two nodes with the least XOR distance to 0b0110, nearest first"
    );
    assert_eq!(
        first_bytes(&table.closest(&addr(0b0011).id, 3)),
        [0b0111, 0b0100, 0b1000],
        "the bucket of 0b0011 is empty, so `closest` should return the nodes of the other buckets, \
         at distances 4, 7 and 11"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_newcomer_gets_the_place_of_a_silent_node() {
    let mut bucket = KBucket::new(2);
    for id in [1, 2, 3] {
        bucket.add(addr(id));
    }
    assert_eq!(
        bucket.nodes(),
        [addr(1), addr(2)],
        "a full bucket should keep its nodes while newcomer 3 waits"
    );
    bucket.replace_oldest();
    assert_eq!(
        bucket.nodes(),
        [addr(2), addr(3)],
        "the waiting node 3 should replace the oldest node, 1, and be the newest"
    );
}

/// Section 1.4. All four nodes belong in bucket 0 of node 0, which has room for three.
#[test_kit::test]
async fn only_a_silent_node_loses_its_place() {
    let nodes = wired(&[(130, &[]), (140, &[]), (150, &[]), (160, &[])]);
    let mut local = node(0, &nodes);
    introduce(&mut local, &[130, 140, 150, 160]);
    local.check_oldest().await;
    assert_eq!(
        first_bytes(&local.routing_table().closest(&addr(0).id, 4)),
        [130, 140, 150],
        "the oldest node, 130, answers the ping, so newcomer 160 should go on waiting"
    );
    nodes.lock().unwrap().remove(&addr(140).id);
    local.check_oldest().await;
    assert_eq!(
        first_bytes(&local.routing_table().closest(&addr(0).id, 4)),
        [130, 150, 160],
        "140 is now the oldest node and does not answer, so 160 should get its place"
    );
}
