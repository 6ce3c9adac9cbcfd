//! Three servers of any kind, with an operator's commands and a record of acknowledged writes.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use http::Method;
use nodes::chaos::{Load, free_ports};
use serde_json::{Value, json};
use tempfile::TempDir;
use uuid::Uuid;

use crate::support::{FEED_NODE, ORDER_NODE, Process, RAFT_NODE};
use crate::wait::{eventually, response_with};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Raft,
    Feed,
    Orders,
}

pub const KINDS: [Kind; 3] = [Kind::Raft, Kind::Feed, Kind::Orders];

/// An acknowledged product or order.
struct Record {
    path: String,
    fields: Value,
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

    fn spawn(&self, node: usize, extra_flags: &str) -> Process {
        let address = |node: usize| format!("127.0.0.1:{}", self.ports[node]);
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

    /// Starts a node unless it is running. Returns its output if it refuses to start.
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
            let position = health["position"]
                .as_str()
                .expect("a follower shows its position");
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

    /// Restarts a feed's running nodes with a new leader.
    pub async fn promote(&mut self, leader: usize) {
        self.leader = leader;
        for node in [leader].into_iter().chain(others(leader)) {
            if self.processes[node].is_some() {
                self.stop(node);
                self.start(node).await;
            }
        }
    }

    /// Repeats a GET request until it succeeds.
    pub async fn expect_read(&self, node: usize, path: &str) {
        self.insist(node, Method::GET, path, &Value::Null).await;
    }

    /// Repeats a request until it succeeds.
    pub async fn insist(&self, node: usize, method: Method, path: &str, body: &Value) {
        let key = Some(Uuid::new_v4());
        let request = async || self.client.ask(node, method.clone(), path, key, body).await;
        if let Err(why) = response_with(&[200, 201], request).await {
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
            self.records.push(Record { path, fields });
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
        let Record { path, fields } = &mut self.records[record];
        let (method, path, body) = match self.kind {
            Kind::Raft => {
                fields["price"] = json!(2.5);
                let body = json!({ "price": 2.5 });
                (Method::PUT, format!("{path}/price"), body)
            }
            Kind::Feed => {
                fields["amount"] = json!(2.5);
                let path = "/collections/orders".to_owned();
                (Method::POST, path, fields.clone())
            }
            Kind::Orders => {
                fields["status"] = json!("Filled");
                (Method::PUT, format!("{path}/status"), json!("Filled"))
            }
        };
        self.insist(node, method, &path, &body).await;
    }

    /// Checks that `node` lacks the latest acknowledged record, and stops expecting it.
    pub async fn expect_last_write_lost(&mut self, node: usize) {
        let Record { path, .. } = self.records.pop().unwrap();
        let response = response_with(&[404], async || self.client.get(node, &path).await);
        response.await.expect(&path);
    }

    /// Waits until every running node shows every acknowledged write.
    pub async fn expect_all_writes(&self) {
        for node in (0..3).filter(|&node| self.processes[node].is_some()) {
            // The newest record comes first, since a node may lose older ones while it catches up.
            for Record { path, fields } in self.records.iter().rev() {
                let mut actual = Value::Null;
                let is_shown = eventually(async || {
                    (_, actual) = self.client.get(node, path).await;
                    let mut expected = fields.as_object().unwrap().iter();
                    expected.all(|(field, value)| actual[field] == *value)
                });
                assert!(
                    is_shown.await,
                    "expected {fields} for {path} at node {node}, got {actual}"
                );
            }
        }
    }
}
