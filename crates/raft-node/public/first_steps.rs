//! Whether your `raft-core`, on which this exercise runs, is finished, and a first node around it.

use std::sync::Arc;

use node_kit::{MemoryStore, Network};
use raft_core::{RaftConfig, RaftCore, RaftState};
use tokio::time::{Duration, sleep, timeout};

use crate::RaftNode;

/// Section 1.1.
/// Your node runs on your own `raft-core`. If this test fails, finish that exercise first.
#[test_kit::test]
fn raft_core_is_finished() {
    let mut core = RaftCore::<u8>::new(RaftConfig {
        node_id: 1,
        cluster: vec![1, 2, 3],
        election_timeout_min: 300,
        election_timeout_max: 600,
        heartbeat_interval: 50,
    });
    core.on_election_timeout();
    assert_eq!(
        core.current_term(),
        1,
        "an election timeout should start term 1: finish `raft-core` first"
    );
    assert_eq!(
        core.state(),
        RaftState::Candidate,
        "an election timeout should make the member a candidate: finish `raft-core` first"
    );
}

/// Section 1.4, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_node_that_hears_no_leader_asks_for_votes() {
    let config = crate::RaftConfig {
        cluster_nodes: (8080..8083)
            .map(|port| format!("127.0.0.1:{port}"))
            .collect(),
        ..crate::RaftConfig::default()
    };
    let network = Network::new(1);
    let peers = network.peers("127.0.0.1:8080");
    let node = RaftNode::open(config, Arc::new(MemoryStore::new()), peers)
        .expect("a node opens with an empty store");
    let ended = timeout(Duration::from_secs(1), node.run()).await;
    assert!(ended.is_err(), "`run` should go on until it is dropped");
    assert!(
        network.requests() >= 2,
        "after 1 s without a leader the node should have asked both others for a vote; it sent \
         {} requests",
        network.requests()
    );

    sleep(Duration::from_millis(10)).await;
    let before = network.requests();
    sleep(Duration::from_secs(2)).await;
    assert_eq!(
        network.requests(),
        before,
        "the node should send no more requests once `run` is dropped: run the event loop inside \
         that future, and not in a spawned task"
    );
}
