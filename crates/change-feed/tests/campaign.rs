//! Clients write to the leader and read from all nodes while the handout's faults strike and an
//! operator changes the leader.

#[allow(dead_code, reason = "three campaigns share this module")]
#[path = "../../node-kit/tests/injection/mod.rs"]
mod injection;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use change_feed::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming,
};
use http::Method;
use node_kit::{Cluster, Machine, Network, PeerError, Program};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use testbed::Random;
use testbed::campaign::{Campaign, Fault, Injector};
use tokio::time::{Duration, Instant, sleep};

use injection::{Call, FaultyCluster, FaultyStore};

const NODES: usize = 3;
const ORDERS: &str = "/collections/orders";
const WRITES: usize = 16;
/// More changes than fit into one answer.
const BURST: usize = 101;
const DEFAULT_LIMIT: u64 = 100_000;

type Shop = FaultyCluster<Arc<ReplicationManager>>;

#[derive(Clone, Copy, PartialEq)]
enum Leadership {
    Fixed,
    Changing,
}

#[derive(Serialize, Deserialize)]
struct Order {
    id: usize,
    /// Grows with each write.
    version: usize,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

#[derive(Debug, Clone)]
struct Settings {
    timing: ReplicationTiming,
    outbox_limit: u64,
    /// How long a program serves its routes before it calls `start`.
    start_delay: Duration,
}

#[test]
fn the_followers_miss_nothing_under_all_faults() {
    let run = |faults: &Injector, leadership| {
        testbed::paused_runtime!().block_on(replicate(faults, leadership))
    };
    Campaign::new(include_str!("../README.md"))
        .scenario("one leader", 25, |faults| run(faults, Leadership::Fixed))
        .scenario("failovers", 25, |faults| run(faults, Leadership::Changing))
        .run();
}

fn draw_settings(random: &mut Random) -> Settings {
    let mut timing = ReplicationTiming::default();
    if random.below(3) > 0 {
        let mut millis =
            |least: u64, range| Duration::from_millis(least + random.below(range) as u64);
        timing = ReplicationTiming {
            follower_poll_interval: millis(150, 1_000),
            backoff_base: millis(50, 400),
            backoff_max: millis(500, 2_500),
            request_timeout: millis(50, 700),
        };
    }
    let limits = [0, 1, random.below(12) as u64, DEFAULT_LIMIT, DEFAULT_LIMIT];
    Settings {
        timing,
        outbox_limit: limits[random.below(limits.len())],
        start_delay: Duration::from_millis([0, 0, 600][random.below(3)]),
    }
}

/// Each node takes its role from `leader` when it boots.
fn start(settings: Settings, leader: Arc<AtomicUsize>, faults: &Injector) -> Shop {
    let replica = |node: usize| ReplicaNode {
        id: format!("node {node}"),
        address: format!("node-{node}"),
    };
    let injector = faults.clone();
    let boot = move |node: usize, machine: &Machine| {
        let leader = leader.load(Ordering::Relaxed);
        let store = FaultyStore {
            store: machine.store().clone(),
            node,
            faults: injector.clone(),
        };
        let db = PrkDb::builder()
            .with_storage(store)
            .with_outbox_limit(settings.outbox_limit)
            .register_collection::<Order>()
            .build();
        let config = ReplicationConfig {
            self_node: replica(node),
            leader_address: (node != leader).then(|| replica(leader).address),
            followers: (0..NODES).filter(|it| *it != leader).map(replica).collect(),
            timing: settings.timing.clone(),
        };
        let db = Arc::new(db.expect("a node restarts from its store (1.3)"));
        let manager = Arc::new(ReplicationManager::new(db, config).with_peers(machine.peers()));

        let starting = manager.clone();
        let delay = settings.start_delay;
        Program {
            router: manager.router(),
            node: manager,
            run: Box::pin(async move {
                sleep(delay).await;
                while starting.clone().start().await.is_err() {
                    sleep(Duration::from_millis(600)).await;
                }
            }),
        }
    };

    let network = Network::new(faults.seed());
    network.delay(Duration::from_millis(1)..Duration::from_millis(10));
    let addresses: Vec<_> = (0..NODES).map(|node| replica(node).address).collect();
    let machines = Cluster::new(&network, &addresses, boot);
    FaultyCluster::new(machines, faults, Duration::from_secs(10))
}

fn restart_running_nodes(shop: &mut Shop, random: &mut Random) {
    let running: Vec<usize> = shop.machines.running().collect();
    for node in running {
        shop.machines.kill(node, random.next());
        shop.machines.start(node);
    }
}

/// Sends a read of the order to any node, and then a put or a delete of it.
fn send_read_and_write(shop: &mut Shop, random: &mut Random, leader: usize, order: Order) {
    let path = format!("{ORDERS}/{}", order.id);
    shop.send(random.below(NODES), Method::GET, &path, &[], Value::Null);

    // Now and then, a client writes to the wrong node.
    let node = (leader + usize::from(random.below(10) == 0)) % NODES;
    if random.below(5) == 0 {
        shop.send(node, Method::DELETE, &path, &[], Value::Null);
    } else {
        shop.send(node, Method::POST, ORDERS, &[], json!(order));
    }
}

async fn replicate(faults: &Injector, leadership: Leadership) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let settings = draw_settings(&mut random);
    faults.note(format_args!("{settings:?}"));
    let role = Arc::new(AtomicUsize::new(0));
    let mut shop = start(settings.clone(), role.clone(), faults);

