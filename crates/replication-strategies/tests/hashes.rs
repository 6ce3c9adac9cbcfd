//! Nodes compare hashes, so the reference computes the same ones on every platform and in every release.

use chrono::DateTime;
use replication_strategies::{QuorumNode, VersionVector};

#[test]
fn a_record_with_two_values_has_a_fixed_leaf_and_hash() {
    let (context, now) = (VersionVector::new(), DateTime::UNIX_EPOCH);
    let (mut one, mut other) = (QuorumNode::new("a"), QuorumNode::new("né"));
    one.put("cart", Some("milk"), &context, now);
    one.merge("cart", &other.put("cart", Some("tea"), &context, now));
    assert_eq!(one.differing_leaves(|_| 0), [4208]);
    assert_eq!(one.hash(1), 0x31e8_4006_b093_f020);
}
