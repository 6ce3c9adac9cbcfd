//! Which node leads, and what happens when that changes.

use http::Method;
use node_kit::Network;

use super::node::{A, B, C, TestNode, ask, wait};

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn two_histories_with_the_same_numbers_are_told_apart() {
    let network = Network::new(1);
    let a = TestNode::new(&network, A, None).await;
    let b = TestNode::new(&network, B, Some(A)).await;
    a.put(1..=2).await;
    wait(2).await;
    network.part(&[A], &[B]);
    a.put(3..=3).await;

    let b = b.restart(None).await;
    b.put(4..=7).await;
    let a = a.restart(Some(B)).await;
    let c = TestNode::new(&network, C, Some(B)).await;
    network.heal();
    wait(10).await;
    assert_eq!(
        a.orders().await,
        [1, 2, 4, 5, 6, 7],
        "the old leader should have exactly the orders of the new one, which never got order 3"
    );
    assert_eq!(
        c.orders().await,
        [1, 2, 4, 5, 6, 7],
        "a new follower should also get the orders that its leader has inherited"
    );
}

/// Section 1.7, no hint.
#[test_kit::test(start_paused = true)]
async fn a_client_can_write_at_the_leader_only() {
    let network = Network::new(1);
    let _leader = TestNode::new(&network, A, None).await;
    let _follower = TestNode::new(&network, B, Some(A)).await;
    let (path, order) = ("/collections/orders", r#"{"id": 1, "amount": 9.5}"#);
    let (status, _) = ask(&network, A, Method::POST, path, order).await;
    assert_eq!(status, 201, "the leader should accept the order");
    let (status, _) = ask(&network, B, Method::POST, path, order).await;
    assert_eq!(status, 409, "a follower should refuse a write");
}
