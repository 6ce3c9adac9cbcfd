//! Criterion "reading": the nearest copy answers, and 404 is sent only when it is certain.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};

use futures_util::future::join_all;
use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence};
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{NODES, ORDER, ThreeRegions, has_prices};
use super::request_calls::{Call, MALFORMED, SETTLE, UNKNOWN, Which, some_nodes, with_faults};
use super::requests::compare;
use super::worlds::{SETTLED, World, compare_worlds};
use super::{BrokenRule, check};

/// The round-trip time between node 0 and each node. Their order is not that of the nodes' numbers.
const ROUND_TRIP_MS: [u64; NODES] = [0, 10, 50, 38, 24];

/// The indices of an order's homes, as `node` sees them.
async fn homes_of(cluster: &ThreeRegions, node: usize, id: u64) -> Vec<usize> {
    let homes = cluster.homes(node, id).await;
    homes.into_iter().map(|home| home as usize).collect()
}

#[tokio::test(start_paused = true)]
async fn the_nearest_home_answers() {
    let cluster = ThreeRegions::new().await;
    for (node, round_trip) in ROUND_TRIP_MS.into_iter().enumerate().skip(1) {
        cluster.set_distance(0, node, Duration::from_millis(round_trip) / 2);
    }

    let mut orders = Vec::new();
    for n in 0..20 {
        let id = cluster.order(n % NODES, "BTC/USD").await;
        let homes = homes_of(&cluster, 0, id).await;
        check(
            homes.len() == 3,
            "the homes of an order",
            &homes,
            "three nodes: five are running",
        );
        orders.push((id, homes));
    }
    sleep(Duration::from_secs(1)).await;
    for (id, homes) in &orders {
        check_read_time(&cluster, *id, homes, None).await;
    }

    // The nearest other node becomes `Degraded`.
    cluster.isolate(&[1]);
    sleep(Duration::from_millis(300)).await;
    for (id, homes) in &orders {
        check_read_time(&cluster, *id, homes, Some(1)).await;
    }
}

