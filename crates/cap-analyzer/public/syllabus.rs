//! The tests of the syllabus.

use crate::{CapClassification, CapError, CapSimulator, ConsistencyLevel, QuorumConfig};

/// Section 1.3.
#[test_kit::test]
fn test_quorum_strong_consistency() {
    assert!(
        QuorumConfig { n: 3, w: 2, r: 2 }.is_strongly_consistent(),
        "W = 2 and R = 2 of 3 nodes should be strongly consistent: R + W > N"
    );
    assert!(
        !QuorumConfig { n: 3, w: 1, r: 1 }.is_strongly_consistent(),
        "W = 1 and R = 1 of 3 nodes should not be strongly consistent: a read can miss the \
         written node"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn test_cp_rejects_during_partition() {
    let mut system =
        CapSimulator::new(3, CapClassification::CP).with_quorum(QuorumConfig::strong(3));
    system.create_partition(vec!["node-1".to_string()]).await;
    let result = system.write("key", b"value".to_vec()).await;
    assert!(
        matches!(result, Err(CapError::QuorumNotMet { .. })),
        "expected `QuorumNotMet`, because the client reaches only 1 of 3 nodes; got {result:?}"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn test_ap_accepts_during_partition() {
    let mut system = CapSimulator::new(3, CapClassification::AP);
    system.create_partition(vec!["node-1".to_string()]).await;
    let result = system.write("key", b"value".to_vec()).await;
    assert!(
        result.is_ok(),
        "an AP system should accept every write, also during a partition; got {result:?}"
    );
}

/// Section 1.6, hint 7.
#[test_kit::test]
fn test_consistency_ordering() {
    assert!(
        ConsistencyLevel::Eventual < ConsistencyLevel::Linearizable,
        "the levels should be ordered from the weakest, `Eventual`, to the strongest, \
         `Linearizable`"
    );
}
