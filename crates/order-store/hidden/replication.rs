//! Criterion "reading": what a node reports of the others, and recovering one of them.

use http::Method;
use node_kit::Disk;
use serde_json::{Value, json};
use tokio::time::{Duration, sleep, timeout};

use super::check;
use super::cluster::{Answer, NODES, ThreeRegions, has_prices, shown};

const SECOND: Duration = Duration::from_secs(1);

/// Node 4 is cut off, and lacks a change that node 0 has.
async fn with_node_4_behind(has_prices: bool) -> ThreeRegions {
    let cluster = ThreeRegions::new().await;
    cluster.machines.part(&[4], &[0, 1, 2, 3]);
    write_for_node_4(&cluster, "BTC/USD", has_prices).await;
    cluster
}

/// Writes something at node 0 that node 4 has to get. A price is best, because unlike an order it
/// still belongs to node 4 when that node has left the ring.
async fn write_for_node_4(cluster: &ThreeRegions, symbol: &str, has_prices: bool) {
    if has_prices {
        let path = format!("/prices/{symbol}");
        let set = cluster.ask(0, Method::PUT, &path, "1").await;
        let action = format!("PUT {path} while one node is cut off");
        set.check_status(&action, 200, "a majority answers (1.7)");
    } else {
        let is_shared = |homes: &[u64]| homes.contains(&0) && homes.contains(&4);
        cluster.order_where(0, symbol, is_shared).await;
    }
}

/// A field of what `asked` reports of `node`.
async fn reported(cluster: &ThreeRegions, asked: usize, node: usize, field: &str) -> Option<u64> {
    let Answer(_, list) = cluster.get(asked, "/replication").await;
    let is_meant = |status: &&Value| status["node"] == json!(node);
    list.as_array()?.iter().find(is_meant)?[field].as_u64()
}

#[tokio::test(start_paused = true)]
async fn the_lag_is_how_long_a_node_has_lacked_something() {
    let has_prices = has_prices().await;
    let cluster = with_node_4_behind(has_prices).await;
    sleep(SECOND / 2).await;
    for symbol in ["A", "BTC/USD"] {
        write_for_node_4(&cluster, symbol, has_prices).await;
    }

    let lag = reported(&cluster, 0, 4, "lag_ms").await;
    let action =
        "lag_ms of a node that missed a write half a second ago, and has just missed two more";
    check(
        lag >= Some(400),
        action,
        &lag,
        "about 500, because the lag is measured from the oldest change that the node lacks (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_nodes_count_three_copies_of_each_order() {
    let cluster = ThreeRegions::new().await;
    for _ in 0..10 {
        cluster.order(0, "BTC/USD").await;
    }
    sleep(SECOND).await;

    let mut counts = Vec::new();
    for node in 0..NODES {
        counts.push(reported(&cluster, node, node, "orders").await.unwrap_or(0));
    }
    let action = "`orders` that each node reports of itself, 1 s after ten orders";
    let rule = "at least 30 in total, because all three homes of an order must get it soon (1.5)";
    check(counts.iter().sum::<u64>() >= 30, action, &counts, rule);

    for (node, count) in counts.into_iter().enumerate() {
        let action = format!("`orders` of node {node}, as node 0 reports it");
        let found = reported(&cluster, 0, node, "orders").await;
        testbed::check_eq(
            &action,
            found,
            Some(count),
            "The field `orders` of a `ReplicaStatus` is the number of orders that the described \
             node has. (1.2)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn recovering_a_node_ends_once_it_has_confirmed() {
    let cluster = with_node_4_behind(has_prices().await).await;
    let node = cluster.machines.node(0).expect("node 0 runs");
    let mut recovering = Box::pin(node.recover_replica(4));
    let early = timeout(SECOND * 3, &mut recovering).await.is_ok();
    let action = "whether recover_replica() returns while the node is cut off";
    check(
        !early,
        action,
        &early,
        "false: the node has not confirmed what it lacks",
    );

    cluster.heal();
    let ended = timeout(5 * SECOND, recovering).await.is_ok();
    let action = "whether recover_replica() returns within 5 s after the partition heals";
    check(ended, action, &ended, "true: the node has confirmed it");
}

#[tokio::test(start_paused = true)]
async fn recovering_a_node_that_does_not_answer_is_refused() {
    let cluster = with_node_4_behind(has_prices().await).await;
    let answer = cluster.ask(0, Method::POST, "/replication/4", "").await;
    let action = "POST /replication/4 while node 4 is cut off";
    answer.check_status(
        action,
        503,
        "the node that should be recovered does not answer (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn recovering_a_node_sends_what_it_has_confirmed_before() {
    let mut cluster = ThreeRegions::quiet().await;
    let backup = cluster.machines.machine(4).disk().bytes();
    let id = cluster
        .order_where(0, "BTC/USD", |homes| {
            homes.contains(&0) && homes.contains(&4)
        })
        .await;
    sleep(SECOND).await;

    // Node 4 loses the order without getting a new disk, so the others have no reason to resend it.
    cluster.crash(4);
    let disk = cluster.machines.machine(4).disk();
    disk.set_len(0)
        .and(disk.write(0, &backup))
        .and(disk.sync())
        .expect("the disk works");
    cluster.machines.start(4);

    cluster.ask(0, Method::POST, "/replication/4", "").await;
    cluster.isolate(&[4]);
    let when = "while it is cut off, after it was restored from an old backup and node 0 got POST \
                /replication/4";
    cluster
        .check_order(4, id, &shown("BTC/USD", "Pending"), when)
        .await;
}
