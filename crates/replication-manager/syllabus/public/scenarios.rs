//! The syllabus's scenarios, followed by one test for each of the four mistakes that it prints.

use tokio::time::timeout;

use super::{HEARTBEAT, after_crash, alone, create, idle, living, record, retry};
use super::{set_states, shows, silent, start};
use crate::NodeHealth::{Failed, Healthy};
use crate::ReplicationMode::{self, Asynchronous, SemiSync, Synchronous};
use crate::{Lsn, NodeId, NodeRole, ReplicaState, ReplicationError::SplitBrain};

/// Section 1.2.
#[test_kit::test]
async fn create_manager() {
    for id in 1..=3 {
        let is_primary = alone(id, SemiSync).await.is_primary().await;
        assert_eq!(is_primary, id == 1, "is_primary() of a new node {id}");
    }
}

/// Section 1.3. The clock is paused, so only waiting takes time.
#[test_kit::test(start_paused = true)]
async fn replicate_async() {
    let node = alone(1, Asynchronous).await;
    let write = timeout(HEARTBEAT / 10, node.replicate(record(1)));
    let result = write.await.expect("`replicate` should return in 10 ms");
    result.expect("the primary should accept its first record");
}

/// Section 1.4.
#[test_kit::test]
async fn lag_tracking() {
    let node = alone(1, SemiSync).await;
    let mut state = living(2, 100);
    state.received_lsn = Lsn(150);
    state.lag_bytes = 5000;
    let mut other = living(3, 149);
    other.lag_bytes = 70;
    set_states(&node, [state, other]).await;
    assert_eq!(
        node.max_lag().await,
        5000,
        "max_lag for lags of 5000 and 70"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn failure_detection() {
    let node = alone(1, SemiSync).await;
    set_states(&node, [silent(2, 100, Healthy)]).await;
    let failed = node.failure_detection().await;
    let case = "failure_detection after node 2 has been silent for 30 s";
    assert_eq!(failed, Some(NodeId(2)), "{case}");
}

/// Section 1.6.
#[test_kit::test]
async fn quorum() {
    for (size, majority) in [(3, 2), (4, 3), (5, 3)] {
        let nodes = create(size, &[1], SemiSync).await;
        let least = (0..=5).find(|&votes| nodes[0].has_quorum(votes));
        assert_eq!(least, Some(majority), "the smallest quorum of {size} nodes");
    }
}

/// Section 1.8.
#[test_kit::test]
async fn promote_demote() {
    let node = alone(2, SemiSync).await;
    *node.role.write().await = NodeRole::Replica;
    node.promote().await.expect("`promote` should succeed here");
    assert!(node.is_primary().await, "`promote` should make a primary");
    node.demote().await.expect("`demote` should succeed here");
    assert_eq!(node.role().await, NodeRole::Replica, "role after `demote`");
}

/// Section 1.4.
#[test_kit::test]
async fn replica_catchup() {
    let nodes = start(create(3, &[1, 2, 3], Asynchronous).await).await;
    let primary = &nodes[0];
    set_states(primary, [living(2, 0), living(3, 0)]).await;
    for lsn in 1..=2 {
        idle(1).await;
        let result = primary.replicate(record(lsn)).await;
        result.expect("the primary should accept the next record");
    }

    retry(async || (primary.max_lag().await == 0, ())).await;
    let case = "max_lag after both replicas have had time to receive the 2 records";
    assert_eq!(primary.max_lag().await, 0, "{case}");
}

/// Section 1.6.
#[test_kit::test]
async fn stats() {
    let elections = alone(2, SemiSync).await.stats().await.elections;
    assert_eq!(elections, 0, "stats().elections of a new replica");
}

/// Section 1.3. No replica is running, so none can acknowledge the record.
#[test_kit::test]
async fn replicate_sync_needs_an_acknowledgement() {
    tokio::join!(
        write_without_replicas(Synchronous),
        write_without_replicas(SemiSync),
        write_without_replicas(Asynchronous),
    );
}

async fn write_without_replicas(mode: ReplicationMode) {
    let dead = vec![silent(2, 0, Failed), silent(3, 0, Failed)];
    for (table, states, last) in [
        ("is as `new` left it", Vec::new(), 1),
        ("has two dead replicas", dead, 1),
        (
            "has two replicas at LSN 0",
            vec![living(2, 0), living(3, 0)],
            1,
        ),
        (
            "has two replicas at LSN 1",
            vec![living(2, 1), living(3, 1)],
            2,
        ),
    ] {
        let node = alone(1, mode).await;
        set_states(&node, states).await;
        let mut is_written = false;
        for lsn in 1..=last {
            let write = timeout(40 * HEARTBEAT, node.replicate_sync(record(lsn))).await;
            is_written = write.expect("`replicate_sync` ignores its timeout").is_ok();
        }

        let case = format!("in {mode:?} mode, `replicas` {table}, and no entry reaches LSN {last}");
        assert!(!is_written, "{case}, but `replicate_sync` returned Ok");
        let wait = timeout(HEARTBEAT / 5, node.wait_for_sync(Lsn(last))).await;
        let is_synced = matches!(wait, Ok(Ok(())));
        assert!(!is_synced, "{case}, but `wait_for_sync` returned Ok");
    }
}

/// Section 1.6. Node 3 either refuses its vote, because it is ahead, or is one voter too few.
#[test_kit::test]
async fn an_election_needs_a_majority() {
    for (size, ahead) in [(3, Some(3)), (4, None)] {
        let node = &after_crash(size, &[2, 3], ahead).await[0];
        set_states(node, [silent(1, 0, Failed), silent(size, 0, Failed)]).await;
        let result = node.start_election().await;
        let has_won = matches!(result, Ok(NodeId(2))) || node.is_primary().await;
        let case = match ahead {
            Some(_) => "node 1 of 3 is dead, and node 3 is ahead of node 2",
            None => "nodes 1 and 4 of 4 are dead",
        };
        assert!(!has_won, "{case}, so node 2 must not win: {result:?}");
    }
}

/// Section 1.7. The best node varies, so that luck does not find it.
#[test_kit::test]
async fn a_failover_promotes_no_stale_replica() {
    for best in [3, 4, 5, 3, 4, 5] {
        let nodes = after_crash(5, &[2, 3, 4, 5], Some(best)).await;
        let result = nodes[0].auto_failover().await;
        let chose_another = matches!(result, Ok(NodeId(id)) if id != 1 && id != best)
            || nodes[0].is_primary().await;
        let is_ahead = |it: &ReplicaState| it.health == Healthy && it.applied_lsn > Lsn(0);
        let is_wrong = chose_another && shows(&nodes[0], best, is_ahead).await;
        let rule = format!("node {best} is 200 records ahead, so no other node may take over");
        assert!(!is_wrong, "{rule}, but auto_failover gave {result:?}");
    }
}

/// Section 1.8. Node 2 may lead only if node 1 has stepped down.
#[test_kit::test]
async fn promote_detects_a_living_primary() {
    let nodes = start(create(3, &[1, 2], SemiSync).await).await;
    // Some solutions hold an election before their first primary counts.
    let _ = nodes[0].start_election().await;
    *nodes[0].role.write().await = NodeRole::Primary;
    let node = &nodes[1];
    *node.role.write().await = NodeRole::Replica;
    set_states(node, [living(1, 0)]).await;

    let result = node.promote().await;
    let has_refused = matches!(result, Err(SplitBrain)) && !node.is_primary().await;
    let is_safe = has_refused
        || !nodes[0].is_primary().await
        || shows(node, 1, |it| it.health != Healthy).await;
    let rule = "while node 1 leads, `promote` must return SplitBrain and leave node 2 a replica";
    let role = node.role().await;
    assert!(is_safe, "{rule}, but gave {result:?} and the role {role:?}");
}
