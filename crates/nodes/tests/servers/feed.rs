//! Crashes and recovery of `feed_node`.

use nodes::chaos::Feed;
use tokio::time::{Duration, Instant, sleep};

const NODE: &str = env!("CARGO_BIN_EXE_feed_node");

#[tokio::test]
async fn followers_get_every_order_although_each_node_is_killed_in_turn() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut feed = Feed::start(&[NODE], folder.path())
        .await
        .expect("the nodes start");
    let mut id = 0;
    for round in 0..9 {
        for _ in 0..40 {
            feed.insist(id).await.expect("the leader runs");
            id += 1;
        }
        feed.cluster.kill(round % 3).await.expect("it dies");
        feed.cluster.revive(round % 3).expect("it starts");
    }
    let last = Instant::now();
    for node in [1, 2] {
        while !feed.has(node, id - 1).await {
            let waited = last.elapsed();
            // After a failed poll, a follower backs off for 2 s, and doubles that each time.
            assert!(
                waited < Duration::from_secs(90),
                "node {node} lacks the last order after {waited:?}"
            );
            sleep(Duration::from_millis(50)).await;
        }
        for id in 0..id {
            assert!(
                feed.has(node, id).await,
                "order {id} is missing at node {node}"
            );
        }
    }
}
