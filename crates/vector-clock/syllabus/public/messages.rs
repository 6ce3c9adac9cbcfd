//! Checks that a clock is neither changed nor invented on its way to another node.

use super::{id, ticked};
use crate::VectorClock;

/// Section 1.5.
#[test_kit::test]
fn a_message_carries_its_clock_and_no_other() {
    let clock = ticked(&["Node-A", "node-a", "Node-A"]);
    let copy = VectorClock::from_bytes(&clock.to_bytes()).expect("the bytes are a clock (1.5)");
    let counts = ["Node-A", "node-a"].map(|node| copy.get(&id(node)));
    assert_eq!(
        counts,
        [2, 1],
        "the counts of Node-A and node-a after a round trip"
    );

    let result = VectorClock::from_bytes(b"\xff not a clock");
    assert!(
        result.is_err(),
        "random text gave {result:?}, expected an error"
    );
}
