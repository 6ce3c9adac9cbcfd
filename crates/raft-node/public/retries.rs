//! Requests that arrive twice.

use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn the_next_leader_recognises_a_key() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    let first = cluster.create_with_key(old, "tea", 7).await;
    assert_eq!(first.0, 201, "tea should be created: all nodes run");

    cluster.stop_leader().await;
    sleep(Duration::from_secs(2)).await;
    let new = cluster.wait_for_leader().await;
    let again = cluster.create_with_key(new, "tea", 7).await;
    assert_eq!(again, first, "a repetition should get the first answer");
    assert_eq!(
        cluster.names(new).await,
        ["tea"],
        "two requests with one key should create one product"
    );
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn a_request_keeps_its_key_when_it_is_forwarded() {
    let mut cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    let others = cluster.others(leader);
    for &node in &others {
        cluster.create_with_key(node, "tea", 7).await;
    }

    // The leader crashes when its followers have the event, and before their replies arrive.
    cluster.set_distance(Duration::from_millis(20));
    sleep(Duration::from_millis(200)).await;
    let client = tokio::spawn(cluster.create(others[0], "coffee"));
    sleep(Duration::from_millis(55)).await;
    cluster.machines.kill(leader, 1);
    client.await.expect("a request does not panic");
    sleep(Duration::from_secs(2)).await;
    let names = cluster.names(others[0]).await;
    assert!(
        names == ["tea", "coffee"] || names == ["tea"],
        "the list is {names:?}, but no product should appear twice. A follower must forward the \
         client's key. If the client sent none, the follower must use the same new key for every \
         attempt."
    );
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn a_key_outlasts_thousands_of_later_ones() {
    let mut cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    cluster.machines.kill(cluster.others(leader)[0], 1);
    let first = cluster.create_with_key(leader, "tea", 0).await;
    assert_eq!(first.0, 201, "tea should be created: two nodes run");

    for batch in 0..42_u32 {
        let create =
            |n: u32| tokio::spawn(cluster.create_with_key(leader, "coffee", batch * 100 + n));
        let clients: Vec<_> = (1..=100).map(create).collect();
        for client in clients {
            client.await.expect("a request does not panic");
        }
    }
    assert_eq!(
        cluster.create_with_key(leader, "tea", 0).await,
        first,
        "a repetition after 4,200 other requests should get the first answer"
    );
}
