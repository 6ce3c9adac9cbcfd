//! Clients create and list products while the handout's faults strike, and the answers are checked
//! against its guarantees.

#[allow(dead_code, reason = "three campaigns share this module")]
#[path = "../../node-kit/tests/injection/mod.rs"]
mod injection;

use std::sync::Arc;

use http::Method;
use node_kit::{Cluster, Machine, Network, PeerError, Program};
use raft_node::{RaftConfig, RaftNode};
use serde_json::{Value, json};
use testbed::Random;
use testbed::campaign::{Campaign, Fault, Injector};
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

use injection::{Call, FaultyCluster, FaultyStore};

const PRODUCTS: &str = "/api/products";
const STRONG: &str = "/api/products?consistency=strong";
const EVENTUAL: &str = "/api/products?consistency=eventually";
const REQUESTS: usize = 20;
/// How long a majority may take to serve again, and all nodes to catch up, after any number of
/// faults (1.4).
const RECOVERY: Duration = Duration::from_secs(2);

type Shop = FaultyCluster<RaftNode>;

#[test]
fn the_catalogue_keeps_its_guarantees_under_all_faults() {
    Campaign::new(include_str!("../README.md"))
        .scenario("products", 20, |faults| {
            testbed::paused_runtime!().block_on(products(faults))
        })
        .run();
}

fn draw_config(random: &mut Random) -> RaftConfig {
    // Most clusters have three nodes.
    let any_size = 2 + random.below(6);
    let size = match random.below(6) {
        0..4 => 3,
        4 => 5,
        _ => any_size,
    };
    let default = RaftConfig {
        cluster_nodes: (0..size).map(|node| format!("node-{node}")).collect(),
        ..RaftConfig::default()
    };
    if random.below(4) == 0 {
        return default;
    }
    RaftConfig {
        election_timeout_ms: 200 + random.below(101) as u64,
        heartbeat_interval_ms: 40 + random.below(31) as u64,
        snapshot_threshold: [1 + random.below(8) as u64, 2, 10_000][random.below(3)],
        max_payload_entries: [1, 2 + random.below(4), 100][random.below(3)],
        request_timeout_ms: 100 + random.below(800) as u64,
        ..default
    }
}

fn start(config: RaftConfig, faults: &Injector) -> Shop {
    let network = Network::new(faults.seed());
    network.delay(Duration::from_millis(1)..Duration::from_millis(10));
    let addresses = config.cluster_nodes.clone();
    let injector = faults.clone();
    let boot = move |node: usize, machine: &Machine| {
        let config = RaftConfig {
            node_id: node as u32 + 1,
            ..config.clone()
        };
        let store = FaultyStore {
            store: machine.store().clone(),
            node,
            faults: injector.clone(),
        };
        let node = RaftNode::open(config, Arc::new(store), machine.peers())
            .expect("a node restarts from its store (1.6)");
        let running = node.clone();
        Program {
            router: node.router(),
            node,
            run: Box::pin(async move { running.run().await }),
        }
    };
    let machines = Cluster::new(&network, &addresses, boot);
    FaultyCluster::new(machines, faults, Duration::from_secs(4))
}

async fn products(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let config = draw_config(&mut random);
    faults.note(format_args!("{config:?}"));
    let nodes = config.cluster_nodes.len();
    let timeout = config.request_timeout_ms;
    let mut shop = start(config, faults);
    shop.pass(Duration::from_millis(300)).await;

    // Clients send requests while faults are injected.
    let mut keys = Vec::new();
    let pause = Duration::from_millis([10, 50, 100][random.below(3)]);
    for number in 0..REQUESTS {
        send_request(&mut shop, &mut random, number, &mut keys);
        shop.pass(pause).await;
    }
    while shop.clients.are_waiting() && !shop.has_injected(Fault::Pause) {
        shop.pass(Duration::from_millis(100)).await;
    }

    // Once the faults end, a bare majority must serve requests, and then all nodes must catch up.
    shop.calm();
    let node = leave_a_majority(&mut shop, &mut random, faults);
    create_eventually(&mut shop, node, "with a majority").await?;
    shop.calm();
    agreement(&mut shop).await?;

    // The messages that were held back arrive now, and must do no harm.
    shop.release();
    sleep(Duration::from_millis(50)).await;
    create_eventually(&mut shop, random.below(nodes), "after the late messages").await?;
    let list = agreement(&mut shop).await?;

    let history = shop.clients.history();
    for call in history.iter() {
        // A paused node cannot answer in time. Each way to the client takes up to 10 ms.
        let is_late = call.ended - call.sent > Duration::from_millis(timeout + 50);
        if is_late && !shop.has_injected(Fault::Pause) {
            return Err(format!("{call}; expected an answer in {timeout} ms (1.8)"));
        }
        match call.method {
            Method::POST => check_creation(call, &history, &list)?,
            _ if call.is_success() => check_read(call, &history, &list)?,
            _ => {}
        }
    }
    Ok(())
}

/// Crashes or cuts off as many nodes as the cluster can spare, often including its leader. Returns
/// a node of the majority.
fn leave_a_majority(shop: &mut Shop, random: &mut Random, faults: &Injector) -> usize {
    let mut nodes: Vec<_> = (0..shop.machines.size()).collect();
    let any = random.below(nodes.len());
    let metrics = shop.machines.node(any).expect("all nodes run").metrics();
    let first_victim = match metrics.current_leader {
        Some(id) if random.below(2) == 0 => id as usize - 1,
        _ => any,
    };
    nodes.rotate_left(first_victim);

    let (minority, majority) = nodes.split_at((nodes.len() - 1) / 2);
    for &node in minority {
        if random.below(2) == 0 {
            faults.note(format_args!("node {node} crashes"));
            shop.machines.kill(node, random.next());
        } else {
            faults.note(format_args!("node {node} is cut off"));
            shop.machines.part(&[node], majority);
        }
    }
    majority[random.below(majority.len())]
}

