//! Clients place orders and set statuses and prices while the handout's faults strike, and the answers are checked against
//! its guarantees.

#[allow(dead_code, reason = "three campaigns share this module")]
#[path = "../../node-kit/tests/injection/mod.rs"]
mod injection;

use std::sync::Arc;

use http::Method;
use node_kit::{Cluster, Machine, Network, Program};
use order_store::{Member, OrderConfig, ResilientOrderSystem};
use serde_json::{Value, json};
use testbed::Random;
use testbed::campaign::{Campaign, Fault, Injector};
use tokio::time::{Duration, Instant, sleep};

use injection::{Call, FaultyCluster};

const NODES: usize = 5;
const STATUSES: [&str; 4] = ["Pending", "Failed", "Cancelled", "Filled"];
const PRICES: &str = "/prices/BTC";
const REQUESTS: usize = 24;
/// How long the nodes may take to serve and agree again after any number of faults.
const RECOVERY: Duration = Duration::from_secs(5);

type Desk = FaultyCluster<ResilientOrderSystem>;

#[test]
fn the_store_keeps_its_guarantees_under_all_faults() {
    Campaign::new(include_str!("../README.md"))
        .scenario("orders and prices", 9, |faults| {
            testbed::paused_runtime!().block_on(trade(faults))
        })
        .run();
}

/// Five nodes that have heard from each other, so that no disk is new when the faults begin.
async fn start(random: &mut Random, faults: &Injector) -> Desk {
    let regions = ["eu", "eu", "us", "us", "asia"].into_iter().enumerate();
    let member = |(node, region): (usize, &str)| Member {
        region: region.to_owned(),
        address: format!("node-{node}"),
    };
    let mut config = OrderConfig {
        nodes: regions.map(member).collect(),
        ..OrderConfig::default()
    };
    if random.below(8) > 0 {
        config.sync_interval = Duration::from_millis(200);
        config.heartbeat_timeout = Duration::from_millis([250, 600][random.below(2)]);
    }
    let (interval, timeout) = (config.sync_interval, config.heartbeat_timeout);
    faults.note(format_args!("interval {interval:?}, timeout {timeout:?}"));
    let addresses = Vec::from_iter(config.nodes.iter().map(|it| it.address.clone()));
    let boot = move |node_id: usize, machine: &Machine| {
        let config = OrderConfig {
            node_id,
            ..config.clone()
        };
        let disk = Arc::new(machine.disk().clone());
        let node = ResilientOrderSystem::open(config, disk, machine.peers())
            .expect("a node restarts from its disk (1.3)");
        let running = node.clone();
        Program {
            router: node.router(),
            node,
            run: Box::pin(async move { running.run().await }),
        }
    };
    let network = Network::new(faults.seed());
    network.delay(Duration::from_millis(1)..Duration::from_millis(10));
    let machines = Cluster::new(&network, &addresses, boot);
    sleep(interval * 5 / 2).await;
    FaultyCluster::new(machines, faults, Duration::from_secs(3))
}

async fn trade(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let mut desk = start(&mut random, faults).await;
    let pause = Duration::from_millis([20, 60][random.below(2)]);
    // A run that is mostly about orders, or about prices, has more requests that meet.
    let kinds = [0..10, 0..6, 0..3, 5..10][random.below(4)].clone();
    for number in 1..=REQUESTS {
        let kind = kinds.start + random.below(kinds.len());
        send_request(&mut desk, &mut random, kind, number);
        desk.pass(pause).await;
    }
    desk.calm();
    for node in 0..NODES {
        place_eventually(&mut desk, node).await?;
    }
    desk.release();
    sleep(Duration::from_millis(300)).await;
    while desk.clients.are_waiting() {
        sleep(Duration::from_millis(100)).await;
    }
    agreement(&mut desk).await?;
    desk.call(random.below(NODES), Method::GET, PRICES, Value::Null)
        .await;

    let history = desk.clients.history();
    for call in history.iter() {
        // A paused node cannot answer in time. Each way to the client takes up to 10 ms.
        let is_late = call.ended - call.sent > Duration::from_millis(1_025);
        if is_late && !desk.has_injected(Fault::Pause) {
            return Err(format!("{call}; expected an answer within 1 s (1.6)"));
        }
        if call.path == PRICES && call.method == Method::GET {
            check_prices(call, &history)?;
        } else if call.status == Ok(201) {
            check_order(call, &history)?;
        }
    }
    Ok(())
}

fn send_request(desk: &mut Desk, random: &mut Random, kind: usize, number: usize) {
    let node = random.below(NODES);
    let accepted = accepted(desk);
    // One of the latest, which may not have reached all its homes yet.
    let recent = accepted.iter().rev().nth(random.below(3));
    let (method, path, body) = match (kind, recent.map(order_path)) {
        (3, Some(path)) => (Method::GET, path, Value::Null),
        (4, Some(path)) => (Method::GET, path + "?read=quorum", Value::Null),
        (5, Some(path)) => {
            let status = STATUSES[random.below(4)];
            (Method::PUT, path + "/status", json!(status))
        }
        (6 | 7, _) => (Method::PUT, PRICES.to_owned(), json!(number as f64)),
        (8 | 9, _) => (Method::GET, PRICES.to_owned(), Value::Null),
        _ => (Method::POST, "/orders".to_owned(), order(number)),
    };
    desk.send(node, method, &path, &[], body);
}

