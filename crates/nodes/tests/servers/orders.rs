//! Crashes, partitions and recovery of `order_node`.

use std::process::Command;

use http::Method;
use nodes::chaos::Regions;
use serde_json::json;
use tokio::time::{Duration, sleep};

const NODE: &str = env!("CARGO_BIN_EXE_order_node");

#[tokio::test]
async fn orders_of_both_sides_survive_a_cut_and_kill_9_of_all_nodes() {
    let folder = tempfile::tempdir().expect("a folder");
    let started = Regions::start(&[NODE], folder.path()).await;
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
    let order = regions.look(4, orders[0]).await.expect("it was accepted");
    if status == 200 {
        assert_eq!(order["status"], "Filled", "a fill is never taken back");
    }
}

#[tokio::test]
async fn a_damaged_log_is_told_with_file_and_place() {
    let folder = tempfile::tempdir().expect("a folder");
    let started = Regions::start(&[NODE], folder.path()).await;
    let mut regions = started.expect("the nodes start");
    for _ in 0..5 {
        regions.order(0, "BTC/USD").await.expect("all nodes run");
    }
    regions.cluster.kill(0).await.expect("it dies");
    let path = regions.cluster.data(0).join("orders.wal");
    let mut bytes = std::fs::read(&path).expect("it is there");
    bytes[60] ^= 1;
    std::fs::write(&path, bytes).expect("it can be written");

    let output = Command::new(NODE)
        .args([
            "--node-id=0",
            "--region=eu",
            "--port=0",
            "--peers=eu=127.0.0.1:9",
        ])
        .arg(format!("--data-dir={}", regions.cluster.data(0).display()))
        .output()
        .expect("the program is built");
    let told = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(!output.status.success(), "{told}");
    for words in ["orders.wal", "damaged at byte", "restore"] {
        assert!(told.contains(words), "it should say `{words}`: {told}");
    }
}