/// Fails if a read at node 0 takes longer than a round trip to the nearest home that it reaches.
async fn check_read_time(cluster: &ThreeRegions, id: u64, homes: &[usize], cut_off: Option<usize>) {
    let asked = Instant::now();
    let found = cluster.look(0, id).await;
    let took = asked.elapsed();
    let action = format!("GET /orders/{id} at node 0 (homes {homes:?}, cut off: {cut_off:?})");
    check(
        found.is_some(),
        &action,
        &found,
        "the order: a home can be reached",
    );

    let reachable = homes.iter().filter(|&&home| Some(home) != cut_off);
    let nearest = reachable
        .map(|&home| ROUND_TRIP_MS[home])
        .min()
        .unwrap_or_default();
    // The client itself is 2 ms away.
    let limit = Duration::from_millis(nearest + 5);
    check(
        took <= limit,
        &format!("the time of {action}"),
        &took,
        &format!("at most {limit:?}: the nearest home is {nearest} ms away"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_quorum_read_sees_the_last_confirmed_status() {
    let cluster = ThreeRegions::new().await;
    let mut tried = 0;
    for n in 0..NODES {
        let id = cluster.order(n, "BTC/USD").await;
        let homes = homes_of(&cluster, n, id).await;
        sleep(Duration::from_millis(200)).await;
        let Some(reader) = (0..NODES).find(|node| !homes.contains(node) && *node != n) else {
            continue;
        };

        // One home hears only the reader, and keeps an old copy.
        let old = homes[n % 3];
        let others: Vec<_> = (0..NODES)
            .filter(|&node| node != old && node != reader)
            .collect();
        cluster.machines.part(&[old], &others);
        let writer = homes[(n + 1) % 3];
        let set = cluster.set_status(writer, id, "Filled").await;
        set.check_status(
            "PUT …/status with one home cut off",
            200,
            "the two other homes can be reached",
        );
        check_quorum_reads(&cluster, id, reader, old).await;

        cluster.heal();
        sleep(Duration::from_millis(500)).await;
        tried += 1;
    }
    check(
        tried > 0,
        "the number of orders for which some node is not a home",
        &tried,
        "at least one: each order has three homes, and five nodes are running",
    );
}

/// Reads a filled order at `reader`, first while the home `old` has a stale copy, and then while
/// that home is cut off.
async fn check_quorum_reads(cluster: &ThreeRegions, id: u64, reader: usize, old: usize) {
    let path = format!("/orders/{id}?read=quorum");
    let found = cluster.get(reader, &path).await;
    check(
        found.status() == 200 && found.body()["status"] == "Filled",
        &format!("GET {path} at node {reader}, with an old copy at {old}"),
        &found,
        "status 200 and `Filled`. Two homes have confirmed that status, so any two answers \
         include it. (1.6)",
    );

    cluster.isolate(&[old]);
    let found = cluster.get(reader, &path).await;
    let action = format!("GET {path} at node {reader}, with one home cut off");
    found.check_status(&action, 200, "a quorum read needs only two answers (1.6)");
}

const NOT_FOUND: &str = "A node may answer 404 only if the order certainly does not exist. That \
                         is certain only when at least four nodes say that they lack the order. A \
                         node with a new disk does not count among the four. (1.6, 1.8)";

/// An order that only two nodes have stored, and the faults that then keep readers from them.
#[derive(Clone)]
struct StrandedOrder {
    node: usize,
    neighbour: usize,
    /// Whether `node` loses its disk.
    new_disk: bool,
    /// These nodes reach only each other.
    cut_off: BTreeSet<usize>,
}

impl Debug for StrandedOrder {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self {
            node,
            neighbour,
            cut_off,
            ..
        } = self;
        write!(f, "only nodes {node} and {neighbour} store an order; ")?;
        if self.new_disk {
            write!(f, "node {node} gets a new disk; ")?;
        }
        write!(f, "the nodes {cut_off:?} are cut off from the others")
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Outage {
    /// One copy is lost with its disk, and the other is cut off.
    LostAndCutOff,
    BothCutOff,
    RandomPartition,
}

fn stranded_orders() -> BoxedStrategy<Vec<StrandedOrder>> {
    let with_outage = |outage: Outage| {
        let cut_off = subsequence(vec![0, 1, 2, 3, 4], 0..3).prop_map(BTreeSet::from_iter);
        (0..NODES, 1..NODES, cut_off)
            .prop_map(move |(node, offset, random_nodes)| {
                let neighbour = (node + offset) % NODES;
                StrandedOrder {
                    node,
                    neighbour,
                    new_disk: outage == Outage::LostAndCutOff,
                    cut_off: match outage {
                        Outage::LostAndCutOff => BTreeSet::from([neighbour]),
                        Outage::BothCutOff => BTreeSet::from([node, neighbour]),
                        Outage::RandomPartition => random_nodes,
                    },
                }
            })
            .boxed()
    };
    let orders = vec![
        with_outage(Outage::LostAndCutOff),
        with_outage(Outage::BothCutOff),
        with_outage(Outage::RandomPartition),
    ];
    orders.prop_shuffle()
}

#[test]
fn a_node_that_cannot_know_does_not_say_no() {
    let name = "a_node_that_cannot_know_does_not_say_no";
    compare_worlds(name, 1, NOT_FOUND, stranded_orders, async |world, order| {
        world.cut_off(&BTreeSet::from([order.node, order.neighbour]));
        let Some(id) = world.order_soon(order.node).await? else {
            return Ok(());
        };
        if order.new_disk {
            world.cluster.machines.burn(order.node);
        }
        world.cut_off(&order.cut_off);
        world.start_all();

        // Two nodes that are cut off may have both copies, even once they count as `Failed`.
        let until_failed = if order.cut_off.len() == 2 { 5_000 } else { 0 };
        for wait in [0, 300, until_failed] {
            sleep(Duration::from_millis(wait)).await;
            // The neighbour itself has a copy.
            let others = (0..NODES).filter(|node| *node != order.neighbour);
            for result in join_all(others.map(|node| check_not_404(world, node, id))).await {
                result?;
            }
        }

        world.cluster.heal();
        sleep(SETTLED).await;
        Ok(())
    });
}

async fn check_not_404(world: &World, node: usize, id: u64) -> Result<(), BrokenRule> {
    let path = format!("/orders/{id}");
    let quorum_path = format!("{path}?read=quorum");
    let (read, quorum_read, change) = tokio::join!(
        world.cluster.get(node, &path),
        world.cluster.get(node, &quorum_path),
        world.cluster.set_status(node, id, "Pending")
    );
    if [read.status(), quorum_read.status(), change.status()].contains(&404) {
        return Err(BrokenRule {
            what: format!("a read, a quorum read or a change of order {id} at node {node}"),
            found: "404".to_owned(),
            expected: "200 or 503: the order was accepted".to_owned(),
            rule: NOT_FOUND,
        });
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn an_answer_comes_within_a_second() {
    let cluster = ThreeRegions::new().await;
    let mut requests = vec![(Method::POST, "/orders".to_owned(), ORDER.to_owned())];
    if has_prices().await {
        requests.push((Method::PUT, "/prices/BTC".to_owned(), "7".to_owned()));
        requests.push((Method::GET, "/prices/BTC".to_owned(), String::new()));
    }
    for node in 1..NODES {
        let path = format!("/orders/{}", cluster.order(node, "BTC/USD").await);
        requests.push((Method::GET, path.clone(), String::new()));
        requests.push((Method::GET, format!("{path}?read=quorum"), String::new()));
        let status = r#""Filled""#.to_owned();
        requests.push((Method::PUT, format!("{path}/status"), status));
    }

    cluster.machines.part(&[0], &[1, 2, 3, 4]);
    for silent in ["a moment", "half a second"] {
        let asked = requests.iter().map(async |(method, path, body)| {
            let asked = Instant::now();
            let answer = cluster.ask(0, method.clone(), path, body).await;
            (method, path, answer.status(), asked.elapsed())
        });
        for (method, path, status, took) in join_all(asked).await {
            // The client itself is 2 ms away.
            check(
                took <= Duration::from_millis(1_010),
                &format!(
                    "the status and the time of {method} {path} at a node that was cut off \
                     {silent} ago"
                ),
                &(status, took),
                "an answer within 1 s, such as 503 (1.6)",
            );
        }
        sleep(Duration::from_millis(500)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_does_not_say_that_there_is_nothing() {
    a_new_disk_denies_no_order().await;
    if has_prices().await {
        a_new_disk_denies_no_price().await;
    }
}

async fn a_new_disk_denies_no_order() {
    let mut cluster = ThreeRegions::new().await;
    cluster.isolate(&[0, 1]);
    let id = cluster.order(0, "BTC/USD").await;
    read_during_refill(&mut cluster, &format!("/orders/{id}"), &[1]).await;
}

async fn a_new_disk_denies_no_price() {
    let mut cluster = ThreeRegions::new().await;
    cluster.isolate(&[0, 1, 2]);
    let set = cluster.ask(0, Method::PUT, "/prices/BTC", "7").await;
    set.check_status("PUT /prices/BTC", 200, "three of five nodes can be reached");
    read_during_refill(&mut cluster, "/prices/BTC", &[1, 2]).await;
}

/// Replaces the disk of node 0, and fails if a read of `path` gets 404. The `holders` of the other
/// copies are far from node 0, and cut off from the rest.
async fn read_during_refill(cluster: &mut ThreeRegions, path: &str, holders: &[usize]) {
    for &node in holders {
        cluster.set_distance(0, node, Duration::from_millis(30));
    }
    let rest: Vec<_> = (1..NODES).filter(|node| !holders.contains(node)).collect();
    cluster.machines.burn(0);
    cluster.heal();
    cluster.machines.part(holders, &rest);
    cluster.machines.start(0);

    let ask = async |node: usize, millis: u64| {
        sleep(Duration::from_millis(millis)).await;
        let found = cluster.get(node, path).await;
        let action =
            format!("GET {path} at node {node}, {millis} ms after the disk of node 0 was replaced");
        let rule = "any status but 404. Other nodes have the data, and a node with a new disk \
                    cannot know yet what exists. (1.8)";
        check(found.status() != 404, &action, &found, rule);
    };
    // After 15 ms the near nodes have told node 0 what they know, and the far ones have not.
    join_all([ask(0, 0), ask(4, 0), ask(4, 15)]).await;
}

const VALID_ORDERS: [&str; 3] = [
    ORDER,
    r#"{"symbol": "ETH/USD", "price": 0.1, "quantity": 1e-9}"#,
    r#"{"symbol": " |\n", "price": 1e300, "quantity": 7}"#,
];
const INVALID_ORDERS: [&str; 14] = [
    "",
    "{",
    "[]",
    "null",
    r#"{"symbol": "BTC/USD", "price": 1}"#,
    r#"{"price": 1, "quantity": 1}"#,
    r#"{"symbol": "BTC/USD", "price": "1", "quantity": 1}"#,
    r#"{"symbol": "BTC/USD", "price": -1, "quantity": 1}"#,
    r#"{"symbol": "BTC/USD", "price": 0, "quantity": 1}"#,
    r#"{"symbol": "BTC/USD", "price": 1, "quantity": 0}"#,
    r#"{"symbol": "BTC/USD", "price": 1, "quantity": -2}"#,
    r#"{"symbol": "BTC/USD", "price": 1e999, "quantity": 1}"#,
    r#"{"symbol": "", "price": 1, "quantity": 1}"#,
    r#"{"symbol": 7, "price": 1, "quantity": 1}"#,
];
/// The four valid statuses, and four invalid ones.
const STATUS_BODIES: [&str; 8] = [
    r#""Pending""#,
    r#""Failed""#,
    r#""Cancelled""#,
    r#""Filled""#,
    r#""filled""#,
    "Filled",
    "3",
    "",
];
const UNKNOWN_IDS: [&str; 5] = [
    "0",
    UNKNOWN,
    // An id in the range of node 1.
    "1100499282097",
    // `u64::MAX`, which is in no node's range.
    "18446744073709551615",
    MALFORMED,
];

/// Posts each kind of order once, and goes on with random requests, both valid and invalid.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let body = prop_oneof![
        4 => select(VALID_ORDERS.to_vec()),
        1 => select(INVALID_ORDERS.to_vec()),
    ];
    let order = || {
        let unknown = select(UNKNOWN_IDS.to_vec()).prop_map(Which::Id);
        prop_oneof![3 => (0..9_usize).prop_map(Which::Accepted), 2 => unknown]
    };
    let call = prop_oneof![
        6 => (0..NODES, body).prop_map(|(node, body)| Call::PostOrder {
            node,
            body: body.to_owned(),
        }),
        12 => (0..NODES, order(), any::<bool>())
            .prop_map(|(node, order, quorum)| Call::GetOrder { node, order, quorum }),
        6 => (0..NODES, order(), select(STATUS_BODIES.to_vec())).prop_map(|(node, order, body)| {
            Call::PutStatus {
                node,
                order,
                body: body.to_owned(),
            }
        }),
        1 => Just(SETTLE),
    ];
    let faults = vec![
        some_nodes(1).prop_map(Call::Kill).boxed(),
        some_nodes(2).prop_map(Call::CutOff).boxed(),
    ];
    let unknown = Call::GetOrder {
        node: 0,
        order: Which::Id(UNKNOWN),
        quorum: false,
    };

    let every_body = INVALID_ORDERS
        .into_iter()
        .chain(VALID_ORDERS)
        .map(|body| Call::PostOrder {
            node: 1,
            body: body.to_owned(),
        });
    let calls = with_faults(unknown, call.boxed(), (16, 8), faults);
    calls.prop_map(move |calls| every_body.clone().chain(calls).collect())
}

#[test]
fn requests_are_answered_as_by_the_reference() {
    compare("reading", 1, calls);
}
