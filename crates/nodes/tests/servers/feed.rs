//! Crashes and recovery of `feed_node`.

use std::fs;

use nodes::chaos::Feed;
use serde_json::Value;

use crate::support::FEED_NODE;
use crate::trio::{Kind, Trio};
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_saves_exactly_the_orders_that_its_new_leader_lacks() {
    let mut trio = Trio::running(Kind::Feed).await;
    let [leader, complete, stale] = [0, 1, 2];
    trio.create(leader).await;
    trio.create(leader).await;
    trio.expect_all_writes().await;
    trio.stop(stale);
    trio.update(leader, 1).await;
    trio.create(leader).await;
    trio.expect_all_writes().await;

    // Restarting the stale follower resets its lag, but not its position.
    trio.stop(leader);
    trio.start(stale).await;
    assert_eq!(trio.best_follower().await, complete);

    trio.promote(stale).await;
    trio.process(complete)
        .expect_output("the leader lacks 2 of this node's orders")
        .await;
    let mut files = fs::read_dir(trio.data(complete))
        .unwrap()
        .map(|it| it.unwrap().path());
    let saved = files.find(|it| it.extension().unwrap() == "jsonl").unwrap();
    for line in fs::read_to_string(saved).unwrap().lines() {
        let order: Value = serde_json::from_str(line).unwrap();
        trio.insist(stale, http::Method::POST, "/collections/orders", &order)
            .await;
    }
    trio.create(stale).await;
    trio.expect_all_writes().await;
}
