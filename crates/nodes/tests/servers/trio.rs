//! Three servers of any kind, with an operator's commands and a record of acknowledged writes.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use http::Method;
use nodes::chaos::{Load, Proxy, free_ports};
use serde_json::{Value, json};
use tempfile::TempDir;
use uuid::Uuid;

use crate::support::{FEED_NODE, ORDER_NODE, Process, RAFT_NODE};
use crate::wait::{eventually, response_with, retry};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Raft,
    Feed,
    Orders,
}

pub const KINDS: [Kind; 3] = [Kind::Raft, Kind::Feed, Kind::Orders];

/// Longer than half of the time that an order node waits for an answer.
const SLOW_LINK: Duration = Duration::from_millis(200);

/// An acknowledged product or order.
struct Record {
    path: String,
    /// Its fields when all nodes last agreed, and after each write since. `None` stands for a
    /// record that does not exist.
    versions: Vec<Option<Value>>,
}

impl Record {
    fn latest(&self) -> &Option<Value> {
        self.versions.last().expect("a record has a version")
    }
}

/// Whether `actual` has all the `expected` fields, or both are missing.
fn matches(actual: &Option<Value>, expected: &Option<Value>) -> bool {
    match (actual, expected) {
        (Some(actual), Some(Value::Object(fields))) => {
            fields.iter().all(|(field, value)| actual[field] == *value)
        }
        _ => actual == expected,
    }
}

pub struct Trio {
    pub kind: Kind,
    /// The node that a feed's other nodes follow when they next start.
    pub leader: usize,
    /// The nodes' ports. Changing their number changes `--peers`.
    pub ports: Vec<u16>,
    processes: [Option<Process>; 3],
    folder: TempDir,
    client: Arc<Load>,
    records: Vec<Record>,
    attempts: u64,
    /// Whether the writes since all nodes last agreed may be gone.
    is_loss_accepted: bool,
    /// The proxy in front of each node, if its peers use one.
    links: Vec<Proxy>,
}

/// Returns the two nodes other than `node`.
pub fn others(node: usize) -> [usize; 2] {
    [(node + 1) % 3, (node + 2) % 3]
}

impl Trio {
    pub fn stopped(kind: Kind) -> Self {
        let ports = free_ports(3).unwrap();
        Self {
            kind,
            leader: 0,
            client: Load::new(ports.iter().map(|it| format!("127.0.0.1:{it}")).collect()),
            ports,
            processes: Default::default(),
            folder: tempfile::tempdir().unwrap(),
            records: Vec::new(),
            attempts: 0,
            is_loss_accepted: false,
            links: Vec::new(),
        }
    }

    /// Returns stopped nodes whose links can be slowed down.
    pub async fn with_links(kind: Kind) -> Self {
        let mut trio = Self::stopped(kind);
        for port in &trio.ports {
            let link = Proxy::to(format!("127.0.0.1:{port}")).await;
            trio.links.push(link.unwrap());
        }
        trio
    }

    pub fn slow_links(&self, is_slow: bool) {
        for link in &self.links {
            link.delay(if is_slow { SLOW_LINK } else { Duration::ZERO });
        }
    }

    pub async fn running(kind: Kind) -> Self {
        let mut trio = Self::stopped(kind);
        trio.start_all().await;
        if kind != Kind::Feed {
            for node in 0..3 {
                trio.expect_admission(node).await;
            }
        }
        trio
    }

    pub fn data(&self, node: usize) -> PathBuf {
        self.folder.path().join(node.to_string())
    }

    pub fn data_file(&self, node: usize) -> PathBuf {
        self.data(node).join(match self.kind {
            Kind::Raft => "raft.redb",
            Kind::Feed => "feed.redb",
            Kind::Orders => "orders.wal",
        })
    }

    pub fn swap_folders(&self, one: usize, other: usize) {
        let aside = self.folder.path().join("aside");
        fs::rename(self.data(one), &aside).unwrap();
        fs::rename(self.data(other), self.data(one)).unwrap();
        fs::rename(aside, self.data(other)).unwrap();
    }

    /// Moves a node's folder aside, and returns its new path.
    pub fn move_aside(&self, node: usize) -> PathBuf {
        let aside = self.folder.path().join(Uuid::new_v4().to_string());
        fs::rename(self.data(node), &aside).unwrap();
        aside
    }

