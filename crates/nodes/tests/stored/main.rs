//! Opens data folders that released servers left behind when they were killed.
//!
//! Never change the archives, because users have such folders. Their formats are those of the
//! reference solutions, so `export` leaves these tests out.
#![cfg(unix)]

#[path = "../servers/wait.rs"]
mod wait;

use nodes::chaos::{Cluster, Feed, Launch, Limits, Load, Regions, free_ports};
use serde_json::Value;

use crate::wait::{eventually, response_with};

const RAFT_NODE: &str = env!("CARGO_BIN_EXE_raft_node");
const ORDER_NODE: &str = env!("CARGO_BIN_EXE_order_node");
const FEED_NODE: &str = env!("CARGO_BIN_EXE_feed_node");

/// The first archive has a Raft snapshot in one piece. The second has one in parts, and compacted
/// logs of orders. The third was written by the last servers of version 0.2.0. The fourth was
/// written by 0.3.0, and then got its owners, its seals and the times at which followers joined.
/// The fifth is the fourth after 0.5.0 has recorded the founders of its clusters. The sixth was
/// founded by 0.6.0, and the seventh is the sixth after its folders have got their seats. The
/// eighth was founded by 0.7.0, and has been through rejoins and a promotion. The ninth has the same
/// history, but also records its nodes' progress and its feeds' branches.
const FORMATS: [&[u8]; 9] = [
    include_bytes!("format-1.tar.gz"),
    include_bytes!("format-2.tar.gz"),
    include_bytes!("format-3.tar.gz"),
    include_bytes!("format-4.tar.gz"),
    include_bytes!("format-5.tar.gz"),
    include_bytes!("format-6.tar.gz"),
    include_bytes!("format-7.tar.gz"),
    include_bytes!("format-8.tar.gz"),
    include_bytes!("format-9.tar.gz"),
];

/// Unpacks each archive. Its folders `raft`, `orders` and `feed` each hold the data of one cluster.
fn folders() -> impl Iterator<Item = tempfile::TempDir> {
    (1..=FORMATS.len()).map(unpack)
}

fn unpack(format: usize) -> tempfile::TempDir {
    println!("format {format}");
    let folder = tempfile::tempdir().expect("a folder");
    let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(FORMATS[format - 1]));
    archive.unpack(folder.path()).expect("it is an archive");
    folder
}

/// Repeats a read at a node until it says either 200 or 404, and returns the body of a 200.
async fn read(cluster: &Cluster, node: usize, path: &str) -> Option<Value> {
    let client = Load::new(vec![cluster.address(node)]);
    match response_with(&[200, 404], async || client.get(0, path).await).await {
        Ok((status, body)) => (status == 200).then_some(body),
        Err(why) => panic!("{path}: {why}; node {node} printed: {}", cluster.log(node)),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn data_folders_of_each_format_open_with_their_snapshot_and_log() {
    for folder in folders() {
        let ports = free_ports(3).expect("loopback has ports");
        let launch = Launch::raft_node(&[RAFT_NODE]);
        let data = folder.path().join("raft");
        let cluster = Cluster::start(launch, &data, &ports, Limits::default()).await;
        let cluster = cluster.expect("the nodes start");
        let list = read(&cluster, 0, "/api/products?consistency=strong").await;
        let list = list.expect("the node lists its products");
        let products = list.as_array().unwrap_or_else(|| panic!("no list: {list}"));
        for n in 0..12 {
            let name = format!("product {n}");
            let product = products.iter().find(|product| product["name"] == name);
            let price = product.and_then(|product| product["price"].as_f64());
            assert_eq!(price, Some(f64::from(n) + 0.5), "{name} in {list}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_node_that_is_emptied_during_the_upgrade_is_refused() {
    // These have no record of their cluster, only its founders, and its seats.
    for folder in [4, 6, 8].map(unpack) {
        let data = folder.path().join("raft");
        std::fs::remove_dir_all(data.join("node3")).unwrap();
        let launch = Launch::raft_node(&[RAFT_NODE]);
        let cluster =
            Cluster::start(launch, &data, &free_ports(3).unwrap(), Limits::default()).await;
        let cluster = cluster.expect("the nodes start");
        let is_refused = eventually(async || cluster.log(2).contains("add --rejoin")).await;
        assert!(is_refused, "node 3 printed: {}", cluster.log(2));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 8)]
async fn data_folders_of_each_format_open_with_their_orders_and_prices() {
    for folder in folders() {
        let folder = folder.path().join("orders");
        let ids = std::fs::read(folder.join("ids.json")).expect("it lists the orders");
        let orders: Vec<u64> = serde_json::from_slice(&ids).expect("they are numbers");
        let regions = Regions::start(&[ORDER_NODE], &folder)
            .await
            .expect("the nodes start");
        for node in 0..5 {
            if let Err(why) = regions.until_readable(node, &orders).await {
                panic!("{why}, and printed: {}", regions.cluster.log(node));
            }
            let new = regions
                .order(node, "ETH/USD")
                .await
                .expect("it takes orders");
            assert!(
                !orders.contains(&new),
                "node {node} gave the id {new} again"
            );
        }
        let first = read(&regions.cluster, 0, &format!("/orders/{}", orders[0])).await;
        assert_eq!(first.expect("it was readable")["status"], "Filled");
        let prices = read(&regions.cluster, 0, "/prices/BTC/USD").await;
        let prices = prices.expect("the symbol has a price");
        assert_eq!(prices[0]["price"], 42000.5, "{prices}");
    }
}

#[tokio::test]
async fn data_folders_of_each_format_open_and_the_followers_go_on() {
    for folder in folders() {
        let started = Feed::start(&[FEED_NODE], &folder.path().join("feed")).await;
        let feed = started.expect("the nodes start");
        feed.insist(5).await.expect("the leader runs");
        for node in 0..3 {
            let has_arrived = eventually(async || feed.has(node, 5).await).await;
            let log = feed.cluster.log(node);
            assert!(has_arrived, "node {node} lacks the new order: {log}");
            for id in 0..5 {
                let order = read(&feed.cluster, node, &format!("/collections/orders/{id}")).await;
                // Order 2 was deleted.
                assert_eq!(order.is_some(), id != 2, "order {id} at node {node}");
            }
        }
    }
}
