//! The catalogue without failures.

use serde_json::json;
use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn every_node_lists_what_was_created() {
    let cluster = TestCluster::new(3).await;
    let product = json!({ "name": "Test Product", "price": 19.99 });
    let created = cluster.post("/api/products").json(&product).send().await;
    assert_eq!(
        created.expect("the node answers").status(),
        201,
        "a valid product should be answered with 201: all three nodes run"
    );
    sleep(Duration::from_secs(2)).await;
    for node in 0..3 {
        let list = cluster.get(node, "/api/products").await;
        assert_eq!(
            list[0]["name"],
            "Test Product",
            "node {} should list the product 2 s later, since every node applies each event; \
             got {list}",
            node + 1
        );
    }
}

/// Section 1.8, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_product_needs_a_name() {
    let cluster = TestCluster::new(3).await;
    let product = json!({ "name": "", "price": 19.99 });
    let refused = cluster.post("/api/products").json(&product).send().await;
    assert_eq!(
        refused.expect("the node answers").status(),
        400,
        "a product with an empty name should be refused with 400"
    );
}