fn order(symbol: impl ToString) -> Value {
    json!({ "symbol": symbol.to_string(), "price": 1, "quantity": 1 })
}

fn accepted(desk: &Desk) -> Vec<Call> {
    let history = desk.clients.history();
    let accepted = history.iter().filter(|call| call.status == Ok(201));
    accepted.cloned().collect()
}

fn order_path(placed: &Call) -> String {
    format!("/orders/{}", placed.answer["id"])
}

fn rank(status: &Value) -> Option<usize> {
    STATUSES.iter().position(|known| status == known)
}

/// The calls that have named this order.
fn calls_about<'a>(placed: &Call, history: &'a [Call]) -> impl Iterator<Item = &'a Call> + Clone {
    let path = order_path(placed);
    history.iter().filter(move |call| {
        let rest = call.path.strip_prefix(&path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?']))
    })
}

async fn place_eventually(desk: &mut Desk, node: usize) -> Result<(), String> {
    let start = Instant::now();
    loop {
        let body = order(format_args!("at {node} after {:?}", start.elapsed()));
        let call = desk.call(node, Method::POST, "/orders", body).await;
        if call.is_success() {
            return Ok(());
        }
        if start.elapsed() > RECOVERY {
            return Err(format!("{call}; expected 201, since all nodes run (1.5)"));
        }
        sleep(Duration::from_millis(100)).await;
    }
}

/// Waits until all nodes show each accepted order with the same status, and that is no lower than any confirmed one.
async fn agreement(desk: &mut Desk) -> Result<(), String> {
    let (start, orders) = (Instant::now(), accepted(desk));
    loop {
        let first = desk.clients.history().len();
        for (placed, node) in orders
            .iter()
            .flat_map(|it| (0..NODES).map(move |n| (it, n)))
        {
            desk.send(node, Method::GET, &order_path(placed), &[], Value::Null);
        }
        while desk.clients.are_waiting() {
            sleep(Duration::from_millis(20)).await;
        }
        let disagreement = orders.iter().find_map(|placed| {
            let history = desk.clients.history();
            let changes = calls_about(placed, &history).filter(|call| call.is_success());
            let confirmed = changes.filter_map(|call| rank(&call.body)).max();
            let reads = calls_about(placed, &history[first..]);
            let shown = Vec::from_iter(reads.map(|read| rank(&read.answer["status"])));
            let expected = shown.iter().flatten().chain(&confirmed).max().unwrap_or(&0);
            shown.iter().any(|it| *it != Some(*expected)).then(|| {
                let shown = Vec::from_iter(shown.iter().map(|it| it.map(|rank| STATUSES[rank])));
                let (path, expected) = (order_path(placed), STATUSES[*expected]);
                format!("the nodes show {path} as {shown:?}; expected {expected} at all (1.4)")
            })
        });
        match disagreement {
            None => return Ok(()),
            Some(failure) if start.elapsed() > RECOVERY => return Err(failure),
            Some(_) => sleep(Duration::from_millis(500)).await,
        }
    }
}

fn check_order(placed: &Call, history: &[Call]) -> Result<(), String> {
    let calls = calls_about(placed, history);
    let tried = calls.clone().filter_map(|call| rank(&call.body)).max();
    for call in calls {
        let status = rank(&call.answer["status"]);
        let expected = if call.status == Ok(404) {
            "the order or 503: 404 means that it does not exist (1.6)"
        } else if !call.is_success() {
            continue;
        } else if call.answer["symbol"] != placed.body["symbol"] {
            "that order: no id is given twice (1.5)"
        } else if status > tried.or(Some(0)) || status < rank(&call.body) {
            "a status that a client has set, and no lower than this request's (1.4)"
        } else {
            continue;
        };
        let answer = &call.answer;
        return Err(format!(
            "{call} with {answer}, after {placed}; expected {expected}"
        ));
    }
    Ok(())
}

fn check_prices(read: &Call, history: &[Call]) -> Result<(), String> {
    if !matches!(read.status, Ok(200 | 404)) {
        return Ok(());
    }
    let updates = read.answer.as_array().map_or(&[][..], Vec::as_slice);
    let prices = Vec::from_iter(updates.iter().map(|update| &update["price"]));
    let fail = |expected| {
        Err(format!(
            "{read} with {}; expected {expected}",
            json!(prices)
        ))
    };
    let writes = history.iter().filter(|call| call.path == PRICES);
    let shown = Vec::from_iter(writes.clone().filter(|it| prices.contains(&&it.body)));
    if shown.len() != updates.len() {
        return fail("prices that clients have set, each once (1.7)".to_owned());
    }
    let is_confirmed = |call: &&Call| call.method == Method::PUT && call.is_success();
    for write in writes.filter(is_confirmed).filter(|it| it.precedes(read)) {
        if shown.iter().all(|other| other.precedes(write)) {
            return fail(format!("the price of {write}, or a later one (1.7)"));
        }
        let mut confirmed = shown.iter().copied().filter(is_confirmed);
        if let Some(replaced) = confirmed.find(|other| other.precedes(write)) {
            return fail(format!("that {write} has replaced {replaced} (1.7)"));
        }
    }
    Ok(())
}
