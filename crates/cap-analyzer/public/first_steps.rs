//! Tests for single sections of the handout.

use std::time::Duration;

use crate::{CapClassification, CapError, CapSimulator, ConsistencyLevel, QuorumConfig};

/// Section 1.3, hint 2.
#[test_kit::test]
fn a_majority_of_four_is_three() {
    assert_eq!(
        [3, 4].map(QuorumConfig::strong).map(|it| (it.w, it.r)),
        [(2, 2), (3, 3)],
        "`strong` should wait for two of three nodes, but for three of four: two halves need not \
         share a node"
    );
}

/// Section 1.4, hint 1. A writer crashes after it has reached one other node. If a read returns its
/// value, the next read must too.
#[test_kit::test]
async fn strong_reads_agree_after_half_a_write() {
    let mut system = CapSimulator::new(3, CapClassification::CP);
    // The answers of two nodes arrive, and then one of them stores the value.
    system.network().stop_after(Some(5));
    let written = system.write("tea", b"green".to_vec()).await;
    assert_eq!(
        written,
        Err(CapError::PartitionUnavailable),
        "the client stopped after five messages to three nodes; some of them may have stored the \
         value, so the write may still take effect"
    );

    system.network().stop_after(None);
    let first = system.read("tea", ConsistencyLevel::Linearizable).await;
    assert!(
        first.is_ok(),
        "all nodes answer again, so the read should succeed; got {first:?}"
    );

    // The second reader does not reach the writer's node.
    system.network().cut([1]);
    system.client_at("node-3");
    let second = system.read("tea", ConsistencyLevel::Linearizable).await;
    let value = |found: Result<crate::ReadResult, CapError>| found.map(|found| found.value);
    assert_eq!(
        value(first),
        value(second),
        "after an interrupted write, a `Linearizable` read at node 1 and a later one without node \
         1 should agree: the first must store its result at W nodes before it returns"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test]
async fn a_cut_off_client_is_not_shown_less_than_it_has_written() {
    let mut system = CapSimulator::new(3, CapClassification::AP);
    system.create_partition(vec!["node-1".to_owned()]).await;
    system
        .write("tea", b"green".to_vec())
        .await
        .expect("an AP system should accept a write during a partition");
    system.client_at("node-2");
    let found = system.read("tea", ConsistencyLevel::Session).await;
    assert_eq!(
        found,
        Err(CapError::PartitionUnavailable),
        "the read should be refused: nodes 2 and 3 lack the value that the client has written"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
async fn an_eventual_read_takes_no_time() {
    let mut system = CapSimulator::new(3, CapClassification::CP);
    system
        .write("tea", b"green".to_vec())
        .await
        .expect("a write should succeed while all nodes answer");
    let found = system
        .read("tea", ConsistencyLevel::Eventual)
        .await
        .expect("an `Eventual` read should never be refused");
    assert_eq!(
        found.latency,
        Duration::ZERO,
        "an `Eventual` read should take no time: the client's own node answers at once"
    );
}

/// Section 1.7, hints 1 and 2.
#[test_kit::test]
async fn a_majority_spares_the_slowest_node() {
    for (w, write_ms) in [(2, 40), (3, 300)] {
        let quorums = QuorumConfig { n: 3, w, r: w };
        let mut system = CapSimulator::new(3, CapClassification::CP).with_quorum(quorums);
        system.network().delay(2, Duration::from_millis(20));
        system.network().delay(3, Duration::from_millis(150));

        let written = system.write("tea", b"green".to_vec()).await;
        assert_eq!(
            written.map(|written| written.latency.as_millis()),
            Ok(write_ms),
            "the nodes answer after 0, 20 and 150 ms, and a write should wait twice for {w} of them"
        );
        let found = system.read("tea", ConsistencyLevel::Linearizable).await;
        assert_eq!(
            found.map(|found| found.latency.as_millis()),
            Ok(write_ms / 2),
            "the replicas agree, so a strong read should wait only once for {w} of the nodes"
        );
    }
}