    /// Stops a node, and gives it the folder that was moved `aside`.
    pub fn put_back(&mut self, node: usize, aside: PathBuf) {
        self.stop(node);
        self.move_aside(node);
        fs::rename(aside, self.data(node)).unwrap();
    }

    pub fn process(&self, node: usize) -> &Process {
        self.processes[node].as_ref().expect("the node is running")
    }

    pub fn running_nodes(&mut self) -> Vec<usize> {
        let is_running = |&node: &usize| {
            let process = self.processes[node].as_mut();
            process.is_some_and(|it| it.child.try_wait().unwrap().is_none())
        };
        (0..3).filter(is_running).collect()
    }

    /// What each node has printed since it was last started.
    pub fn outputs(&self) -> String {
        let processes = self.processes.iter().enumerate();
        let outputs = processes.map(|(node, process)| match process {
            Some(process) => format!("node {node} printed:\n{}", process.output()),
            None => format!("node {node} is down\n"),
        });
        outputs.collect()
    }

    fn spawn(&self, node: usize, extra_flags: &str) -> Process {
        let address = |node: usize| match self.links.get(node) {
            Some(link) => link.address().to_string(),
            None => format!("127.0.0.1:{}", self.ports[node]),
        };
        let peers = |prefix: &str| {
            let peers = (0..self.ports.len()).filter(|&peer| peer != node);
            let peers: Vec<_> = peers.map(|it| format!("{prefix}{}", address(it))).collect();
            format!("--peers={}", peers.join(","))
        };
        let (program, flags) = match self.kind {
            Kind::Raft => {
                let flags = format!("--node-id={} {}", node + 1, peers(""));
                (RAFT_NODE, flags + " --snapshot-threshold=8")
            }
            Kind::Orders => (
                ORDER_NODE,
                format!("--node-id={node} --region=eu {}", peers("eu=")),
            ),
            Kind::Feed if node == self.leader => (FEED_NODE, format!("--id=leader-{node}")),
            Kind::Feed => (
                FEED_NODE,
                format!("--id=follower-{node} --leader={}", address(self.leader)),
            ),
        };
        let flags = format!("{flags} --port={} {extra_flags}", self.ports[node]);
        Process::server(program, flags.trim_end(), &self.data(node))
    }

    /// Starts a node unless it is running. Returns its output if it refuses to start, or has stopped
    /// by itself since the last call.
    pub async fn try_start(&mut self, node: usize) -> Result<(), String> {
        let running = self.processes[node].take();
        let mut process = running.unwrap_or_else(|| self.spawn(node, ""));
        let mut has_exited = false;
        let has_decided = eventually(async || {
            has_exited = process.child.try_wait().unwrap().is_some();
            has_exited || process.output().contains("answers at")
        });
        assert!(has_decided.await, "node {node} hangs: {}", process.output());
        if has_exited {
            return Err(process.output());
        }
        self.processes[node] = Some(process);
        Ok(())
    }

    pub async fn start(&mut self, node: usize) {
        assert_eq!(self.try_start(node).await, Ok(()), "node {node} must start");
    }

    /// Restarts a node with these additional flags.
    pub async fn restart(&mut self, node: usize, flags: &str) {
        self.stop(node);
        self.processes[node] = Some(self.spawn(node, flags));
        self.start(node).await;
    }

    /// Waits until a node that has started with an empty folder takes part in its cluster.
    pub async fn expect_admission(&self, node: usize) {
        self.process(node).expect_output("has joined").await;
    }

    /// Brings the `emptied` nodes back as the guide says, and restarts the others if it has to.
    pub async fn recover(&mut self, emptied: &[usize], flags: &str) {
        for node in 0..3 {
            if emptied.contains(&node) {
                self.restart(node, flags).await;
            } else if self.kind == Kind::Raft {
                self.restart(node, "").await;
            } else {
                self.start(node).await;
            }
        }
        for &node in emptied {
            self.expect_admission(node).await;
        }
    }

    pub async fn start_all(&mut self) {
        // A follower that starts before its leader would back off for seconds.
        self.start(self.leader).await;
        for node in others(self.leader) {
            self.start(node).await;
        }
    }

    pub async fn expect_refusal(&mut self, node: usize, reason: &str) {
        let result = self.try_start(node).await;
        assert!(
            result.as_ref().is_err_and(|error| error.contains(reason)),
            "expected {:?} node {node} to refuse with `{reason}`, got {result:?}",
            self.kind
        );
    }

