//! Runs the reference under all faults that the handout allows, in virtual time. Clients write to
//! every primary, and an operator moves the lead.

mod faults;
#[path = "../../public/history.rs"]
#[allow(dead_code, reason = "the public tests use more of it")]
mod history;
#[path = "../../public/network.rs"]
#[allow(dead_code, reason = "the public tests use more of it")]
mod network;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use faults::RandomFaults;
use history::Lead;
use network::{Network, Node};
use replication_manager::*;
use testbed::campaign::{Campaign, Injector};
use testbed::{Random, lock, ms, paused_runtime};
use tokio::time::{Instant, sleep};

/// The length of the workload in one run.
const STEPS: u32 = 30;

/// A snapshot of a node's state.
#[derive(Debug)]
struct View {
    role: NodeRole,
    is_elected: bool,
    epoch: Epoch,
    log: Vec<String>,
}

/// A record that no failover may lose, and the epoch in which it was acknowledged.
#[derive(Debug)]
struct Acknowledged {
    lsn: usize,
    text: String,
    epoch: Epoch,
}

#[derive(Clone, Copy, PartialEq)]
enum WriteCall {
    ReplicateSync,
    Replicate,
    ReplicateAndWait,
}

const WRITE_CALLS: [WriteCall; 3] = [
    WriteCall::ReplicateSync,
    WriteCall::Replicate,
    WriteCall::ReplicateAndWait,
];

struct Cluster {
    network: Arc<Network>,
    faults: Arc<RandomFaults>,
    acknowledged: Mutex<Vec<Acknowledged>>,
}

fn pick<T: Copy>(choices: &[T], random: &mut Random) -> T {
    choices[random.below(choices.len())]
}

fn draw_config(random: &mut Random) -> ReplicationConfig {
    // Most clusters have three voters, and the others two to seven. Priorities may be equal.
    let voters = pick(&[3, 3, 2 + random.below(6)], random);
    let mut priorities: Vec<_> = (0..voters).map(|_| 1 + random.below(5) as u32).collect();
    if random.below(4) == 0 {
        // An observer.
        priorities.insert(random.below(voters), 0);
    }
    let nodes = (1..).zip(priorities).map(|(id, priority)| NodeConfig {
        id: NodeId(id),
        address: String::new(),
        priority,
    });

    let heartbeat = 70 + random.below(100);
    let modes = [
        ReplicationMode::SemiSync,
        ReplicationMode::Synchronous,
        ReplicationMode::Asynchronous,
    ];
    ReplicationConfig {
        node_id: NodeId(1),
        nodes: nodes.collect(),
        mode: pick(&modes, random),
        heartbeat_interval: ms(heartbeat as u64),
        election_timeout: ms((2 * heartbeat + random.below(3 * heartbeat)) as u64),
        // Each limit is either generous, or so tight that writes run into it.
        max_lag_bytes: pick(&[1 << 20, random.below(40) as u64], random),
        sync_timeout: ms(pick(&[5000, 100 + random.below(400) as u64], random)),
    }
}

/// The elected primary with the newest epoch.
fn elected(views: &BTreeMap<u64, View>) -> Option<(&u64, &View)> {
    let elected = views.iter().filter(|(_, view)| view.is_elected);
    elected.max_by_key(|(_, view)| view.epoch)
}

impl Cluster {
    /// Starts a node with an empty log.
    async fn start(&self, id: u64) {
        self.faults.note(format_args!("node {id} starts"));
        let node = self.network.create(id).await;
        node.start().await.expect("a node without a socket starts");
        self.faults.state().down.remove(&id);
    }

