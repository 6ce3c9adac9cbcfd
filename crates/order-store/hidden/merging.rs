//! Criterion "merging": copies become equal, in whatever order changes arrive.

use std::cell::Cell;
use std::collections::BTreeMap;

use futures_util::future::join_all;
use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof};
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::cluster::{NODES, ORDER, ThreeRegions, shown};
use super::convergence::{self, EQUAL_COPIES, events};
use super::request_calls::{Call, SETTLE, Which, some_nodes, with_faults};
use super::requests::compare;
use super::worlds::{EVENTUALLY, SETTLED, STATUSES, compare_worlds};
use crate::{Order, OrderStatus};

/// The handout's limit for all nodes to agree.
const LIMIT: Duration = Duration::from_secs(1);

fn order(status: OrderStatus) -> Order {
    Order {
        id: 1,
        symbol: "BTC/USD".to_owned(),
        price: 42000.0,
        quantity: 1.0,
        status,
        created_at: 0,
    }
}

#[test]
fn a_status_only_climbs_in_whatever_order_it_comes() {
    use OrderStatus::{Cancelled, Failed, Filled, Pending};
    let ascending = [Pending, Failed, Cancelled, Filled];
    for (one, first) in ascending.into_iter().enumerate() {
        for (other, second) in ascending.into_iter().enumerate() {
            for (last, third) in ascending.into_iter().enumerate() {
                let mut copy = order(first);
                copy.merge(&order(second));
                copy.merge(&order(third));
                let expected = order(ascending[one.max(other).max(last)]);
                let action = format!("{first:?}, merged with {second:?}, then with {third:?}");
                let rule = format!(
                    "the status {:?}. A merge keeps the status that comes later in this list: \
                     `Pending`, `Failed`, `Cancelled`, `Filled`. The order of the merges must not \
                     matter. (1.4)",
                    expected.status
                );
                check(copy == expected, &action, &copy, &rule);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn both_sides_of_a_cut_take_orders_and_agree_after_it() {
    let cluster = ThreeRegions::new().await;
    let mut expected = BTreeMap::new();
    for round in 0..2 {
        cluster.machines.part(&[0, 1], &[2, 3, 4]);
        for n in 0..4 {
            // The nodes of each side take turns.
            for node in [n % 2, 2 + n % 3] {
                let symbol = format!("{round}, {n} at {node}");
                let placed = cluster.try_order(node, &symbol).await;
                let action = format!("POST /orders at node {node}, {n} × 0.5 s after a partition");
                placed.check_status(&action, 201, "two nodes can be reached on each side");
                let id = placed.id().unwrap_or_default();
                expected.insert(id, shown(&symbol, "Pending"));
            }
            sleep(Duration::from_millis(500)).await;
        }

        // The second partition lasts long enough for a retry's backoff to grow.
        sleep(LIMIT * 7 * round).await;
        cluster.heal();
        sleep(LIMIT).await;
        cluster
            .check_all(&expected, "1 s after the partition healed")
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn what_is_written_while_a_node_catches_up_is_there_too() {
    let mut cluster = ThreeRegions::new().await;
    let mut expected = BTreeMap::new();
    for n in 0..60 {
        let symbol = format!("before {n}");
        let id = cluster.order(n % 4, &symbol).await;
        expected.insert(id, shown(&symbol, "Pending"));
    }

    cluster.replace_disk(4);
    cluster.set_delay(Duration::from_millis(40));
    let is_recovered = Cell::new(false);
    let recovery = async {
        let recovered = cluster.ask(0, Method::POST, "/replication/4", "").await;
        is_recovered.set(true);
        recovered
    };
    // With 24 clients that place up to 20 orders each, one is always on its way to node 4.
    let client = async |client: usize| {
        let mut written = BTreeMap::new();
        while !is_recovered.get() && written.len() < 20 {
            let symbol = format!("meanwhile {client}, {}", written.len());
            let id = cluster.order(client % 4, &symbol).await;
            written.insert(id, shown(&symbol, "Pending"));
        }
        (written, is_recovered.get())
    };
    let (recovered, clients) = tokio::join!(recovery, join_all((0..24).map(client)));
    let in_time = clients.iter().all(|(_, in_time)| *in_time);
    check(
        recovered.status() == 200 && in_time,
        "the answer to POST /replication/4 while clients place 480 orders, and whether it came \
         before they had finished",
        &(recovered, in_time),
        "status 200 before the clients have finished, because `recover_replica` must complete \
         while new orders keep arriving (1.4)",
    );

    cluster.set_delay(Duration::from_millis(1));
    let written = clients.into_iter().flat_map(|(written, _)| written);
    expected.extend(written);
    sleep(LIMIT).await;
    check_own_copies(&cluster, &expected).await;
}

/// Fails unless node 4 has its own copy of each `expected` order whose home it is.
async fn check_own_copies(cluster: &ThreeRegions, expected: &BTreeMap<u64, (String, String)>) {
    let mut own = Vec::new();
    for &id in expected.keys() {
        if cluster.homes(0, id).await.contains(&4) {
            own.push(id);
        }
    }
    // Node 4 can now return only its own copy.
    cluster.machines.part(&[4], &[0, 1, 2, 3]);
    for id in own {
        let when = "(one of the order's homes) while it is cut off, 1 s after POST /replication/4";
        cluster.check_order(4, id, &expected[&id], when).await;
    }
}

#[test]
fn copies_become_equal_and_no_confirmed_change_is_reverted() {
    let name = "copies_become_equal_and_no_confirmed_change_is_reverted";
    compare_worlds(name, 1, EQUAL_COPIES, events, convergence::apply);
}

/// Changes and reads of a few orders, with one or two nodes cut off at times.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let order_at = |node| Call::PostOrder {
        node,
        body: ORDER.to_owned(),
    };
    let which = || (0..4_usize).prop_map(Which::Accepted);
    let call = prop_oneof![
        3 => (0..NODES).prop_map(order_at),
        8 => (0..NODES, which(), 0..4_usize).prop_map(|(node, order, status)| {
            Call::PutStatus {
                node,
                order,
                body: format!("\"{}\"", STATUSES[status]),
            }
        }),
        8 => (0..NODES, which(), any::<bool>())
            .prop_map(|(node, order, quorum)| Call::GetOrder { node, order, quorum }),
        1 => Just(SETTLE),
    ];
    let faults = [1, 2].map(|count| some_nodes(count).prop_map(Call::CutOff).boxed());

    // Every run begins with a cancellation that comes after the order was filled.
    let filled = Call::PutStatus {
        node: 4,
        order: Which::Accepted(0),
        body: r#""Filled""#.to_owned(),
    };
    let cancelled = Call::PutStatus {
        node: 2,
        order: Which::Accepted(0),
        body: r#""Cancelled""#.to_owned(),
    };
    let first = [order_at(0), filled.clone(), SETTLE, cancelled];
    let calls = with_faults(filled, call.boxed(), (16, 9), faults.to_vec());
    calls.prop_map(move |calls| [first.to_vec(), calls].concat())
}

#[test]
fn changes_are_merged_as_by_the_reference() {
    compare("merging", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn any_two_nodes_take_orders_and_statuses() {
    let cluster = ThreeRegions::quiet().await;
    any_two_nodes_take_orders(&cluster).await;

    cluster.heal();
    sleep(LIMIT).await;
    any_node_stores_the_second_copy_of_a_status(&cluster).await;
}

async fn any_two_nodes_take_orders(cluster: &ThreeRegions) {
    for partner in 1..NODES {
        cluster.isolate(&[0, partner]);
        for placed in join_all((0..12).map(|_| cluster.try_order(0, "BTC/USD"))).await {
            let action = format!("POST /orders at node 0, which reaches only node {partner}");
            placed.check_status(
                &action,
                201,
                "any other node may store the second copy if the homes cannot be reached (1.5)",
            );
        }
    }
}

async fn any_node_stores_the_second_copy_of_a_status(cluster: &ThreeRegions) {
    let id = cluster
        .order_where(0, "BTC/USD", |homes| {
            homes.contains(&0) && !homes.contains(&4)
        })
        .await;
    cluster.isolate(&[0, 4]);
    let set = cluster.set_status(0, id, "Filled").await;
    set.check_status(
        "PUT …/status at a home that can reach only one other node, which is not a home of this \
         order",
        200,
        "any other node may store the second copy if the homes cannot be reached (1.4, 1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_large_backlog_reaches_a_home_that_was_away_for_long() {
    let mut cluster = ThreeRegions::quiet().await;
    let early = cluster
        .order_where(0, "early", |homes| homes.contains(&2))
        .await;
    sleep(SETTLED / 5).await;

    // Of three nodes, each is a home of every order.
    cluster.crash(3);
    cluster.crash(4);
    cluster.isolate(&[2]);
    let is_filled = cluster.set_status(0, early, "Filled").await.status() == 200;
    sleep(Duration::from_secs(35)).await;
    let ids = place_backlog(&cluster).await;

    cluster.crash(1);
    cluster.heal();
    wait_for_node_2(&cluster).await;

    cluster.isolate(&[2]);
    // Whether a node without peers shows its own copies, and which nodes become homes, is tested
    // elsewhere.
    if cluster.look(2, early).await.is_none() {
        return;
    }
    let is_lost = async |id: &u64| {
        let found = cluster.node(2).get_order(*id).await;
        !matches!(found, Ok(Some(_))) && cluster.homes(0, *id).await.contains(&2)
    };
    let lost = join_all(ids.iter().map(is_lost)).await;
    let action = format!(
        "the number of orders that a home still lacks long after a partition, out of {} that were \
         placed meanwhile",
        ids.len()
    );
    testbed::check_eq(
        &action,
        lost.iter().filter(|is_lost| **is_lost).count(),
        0,
        EQUAL_COPIES,
    );

    if is_filled {
        let filled = shown("early", "Filled");
        cluster
            .check_order(2, early, &filled, "after a partition of 35 s")
            .await;
    }
}

/// Places more than 1,024 orders at node 0, and returns the accepted ids. The long symbols add up
/// to more than 2 MB, which is axum's default limit for a body.
async fn place_backlog(cluster: &ThreeRegions) -> Vec<u64> {
    const BATCH_LEN: usize = 105;
    let long = "x".repeat(10_000);
    let mut ids = Vec::new();
    for symbol in ["x"; 9].into_iter().chain([long.as_str(); 2]) {
        let batch = (0..BATCH_LEN).map(|_| cluster.node(0).place_order(symbol, 1.0, 1.0));
        ids.extend(join_all(batch).await.into_iter().flatten());
    }
    ids
}

/// Waits until node 2 has begun to catch up and has finished, or gives up.
async fn wait_for_node_2(cluster: &ThreeRegions) {
    let start = Instant::now();
    let len = || cluster.machines.machine(2).disk().bytes().len();
    let before = len();
    while start.elapsed() < EVENTUALLY && len() == before {
        sleep(SETTLED / 10).await;
    }
    cluster.wait_while_disk_grows(2).await;
}

#[tokio::test(start_paused = true)]
async fn a_change_that_follows_another_closely_reaches_all_homes() {
    let cluster = ThreeRegions::quiet().await;
    let mut ids = Vec::new();
    for _ in 0..8 {
        let wanted = |homes: &[u64]| homes.contains(&0) && homes.contains(&4);
        ids.push(cluster.order_where(0, "BTC/USD", wanted).await);
    }
    sleep(SETTLED / 5).await;

    // Node 4 hears only from node 0, over a slow link.
    cluster.machines.part(&[4], &[1, 2, 3]);
    cluster.set_distance(0, 4, Duration::from_millis(40));
    let change = async |(n, id): (u64, &u64)| {
        cluster.set_status(0, *id, "Cancelled").await;
        // Whenever the first change is sent, one of the second ones comes before its confirmation.
        sleep(Duration::from_millis(45 * n)).await;
        let is_set = cluster.set_status(0, *id, "Filled").await.status() == 200;
        (is_set && cluster.homes(0, *id).await.contains(&4)).then_some(*id)
    };
    let filled = join_all((0..).zip(&ids).map(change)).await;

    let start = Instant::now();
    let expected = shown("BTC/USD", "Filled");
    for id in filled.into_iter().flatten() {
        while cluster.look(4, id).await.as_ref() != Some(&expected) && start.elapsed() < EVENTUALLY
        {
            sleep(SETTLED / 10).await;
        }
        cluster
            .check_order(4, id, &expected, "long after two quick changes at node 0")
            .await;
    }
}
