//! A follower that crashes while it applies changes.

use node_kit::Network;

use super::node::{A, B, TestNode, wait};

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn a_crash_neither_skips_nor_repeats_a_change() {
    for commit in 1..=4 {
        let network = Network::new(1);
        let leader = TestNode::new(&network, A, None).await;
        leader.put(1..=3).await;
        let follower = TestNode::new(&network, B, Some(A)).await;
        wait(2).await;

        follower.machine.store().fail_at(commit);
        leader.put(4..=4).await;
        leader.delete(1).await;
        wait(2).await;
        let follower = follower.restart(Some(A)).await;
        wait(3).await;
        assert_eq!(
            follower.orders().await,
            [2, 3, 4],
            "after a crash at commit {commit}, the follower should have applied four puts and the \
             delete of order 1"
        );
        assert_eq!(
            follower.manager.get_state().await.changes_applied,
            5,
            "after a crash at commit {commit}, each of the five changes should count once"
        );
    }
}