    let mut leader = 0;
    // The index in the clients' history of the first call under the current leader.
    let mut first_call = 0;
    let keys = [3, 100][random.below(2)];
    let mut paths = BTreeSet::new();
    // One run in six has a burst.
    let burst_at = random.below(WRITES * 6);
    for version in 0..WRITES {
        if leadership == Leadership::Changing && random.below(4) == 0 {
            leader = (leader + 1 + random.below(NODES - 1)) % NODES;
            faults.note(format_args!("the operator makes node {leader} the leader"));
            role.store(leader, Ordering::Relaxed);
            restart_running_nodes(&mut shop, &mut random);
            first_call = shop.clients.history().len();
        }

        let id = random.below(keys);
        let path = format!("{ORDERS}/{id}");
        send_read_and_write(&mut shop, &mut random, leader, Order { id, version });
        if version == burst_at {
            for id in keys..keys + BURST {
                let order = json!(Order { id, version });
                shop.send(leader, Method::POST, ORDERS, &[], order);
            }
            paths.extend([keys, keys + BURST - 1].map(|id| format!("{ORDERS}/{id}")));
        }

        shop.pass(Duration::from_millis(400)).await;
        let read = shop.call(leader, Method::GET, &path, Value::Null).await;
        if matches!(read.status, Ok(200 | 404)) {
            check_record(&shop, &read, first_call)?;
        }
        paths.insert(path);
    }

    shop.calm();
    wait_for_agreement(&mut shop, leader, &paths, &settings.timing).await?;

    // The late messages must change nothing, not even until the followers' next requests.
    shop.release();
    sleep(Duration::from_millis(20)).await;
    for record in compare_nodes(&mut shop, leader, &paths).await? {
        check_record(&shop, &record, first_call)?;
    }
    if leadership == Leadership::Fixed {
        check_order_of_reads(&shop.clients.history())?;
        if settings.outbox_limit == DEFAULT_LIMIT {
            check_counts(&mut shop).await?;
        }
    }
    Ok(())
}

/// Waits until all nodes are healthy and have the same records.
async fn wait_for_agreement(
    shop: &mut Shop,
    leader: usize,
    paths: &BTreeSet<String>,
    timing: &ReplicationTiming,
) -> Result<(), String> {
    // A lost snapshot, the longest backoff, and time for the rest.
    let limit = timing.backoff_max * 2 + timing.request_timeout * 2 + Duration::from_secs(5);
    let start = Instant::now();
    loop {
        sleep(timing.follower_poll_interval * 3).await;
        match compare_nodes(shop, leader, paths).await {
            Err(_) if start.elapsed() < limit => {}
            result => return result.map(drop),
        }
    }
}

