//! The six scenarios of the syllabus.

use std::time::Duration;

use openraft::storage::RaftLogStorage;
use openraft::vote::RaftLeaderId;
use openraft::vote::leader_id_adv::CommittedLeaderId;
use openraft::{Config, Entry, EntryPayload};
use tokio::time::sleep;

use super::nodes::set;
use crate::{LogId, MemStorage, RaftNode, RaftState, Response};

async fn start(id: u64) -> RaftNode {
    let node = RaftNode::new(id, Config::default()).await;
    node.expect("`new` should start a cluster of one with the default configuration")
}

/// Node 0, 500 ms after its start.
async fn single_leader() -> RaftNode {
    let node = start(0).await;
    sleep(Duration::from_millis(500)).await;
    node
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn test_single_node_becomes_leader() {
    assert!(
        single_leader().await.is_leader(),
        "the only node of a cluster should be its leader after 500 ms"
    );
}

/// Section 1.6, no hint.
#[test_kit::test(start_paused = true)]
async fn test_client_write() {
    assert_eq!(
        single_leader().await.client_write(set("k1", b"v1")).await,
        Ok(Response::Ok),
        "the write should succeed: a single node is its own majority"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_client_read() {
    let node = single_leader().await;
    let written = node.client_write(set("key", b"value")).await;
    written.expect("the write should succeed: a single node is its own majority");
    assert_eq!(
        node.client_read("key").await,
        Ok(Some(b"value".to_vec())),
        "a read should show the write that returned before it"
    );
}

/// Section 1.9, no hint.
#[test_kit::test(start_paused = true)]
async fn test_metrics() {
    assert_eq!(
        start(42).await.metrics().id,
        42,
        "the metrics should have the id that the node was made with"
    );
}

/// Section 1.9, no hint.
#[test_kit::test(start_paused = true)]
async fn test_raft_states() {
    let states = [RaftState::Follower, RaftState::Candidate, RaftState::Leader];
    let state = single_leader().await.metrics().state;
    assert_eq!(
        states.map(|other| other == state),
        [false, false, true],
        "of `Follower`, `Candidate` and `Leader`, a single node should report the last after 500 \
         ms"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
async fn test_storage_append() {
    let log_id = LogId::new(CommittedLeaderId::new(1, 0), 1);
    let payload = EntryPayload::Normal(set("k", &[1]));
    let mut storage = MemStorage::new();
    let appended = storage.append_to_log(vec![Entry { log_id, payload }]).await;
    appended.expect("appending should succeed: the storage is in memory");
    let state = storage.get_log_state().await;
    let state = state.expect("the storage should return its log state");
    assert_eq!(
        state.last_log_id,
        Some(log_id),
        "the log should end with the entry that was appended, at index 1"
    );
}
