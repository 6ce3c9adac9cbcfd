//! Followers that cannot simply take the next change.

use axum::Router;
use axum::routing::get;
use http::StatusCode;
use node_kit::{Machine, Network};
use serde_json::json;

use super::node::{A, B, TestNode, wait};

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_follower_behind_the_outbox_starts_from_a_snapshot() {
    let network = Network::new(1);
    let leader = TestNode::start(Machine::new(&network, A), None, 3).await;
    leader.put(1..=2).await;
    let mut follower = TestNode::new(&network, B, Some(A)).await;
    wait(2).await;
    follower.machine.kill(0);

    // Changes 3 to 7, of which the outbox keeps 5, 6 and 7.
    leader.delete(1).await;
    leader.put(3..=6).await;
    let follower = follower.restart(Some(A)).await;
    wait(5).await;
    assert_eq!(
        follower.orders().await,
        [2, 3, 4, 5, 6],
        "changes 3 and 4 are gone, so a snapshot should replace all of the follower's data"
    );
    leader.put(7..=7).await;
    wait(2).await;
    assert_eq!(
        follower.orders().await,
        [2, 3, 4, 5, 6, 7],
        "the follower should continue with the first change after the snapshot"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_snapshot_without_its_last_line_changes_nothing() {
    let network = Network::new(1);
    let mut leader = TestNode::new(&network, A, None).await;
    leader.put(1..=2).await;
    let follower = TestNode::new(&network, B, Some(A)).await;
    wait(2).await;

    let line = json!({ "collection": "orders", "key": "3", "value": { "id": 3, "amount": 1.0 } });
    let broken_leader = Router::new()
        .route("/replication/changes", get(StatusCode::GONE))
        .route("/replication/copy", get(format!("{line}\n")));
    leader.machine.kill(0);
    leader.machine.start(broken_leader, std::future::pending());
    wait(10).await;
    assert_eq!(
        follower.orders().await,
        [1, 2],
        "the follower should keep its data: the snapshot ended before its position"
    );
}
