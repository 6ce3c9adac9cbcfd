//! First tests with the mock, on paused time.

use std::sync::Arc;

use super::network::{ELECTION_TIMEOUT, config, in_time};
use crate::{
    Epoch, HeartbeatResponse, Lsn, MockReplicationClient, NodeId, NodeRole, ReplicationError,
    ReplicationManager, ReplicationMode, WalRecord,
};

/// Creates node `id` of three voters, whose peers are played by `mock`.
pub(super) async fn manager(id: u64, mock: &Arc<MockReplicationClient>) -> ReplicationManager {
    let mut config = config(id, &[100, 90, 80], ReplicationMode::SemiSync);
    config.max_lag_bytes = 1 << 20;
    ReplicationManager::with_client(config, Arc::clone(mock) as _)
        .await
        .expect("`with_client` should accept a valid configuration")
}

/// Makes node `id` reachable, with this role and a log up to the LSN `applied`.
pub(super) fn answer(mock: &MockReplicationClient, id: u64, role: NodeRole, applied: u64) {
    let node_id = NodeId(id);
    let applied_lsn = Lsn(applied);
    mock.set_response(
        node_id,
        HeartbeatResponse {
            node_id,
            role,
            applied_lsn,
            timestamp: 0,
        },
    );
}

/// A record with ten bytes of data.
pub(super) fn record(lsn: u64) -> WalRecord {
    WalRecord {
        lsn: Lsn(lsn),
        data: vec![7; 10],
        timestamp: 1000,
    }
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_write_returns_when_a_replica_took_it() {
    let mock = Arc::new(MockReplicationClient::new());
    answer(&mock, 2, NodeRole::Replica, 0);
    let primary = manager(1, &mock).await;
    primary.start().await.expect("`start` should succeed");
    let outcome = in_time(primary.replicate_sync(record(1))).await;
    assert!(
        outcome.is_ok(),
        "replicate_sync(LSN 1): got {outcome:?}, expected Ok: node 2 votes and accepts the record"
    );
    assert_eq!(
        primary.current_lsn().await,
        Lsn(1),
        "the primary's log should end at the record that was written"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_write_that_nobody_takes_times_out() {
    let mock = Arc::new(MockReplicationClient::new());
    let primary = manager(1, &mock).await;
    primary.start().await.expect("`start` should succeed");
    let outcome = in_time(primary.replicate_sync(record(1))).await;
    let timed_out = matches!(outcome, Err(ReplicationError::SyncTimeout));
    assert!(
        timed_out,
        "replicate_sync(LSN 1): got {outcome:?}, expected Err(SyncTimeout): no node answers"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_candidate_wins_with_a_majority() {
    let mock = Arc::new(MockReplicationClient::new());
    let candidate = manager(2, &mock).await;
    let outcome = candidate.start_election().await;
    let refused = matches!(outcome, Err(ReplicationError::NoQuorum));
    assert!(
        refused,
        "start_election() on node 2: got {outcome:?}, expected Err(NoQuorum): no node answers"
    );
    assert_eq!(
        candidate.epoch().await,
        Epoch(0),
        "a node that is cut off should start no epoch, which would later depose a healthy primary"
    );

    answer(&mock, 3, NodeRole::Replica, 0);
    let outcome = candidate.start_election().await;
    assert!(
        matches!(outcome, Ok(NodeId(2))),
        "start_election() on node 2: got {outcome:?}, expected Ok(NodeId(2)): node 3 votes for it"
    );
    assert!(
        candidate.is_confirmed().await && candidate.epoch().await > Epoch(0),
        "an elected node must be confirmed, in a new epoch"
    );
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_promotion_beside_a_primary_is_split_brain() {
    let mock = Arc::new(MockReplicationClient::new());
    answer(&mock, 1, NodeRole::Primary, 0);
    let replica = manager(2, &mock).await;
    let outcome = replica.promote().await;
    let split = matches!(outcome, Err(ReplicationError::SplitBrain));
    assert!(
        split,
        "promote() on node 2: got {outcome:?}, expected Err(SplitBrain): node 1 is the primary"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_replica_applies_the_next_record_only() {
    let replica = manager(2, &Arc::new(MockReplicationClient::new())).await;
    replica
        .apply(record(1))
        .await
        .expect("a replica with an empty log should apply LSN 1");
    let outcome = replica.apply(record(3)).await;
    assert!(
        matches!(outcome, Err(ReplicationError::Wal(_))),
        "apply(LSN 3) after LSN 1: got {outcome:?}, expected Err(Wal): LSN 2 is missing"
    );
    assert_eq!(
        replica.current_lsn().await,
        Lsn(1),
        "the log should still end at LSN 1: a record after a gap is not stored"
    );
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn a_replica_takes_over_when_the_primary_is_dead() {
    let mock = Arc::new(MockReplicationClient::new());
    answer(&mock, 3, NodeRole::Replica, 0);
    let replica = manager(2, &mock).await;
    let outcome = replica.auto_failover().await;
    assert!(
        matches!(outcome, Ok(NodeId(2))),
        "auto_failover() on node 2: got {outcome:?}, expected Ok(NodeId(2)): node 1 is dead, and \
         node 3 votes for node 2"
    );
}

/// Section 1.12, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_heartbeat_tells_how_far_a_node_is() {
    let mock = Arc::new(MockReplicationClient::new());
    answer(&mock, 2, NodeRole::Replica, 7);
    let primary = manager(1, &mock).await;
    tokio::time::sleep(ELECTION_TIMEOUT).await;
    // The result is not graded: node 3 does not answer.
    let _ = primary.send_heartbeat().await;
    let states = primary.replica_states().await;
    assert_eq!(
        states[0].node_id,
        NodeId(2),
        "replica_states() must be sorted by id"
    );
    assert_eq!(
        states[0].applied_lsn,
        Lsn(7),
        "applied_lsn must be what node 2 answered"
    );
    assert_eq!(
        primary.failure_detection().await,
        Some(NodeId(3)),
        "node 3 should have failed: it has been silent for the election timeout (1.10)"
    );
}
