//! Crashes and recovery of `feed_node`.

use nodes::chaos::Feed;

use crate::support::FEED_NODE;
use crate::wait::eventually;

#[tokio::test]
async fn followers_get_every_order_although_each_node_is_killed_in_turn() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut feed = Feed::start(&[FEED_NODE], folder.path())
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
    for id in 0..id {
        expect_everywhere(&feed, id).await;
    }
}

async fn expect_everywhere(feed: &Feed, id: u64) {
    for node in 0..3 {
        let arrived = eventually(async || feed.has(node, id).await).await;
        assert!(arrived, "node {node} lacks order {id}");
    }
}
