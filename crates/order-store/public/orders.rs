//! Orders, and their copies in other regions.

use http::Method;
use tokio::time::{Duration, sleep};

use super::cluster::{ORDER, ThreeRegions};

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn an_order_is_seen_in_all_regions() {
    let cluster = ThreeRegions::new().await;
    let (status, placed) = cluster.ask(0, Method::POST, "/orders", ORDER).await;
    assert_eq!(
        (status, placed["id"].as_u64()),
        (201, Some(1)),
        "POST /orders at node 0 should answer 201 with id 1: the node's number times 2^40, plus a \
         count from 1"
    );
    for node in 0..5 {
        let (status, order) = cluster.ask(node, Method::GET, "/orders/1", "").await;
        assert_eq!(
            (status, order["symbol"].as_str()),
            (200, Some("BTC/USD")),
            "GET /orders/1 at node {node} should answer 200 with the order: a node without a copy \
             asks the homes"
        );
    }
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_region_that_is_cut_off_goes_on() {
    let cluster = ThreeRegions::new().await;
    cluster.machines.part(&[0, 1], &[2, 3, 4]);
    let placed = cluster.ask(0, Method::POST, "/orders", ORDER).await;
    assert_eq!(
        placed.0, 201,
        "POST /orders at node 0 should answer 201: with node 1, its side of the partition has two \
         disks"
    );
    let placed = cluster.ask(2, Method::POST, "/orders", ORDER).await;
    assert_eq!(
        placed.0, 201,
        "POST /orders at node 2 should answer 201: it still reaches nodes 3 and 4"
    );

    cluster.machines.network().heal();
    sleep(Duration::from_secs(1)).await;
    let found = cluster.ask(4, Method::GET, "/orders/1", "").await;
    assert_eq!(
        found.0, 200,
        "GET /orders/1 at node 4 should answer 200: all nodes show the same orders 1 s after a \
         partition heals"
    );
}