    /// Checks the safety rules, and returns a snapshot of each running node.
    async fn check_safety(&self) -> Result<BTreeMap<u64, View>, String> {
        let mut views = BTreeMap::new();
        for (id, node) in self.network.nodes() {
            let records = node.records_from(Lsn(1)).await.into_iter();
            let view = View {
                role: node.role().await,
                is_elected: node.is_confirmed().await,
                epoch: node.epoch().await,
                log: records
                    .map(|record| String::from_utf8_lossy(&record.data).into_owned())
                    .collect(),
            };
            views.insert(id, view);
        }

        let leads = &mut self.network.history().leads;
        for (&node, view) in views.iter().filter(|(_, view)| view.is_elected) {
            let epoch = view.epoch;
            leads.insert(Lead { epoch, node });
            let is_lost = |record: &&Acknowledged| {
                record.epoch <= view.epoch && view.log.get(record.lsn - 1) != Some(&record.text)
            };
            if let Some(lost) = lock(&self.acknowledged).iter().find(is_lost) {
                return Err(format!(
                    "node {node} is {view:?}, expected its log to have {lost:?} (1.5)"
                ));
            }
        }

        let mut pairs = leads.iter().zip(leads.iter().skip(1));
        match pairs.find(|(one, other)| one.epoch == other.epoch) {
            Some((one, other)) => Err(format!(
                "{:?} has the primaries {} and {}, expected one at most (1.4)",
                one.epoch, one.node, other.node
            )),
            None => Ok(views),
        }
    }

    /// Restarts the nodes whose time has come, as far as the handout allows it. Returns whether
    /// none is down.
    async fn restart_due(
        &self,
        views: &BTreeMap<u64, View>,
        is_due: impl Fn(Instant) -> bool,
    ) -> bool {
        let voters = &self.faults.voters;
        let has_caught_up = |view: &View| {
            elected(views).is_some_and(|(_, primary)| {
                view.epoch == primary.epoch
                    && view.role != NodeRole::Candidate
                    && view.log.starts_with(&primary.log)
            })
        };
        let down = {
            let mut state = self.faults.state();
            state
                .failed
                .retain(|id| !views.get(id).is_some_and(has_caught_up));
            state.down.clone()
        };

        let is_settled = voters
            .iter()
            .filter_map(|id| views.get(id))
            .all(has_caught_up);
        for (id, earliest) in down {
            if is_due(earliest) && (is_settled || !voters.contains(&id)) {
                self.start(id).await;
            }
        }
        self.faults.state().down.is_empty()
    }

    /// Writes the next record, and remembers it if the handout promises that it survives failovers.
    /// Returns whether the write succeeded.
    async fn write(self: Arc<Self>, id: u64, node: Node, text: String, call: WriteCall) -> bool {
        let incarnation = self.network.incarnation(id);
        let lsn = Lsn(node.current_lsn().await.0 + 1);
        let record = WalRecord {
            lsn,
            data: text.clone().into(),
            timestamp: 0,
        };
        let mode = self.network.config.mode;
        let mut result = match call {
            WriteCall::ReplicateSync => node.replicate_sync(record).await,
            _ => node.replicate(record).await,
        };

        // One replica's acknowledgement is enough only with up to three voters (1.5).
        let has_waited = call == WriteCall::ReplicateSync || mode != ReplicationMode::Asynchronous;
        let mut is_durable =
            has_waited && (mode == ReplicationMode::Synchronous || self.faults.voters.len() <= 3);
        if call == WriteCall::ReplicateAndWait && result.is_ok() && !is_durable {
            result = node.wait_for_sync(lsn).await;
            is_durable = true;
        }

        let epoch = node.epoch().await;
        self.faults.note(format_args!(
            "node {id} in {epoch:?} writes {text:?} at {lsn:?}: {result:?}"
        ));
        if is_durable && result.is_ok() && self.network.incarnation(id) == incarnation {
            let lsn = lsn.0 as usize;
            lock(&self.acknowledged).push(Acknowledged { lsn, text, epoch });
        }
        result.is_ok()
    }

    /// Waits for `condition`, but for ten election timeouts at most (1.8).
    async fn wait_until(
        &self,
        expected: &str,
        condition: impl AsyncFn(&BTreeMap<u64, View>) -> bool,
    ) -> Result<BTreeMap<u64, View>, String> {
        let limit = self.network.config.election_timeout * 10;
        let end = Instant::now() + limit;
        loop {
            let views = self.check_safety().await?;
            if condition(&views).await {
                return Ok(views);
            }
            if Instant::now() >= end {
                return Err(format!(
                    "after {limit:?} without faults, the nodes are {views:#?}, expected {expected}"
                ));
            }
            sleep(ms(50)).await;
        }
    }
}