/// Sends a read, or a creation with a name of its own. A creation with a key is named after the
/// key, and may be repeated.
fn send_request(shop: &mut Shop, random: &mut Random, number: usize, keys: &mut Vec<String>) {
    let node = random.below(shop.machines.size());
    let key = match random.below(8) {
        0 | 1 => return shop.send(node, Method::GET, STRONG, &[], Value::Null),
        2 => return shop.send(node, Method::GET, EVENTUAL, &[], Value::Null),
        3 | 4 => return shop.send(node, Method::POST, PRODUCTS, &[], product(number)),
        5 if !keys.is_empty() => keys[random.below(keys.len())].clone(),
        _ => Uuid::from_u128(number as u128 + 1).to_string(),
    };
    let headers = [("idempotency-key", key.as_str())];
    shop.send(node, Method::POST, PRODUCTS, &headers, product(&key));
    keys.push(key);
}

fn product(name: impl ToString) -> Value {
    json!({ "name": name.to_string(), "price": 1 })
}

async fn create_eventually(shop: &mut Shop, node: usize, when: &str) -> Result<(), String> {
    let start = Instant::now();
    loop {
        let body = product(format_args!("{when}, {:?}", start.elapsed()));
        let call = shop.call(node, Method::POST, PRODUCTS, body).await;
        if start.elapsed() > RECOVERY {
            return Err(format!("{call}; expected 201 within {RECOVERY:?} (1.4)"));
        }
        if call.is_success() {
            return Ok(());
        }
    }
}

/// The list of products, once a strong read and an eventual read at each node show the same.
async fn agreement(shop: &mut Shop) -> Result<Vec<Value>, String> {
    let start = Instant::now();
    loop {
        let is_last_chance = start.elapsed() > RECOVERY;
        let strong = shop.call(0, Method::GET, STRONG, Value::Null).await;
        let mut differing = None;
        for node in 0..shop.machines.size() {
            let read = shop.call(node, Method::GET, EVENTUAL, Value::Null).await;
            if !read.is_success() || read.answer != strong.answer {
                differing = Some(read);
            }
        }
        match differing {
            None if shop.clients.are_waiting() => {}
            None => return Ok(listed(&strong).to_vec()),
            Some(read) if is_last_chance => {
                let (found, expected) = (&read.answer, &strong.answer);
                return Err(format!("{read} with {found}; expected {expected} (1.4)"));
            }
            Some(_) => {}
        }
        sleep(Duration::from_millis(100)).await;
    }
}

fn listed(read: &Call) -> &[Value] {
    read.answer.as_array().map_or(&[], Vec::as_slice)
}

/// Checks a POST against all other calls, and against the final `list` of products.
fn check_creation(call: &Call, history: &[Call], list: &[Value]) -> Result<(), String> {
    let copies: Vec<_> = list
        .iter()
        .filter(|product| product["name"] == call.body["name"])
        .collect();
    let attempts: Vec<_> = history
        .iter()
        .filter(|other| other.body == call.body)
        .collect();
    let fail = |expected: &str| {
        let copies = json!(copies);
        Err(format!(
            "{call}; the last list has {copies}, expected {expected}"
        ))
    };

    if copies.len() > 1 {
        return fail("one product at most: a request is executed once (1.7)");
    }
    let is_refused = |it: &&Call| matches!(it.status, Ok(503) | Err(PeerError::NotSent { .. }));
    if attempts.iter().all(is_refused) && !copies.is_empty() {
        return fail("none: every call of this request was refused, and a 503 has no effect (1.8)");
    }

    if call.is_success() {
        let position = |call: &Call| list.iter().position(|product| *product == call.answer);
        if position(call).is_none() {
            return fail("the product of this answer: a confirmed product never disappears (1.3)");
        }
        let is_first_attempt = attempts.iter().all(|other| other.sent >= call.sent);
        let is_out_of_order = history
            .iter()
            .filter(|other| other.status == Ok(201) && other.precedes(call))
            .any(|earlier| position(earlier) > position(call));
        if is_first_attempt && is_out_of_order {
            return fail("it after all products that were confirmed before it (1.4)");
        }
    }

    match call.status {
        Ok(201 | 503 | 504) | Err(_) => Ok(()),
        Ok(_) => fail("the status 201, 503 or 504 (1.8)"),
    }
}

/// Checks that a read shows a prefix of the final `list`, and is as recent as it has to be.
fn check_read(read: &Call, history: &[Call], list: &[Value]) -> Result<(), String> {
    let shown = listed(read);
    if !list.starts_with(shown) {
        return Err(format!(
            "{read} with {}; expected the beginning of the last list, {} (1.4)",
            read.answer,
            json!(list)
        ));
    }

    for earlier in history
        .iter()
        .filter(|it| it.is_success() && it.precedes(read))
    {
        let is_missing = match (earlier.path.as_str(), read.path.as_str()) {
            (PRODUCTS, STRONG) => !shown.contains(&earlier.answer),
            (STRONG, STRONG) => shown.len() < listed(earlier).len(),
            (EVENTUAL, EVENTUAL) => {
                earlier.node == read.node && shown.len() < listed(earlier).len()
            }
            _ => false,
        };
        if is_missing {
            return Err(format!(
                "{read} with {}; expected at least what {earlier} has shown, {} (1.5)",
                read.answer, earlier.answer
            ));
        }
    }
    Ok(())
}
