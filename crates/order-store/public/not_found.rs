//! When a node may say that an order does not exist.

use super::cluster::ThreeRegions;

/// Section 1.6, hint 2.
#[test_kit::test(start_paused = true)]
async fn two_silent_nodes_may_have_the_order() {
    let cluster = ThreeRegions::new().await;
    assert_eq!(
        cluster.get(2, "/orders/1").await.0,
        404,
        "the answer should be 404: all five nodes say that they lack the order"
    );
    cluster.machines.part(&[0, 1], &[2, 3, 4]);
    let order = cluster.place(0).await;
    assert_eq!(
        cluster.get(2, &order).await.0,
        503,
        "the answer should be 503: nodes 0 and 1 are silent, and may have accepted the order"
    );
}