async fn run(injector: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(injector.seed());
    let network = Network::without_nodes(draw_config(&mut random));
    let cluster = Arc::new(Cluster {
        faults: RandomFaults::install(&network, injector),
        network,
        acknowledged: Mutex::default(),
    });
    cluster
        .faults
        .note(format_args!("{:?}", cluster.network.config));
    for &id in &cluster.faults.ids {
        cluster.start(id).await;
    }

    run_workload(&cluster, &mut random).await?;
    check_recovery(&cluster).await
}

/// Makes random writes and operator's calls while faults are injected.
async fn run_workload(cluster: &Arc<Cluster>, random: &mut Random) -> Result<(), String> {
    let ids = &cluster.faults.ids;
    let steps_per_write = pick(&[1, 3, 10], random);
    for step in 0..STEPS {
        cluster.faults.disturb("time passes", ids);
        let views = cluster.check_safety().await?;
        cluster
            .restart_due(&views, |earliest| earliest <= Instant::now())
            .await;

        let writes = random.below(steps_per_write) == 0;
        let call = pick(&WRITE_CALLS, random);
        // Each of the operator's three commands comes up once in 25 steps.
        let command = random.below(25);
        let target = pick(ids, random);
        for (id, node) in cluster.network.nodes() {
            let is_primary = node.is_primary().await;
            if is_primary && writes {
                let text = format!("{step} at {id}");
                tokio::spawn(cluster.clone().write(id, node.clone(), text, call));
            }
            match command {
                0 if is_primary => drop(tokio::spawn(async move { node.demote().await })),
                1 if id == target => drop(tokio::spawn(async move { node.promote().await })),
                2 if id == target => drop(tokio::spawn(async move { node.start_election().await })),
                _ => {}
            }
        }
        sleep(ms(pick(&[2, 30, 100, 250], random))).await;
    }
    Ok(())
}

/// Ends the faults, and checks that the cluster elects a primary, converges and accepts a write.
async fn check_recovery(cluster: &Arc<Cluster>) -> Result<(), String> {
    let network = &cluster.network;
    cluster.faults.end_faults();

    // Force one more failover, if a majority remains without the primary.
    let absent = elected(&cluster.check_safety().await?).map_or(1, |(&id, _)| id);
    let is_cut_off = cluster.faults.cut_off(absent);
    let has_primary = async |views: &BTreeMap<u64, View>| {
        elected(views).is_some_and(|(&id, _)| !is_cut_off || id != absent)
    };
    cluster
        .wait_until("a primary in the majority (1.8)", has_primary)
        .await?;

    cluster.faults.end_faults();
    let all_run = async |views: &BTreeMap<_, _>| cluster.restart_due(views, |_| true).await;
    cluster
        .wait_until("the primary's log on each voter (1.6)", all_run)
        .await?;

    cluster.faults.deliver_late_messages();
    // A primary that has just lost its majority has stepped down by then (1.9).
    sleep(network.config.election_timeout + network.config.heartbeat_interval * 2).await;
    let agree = async |views: &BTreeMap<u64, View>| {
        elected(views).is_some_and(|(_, primary)| {
            views
                .values()
                .all(|view| view.log.starts_with(&primary.log))
        })
    };
    let views = cluster
        .wait_until("the primary's log on each node (1.6)", agree)
        .await?;

    let (&id, _) = elected(&views).expect("the nodes agree with a primary");
    let write = cluster.clone().write(
        id,
        network.node(id),
        "last".into(),
        WriteCall::ReplicateSync,
    );
    if !write.await {
        return Err("a write without faults has failed, expected Ok (1.5)".into());
    }
    cluster
        .wait_until("the last record on each node (1.6)", agree)
        .await
        .map(drop)
}

#[test]
fn a_cluster_survives_the_faults_of_the_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("writes and failovers", 30, |faults| {
            paused_runtime!().block_on(run(faults))
        })
        .run();
}
