//! Crashes and recovery of `feed_node`.

use http::Method;
use nodes::chaos::{Feed, Load};
use serde_json::json;

use crate::support::{FEED_NODE, Process, damage};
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

#[tokio::test]
#[ignore = "runs a real cluster for several seconds"]
async fn the_advice_for_a_damaged_follower_or_leader_keeps_the_replicated_orders() {
    let folder = tempfile::tempdir().unwrap();
    let mut feed = Feed::start(&[FEED_NODE], folder.path()).await.unwrap();
    feed.insist(1).await.unwrap();
    expect_everywhere(&feed, 1).await;

    damage(&mut feed.cluster, 1, "feed.redb", "Start this follower").await;
    feed.cluster.revive(1).unwrap();
    expect_everywhere(&feed, 1).await;

    // Node 1 takes over from the damaged leader, and the other two follow it.
    damage(&mut feed.cluster, 0, "feed.redb", "Promote a follower").await;
    let leader = feed.cluster.address(1);
    let mut servers = Vec::new();
    for node in [1, 2, 0] {
        feed.cluster.kill(node).await.unwrap();
        let address = feed.cluster.address(node);
        let (_, port) = address.split_once(':').unwrap();
        let mut flags = format!("--id=node-{node} --port={port}");
        if address != leader {
            flags += &format!(" --leader={leader}");
        }
        let server = Process::server(FEED_NODE, &flags, &feed.cluster.data(node));
        server.expect_output("answers at").await;
        servers.push(server);
    }

    let client = Load::new(vec![leader]);
    let order = json!({ "id": 2, "item": "coffee", "amount": 3 });
    let write = || client.ask(0, Method::POST, "/collections/orders", None, &order);
    assert!(eventually(async || write().await.0 == 201).await);
    expect_everywhere(&feed, 2).await;
    expect_everywhere(&feed, 1).await;
}
