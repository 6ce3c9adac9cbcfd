//! Random faults: clients write and read while nodes are killed, suspended, cut off and restarted.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use chaos_framework::{
    History, LinearizabilityChecker, RegisterModel, RegisterOp, RegisterRet, Verdict,
};
use http::Method;
use serde_json::{Value, json};
use testbed::Random;
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

use super::cluster::{Answer, Asked, TestCluster};
use crate::RaftConfig;

const CLIENTS: u64 = 3;
const LASTS: Duration = Duration::from_millis(2_500);
/// How long a client keeps retrying an operation.
const PATIENCE: Duration = Duration::from_secs(2);

/// The cluster after random faults, with all faults repaired, and what its clients recorded.
pub(crate) struct After {
    pub(crate) cluster: TestCluster,
    /// The names of all products whose creation was acknowledged.
    pub(crate) created: Vec<String>,
    /// The history of writes and strong reads of one product's price.
    pub(crate) prices: Arc<History<RegisterOp, RegisterRet>>,
    /// The ids of the nodes that were seen to lead each term; a correct cluster has at most one.
    pub(crate) leaders: BTreeMap<u64, BTreeSet<usize>>,
}

impl After {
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
struct Desk {
    cluster: Mutex<TestCluster>,
    product: String,
    prices: Arc<History<RegisterOp, RegisterRet>>,
    created: Mutex<Vec<String>>,
    closed: AtomicBool,
}

impl Desk {
    fn cluster<T>(&self, act: impl FnOnce(&mut TestCluster) -> T) -> T {
        act(&mut self.cluster.lock().expect("no client panics"))
    }

    /// Retries a request at random nodes, always with the same key, until it succeeds or time runs
    /// out.
    ///
    /// Returns `Some(true)` and the response body if it was executed, `Some(false)` if it certainly
    /// was not, and `None` if that is unknown.
    async fn insist(
        &self,
        random: &mut Random,
        nodes: usize,
        ask: impl Fn(&TestCluster, usize, &str) -> Asked,
    ) -> (Option<bool>, Value) {
        let (start, key) = (
            Instant::now(),
            Uuid::from_u128(u128::from(random.next())).to_string(),
        );
        let mut refused = true;
        while start.elapsed() < PATIENCE {
            let node = random.below(nodes);
            let asked = self.cluster(|cluster| ask(cluster, node, &key));
            match asked.await {
                Answer(200 | 201, answer) => return (Some(true), answer),
                // The request was not sent, or it changed nothing.
                Answer(0 | 503, _) => {}
                _ => refused = false,
            }
            sleep(Duration::from_millis(20)).await;
        }
        (refused.then_some(false), Value::Null)
    }

