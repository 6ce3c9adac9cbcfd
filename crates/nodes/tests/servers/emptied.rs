//! Servers that are started with an empty folder, while the nodes hold different data.

use std::fs;

use http::Method;
use serde_json::json;

use crate::trio::{Kind, Trio};

const WITH_MEMBERS: [Kind; 2] = [Kind::Raft, Kind::Orders];
const REFUSAL: &str = "has none of this node's data";

/// Returns stopped nodes, of which only 0 and 1 have the latest write.
async fn with_stale_node(kind: Kind) -> Trio {
    println!("{kind:?}");
    let mut trio = Trio::running(kind).await;
    trio.create(0).await;
    trio.expect_all_writes().await;
    trio.stop(2);
    trio.create(0).await;
    trio.expect_all_writes().await;
    trio.stop_all();
    trio
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn emptied_nodes_are_refused_and_their_own_folders_still_work() {
    for kind in WITH_MEMBERS {
        let mut trio = with_stale_node(kind).await;
        let folders = [0, 1].map(|node| trio.move_aside(node));
        trio.start(2).await;
        for (node, folder) in folders.into_iter().enumerate() {
            // The refused folder is no longer empty, which must not get it in.
            trio.expect_stop(node, REFUSAL).await;
            trio.expect_stop(node, REFUSAL).await;
            trio.put_back(node, folder);
        }
        trio.start_all().await;
        trio.create(2).await;
        trio.expect_all_writes().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_node_joins_only_once_no_single_peer_is_the_only_one_to_know_it() {
    let mut trio = Trio::stopped(Kind::Raft);
    trio.start(0).await;
    trio.start(2).await;
    trio.create(0).await;
    trio.stop(2);
    trio.start(1).await;
    trio.process(1).expect_output("start node 3").await;
    assert!(!trio.try_create(0).await, "nodes 1 and 2 are a majority");

    trio.start(2).await;
    trio.expect_admission(1).await;
    trio.stop_all();
    trio.move_aside(1);
    trio.start(2).await;
    trio.expect_stop(1, REFUSAL).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_rejoins_only_with_the_last_copy_and_its_old_folder_is_then_refused() {
    for kind in WITH_MEMBERS {
        let mut trio = with_stale_node(kind).await;
        let old_folder = trio.move_aside(1);
        trio.start(2).await;
        trio.restart(1, "--rejoin").await;
        trio.process(1)
            .expect_output("all nodes must be running")
            .await;

        trio.start(0).await;
        trio.expect_admission(1).await;
        trio.create(1).await;
        trio.stop(0);
        trio.create(1).await;
        trio.expect_all_writes().await;

        trio.put_back(1, old_folder);
        trio.expect_stop(1, "is out of date").await;
        trio.stop_all();
        trio.expect_refusal(1, "is out of date").await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_raft_node_rejoins_only_after_its_peers_have_restarted() {
    let mut trio = Trio::running(Kind::Raft).await;
    trio.create(2).await;
    trio.stop(2);
    trio.move_aside(2);
    trio.restart(2, "--rejoin").await;
    trio.process(2).expect_output("; restart node").await;

    // The node remembers that it is rejoining.
    for node in [2, 0, 1] {
        trio.restart(node, "").await;
    }
    trio.expect_admission(2).await;
    trio.expect_all_writes().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_emptied_leader_stops_and_no_follower_copies_it_even_if_it_has_orders() {
    let mut trio = with_stale_node(Kind::Feed).await;
    let folder = trio.move_aside(0);
    trio.start(0).await;
    trio.start(1).await;
    trio.process(0)
        .expect_output("this leader has stopped")
        .await;
    trio.stop_all();

    trio.start(0).await;
    let order = json!({ "id": 99, "item": "rice", "amount": 1 });
    trio.insist(0, Method::POST, "/collections/orders", &order)
        .await;
    trio.start(1).await;
    trio.process(1).expect_output("does not descend").await;
    trio.stop(0);
    trio.expect_all_writes().await;

    trio.stop_all();
    trio.put_back(0, folder);
    trio.start_all().await;
    trio.create(0).await;
    trio.expect_all_writes().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_refuses_an_older_copy_of_its_leader() {
    let mut trio = with_stale_node(Kind::Feed).await;
    let backup = fs::read(trio.data_file(0)).unwrap();
    trio.start_all().await;
    trio.create(0).await;
    trio.expect_all_writes().await;
    trio.stop_all();

    fs::write(trio.data_file(0), backup).unwrap();
    trio.start_all().await;
    trio.process(1).expect_output("an older copy").await;
    trio.stop(0);
    trio.expect_all_writes().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_follows_a_leader_that_is_several_promotions_away() {
    let mut trio = with_stale_node(Kind::Feed).await;
    // Node 0 is emptied, and so knows the first feed only from the leader that it copies.
    trio.move_aside(0);
    trio.leader = 1;
    trio.start(1).await;
    trio.start(0).await;
    trio.create(1).await;
    trio.update(1, 0).await;
    trio.expect_all_writes().await;

    trio.promote(0).await;
    trio.start(2).await;
    trio.create(0).await;
    trio.expect_all_writes().await;
}