    /// Starts a node that should stop as soon as it meets its peers, and checks its error.
    pub async fn expect_stop(&mut self, node: usize, reason: &str) {
        match self.try_start(node).await {
            Ok(()) => self.process(node).expect_output(reason).await,
            Err(output) => assert!(output.contains(reason), "expected `{reason}` in: {output}"),
        }
        self.stop(node);
    }

    pub fn stop(&mut self, node: usize) {
        self.processes[node] = None;
    }

    pub fn stop_all(&mut self) {
        self.processes = Default::default();
    }

    /// Chooses a feed's next leader by the rule in the guide.
    pub async fn best_follower(&self) -> usize {
        let mut candidates = Vec::new();
        for node in others(self.leader) {
            let request = async || self.client.get(node, "/health").await;
            let (_, health) = response_with(&[200, 503], request).await.unwrap();
            // A follower without any data has no position.
            let Some(position) = health["position"].as_str() else {
                continue;
            };
            let (feed, number) = position.rsplit_once('-').unwrap();
            let joined = health["joined_ms"].as_u64().unwrap();
            candidates.push((joined, feed.to_owned(), number.to_owned(), node));
        }
        let (_, newest_feed, ..) = candidates.iter().max().unwrap();
        let in_feed = candidates
            .iter()
            .filter(|(_, feed, ..)| feed == newest_feed);
        let (.., best) = in_feed.max_by_key(|(_, _, number, _)| number).unwrap();
        *best
    }

    /// Repeats a request until it succeeds.
    pub async fn insist(&self, node: usize, method: Method, path: &str, body: &Value) {
        let key = Some(Uuid::new_v4());
        let request = async || self.client.ask(node, method.clone(), path, key, body).await;
        if let Err(why) = response_with(&[200, 201, 202, 204], request).await {
            panic!("{method} {path} at node {node}: {why}");
        }
    }

    /// Sends one request for a new record, and returns whether it was acknowledged.
    pub async fn try_create(&mut self, node: usize) -> bool {
        self.attempts += 1;
        let name = format!("tea {}", self.attempts);
        let (path, fields) = match self.kind {
            Kind::Raft => ("/api/products", json!({ "name": name, "price": 1.5 })),
            Kind::Feed => (
                "/collections/orders",
                json!({ "id": self.attempts, "item": name, "amount": 1.5 }),
            ),
            Kind::Orders => (
                "/orders",
                json!({ "symbol": name, "price": 1.5, "quantity": 1.5 }),
            ),
        };
        let (status, body) = self
            .client
            .ask(node, Method::POST, path, None, &fields)
            .await;
        if status == 201 {
            let path = format!("{path}/{}", body["id"].to_string().trim_matches('"'));
            let is_new = self.records.iter().all(|record| record.path != path);
            assert!(is_new, "node {node} gave out the id of {path} again");
            let versions = vec![None, Some(fields)];
            self.records.push(Record { path, versions });
        }
        status == 201
    }

    pub async fn create(&mut self, node: usize) {
        let is_created = eventually(async || self.try_create(node).await).await;
        assert!(
            is_created,
            "node {node} accepts no write: {}",
            self.process(node).output()
        );
    }

    /// Changes one of the acknowledged records, which are numbered from 0.
    pub async fn update(&mut self, node: usize, record: usize) {
        self.attempts += 1;
        let price = self.attempts as f64 + 0.25;
        let path = self.records[record].path.clone();
        let mut fields = self.records[record].latest().clone().unwrap();
        let (method, path, body) = match self.kind {
            Kind::Raft => {
                fields["price"] = json!(price);
                let body = json!({ "price": price });
                (Method::PUT, format!("{path}/price"), body)
            }
            Kind::Feed => {
                fields["amount"] = json!(price);
                let path = "/collections/orders".to_owned();
                (Method::POST, path, fields.clone())
            }
            Kind::Orders => {
                fields["status"] = json!("Filled");
                (Method::PUT, format!("{path}/status"), json!("Filled"))
            }
        };
        self.insist(node, method, &path, &body).await;
        self.records[record].versions.push(Some(fields));
    }

    /// Deletes one of a feed's orders.
    pub async fn delete(&mut self, node: usize, record: usize) {
        let path = &self.records[record].path;
        self.insist(node, Method::DELETE, path, &Value::Null).await;
        self.records[record].versions.push(None);
    }

