//! Criterion "reading": the nearest copy answers, and 404 is sent only when it is certain.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};

use futures_util::future::join_all;
use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence};
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{Answer, ThreeRegions, address};
use super::requests::{Call, UNKNOWN, Which, compare, some_nodes, with_faults};
use super::worlds::{SETTLED, compare_worlds};
use super::{BrokenRule, check};

const ORDER: &str = r#"{"symbol": "BTC/USD", "price": 42000, "quantity": 1}"#;

/// How long a question from node 0 and its answer take, in milliseconds.
const AWAY: [u64; 5] = [0, 10, 50, 38, 24];

#[tokio::test(start_paused = true)]
async fn the_nearest_home_answers() {
    let cluster = ThreeRegions::new().await;
    for (node, away) in AWAY.into_iter().enumerate().skip(1) {
        let one_way = Duration::from_micros(away * 500);
        cluster
            .machines
            .network()
            .distance(&address(0), &address(node), one_way);
    }
    let mut orders = Vec::new();
    for n in 0..20 {
        let id = cluster.order(n % 5, "BTC/USD").await;
        let homes = cluster.homes(0, id).await;
        let homes: Vec<_> = homes
            .into_iter()
            .filter_map(|home| usize::try_from(home).ok())
            .collect();
        check(
            homes.len() == 3,
            "the homes of an order",
            &homes,
            "three nodes: five are running",
        );
        orders.push((id, homes));
    }
    sleep(Duration::from_secs(1)).await;
    for dead in [None, Some(1)] {
        if let Some(dead) = dead {
            let others: Vec<_> = (0..5).filter(|&node| node != dead).collect();
            cluster.machines.part(&[dead], &others);
            sleep(Duration::from_millis(300)).await;
        }
        for (id, homes) in &orders {
            let living = homes.iter().filter(|&&home| Some(home) != dead);
            let nearest = living.map(|&home| AWAY[home]).min().unwrap_or_default();
            let asked = Instant::now();
            let found = cluster.look(0, *id).await;
            let took = asked.elapsed();
            let done = format!("GET /orders/{id} at node 0 (homes {homes:?}, cut off: {dead:?})");
            check(
                found.is_some(),
                &done,
                &found,
                "the order: a home can be reached",
            );
            // The client itself is 2 ms away.
            let limit = Duration::from_millis(nearest + 5);
            check(
                took <= limit,
                &format!("the time of {done}"),
                &took,
                &format!("at most {limit:?}: the nearest home is {nearest} ms away"),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_quorum_read_sees_the_last_confirmed_status() {
    let cluster = ThreeRegions::new().await;
    let mut tried = 0;
    for n in 0..5 {
        let id = cluster.order(n % 5, "BTC/USD").await;
        let homes = cluster.homes(n % 5, id).await;
        sleep(Duration::from_millis(200)).await;
        let homes: Vec<_> = homes
            .into_iter()
            .filter_map(|home| usize::try_from(home).ok())
            .collect();
        let Some(reader) = (0..5).find(|node| !homes.contains(node) && *node != n % 5) else {
            continue;
        };
        // One home hears only the reader, and keeps an old copy.
        let old = homes[n % 3];
        let others: Vec<_> = (0..5)
            .filter(|&node| node != old && node != reader)
            .collect();
        cluster.machines.part(&[old], &others);
        let writer = homes[(n + 1) % 3];
        let set = cluster.set_status(writer, id, "Filled").await;
        check(
            set.0 == 200,
            "PUT …/status with one home cut off",
            &set,
            "status 200: the two other homes can be reached",
        );
        let Answer(status, order) = cluster
            .get(reader, &format!("/orders/{id}?read=quorum"))
            .await;
        let done =
            format!("GET /orders/{id}?read=quorum at node {reader}, with an old copy at {old}");
        let right = status == 200 && order["status"] == "Filled";
        check(
            right,
            &done,
            &Answer(status, order),
            "status 200 and `Filled`. Two homes have confirmed that status, so any two answers include it. (1.6)",
        );
        cluster.isolate(&[old]);
        let found = cluster
            .get(reader, &format!("/orders/{id}?read=quorum"))
            .await;
        let done = format!("GET /orders/{id}?read=quorum at node {reader}, with one home cut off");
        check(
            found.0 == 200,
            &done,
            &found,
            "status 200, because a quorum read needs only two answers (1.6)",
        );
        cluster.machines.network().heal();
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

const NOT_FOUND: &str = "A node may answer 404 only if the order certainly does not exist. That is certain only when at least four \
     nodes say that they lack the order. A node with a new disk does not count among the four. (1.6, 1.8)";

/// An order that two nodes have, and who can be asked for it.
#[derive(Clone)]
struct Hidden {
    node: usize,
    neighbour: usize,
    /// The first of them has a new disk.
    new_disk: bool,
    /// These nodes reach only each other.
    cut_off: BTreeSet<usize>,
}

impl Debug for Hidden {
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

fn hidden_orders() -> BoxedStrategy<Vec<Hidden>> {
    // Which of the two cannot be reached: `None` for nodes that are drawn.
    let hidden = |new_disk: bool, alone: Option<[bool; 2]>| {
        let cut_off = subsequence(vec![0, 1, 2, 3, 4], 0..3).prop_map(BTreeSet::from_iter);
        let hidden = (0..5_usize, 1..5_usize, cut_off);
        let hidden = hidden.prop_map(move |(node, by, cut_off)| {
            let neighbour = (node + by) % 5;
            let both = [node, neighbour].into_iter();
            let alone = alone.map(|alone| both.zip(alone).filter(|(_, alone)| *alone));
            Hidden {
                node,
                neighbour,
                new_disk,
                cut_off: alone.map_or(cut_off, |alone| alone.map(|(node, _)| node).collect()),
            }
        });
        hidden.boxed()
    };
    let hidden = vec![
        hidden(true, Some([false, true])),
        hidden(false, Some([true, true])),
        // Not with a new disk: it may be asked while it gets its orders again.
        hidden(false, None),
    ];
    hidden.prop_shuffle()
}

#[test]
fn a_node_that_cannot_know_does_not_say_no() {
    let name = "a_node_that_cannot_know_does_not_say_no";
    compare_worlds(name, 1, NOT_FOUND, hidden_orders, async |world, hidden| {
        world.cut_off(&BTreeSet::from([hidden.node, hidden.neighbour]));
        let Some(id) = world.order_soon(hidden.node).await? else {
            return Ok(());
        };
        if hidden.new_disk {
            world.cluster.machines.burn(hidden.node);
        }
        world.cut_off(&hidden.cut_off);
        world.start_all();
        let path = format!("/orders/{id}");
        // After the last wait, the nodes that are cut off have failed.
        for wait in [0, 300, if hidden.cut_off.len() == 2 { 5_000 } else { 0 }] {
            sleep(Duration::from_millis(wait)).await;
            // The neighbour itself has a copy.
            let others = (0..5).filter(|node| *node != hidden.neighbour);
            let found = others.map(async |node| {
                let (cluster, quorum) = (&world.cluster, format!("{path}?read=quorum"));
                let all = tokio::join!(
                    cluster.get(node, &path),
                    cluster.get(node, &quorum),
                    cluster.set_status(node, id, "Pending")
                );
                (node, [all.0.0, all.1.0, all.2.0])
            });
            let found = join_all(found).await;
            if let Some((node, _)) = found.iter().find(|(_, status)| status.contains(&404)) {
                return Err(BrokenRule {
                    what: format!("a read, a quorum read or a change of order {id} at node {node}"),
                    found: "404".to_owned(),
                    expected: "200 or 503: the order was accepted".to_owned(),
                    rule: NOT_FOUND,
                });
            }
        }
        world.cluster.machines.network().heal();
        sleep(SETTLED).await;
        Ok(())
    });
}

#[tokio::test(start_paused = true)]
async fn an_answer_comes_within_a_second() {
    let cluster = ThreeRegions::new().await;
    let mut requests = vec![
        (Method::POST, "/orders".to_owned(), ORDER.to_owned()),
        (Method::PUT, "/prices/BTC".to_owned(), "7".to_owned()),
        (Method::GET, "/prices/BTC".to_owned(), String::new()),
    ];
    for node in 1..5 {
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
            (method, path, answer.0, asked.elapsed())
        });
        for (method, path, status, took) in join_all(asked).await {
            // The client itself is 2 ms away.
            check(
                took <= Duration::from_millis(1_010),
                &format!(
                    "the status and the time of {method} {path} at a node that was cut off {silent} ago"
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
    for is_order in [true, false] {
        let mut cluster = ThreeRegions::new().await;
        let few = if is_order { 2 } else { 3 };
        let (one, other): (Vec<_>, Vec<_>) = (0..5).partition(|node| *node < few);
        cluster.machines.part(&one, &other);
        let path = if is_order {
            format!("/orders/{}", cluster.order(0, "BTC/USD").await)
        } else {
            let set = cluster.ask(0, Method::PUT, "/prices/BTC", "7").await;
            check(
                set.0 == 200,
                "PUT /prices/BTC",
                &set,
                "status 200: three of five nodes can be reached",
            );
            "/prices/BTC".to_owned()
        };
        // The nodes that have it are far away when node 0 restarts with an empty disk.
        for node in 1..few {
            let far = Duration::from_millis(30);
            cluster
                .machines
                .network()
                .distance(&address(0), &address(node), far);
        }
        cluster.machines.burn(0);
        cluster.machines.network().heal();
        cluster.machines.part(&one[1..], &other);
        cluster.machines.start(0);
        let ask = async |node: usize, millis: u64| {
            sleep(Duration::from_millis(millis)).await;
            let found = cluster.get(node, &path).await;
            let done = format!(
                "GET {path} at node {node}, {millis} ms after the disk of node 0 was replaced"
            );
            let rule = "any status but 404. Other nodes have the data, and a node with a new disk cannot know yet what exists. (1.8)";
            check(found.0 != 404, &done, &found, rule);
        };
        // After 15 ms the near nodes have told node 0 what they know, and the far ones have not.
        join_all([ask(0, 0), ask(4, 0), ask(4, 15)]).await;
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let orders = [
        ORDER,
        r#"{"symbol": "ETH/USD", "price": 0.1, "quantity": 1e-9}"#,
        r#"{"symbol": " |\n", "price": 1e300, "quantity": 7}"#,
    ];
    let wrong_orders = [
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
    let statuses = [
        r#""Pending""#,
        r#""Failed""#,
        r#""Cancelled""#,
        r#""Filled""#,
        r#""filled""#,
        "Filled",
        "3",
        "",
    ];
    let body = prop_oneof![4 => select(orders.to_vec()), 1 => select(wrong_orders.to_vec())];
    let unknown = [
        "0",
        UNKNOWN,
        "1100499282097",
        "18446744073709551615",
        "first",
    ];
    let order = || {
        let unknown = select(unknown.to_vec()).prop_map(Which::Id);
        prop_oneof![3 => (0..9_usize).prop_map(Which::Accepted), 2 => unknown]
    };
    let call = prop_oneof![
        6 => (0..5_usize, body).prop_map(|(node, body)| Call::PostOrder {
            node,
            body: body.to_owned(),
        }),
        12 => (0..5_usize, order(), any::<bool>())
            .prop_map(|(node, order, quorum)| Call::GetOrder { node, order, quorum }),
        6 => (0..5_usize, order(), select(statuses.to_vec())).prop_map(|(node, order, body)| {
            Call::PutStatus {
                node,
                order,
                body: body.to_owned(),
            }
        }),
        1 => Just(Call::Wait { millis: 1_010 }),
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
    let each = wrong_orders
        .into_iter()
        .chain(orders)
        .map(|body| Call::PostOrder {
            node: 1,
            body: body.to_owned(),
        });
    let calls = with_faults(unknown, call.boxed(), (16, 8), faults);
    calls.prop_map(move |calls| each.clone().chain(calls).collect())
}

#[test]
fn requests_are_answered_as_by_the_reference() {
    compare("reading", 1, calls);
}
