//! A route around Chord's ring.

use super::network::addr;
use crate::FingerTable;

/// Section 1.10.
#[test_kit::test]
fn fingers_lead_to_the_owner_in_three_hops() {
    let ring = [0, 10, 20, 40, 70, 90, 110, 130, 200].map(|id| addr(id).id);
    for (local, next) in [(0, 70), (70, 90), (90, 110)] {
        let fingers = FingerTable::new(addr(local).id, &ring);
        assert_eq!(
            fingers.next_hop(&addr(100).id).0[0],
            next,
            "node {local} should take its farthest finger that is not past the key 100, or its \
             nearest finger if all are past it"
        );
    }
}
