//! A leader and followers on machines in memory, on paused time.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::Query;
use http::{Method, Uri};
use node_kit::{Cluster, Machine, Network, Program};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use testbed::lock;
use tokio::time::{Duration, Instant, sleep};

use super::check;
use crate::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationState,
    ReplicationTiming,
};

/// A request for the first changes. The handout lets only `after` be absent.
pub(crate) const CHANGES: &str = "/replication/changes?limit=100&follower=test";

const DEFAULT_LIMIT: u64 = 100_000;
const PATIENCE: Duration = Duration::from_secs(150);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Order {
    pub(crate) id: u64,
    pub(crate) item: String,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Customer {
    pub(crate) name: String,
}

impl Collection for Customer {
    const NAME: &'static str = "customers";

    fn id(&self) -> String {
        self.name.clone()
    }
}

/// The database and the manager on one machine.
pub(crate) struct Node {
    pub(crate) db: Arc<PrkDb>,
    pub(crate) manager: Arc<ReplicationManager>,
}

/// Settings that a node reads when it starts.
#[derive(Clone)]
pub(crate) struct Plan {
    /// The node that each node follows; `None` for a leader.
    pub(crate) follows: Vec<Option<usize>>,
    pub(crate) outbox_limit: u64,
    /// Whether followers register the collection of customers.
    pub(crate) customers: bool,
    /// What the id of each node begins with; its number follows.
    pub(crate) names: &'static str,
    pub(crate) timing: ReplicationTiming,
}

pub(crate) struct Nodes {
    pub(crate) machines: Cluster<Node>,
    plan: Arc<Mutex<Plan>>,
}

pub(crate) fn address(node: usize) -> String {
    format!("127.0.0.1:{}", 8080 + node)
}

/// The configuration of a node that follows `leader`.
pub(crate) fn config(node: usize, leader: Option<usize>) -> ReplicationConfig {
    ReplicationConfig {
        self_node: ReplicaNode {
            id: format!("node-{node}"),
            address: address(node),
        },
        leader_address: leader.map(address),
        followers: Vec::new(),
        timing: ReplicationTiming::default(),
    }
}

impl Nodes {
    /// Node 0 leads the others. All run.
    pub(crate) fn new(count: usize) -> Self {
        let follows = (0..count).map(|node| (node > 0).then_some(0));
        let plan = Arc::new(Mutex::new(Plan {
            follows: follows.collect(),
            outbox_limit: DEFAULT_LIMIT,
            customers: true,
            names: "node-",
            timing: ReplicationTiming::default(),
        }));
        let planned = plan.clone();
        let boot = move |node: usize, machine: &Machine| {
            let plan = lock(&planned).clone();
            let leader = plan.follows[node];
            let mut builder = PrkDb::builder()
                .with_storage(machine.store().clone())
                .register_collection::<Order>();
            if plan.outbox_limit != DEFAULT_LIMIT {
                builder = builder.with_outbox_limit(plan.outbox_limit);
            }
            if plan.customers || leader.is_none() {
                builder = builder.register_collection::<Customer>();
            }
            let db = builder.build();
            let db = Arc::new(db.unwrap_or_else(|error| {
                panic!("build() with the store of an earlier run: got {error}, expected Ok, because a database must \
                     continue with the data in its store")
            }));
            let mut config = config(node, leader);
            config.self_node.id = format!("{}{node}", plan.names);
            config.timing = plan.timing;
            let manager = ReplicationManager::new(db.clone(), config);
            let manager = Arc::new(manager.with_peers(machine.peers()));
            let running = manager.clone();
            Program {
                router: manager.router(),
                node: Node { db, manager },
                run: Box::pin(async move {
                    let started = running.start().await;
                    started.expect("`start` should succeed on a node that has its peers");
                    std::future::pending().await
                }),
            }
        };
        let addresses: Vec<_> = (0..count).map(address).collect();
        let machines = Cluster::new(&Network::new(1), &addresses, boot);
        Self { machines, plan }
    }

    /// Changes the settings for the next starts.
    pub(crate) fn plan(&self, change: impl FnOnce(&mut Plan)) {
        change(&mut lock(&self.plan));
    }

    pub(crate) fn restart(&mut self, node: usize, seed: u64) {
        self.machines.kill(node, seed);
        self.machines.start(node);
    }

    /// Writes an order at a node. Says whether it was confirmed.
    pub(crate) async fn put(&self, node: usize, id: u64, item: &str) -> bool {
        let node = self.machines.node(node).expect("the node runs");
        let item = item.to_owned();
        node.db.collection().put(Order { id, item }).await.is_ok()
    }

    pub(crate) async fn put_all(&self, ids: std::ops::Range<u64>) {
        for id in ids {
            let done = format!("put of order {id} at the leader");
            check(
                self.put(0, id, "tea").await,
                &done,
                &"an error",
                "success, because the leader's disk works",
            );
        }
    }

    pub(crate) async fn delete(&self, id: u64) {
        let leader = self.machines.node(0).expect("the leader runs");
        let deleted = leader
            .db
            .collection::<Order>()
            .delete(&id.to_string())
            .await;
        check(
            deleted.is_ok(),
            "delete at the leader",
            &deleted,
            "Ok, because the leader's disk works",
        );
    }

    /// The orders with these ids that a node has.
    pub(crate) async fn orders(
        &self,
        node: usize,
        ids: std::ops::Range<u64>,
    ) -> BTreeMap<u64, String> {
        let node = self.machines.node(node).expect("the node runs");
        let orders = node.db.collection::<Order>();
        let mut found = BTreeMap::new();
        for id in ids {
            if let Ok(Some(order)) = orders.get(&id.to_string()).await {
                found.insert(id, order.item);
            }
        }
        found
    }

    pub(crate) async fn state(&self, node: usize) -> ReplicationState {
        let node = self.machines.node(node).expect("the node runs");
        node.manager.get_state().await
    }

    /// Waits until `done` holds, and says how long that took. After 150 s that is a stall, so records are awaited with
    /// [`until_has`](Self::until_has), which also sees wrong ones.
    pub(crate) async fn until(&self, what: &str, done: impl AsyncFn(&Self) -> bool) -> Duration {
        let start = Instant::now();
        while !done(self).await {
            if start.elapsed() > PATIENCE {
                let mut states = Vec::new();
                let follows = lock(&self.plan).follows.clone();
                for node in self
                    .machines
                    .running()
                    .filter(|&node| follows[node].is_some())
                {
                    let state = self.state(node).await;
                    states.push(format!(
                        "node {node} has last_change_id {:?}, changes_applied {}, last_error {:?}",
                        state.last_change_id, state.changes_applied, state.last_error
                    ));
                }
                let states = states.join("\n  ");
                let message = format!("expected {what}, but after {PATIENCE:?}:\n  {states}");
                panic!("{}", testbed::no_progress(message));
            }
            pause(start).await;
        }
        start.elapsed()
    }

    /// Waits until a follower has the same orders as the leader.
    pub(crate) async fn until_equal(&self, node: usize, ids: std::ops::Range<u64>) {
        let right = self.orders(0, ids.clone()).await;
        self.until_has(
            node,
            ids,
            &right,
            "A follower must receive every put and delete of the leader, either as a change or through a snapshot. (1.3, 1.4)",
        )
        .await;
    }

    /// Waits until a follower has exactly these of the orders `ids`. Fails after 150 s, with the first that differs.
    pub(crate) async fn until_has(
        &self,
        node: usize,
        ids: std::ops::Range<u64>,
        right: &BTreeMap<u64, String>,
        rule: &str,
    ) {
        let start = Instant::now();
        loop {
            let found = self.orders(node, ids.clone()).await;
            let Some(id) = ids.clone().find(|id| found.get(id) != right.get(id)) else {
                return;
            };
            if start.elapsed() > PATIENCE {
                let error = self.state(node).await.last_error;
                let done = format!(
                    "the item of order {id} at node {node} after {PATIENCE:?} (last_error {error:?})"
                );
                // A follower that has stopped, or has got nothing at all, has skipped nothing.
                let is_stall = error.is_some() || found.is_empty();
                check(
                    false,
                    &testbed::no_progress_if(is_stall, done),
                    &found.get(&id),
                    &format!("{:?}, as at the leader. {rule}", right.get(&id)),
                );
            }
            sleep(Duration::from_millis(350).max(start.elapsed() / 2)).await;
        }
    }

    /// The status and the body of the answer; status 0 if there was no answer.
    pub(crate) async fn ask(
        &self,
        node: usize,
        method: Method,
        path: &str,
        body: &str,
    ) -> (u16, String) {
        let asked = self
            .machines
            .ask(node, method, path, &[], body.to_owned())
            .await;
        asked.map_or((0, String::new()), |answer| {
            let text = String::from_utf8_lossy(answer.body()).into_owned();
            (answer.status().as_u16(), text)
        })
    }

    pub(crate) async fn get(&self, node: usize, path: &str) -> (u16, Value) {
        let (status, text) = self.ask(node, Method::GET, path, "").await;
        (status, serde_json::from_str(&text).unwrap_or_default())
    }
}

/// Short at first, because some tests measure the time.
async fn pause(start: Instant) {
    sleep((start.elapsed() / 10).clamp(Duration::from_millis(10), Duration::from_secs(5))).await;
}

/// The position in a request for changes, however it is encoded.
pub(crate) fn position_in(uri: &Uri) -> Option<String> {
    let Query(mut query) = Query::<BTreeMap<String, String>>::try_from_uri(uri).ok()?;
    query.remove("after").filter(|after| !after.is_empty())
}

/// Starts a router of the test at the address of the leader, which was killed.
pub(crate) fn pretend_to_lead(nodes: &Nodes, router: Router) -> Machine {
    let mut machine = Machine::new(nodes.machines.network(), &address(0));
    machine.start(router, std::future::pending());
    machine
}
