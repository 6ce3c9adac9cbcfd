//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use cap_analyzer::CapClassification::{AP, CP};
use cap_analyzer::{CapSimulator, PacelcBehavior, QuorumConfig};
use testbed::ms;

#[test]
fn only_possible_quorums_that_overlap_are_strongly_consistent() {
    for (w, r, expected) in [(3, 2, true), (2, 2, false), (5, 1, false), (0, 5, false)] {
        let quorum = QuorumConfig { n: 4, w, r };
        assert_eq!(quorum.is_strongly_consistent(), expected, "{quorum:?}");
    }
}

#[test]
fn the_quorums_decide_the_behavior_without_a_partition() {
    let fast = CapSimulator::new(3, CP).with_quorum(QuorumConfig::available(3));
    assert_eq!(fast.behavior(), PacelcBehavior::PC_EL);
    let consistent = CapSimulator::new(3, AP).with_quorum(QuorumConfig::strong(3));
    assert_eq!(consistent.behavior(), PacelcBehavior::PA_EC);
}

#[tokio::test]
async fn a_replica_that_missed_the_only_write_is_inconsistent() {
    let mut system = CapSimulator::new(3, CP);
    system.network().cut([3]);
    system.write("x", vec![1]).await.unwrap();
    assert!(!system.check_consistency("x").await.is_consistent);
}

#[tokio::test]
async fn a_quorum_does_not_wait_for_a_distant_node() {
    let mut system = CapSimulator::new(3, CP);
    let before = system.write("x", vec![1]).await.unwrap();
    system.network().delay(3, ms(500));
    let after = system.write("x", vec![2]).await.unwrap();
    assert_eq!(after.latency, before.latency);
}
