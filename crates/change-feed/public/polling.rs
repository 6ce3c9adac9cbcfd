//! When a follower sends its next request.

use node_kit::Network;

use super::node::{A, B, TestNode, wait};

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_backlog_is_fetched_without_pauses() {
    let network = Network::new(1);
    let leader = TestNode::new(&network, A, None).await;
    leader.put(1..=450).await;
    let follower = TestNode::new(&network, B, Some(A)).await;
    wait(2).await;
    assert_eq!(
        follower.manager.get_state().await.changes_applied,
        450,
        "the follower should have all changes within 2 s: after `more` it asks again at once"
    );
}

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn a_dead_leader_is_asked_less_and_less_often() {
    let follower = TestNode::new(&Network::new(1), B, Some(A)).await;
    wait(20).await;
    assert_eq!(
        follower.manager.get_state().await.error_count,
        4,
        "four requests should fail in 20 s, with waits of 2, 4 and 8 s between them"
    );
}
