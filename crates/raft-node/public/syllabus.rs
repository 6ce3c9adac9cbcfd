//! The two scenarios of the syllabus.

use node_kit::PeerError;
use serde_json::{Value, json};
use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

fn test_product() -> Value {
    json!({ "name": "Test Product", "price": 19.99 })
}

/// Section 1.4, hint 5.
#[test_kit::test(start_paused = true)]
async fn test_leader_election() -> Result<(), PeerError> {
    let mut cluster = TestCluster::new(3).await;
    cluster.stop_leader().await;
    sleep(Duration::from_secs(2)).await;
    assert!(
        cluster.has_leader().await,
        "the two remaining nodes should have a leader 2 s after the old one crashed"
    );
    let response = cluster
        .post("/api/products")
        .json(&test_product())
        .send()
        .await?;
    assert_eq!(
        response.status(),
        201,
        "two of three nodes are a majority, and should create products again"
    );
    Ok(())
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_split_brain_prevention() {
    let mut cluster = TestCluster::new(5).await;
    cluster.partition_network(&[0, 1], &[2, 3, 4]).await;
    sleep(Duration::from_secs(2)).await;
    assert_eq!(
        cluster.active_partitions().await,
        1,
        "exactly one side of the partition should create products: only one has a majority"
    );
    assert!(
        cluster.majority_partition().await.is_serving(),
        "the side with three of five nodes should create products 2 s after the partition began"
    );
    assert!(
        !cluster.minority_partition().await.is_serving(),
        "the side with two of five nodes should create no product: it cannot commit"
    );
}