    /// The numbers of the records that have not been deleted.
    pub fn changeable(&self) -> Vec<usize> {
        let exists = |&record: &usize| self.records[record].latest().is_some();
        (0..self.records.len()).filter(exists).collect()
    }

    pub fn last_path(&self) -> String {
        self.records.last().unwrap().path.clone()
    }

    /// Allows the writes since all nodes last agreed to be gone.
    pub fn accept_loss(&mut self) {
        self.is_loss_accepted = true;
    }

    async fn status(&self, node: usize) -> (u16, Value) {
        let path = match self.kind {
            Kind::Raft => "/raft/metrics",
            Kind::Feed => "/health",
            Kind::Orders => "/replication",
        };
        self.client.get(node, path).await
    }

    /// Returns the error in the response of a node that is waiting, and otherwise an empty text.
    pub async fn reason_to_wait(&self, node: usize) -> String {
        let (_, body) = self.status(node).await;
        body["error"].as_str().unwrap_or_default().to_owned()
    }

    /// Checks that a node takes part. An order node must also have been refilled, and have given
    /// its peers all their copies.
    pub async fn check_health(&self, node: usize) -> Result<(), String> {
        let (status, body) = self.status(node).await;
        let mut is_healthy = status == 200;
        if is_healthy && self.kind == Kind::Orders {
            let output = self.process(node).output();
            let is_level = |it: &Value| it["lag_ms"] == 0 && it["orders"] == body[node]["orders"];
            is_healthy = body.as_array().unwrap().iter().all(is_level)
                && (!output.contains("being refilled") || output.contains("has joined"));
        }
        match is_healthy {
            true => Ok(()),
            false => Err(format!("node {node} is not healthy: {status} {body}")),
        }
    }

    async fn try_read(&self, node: usize, path: &str) -> Result<Option<Value>, String> {
        match self.client.get(node, path).await {
            (200, body) => Ok(Some(body)),
            (404, _) => Ok(None),
            (status, body) => Err(format!("node {node} answers {path} with {status} {body}")),
        }
    }

    /// Reads a record, or returns `None` if the node says that it does not exist.
    pub async fn read(&self, node: usize, path: &str) -> Option<Value> {
        let record = retry(async || self.try_read(node, path).await).await;
        record.unwrap()
    }

    /// Checks that all running nodes show the same version of each record, and that it is the
    /// latest unless a loss was accepted. Returns those versions.
    async fn check_records(&self) -> Result<Vec<Option<Value>>, String> {
        let mut shown = Vec::new();
        // The newest record comes first, since a node may lose older ones while it catches up.
        for Record { path, versions } in self.records.iter().rev() {
            let mut allowed = match self.is_loss_accepted {
                true => &versions[..],
                false => &versions[versions.len() - 1..],
            };
            for node in (0..3).filter(|&node| self.processes[node].is_some()) {
                let actual = self.try_read(node, path).await?;
                let Some(index) = allowed.iter().position(|it| matches(&actual, it)) else {
                    let allowed = json!(allowed);
                    let actual = json!(actual);
                    return Err(format!(
                        "expected one of {allowed} for {path} at node {node}, got {actual}"
                    ));
                };
                allowed = &allowed[index..=index];
            }
            shown.push(allowed[0].clone());
        }
        shown.reverse();
        Ok(shown)
    }

    /// Checks the records once. What all nodes show must from now on survive any accepted loss.
    pub async fn check_agreement(&mut self) -> Result<(), String> {
        if self.is_loss_accepted && self.kind == Kind::Raft {
            // Each node's plain reads must include all that the survivor could save.
            let path = "/api/products?consistency=strong";
            let products = self.try_read(0, path).await?;
            for node in 0..3 {
                if self.try_read(node, "/api/products").await? != products {
                    return Err(format!("node {node} has not caught up"));
                }
            }
        }
        let shown = self.check_records().await?;
        for (record, version) in self.records.iter_mut().zip(shown) {
            record.versions = vec![version];
        }
        if std::mem::take(&mut self.is_loss_accepted) {
            // The id of a lost order may be given out again.
            self.records.retain(|record| record.latest().is_some());
        }
        Ok(())
    }

    /// Waits until every running node shows every acknowledged write.
    pub async fn expect_all_writes(&self) {
        if let Err(why) = retry(async || self.check_records().await).await {
            panic!("{why}\n{}", self.outputs());
        }
    }
}
