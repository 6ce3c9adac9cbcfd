//! Random faults: clients write and read while nodes are killed, suspended, cut off and restarted.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use chaos_framework::{
    History, LinearizabilityChecker, RegisterModel, RegisterOp, RegisterRet, Verdict,
};
use http::Method;
use serde_json::{Value, json};
use testbed::{Random, lock, ms};
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

use super::answer::NOT_SENT;
use super::cluster::{Answer, Asked, TestCluster, id_of};
use crate::RaftConfig;

const CLIENTS: u64 = 3;
const RUN_TIME: Duration = Duration::from_millis(2_500);
/// How long a client keeps retrying an operation.
const PATIENCE: Duration = Duration::from_secs(2);

/// The cluster after random faults, with all faults repaired, and what its clients recorded.
pub(crate) struct Run {
    pub(crate) cluster: TestCluster,
    /// The names of all products whose creation was acknowledged.
    pub(crate) created: Vec<String>,
    /// The history of writes and strong reads of one product's price.
    pub(crate) prices: Arc<History<RegisterOp, RegisterRet>>,
    /// The ids of the nodes that were seen to lead each term; a correct cluster has at most one.
    pub(crate) leaders: BTreeMap<u64, BTreeSet<usize>>,
}

impl Run {
    /// Why the prices are not linearizable, if they are not.
    ///
    /// The check needs no budget, because few operations overlap: each of the three clients has one
    /// in progress, and has time to give up on at most two.
    pub(crate) fn violation(&self) -> Option<String> {
        let checker = LinearizabilityChecker::new(RegisterModel { initial: 1 });
        match checker.with_budget(u64::MAX).check(&self.prices) {
            Verdict::Violation { explanation, .. } => Some(explanation),
            Verdict::Linearizable => None,
            Verdict::Unknown => unreachable!("a checker with an unlimited budget never gives up"),
        }
    }
}

/// The state that the clients share.
struct Shared {
    cluster: Mutex<TestCluster>,
    /// The id of the product whose price is written and read.
    product: String,
    prices: Arc<History<RegisterOp, RegisterRet>>,
    created: Mutex<Vec<String>>,
    is_over: AtomicBool,
}

/// What a client knows about a request after its last attempt.
enum Outcome {
    /// The request was executed, and this is the body of the answer.
    Executed(Value),
    NotExecuted,
    Unknown,
}

struct Client {
    id: u64,
    random: Random,
    shared: Arc<Shared>,
}

impl Client {
    async fn run(mut self) {
        // No two operations of any clients use the same value.
        let mut value = self.id * 1_000_000;
        while !self.shared.is_over.load(Ordering::Relaxed) {
            value += 1;
            match self.random.below(5) {
                0 => self.create(format!("product {value}")).await,
                1 | 2 => self.write_price(value).await,
                _ => self.read_price().await,
            }
            sleep(ms(self.random.below(30) as u64)).await;
        }
    }

    async fn create(&mut self, name: String) {
        let outcome = self
            .retry(|cluster, node, key| cluster.create_once(node, &name, Some(key)))
            .await;
        if let Outcome::Executed(_) = outcome {
            lock(&self.shared.created).push(name);
        }
    }

    async fn write_price(&mut self, value: u64) {
        let write = RegisterOp::Write {
            key: String::new(),
            value,
        };
        let operation = self.shared.prices.invoke(self.id, write);
        let path = format!("/api/products/{}/price", self.shared.product);
        let body = json!({ "price": value }).to_string();
        let outcome = self
            .retry(|cluster, node, key| cluster.ask(node, Method::PUT, &path, Some(key), &body))
            .await;

        match outcome {
            Outcome::Executed(_) => self.shared.prices.ok(operation, RegisterRet::Written),
            Outcome::NotExecuted => self.shared.prices.fail(operation),
            // The operation stays open, since it may take effect at any later time.
            Outcome::Unknown => {}
        }
    }

    async fn read_price(&mut self) {
        let read = RegisterOp::Read { key: String::new() };
        let operation = self.shared.prices.invoke(self.id, read);
        let id = self.shared.product.clone();
        let outcome = self
            .retry(|cluster, node, _| cluster.strong_read(node, &id))
            .await;

        let prices = &self.shared.prices;
        if let Outcome::Executed(product) = outcome
            && let Some(price) = product["price"].as_f64()
        {
            prices.ok(operation, RegisterRet::Value(price as u64));
        } else {
            prices.fail(operation);
        }
    }