    async fn client(self: Arc<Self>, id: u64, mut random: Random, nodes: usize) {
        let path = format!("/api/products/{}", self.product);
        let key = String::new;
        let mut round = 0;
        while !self.closed.load(Ordering::Relaxed) {
            round += 1;
            let value = id * 1_000_000 + round;
            match random.below(5) {
                0 => {
                    let name = format!("product {value}");
                    let body = json!({ "name": name, "price": 1 });
                    let (done, _) = self
                        .insist(&mut random, nodes, |cluster, node, key| {
                            cluster.ask(
                                node,
                                Method::POST,
                                "/api/products",
                                Some(key),
                                &body.to_string(),
                            )
                        })
                        .await;
                    if done == Some(true) {
                        self.created.lock().expect("no client panics").push(name);
                    }
                }
                1 | 2 => {
                    let operation = self
                        .prices
                        .invoke(id, RegisterOp::Write { key: key(), value });
                    let body = json!({ "price": value });
                    let (done, _) = self
                        .insist(&mut random, nodes, |cluster, node, key| {
                            cluster.ask(
                                node,
                                Method::PUT,
                                &format!("{path}/price"),
                                Some(key),
                                &body.to_string(),
                            )
                        })
                        .await;
                    match done {
                        Some(true) => self.prices.ok(operation, RegisterRet::Written),
                        Some(false) => self.prices.fail(operation),
                        None => {}
                    }
                }
                _ => {
                    let operation = self.prices.invoke(id, RegisterOp::Read { key: key() });
                    let (done, answer) = self
                        .insist(&mut random, nodes, |cluster, node, _| {
                            cluster.get(node, &format!("{path}?consistency=strong"))
                        })
                        .await;
                    match answer["price"].as_f64().filter(|_| done == Some(true)) {
                        Some(price) => self.prices.ok(operation, RegisterRet::Value(price as u64)),
                        None => self.prices.fail(operation),
                    }
                }
            }
            sleep(Duration::from_millis(random.below(30) as u64)).await;
        }
    }
}

/// Runs clients against a cluster under random faults. All random choices are derived from `name`,
/// `round` and the run's seed.
pub(crate) async fn storm(
    name: &str,
    round: usize,
    nodes: usize,
    change: fn(usize, &mut RaftConfig),
) -> After {
    let mut random = Random::of(&format!("{name} {round}"));
    let cluster = TestCluster::with(nodes, random.next(), change);
    cluster
        .machines
        .network()
        .delay(Duration::ZERO..Duration::from_millis(10));
    let leader = cluster.leader().await;
    let Answer(_, product) = cluster.create(leader, "the one").await;
    let desk = Arc::new(Desk {
        cluster: Mutex::new(cluster),
        product: product["id"].as_str().unwrap_or_default().to_owned(),
        prices: Arc::new(History::new()),
        created: Mutex::new(Vec::new()),
        closed: AtomicBool::new(false),
    });
    let clients: Vec<_> = (1..=CLIENTS)
        .map(|id| {
            let random = Random::of(&format!("{name} {round} client {id}"));
            tokio::spawn(desk.clone().client(id, random, nodes))
        })
        .collect();
    let mut leaders: BTreeMap<u64, BTreeSet<usize>> = BTreeMap::new();
    let start = Instant::now();
    let mut next = Duration::from_millis(200);
    while start.elapsed() < LASTS {
        sleep(Duration::from_millis(10)).await;
        desk.cluster(|cluster| {
            for (term, node) in cluster.leaders() {
                leaders.entry(term).or_default().insert(node + 1);
            }
            if start.elapsed() >= next {
                next += Duration::from_millis(100 + random.below(500) as u64);
                strike(cluster, &mut random);
            }
        });
    }
    desk.cluster(mend);
    desk.closed.store(true, Ordering::Relaxed);
    for client in clients {
        client.await.expect("no client panics");
    }
    let desk = Arc::into_inner(desk).expect("the clients are gone");
    After {
        cluster: desk.cluster.into_inner().expect("no client panics"),
        created: desk.created.into_inner().expect("no client panics"),
        prices: desk.prices,
        leaders,
    }
}

/// Injects one fault, or repairs all of them.
fn strike(cluster: &mut TestCluster, random: &mut Random) {
    let machines = &mut cluster.machines;
    let nodes = machines.size();
    let node = random.below(nodes);
    // Half of the faults hit the leader, where most mistakes show.
    let victim = cluster
        .leaders()
        .into_iter()
        .max()
        .map(|(_, node)| node)
        .filter(|_| random.below(2) == 0)
        .unwrap_or(node);
    let machines = &mut cluster.machines;
    match random.below(9) {
        0 | 1 => machines.kill(victim, random.next()),
        2 => machines.machine(victim).stop(true),
        3 => {
            let others: Vec<_> = (0..nodes).filter(|&other| other != victim).collect();
            machines.part(&[victim], &others);
        }
        4 => {
            let (one, other) = (machines.machine(victim), machines.machine(node));
            machines.network().cut(one.address(), other.address());
        }
        5 => {
            for full in [victim, node] {
                machines.machine(full).store().fill_up(true);
            }
        }
        6 => {
            // A power failure at all nodes at once.
            for node in 0..nodes {
                machines.kill(node, random.next());
            }
            mend(cluster);
        }
        _ => mend(cluster),
    }
}

/// Repairs all faults.
fn mend(cluster: &mut TestCluster) {
    let machines = &mut cluster.machines;
    machines.network().heal();
    for node in 0..machines.size() {
        machines.machine(node).stop(false);
        machines.machine(node).store().fill_up(false);
        if machines.node(node).is_none() {
            machines.start(node);
        }
    }
}