/// Returns the reads of the leader's records, if all nodes are healthy and have the same.
async fn compare_nodes(
    shop: &mut Shop,
    leader: usize,
    paths: &BTreeSet<String>,
) -> Result<Vec<Call>, String> {
    for node in 0..NODES {
        let call = shop.call(node, Method::GET, "/health", Value::Null).await;
        let health = &call.answer;
        if !call.is_success() || health["lag_seconds"] != 0.0 || health["outbox_drift"] != 0 {
            return Err(format!(
                "{call} with {health}; expected 200, no lag and no drift after the faults (1.6)"
            ));
        }
    }

    let mut records = Vec::new();
    for path in paths {
        let own = shop.call(leader, Method::GET, path, Value::Null).await;
        for node in (0..NODES).filter(|node| *node != leader) {
            let copy = shop.call(node, Method::GET, path, Value::Null).await;
            if copy.status != own.status || record(&copy) != record(&own) {
                let (found, expected) = (record(&copy), record(&own));
                return Err(format!(
                    "{copy} with {found}; expected {expected}, as at the leader (1.4, 1.7)"
                ));
            }
        }
        records.push(own);
    }
    Ok(records)
}

/// What a read has shown; null if there is no such record.
fn record(read: &Call) -> &Value {
    if read.is_success() {
        &read.answer
    } else {
        &Value::Null
    }
}

/// The leader must have its last confirmed write of a record, or a later one that was in doubt.
/// Only the calls from `first_call` on count, because a failover may lose the earlier ones.
fn check_record(shop: &Shop, read: &Call, first_call: usize) -> Result<(), String> {
    let has_crashed = shop.has_injected(Fault::Crash) || shop.has_injected(Fault::PowerFailure);
    let history = shop.clients.history();
    let writes = history[first_call..]
        .iter()
        .filter(|call| match call.method {
            Method::POST => format!("{ORDERS}/{}", call.body["id"]) == read.path,
            Method::DELETE => call.path == read.path,
            _ => false,
        });

    let found = record(read);
    for write in writes.rev() {
        // A failed write may take effect only after a crash, and an unanswered one always may.
        let may_count = match write.status {
            Ok(500..) => has_crashed,
            Err(PeerError::Unknown { .. }) => true,
            _ => write.is_success(),
        };
        let is_visible = write.body == *found;
        if is_visible && may_count {
            return Ok(());
        }
        // A missing record does not prove that a failed delete took effect.
        if is_visible && !found.is_null() {
            return Err(format!(
                "{read} with {found}; expected no effect of {write} (1.3)"
            ));
        }
        if !is_visible && write.is_success() {
            return Err(format!(
                "{read} with {found}; expected the effect of {write} (1.3)"
            ));
        }
    }
    Ok(())
}

/// Checks that no node shows an older version of a record than it has shown before.
fn check_order_of_reads(history: &[Call]) -> Result<(), String> {
    let version = |read: &Call| record(read)["version"].as_u64();
    let is_read = |call: &&Call| call.method == Method::GET && version(call).is_some();
    let reads: Vec<_> = history.iter().filter(is_read).collect();
    for (index, read) in reads.iter().enumerate() {
        let is_same = |earlier: &&&Call| (earlier.node, &earlier.path) == (read.node, &read.path);
        let mut earlier = reads[..index].iter().filter(is_same);
        if let Some(earlier) = earlier.find(|it| version(it) > version(read)) {
            return Err(format!(
                "{read} with {}; expected nothing older than {}, which it has shown before (1.3)",
                read.answer, earlier.answer
            ));
        }
    }
    Ok(())
}

/// Without snapshots, each follower must have applied each of the leader's changes once.
async fn check_counts(shop: &mut Shop) -> Result<(), String> {
    let mut changes = 0;
    let mut after = String::new();
    loop {
        let path = format!("/replication/changes{after}");
        let page = shop.call(0, Method::GET, &path, Value::Null).await;
        let page = page.answer["changes"]
            .as_array()
            .map_or(&[][..], Vec::as_slice);
        let Some(last) = page.last() else { break };
        changes += page.len() as u64;
        after = format!("?after={}", last["id"].as_str().unwrap_or_default());
    }

    for node in 1..NODES {
        let follower = shop.machines.node(node).expect("all nodes run");
        let applied = follower.get_state().await.changes_applied;
        if applied != changes {
            return Err(format!(
                "`changes_applied` of node {node} is {applied}; expected {changes}, the leader's \
                 number of changes (1.3)"
            ));
        }
    }
    Ok(())
}