    /// Retries a request at random nodes, always with the same key, until it succeeds or time runs
    /// out.
    async fn retry(&mut self, request: impl Fn(&TestCluster, usize, &str) -> Asked) -> Outcome {
        let start = Instant::now();
        let key = Uuid::from_u128(self.random.next().into()).to_string();
        let mut outcome = Outcome::NotExecuted;
        while start.elapsed() < PATIENCE {
            let asked = {
                let cluster = lock(&self.shared.cluster);
                request(&cluster, self.random.below(cluster.machines.size()), &key)
            };
            match asked.await {
                Answer(200 | 201, body) => return Outcome::Executed(body),
                Answer(NOT_SENT | 503, _) => {}
                _ => outcome = Outcome::Unknown,
            }
            sleep(ms(20)).await;
        }
        outcome
    }
}

/// Runs clients against a cluster under random faults. All random choices are derived from `name`,
/// `round` and the run's seed.
pub(crate) async fn run_with_random_faults(
    name: &str,
    round: usize,
    nodes: usize,
    change: fn(usize, &mut RaftConfig),
) -> Run {
    let mut random = Random::of(&format!("{name} {round}"));
    let cluster = TestCluster::with(nodes, random.next(), change);
    cluster.machines.network().delay(Duration::ZERO..ms(10));
    let leader = cluster.leader().await;
    let product = id_of(&cluster.create(leader, "tea").await);

    let shared = Arc::new(Shared {
        cluster: Mutex::new(cluster),
        product,
        prices: Arc::new(History::new()),
        created: Mutex::new(Vec::new()),
        is_over: AtomicBool::new(false),
    });
    let clients: Vec<_> = (1..=CLIENTS)
        .map(|id| {
            let random = Random::of(&format!("{name} {round} client {id}"));
            let shared = shared.clone();
            tokio::spawn(Client { id, random, shared }.run())
        })
        .collect();

    let mut leaders: BTreeMap<u64, BTreeSet<usize>> = BTreeMap::new();
    let start = Instant::now();
    let mut next_fault = ms(200);
    while start.elapsed() < RUN_TIME {
        sleep(ms(10)).await;
        let mut cluster = lock(&shared.cluster);
        for (term, node) in cluster.leaders() {
            leaders.entry(term).or_default().insert(node + 1);
        }
        if start.elapsed() >= next_fault {
            next_fault += ms(100 + random.below(500) as u64);
            inject_fault(&mut cluster, &mut random);
        }
    }

    repair_all(&mut lock(&shared.cluster));
    shared.is_over.store(true, Ordering::Relaxed);
    for client in clients {
        client.await.expect("no client panics");
    }
    let shared = Arc::into_inner(shared).expect("the clients are gone");
    Run {
        cluster: shared.cluster.into_inner().expect("no client panics"),
        created: shared.created.into_inner().expect("no client panics"),
        prices: shared.prices,
        leaders,
    }
}

/// Injects one fault, or repairs all of them.
fn inject_fault(cluster: &mut TestCluster, random: &mut Random) {
    let node = random.below(cluster.machines.size());
    // Half of the faults hit the leader, where most mistakes show.
    let victim = match cluster.latest_leader() {
        Some(leader) if random.below(2) == 0 => leader,
        _ => node,
    };
    match random.below(9) {
        0 | 1 => cluster.machines.kill(victim, random.next()),
        2 => cluster.suspend(victim),
        3 => cluster.isolate(victim),
        4 => cluster.cut(victim, node),
        5 => cluster.fill_disks(&[victim, node]),
        6 => {
            // A power failure at all nodes at once.
            for node in cluster.nodes() {
                cluster.machines.kill(node, random.next());
            }
            repair_all(cluster);
        }
        _ => repair_all(cluster),
    }
}

fn repair_all(cluster: &mut TestCluster) {
    cluster.heal();
    cluster.free_disks();
    for node in cluster.nodes() {
        cluster.resume(node);
        if cluster.machines.node(node).is_none() {
            cluster.machines.start(node);
        }
    }
}
