//! A node of the reference and one of the submission, behind one trait.

use std::collections::BTreeMap;

use axum::Router;
use http::{Method, Request, header};
use node_kit::{Machine, Network};
use serde_json::Value;
use tokio::runtime::Runtime;
use tokio::time::{Duration, timeout};

use super::Run as _;
use super::nodes::fail_to_build;

/// What a node is started with.
#[derive(Debug, Clone)]
pub(crate) struct Settings {
    /// Address of the leader; `None` for a leader.
    pub(crate) leader: Option<String>,
    pub(crate) outbox_limit: u64,
    /// Whether the collection of customers is registered.
    pub(crate) customers: bool,
    /// Followers that the leader expects.
    pub(crate) followers: Vec<String>,
}

/// The progress and the health of a node.
#[derive(Debug, Clone, Default)]
pub(crate) struct Progress {
    pub(crate) last_change_id: Option<String>,
    pub(crate) changes_applied: u64,
    pub(crate) connected: bool,
    pub(crate) error_count: u64,
    pub(crate) last_error: Option<String>,
    pub(crate) last_sync: i64,
    pub(crate) is_healthy: bool,
    pub(crate) lag_seconds: f64,
    pub(crate) error: Option<String>,
    pub(crate) drift: u64,
}

/// A node with its database.
pub(crate) trait Replica: Clone + Send + Sync + 'static {
    /// Opens the database of a machine.
    fn open(machine: &Machine, settings: &Settings) -> Result<Self, String>;
    fn router(&self) -> Router;
    async fn start(&self) -> Result<(), String>;
    async fn stop(&self);
    async fn put_order(&self, id: u64, item: &str) -> Result<(), String>;
    async fn delete_order(&self, id: u64) -> Result<(), String>;
    async fn put_customer(&self, name: &str) -> Result<(), String>;
    /// The item of an order.
    async fn order(&self, id: u64) -> Result<Option<String>, String>;
    async fn has_customer(&self, name: &str) -> Result<bool, String>;
    /// The part of the progress that `get_state` reports.
    async fn state(&self) -> Progress;
    async fn progress(&self) -> Progress;
}

testbed::sides!("node_side.rs");

pub(crate) use reference_side::Node as ReferenceNode;
pub(crate) use submission_side::Node as SubmittedNode;

/// Opens the database of a machine, serves its routes, and starts replication.
pub(super) fn launch<N: Replica>(
    runtime: &Runtime,
    machine: &mut Machine,
    settings: &Settings,
) -> N {
    let _entered = runtime.enter();
    let node = N::open(machine, settings).unwrap_or_else(|error| fail_to_build(error));
    machine.start(node.router(), std::future::pending());
    // If this fails, the test will notice at the first change.
    let _ = runtime.run(node.start());
    node
}

/// The status and the body of the answer to a client; status 0 if there was no answer.
pub(crate) async fn ask(
    network: &Network,
    machine: &Machine,
    method: Method,
    path: &str,
    body: &str,
) -> (u16, String) {
    let request = Request::builder()
        .method(method)
        .uri(path)
        .header(header::CONTENT_TYPE, "application/json")
        .body(body.to_owned().into())
        .expect("the tests send only valid requests");
    let answer = network.peers("client").call(machine.address(), request);
    match timeout(Duration::from_secs(10), answer).await {
        Ok(Ok(answer)) => {
            let text = String::from_utf8_lossy(answer.body()).into_owned();
            (answer.status().as_u16(), text)
        }
        _ => (0, String::new()),
    }
}

/// The metrics of a node.
pub(crate) async fn metrics(network: &Network, machine: &Machine) -> Samples {
    let (_, text) = ask(network, machine, Method::GET, "/metrics", "").await;
    Samples::parse(&text, "this-node")
}

/// The values of a node's metrics, by their names without `prkdb_replication_`.
pub(crate) struct Samples(BTreeMap<String, f64>);

impl Samples {
    /// Parses the text format of Prometheus. If the node has several samples of a metric, with
    /// different labels, they are added up.
    pub(crate) fn parse(text: &str, node_id: &str) -> Self {
        let label = format!("node_id=\"{node_id}\"");
        let samples = text.lines().filter_map(|line| {
            let (name, rest) = line.strip_prefix("prkdb_replication_")?.split_once('{')?;
            let (labels, value) = rest.rsplit_once('}')?;
            let value: f64 = value.split_whitespace().next()?.parse().ok()?;
            labels.contains(&label).then_some((name, value))
        });
        let mut sums = BTreeMap::new();
        for (name, value) in samples {
            *sums.entry(name.to_owned()).or_default() += value;
        }
        Self(sums)
    }

    /// A counter or a histogram may be absent until it has counted something.
    pub(crate) fn get(&self, name: &str) -> Option<f64> {
        let counts = ["_total", "_count", "_sum"]
            .iter()
            .any(|end| name.ends_with(end));
        self.0.get(name).copied().or(counts.then_some(0.0))
    }

    pub(crate) fn text(&self, name: &str) -> String {
        let value = self.get(name);
        value.map_or("absent".to_owned(), |value| value.to_string())
    }
}

/// The JSON of an order.
pub(crate) fn order(id: u64, item: &str) -> Value {
    serde_json::json!({ "id": id, "item": item })
}
