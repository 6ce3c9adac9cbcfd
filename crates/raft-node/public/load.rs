//! Many clients, and what an operator sees.

use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.9.
#[test_kit::test(start_paused = true)]
async fn concurrent_clients_share_a_write_to_disk() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    sleep(Duration::from_millis(200)).await;

    let store = cluster.machines.machine(leader).store();
    let before = store.commits();
    let clients: Vec<_> = (0..100)
        .map(|_| tokio::spawn(cluster.create(leader, "tea")))
        .collect();
    for client in clients {
        let (status, _) = client.await.expect("the leader answers");
        assert_eq!(status, 201, "each product should be created: all nodes run");
    }
    let commits = store.commits() - before;
    assert!(
        commits <= 4,
        "100 concurrent requests cost the leader {commits} commits; expected at most 4"
    );

    let metrics = cluster.get(leader, "/raft/metrics").await;
    assert_eq!(
        metrics["healthy_nodes"], 3,
        "the leader should count itself and both followers as healthy"
    );
}
