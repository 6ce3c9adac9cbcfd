//! What needs a majority, and which nodes count towards one.

use std::sync::Arc;

use super::nodes::{Nodes, in_time, member, set};
use crate::{RaftError, RaftNode, Response};

async fn write(node: &RaftNode, colour: &str) -> Result<Response, RaftError> {
    let request = set("colour", colour.as_bytes());
    in_time("client_write", node.client_write(request)).await
}

/// Starts nodes 1 to 3, forms a cluster of `voters`, and writes once. Returns the leader and the
/// other two nodes.
async fn start(voters: &[u64]) -> (RaftNode, Vec<RaftNode>) {
    let nodes = Nodes::default();
    let mut others = Vec::new();
    for id in 1..=3 {
        others.push(nodes.start(id, Arc::default()).await);
    }
    others[0]
        .initialize(voters.iter().copied().map(member).collect())
        .await
        .expect("`initialize` should succeed at an empty node");
    let leader = nodes.leader().await;
    assert_eq!(
        write(&leader, "blue").await,
        Ok(Response::Ok),
        "a write at the leader should succeed: all nodes run"
    );

    others.retain(|node| node.metrics().id != leader.metrics().id);
    (leader, others)
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_leader_alone_neither_reads_nor_writes() {
    let (leader, followers) = start(&[1, 2, 3]).await;
    for follower in followers {
        in_time("shutdown", follower.shutdown()).await;
    }
    let read = in_time("client_read", leader.client_read("colour")).await;
    assert!(
        read.is_err(),
        "a read should fail: for all this node knows, the two silent nodes have a new leader; got \
         {read:?}"
    );

    let written = write(&leader, "green").await;
    assert!(
        written.is_err(),
        "a write should fail: one node of three is no majority; got {written:?}"
    );
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn a_learner_catches_up_before_it_votes() {
    let (leader, others) = start(&[1]).await;
    assert_eq!(
        in_time("add_learner", leader.add_learner(member(2))).await,
        Ok(()),
        "node 2 runs, so it should be added as a learner"
    );
    assert_eq!(
        others[0].metrics().last_log_index,
        leader.metrics().last_log_index,
        "node 2 should have the whole log when `add_learner` returns"
    );
    assert_eq!(
        in_time("change_membership", leader.change_membership(vec![1, 2])).await,
        Ok(()),
        "the learner should become a voter"
    );

    let absent = in_time("add_learner", leader.add_learner(member(9))).await;
    assert!(
        matches!(absent, Err(RaftError::Network(_))),
        "expected `Network`: node 9 does not run, so it cannot have the log; got {absent:?}"
    );
    assert_eq!(
        leader.metrics().membership,
        [1, 2],
        "nodes 1 and 2 should be the voters: node 9 is only a learner"
    );
}
