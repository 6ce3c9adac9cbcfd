//! Criterion "prices": of two prices set at the same moment, neither is lost silently.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use http::Method;
use node_kit::Fate;
use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select};
use tokio::time::{Duration, Instant, sleep, sleep_until};

use super::check;
use super::cluster::{Answer, NODES, ThreeRegions, address};
use super::price_calls::{Pure, Update, function_calls};
use super::request_calls::{Call, some_nodes, with_faults};
use super::requests::compare;

testbed::sides!("prices_side.rs");

const PATH: &str = "/prices/BTC/USD";
const ON_EVERY_NODE: &str = "Every node must keep every price, including conflicting prices. If a \
                             node has missed a price or lost its disk, it must get the missing \
                             prices from the other nodes. (1.7)";
const WITH_NEW_DISK: &str = "while it reaches only node 3, which also missed the last price, and \
                             node 0, which has a new disk";

/// Sets the price at a node, and returns the HTTP status.
async fn set_price(cluster: &ThreeRegions, node: usize, price: u32) -> u16 {
    let body = price.to_string();
    cluster.ask(node, Method::PUT, PATH, &body).await.status()
}

/// The prices that a node shows, in ascending order, or the HTTP status if it is not 200.
async fn read_prices(cluster: &ThreeRegions, node: usize) -> Result<Vec<u64>, u16> {
    let Answer(status, list) = cluster.get(node, PATH).await;
    let prices = list.as_array().cloned().unwrap_or_default();
    let prices = prices.iter().filter_map(|update| update["price"].as_f64());
    let mut prices: Vec<_> = prices.map(|price| price as u64).collect();
    prices.sort_unstable();
    if status == 200 {
        Ok(prices)
    } else {
        Err(status)
    }
}

