//! Crashes, partitions and recovery of `order_node`.

use std::fs;

use http::Method;
use nodes::chaos::Regions;
use serde_json::json;
use tokio::time::{Duration, sleep};

use crate::support::ORDER_NODE;
use crate::trio::{Kind, Trio};
use crate::wait::eventually;

#[tokio::test(flavor = "multi_thread", worker_threads = 8)]
async fn orders_of_both_sides_survive_a_cut_and_kill_9_of_all_nodes() {
    let folder = tempfile::tempdir().expect("a folder");
    let started = Regions::start(&[ORDER_NODE], folder.path()).await;
    let mut regions = started.expect("the nodes start");
    let mut orders = Vec::new();
    for node in 0..5 {
        orders.push(regions.order(node, "BTC/USD").await.expect("all nodes run"));
    }
    let path = format!("/orders/{}/status", orders[0]);
    sleep(Duration::from_millis(500)).await;
    regions.cluster.part(&[0, 1], &[2, 3, 4], true);
    for n in 0..10 {
        for node in [n % 2, 2 + n % 3] {
            let placed = regions.order(node, "ETH/USD").await;
            orders.push(placed.expect("both sides take orders"));
        }
    }
    for (node, status) in [(0, "Filled"), (2, "Cancelled")] {
        // This may fail on one side, if all copies of the order are on the other.
        regions.ask(node, Method::PUT, &path, &json!(status)).await;
    }
    let (status, _) = regions.ask(0, Method::PUT, &path, &json!("Filled")).await;
    regions.cluster.part(&[0, 1], &[2, 3, 4], false);
    for node in 0..5 {
        regions.cluster.kill(node).await.expect("it dies");
    }
    for node in 0..5 {
        regions.cluster.revive(node).expect("it starts");
    }
    for node in 0..5 {
        let readable = regions.until_readable(node, &orders).await;
        readable.expect("no accepted order is lost");
    }
    if status == 200 {
        // A read may reach a copy that has not heard of the fill yet.
        let is_filled = eventually(async || {
            let order = regions.look(4, orders[0]).await;
            order.is_some_and(|order| order["status"] == "Filled")
        });
        assert!(is_filled.await, "a fill is never taken back");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_torn_record_is_reported_and_the_node_does_not_wait_for_all_others() {
    let mut trio = Trio::running(Kind::Orders).await;
    trio.create(0).await;
    trio.stop(0);
    trio.stop(2);
    let mut log = fs::read(trio.data_file(0)).unwrap();
    log.extend([0; 7]);
    fs::write(trio.data_file(0), &log).unwrap();

    trio.start(0).await;
    trio.process(0)
        .expect_output(&format!("cut from {} to", log.len()))
        .await;
    trio.create(0).await;
    trio.expect_all_writes().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_zeroed_tail_is_refused_or_without_a_seal_refilled_before_the_next_order() {
    let mut trio = Trio::running(Kind::Orders).await;
    for _ in 0..8 {
        trio.create(0).await;
    }
    trio.stop_all();
    let mut log = fs::read(trio.data_file(0)).unwrap();
    let tail = log.len() * 2 / 3;
    log[tail..].fill(0);
    fs::write(trio.data_file(0), &log).unwrap();
    trio.expect_refusal(0, "an empty folder").await;
    assert_eq!(fs::read(trio.data_file(0)).unwrap(), log);

    // The folders now look as if release 0.3.0 had written them.
    for node in 0..3 {
        for extension in ["owner", "seal", "cluster"] {
            fs::remove_file(trio.data_file(node).with_extension(extension)).unwrap();
        }
    }
    for warning in ["cut from", "being refilled"] {
        trio.stop(0);
        trio.start(0).await;
        trio.process(0).expect_output(warning).await;
        trio.try_create(0).await;
    }
    trio.start_all().await;
    trio.create(0).await;
    trio.expect_all_writes().await;
}