#[tokio::test(start_paused = true)]
async fn a_price_replaces_what_was_confirmed_before_it() {
    let cluster = ThreeRegions::new().await;
    // Messages to and from Asia are slow.
    for node in 0..4 {
        let far = Duration::from_millis(60);
        cluster.set_distance(4, node, far);
    }
    sleep(Duration::from_millis(500)).await;

    for round in 0..3 {
        let first = 10 * round + 1;
        let second = first + 1;
        let statuses = (
            set_price(&cluster, round as usize, first).await,
            set_price(&cluster, 4, second).await,
        );
        check(
            statuses == (200, 200),
            "PUT at a near node, then at one in Asia",
            &statuses,
            "status 200 for both: all nodes are running",
        );

        let found = read_prices(&cluster, 0).await;
        let action = format!("GET after {first}, then {second} in Asia");
        check(
            found == Ok(vec![u64::from(second)]),
            &action,
            &found,
            &format!(
                "only {second}, because a price replaces every price that was confirmed before \
                 it, such as {first} (1.7)"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_next_price_replaces_all_that_were_set_at_the_same_moment() {
    let cluster = ThreeRegions::new().await;
    tokio::join!(
        set_price(&cluster, 0, 1),
        set_price(&cluster, 0, 5),
        set_price(&cluster, 2, 2),
        set_price(&cluster, 4, 3)
    );
    sleep(Duration::from_millis(500)).await;

    let Answer(_, listed) = cluster.get(1, PATH).await;
    let updates = listed.as_array().into_iter().flatten();
    let clocks: Vec<String> = updates.map(|update| update["seen"].to_string()).collect();
    let are_distinct = clocks.iter().collect::<BTreeSet<_>>().len() == clocks.len();
    let action = "the `seen` clocks of a symbol's first prices, which were set at three nodes at \
                  once, two of them at the same node";
    check(
        are_distinct,
        action,
        &clocks,
        "a different clock for each update, even if one node wrote two at once (1.7)",
    );

    let found = read_prices(&cluster, 1).await;
    let has_both = found
        .as_ref()
        .is_ok_and(|all| all.contains(&2) && all.contains(&3));
    let action = "GET after 1 and 5 at node 0, 2 at node 2 and 3 at node 4, all at once";
    check(
        has_both,
        action,
        &found,
        "a list that includes 2 and 3, because prices that were set at the same moment conflict, \
         and are all kept (1.7)",
    );

    set_price(&cluster, 1, 4).await;
    let found = read_prices(&cluster, 3).await;
    let action = "GET after 1, 2, 3 and 5 were set at once, and then 4";
    check(
        found == Ok(vec![4]),
        action,
        &found,
        "only 4, because a new price replaces all the conflicting prices before it (1.7)",
    );
}

/// Fails if a node answers a read, and lacks one of the `confirmed` prices.
async fn check_shown(cluster: &ThreeRegions, node: usize, confirmed: &[u64], when: &str) {
    let found = read_prices(cluster, node).await;
    let has_all = match &found {
        Ok(prices) => confirmed.iter().all(|price| prices.contains(price)),
        Err(status) => *status != 404,
    };
    let expected = format!(
        "either 503 or a list that includes the confirmed prices {confirmed:?}, since no later \
         price has replaced them (1.7)"
    );
    let action = format!("GET /prices/BTC/USD at node {node} {when}");
    check(has_all, &action, &found, &expected);
}

#[tokio::test(start_paused = true)]
async fn a_confirmed_price_has_a_majority_and_is_not_lost() {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.order(0, "BTC/USD").await;
    conflicting_prices_are_both_shown(&cluster).await;
    two_disks_confirm_no_price(&cluster).await;
    a_new_disk_hides_no_price(&mut cluster).await;
    drop(cluster);

    a_new_disk_hides_no_first_price().await;
    a_delayed_request_does_not_complete_a_refill().await;
}

async fn conflicting_prices_are_both_shown(cluster: &ThreeRegions) {
    let statuses = tokio::join!(set_price(cluster, 0, 1), set_price(cluster, 2, 2));
    if statuses == (200, 200) {
        sleep(Duration::from_secs(1)).await;
        check_shown(cluster, 4, &[1, 2], "after two prices were set at once").await;
    }
}

async fn two_disks_confirm_no_price(cluster: &ThreeRegions) {
    for node in [2, 3, 4] {
        cluster.fill_disk(node);
    }
    let status = set_price(cluster, 0, 3).await;
    let action = "PUT /prices/BTC/USD while three of five disks are full";
    let expected = "503, because a majority of the nodes must take part in every read or write of \
                    a price (1.7)";
    check(status != 200, action, &status, expected);

    cluster.free_disks();
    sleep(Duration::from_secs(1)).await;
}

/// Nodes 0, 1 and 2 confirm a price, and node 0 loses its disk. With nodes 3 and 4, it could now
/// form a majority that lacks the price.
async fn a_new_disk_hides_no_price(cluster: &mut ThreeRegions) {
    cluster.isolate(&[3, 4]);
    if set_price(cluster, 0, 4).await != 200 {
        return;
    }
    check_shown(cluster, 4, &[4], "while it reaches only node 3").await;

    cluster.machines.burn(0);
    cluster.isolate(&[1, 2]);
    cluster.machines.start(0);
    sleep(Duration::from_millis(1_500)).await;
    let when = "while it reaches nodes 3 and 4, which missed the last price, and node 0, which \
                has a new disk";
    for node in [0, 4] {
        check_shown(cluster, node, &[4], when).await;
    }

    // With these orders, the refill may take several messages.
    join_all((0..300).map(|_| cluster.node(1).place_order("BTC/USD", 1.0, 1.0))).await;
    sleep(Duration::from_millis(1_500)).await;
    hearing_from_all_nodes_is_not_enough(cluster, 4).await;
    a_partial_refill_is_not_enough(cluster, 4).await;
}

/// The symbol has no older price here. Otherwise the new disk might pass that on to nodes 1 and 2,
/// and learn the latest from their responses.
async fn a_new_disk_hides_no_first_price() {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.isolate(&[3, 4]);
    if set_price(&cluster, 0, 1).await == 200 {
        cluster.replace_disk(0);
        hearing_from_all_nodes_is_not_enough(&cluster, 1).await;
    }
}

/// Connects node 0 to all nodes, but keeps nodes 3 and 4 from the two that still have the price.
fn connect_through_node_0(cluster: &ThreeRegions) {
    cluster.heal();
    cluster.machines.part(&[1, 2], &[3, 4]);
}

/// Chooses the fate of each request that one of the `senders` makes. Responses are delivered.
fn intercept_requests(
    cluster: &ThreeRegions,
    senders: &[usize],
    fate: impl Fn() -> Fate + Send + Sync + 'static,
) {
    let senders: Vec<_> = senders.iter().map(|&node| address(node)).collect();
    cluster.machines.network().intercept(move |message| {
        if !message.is_response && senders.iter().any(|sender| sender == message.from) {
            fate()
        } else {
            Fate::Deliver
        }
    });
}

/// The new disk gets an answer from every node, but nothing that nodes 1 and 2 send on their own.
async fn hearing_from_all_nodes_is_not_enough(cluster: &ThreeRegions, price: u64) {
    intercept_requests(cluster, &[1, 2], || Fate::Lose);
    connect_through_node_0(cluster);
    sleep(Duration::from_millis(1_500)).await;

    let when =
        format!("{WITH_NEW_DISK}. Nodes 1 and 2 answer node 0, but their own requests are lost");
    check_shown(cluster, 4, &[price], &when).await;
}

/// Reads the price again and again while the new disk is refilled over slow links.
async fn a_partial_refill_is_not_enough(cluster: &ThreeRegions, price: u64) {
    for node in [1, 2] {
        cluster.set_distance(0, node, Duration::from_millis(100));
    }
    cluster.machines.network().intercept(|_| Fate::Deliver);

    let when = format!("{WITH_NEW_DISK}. Nodes 1 and 2 are still refilling that disk");
    let reads = (0..25).map(async |turn| {
        sleep(Duration::from_millis(40) * turn).await;
        check_shown(cluster, 4, &[price], &when).await;
    });
    join_all(reads).await;
}

/// Nodes 1 and 2 send requests before node 0 has asked them for anything with its new disk, and
/// these arrive after it has.
async fn a_delayed_request_does_not_complete_a_refill() {
    // Longer than the `sync_interval`, so that each node sends a request in each phase.
    const PHASE: Duration = Duration::from_millis(400);
    let mut cluster = ThreeRegions::quiet().await;
    cluster.isolate(&[3, 4]);
    if set_price(&cluster, 0, 1).await != 200 {
        return;
    }
    sleep(PHASE).await;

    intercept_requests(&cluster, &[0], || Fate::Lose);
    cluster.replace_disk(0);
    connect_through_node_0(&cluster);
    sleep(PHASE).await;

    let arrival = Instant::now() + PHASE * 3;
    intercept_requests(&cluster, &[0, 1, 2], move || {
        Fate::Hold(Box::pin(sleep_until(arrival)))
    });
    sleep(PHASE).await;

    intercept_requests(&cluster, &[1, 2], || Fate::Lose);
    sleep_until(arrival + PHASE).await;

    let when = format!(
        "{WITH_NEW_DISK}. Some requests of nodes 1 and 2 were delayed, and the later ones lost"
    );
    check_shown(&cluster, 4, &[1], &when).await;
}

#[tokio::test(start_paused = true)]
async fn a_price_of_zero_is_refused() {
    let status = set_price(&ThreeRegions::new().await, 0, 0).await;
    let rule = "a 4xx status, because a price must be greater than 0 (1.6)";
    check(
        (400..500).contains(&status),
        "PUT /prices/BTC/USD with 0",
        &status,
        rule,
    );
}

#[test]
fn quorums_and_conflicts_are_those_of_the_reference() {
    testbed::compare_sides!("quorums and conflicts", 300, function_calls, Functions);
}

/// Valid and invalid prices, and reads, with two nodes out of reach or three disks full at times.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let prices = [
        "42100", "0.1", "1", "2", "3", "4e-9", "-1", "0", r#""1""#, "null", "", "1e999",
    ];
    let symbol = || select(vec!["BTC", "BTC/USD", "btc", "a/b%20%C3%A9/c"]);
    let call = prop_oneof![
        8 => (0..NODES, symbol(), select(prices.to_vec())).prop_map(|(node, symbol, body)| {
            Call::PutPrice {
                node,
                symbol,
                body: body.to_owned(),
            }
        }),
        3 => (0..NODES, symbol()).prop_map(|(node, symbol)| Call::PutTwoPrices { node, symbol }),
        12 => (0..NODES, symbol()).prop_map(|(node, symbol)| Call::GetPrices { node, symbol }),
    ];
    let faults = vec![
        some_nodes(2).prop_map(Call::Kill).boxed(),
        some_nodes(2).prop_map(Call::CutOff).boxed(),
        some_nodes(3).prop_map(Call::FillDisks).boxed(),
    ];
    let price = Call::PutPrice {
        node: 0,
        symbol: "BTC",
        body: "5".to_owned(),
    };
    with_faults(price, call.boxed(), (10, 4), faults)
}

#[test]
fn prices_are_those_of_the_reference() {
    compare("prices", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn conflicting_prices_survive_restarts_and_new_disks() {
    let mut cluster = ThreeRegions::quiet().await;
    conflicts_outlast_a_majority_of_the_disks(&mut cluster).await;
    a_read_finds_a_price_that_its_node_missed(&cluster).await;
    a_missed_price_reaches_the_log(&cluster).await;
}

async fn conflicts_outlast_a_majority_of_the_disks(cluster: &mut ThreeRegions) {
    set_price(cluster, 0, 9).await;
    join_all((0..NODES).map(|node| set_price(cluster, node, node as u32 + 1))).await;

    for node in 0..NODES {
        cluster.restart(node);
    }
    for node in 0..3 {
        sleep(Duration::from_millis(250)).await;
        cluster.replace_disk(node);
        sleep(Duration::from_millis(1_250)).await;
    }

    cluster.isolate(&[3, 4]);
    let action = "GET of five prices that were set at once, after a restart, at three nodes whose \
                  disks were replaced in turn";
    let found = read_prices(cluster, 1).await;
    testbed::check_eq(action, found, Ok(vec![1, 2, 3, 4, 5]), ON_EVERY_NODE);
}

async fn a_read_finds_a_price_that_its_node_missed(cluster: &ThreeRegions) {
    cluster.isolate(&[3, 4]);
    set_price(cluster, 0, 6).await;
    cluster.isolate(&[0, 1]);
    testbed::check_eq(
        "GET after the next price, at a node that has missed it",
        read_prices(cluster, 4).await,
        Ok(vec![6]),
        "A new price replaces all prices that were confirmed before it. A read must ask a \
         majority of the nodes, so that it finds the new price. (1.7)",
    );
}

async fn a_missed_price_reaches_the_log(cluster: &ThreeRegions) {
    cluster.isolate(&[0, 1]);
    set_price(cluster, 4, 7).await;
    let disks = || [0, 1].map(|node| cluster.machines.machine(node).disk().bytes());
    let before = disks();

    cluster.heal();
    sleep(Duration::from_secs(3)).await;
    let after = disks();
    let action =
        "whether the logs of nodes 0 and 1 change after a partition in which they missed a price";
    let has_changed = [0, 1].map(|node| after[node] != before[node]);
    testbed::check_eq(action, has_changed, [true; 2], ON_EVERY_NODE);
}
