//! Compares `raft_node` with etcd, each as three processes on loopback with default settings.
//!
//! `cargo bench -p nodes` needs `etcd` on the `PATH`.
//!
//! Both acknowledge a write once a majority has synced it. The same 100 clients, spread over the
//! nodes, each send one write at a time. A write is a few dozen bytes of JSON over HTTP, so etcd's
//! requests pass through its gRPC gateway.
//!
//! Traffic is the TCP payload that the nodes send to each other, divided by their number. It is
//! counted by proxies in a second cluster, so that they do not affect throughput and latency.

use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{Request, header};
use node_kit::Peers;
use node_kit::real::HttpPeers;
use nodes::chaos::{Proxy, free_ports};
use tokio::process::{Child, Command};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const NODES: usize = 3;
const CLIENTS: usize = 100;
const LOAD_DURATION: Duration = Duration::from_secs(10);
const IDLE_DURATION: Duration = Duration::from_secs(4);
const ELECTION_TIMEOUT: Duration = Duration::from_secs(30);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_millis(5);

/// Starts a cluster with its data in a folder. Each node listens for its peers on one of the ports,
/// and they call it at the corresponding address, which may be a proxy's.
type Start = fn(&Path, &[u16], &[String]) -> Cluster;

struct Cluster {
    /// Killed when the cluster is dropped.
    _nodes: Vec<Child>,
    addresses: Vec<String>,
    path: &'static str,
    /// Builds the body of the write with this number.
    body: fn(usize) -> String,
}

impl Cluster {
    fn raft_node(folder: &Path, ports: &[u16], advertised: &[String]) -> Self {
        let addresses: Vec<String> = ports.iter().map(address).collect();
        let node = |index: usize| {
            let mut others = advertised.to_vec();
            others.remove(index);
            start(
                Command::new(env!("CARGO_BIN_EXE_raft_node"))
                    .arg(format!("--node-id={}", index + 1))
                    .arg(format!("--port={}", ports[index]))
                    .arg(format!("--peers={}", others.join(",")))
                    .arg("--data-dir")
                    .arg(folder.join(format!("raft{index}"))),
            )
        };
        Self {
            _nodes: (0..NODES).map(node).collect(),
            addresses,
            path: "/api/products",
            body: |number| format!(r#"{{"name": "product {number}", "price": 19.99}}"#),
        }
    }

    fn etcd(folder: &Path, ports: &[u16], advertised: &[String]) -> Self {
        let clients = free_ports(NODES).expect("loopback has free ports");
        let url = |port: &u16| format!("http://{}", address(port));
        let member = |index: usize| format!("n{index}=http://{}", advertised[index]);
        let members: Vec<String> = (0..NODES).map(member).collect();
        let node = |index: usize| {
            let client = url(&clients[index]);
            let peer = url(&ports[index]);
            let advertised = &advertised[index];
            start(
                Command::new("etcd")
                    .arg(format!("--name=n{index}"))
                    .arg(format!("--listen-client-urls={client}"))
                    .arg(format!("--advertise-client-urls={client}"))
                    .arg(format!("--listen-peer-urls={peer}"))
                    .arg(format!("--initial-advertise-peer-urls=http://{advertised}"))
                    .arg(format!("--initial-cluster={}", members.join(",")))
                    .args(["--logger=zap", "--log-level=fatal"])
                    .arg("--data-dir")
                    .arg(folder.join(format!("etcd{index}"))),
            )
        };
        Self {
            _nodes: (0..NODES).map(node).collect(),
            addresses: clients.iter().map(address).collect(),
            path: "/v3/kv/put",
            // Keys and values must be base64, and any twelve digits are valid base64.
            body: |number| {
                format!(r#"{{"key": "{number:012}", "value": "cHJvZHVjdCBmb3IgMTkuOTkg"}}"#)
            },
        }
    }

    /// Sends one write to a node, and returns whether it was acknowledged.
    async fn write(&self, peers: &HttpPeers, node: usize, number: usize) -> bool {
        let request = Request::post(self.path)
            .header(header::CONTENT_TYPE, "application/json")
            .body(Bytes::from((self.body)(number)))
            .expect("the path is valid");
        let call = peers.call(&self.addresses[node % NODES], request);
        let answer = timeout(Duration::from_secs(2), call).await;
        matches!(answer, Ok(Ok(answer)) if answer.status().is_success())
    }
}

fn address(port: &u16) -> String {
    format!("127.0.0.1:{port}")
}

fn start(command: &mut Command) -> Child {
    let child = command.stdout(Stdio::null()).kill_on_drop(true).spawn();
    let program = command.as_std().get_program().display();
    child.unwrap_or_else(|error| panic!("cannot start {program}: {error}; is it installed?"))
}

async fn wait_until_ready(cluster: &Cluster) {
    let peers = HttpPeers::new();
    let first_writes = async {
        for node in 0..NODES {
            while !cluster.write(&peers, node, 0).await {
                sleep(PAUSE_AFTER_FAILURE).await;
            }
        }
    };
    timeout(ELECTION_TIMEOUT, first_writes)
        .await
        .expect("every node accepts a write");
}

struct Measurement {
    /// The latencies of the acknowledged writes, in ascending order.
    latencies: Vec<Duration>,
    failures: usize,
    seconds: f64,
}

/// Runs the clients against a cluster, and then kills it.
async fn run_clients(cluster: Cluster) -> Measurement {
    let cluster = Arc::new(cluster);
    let peers = HttpPeers::new();
    let attempts = Arc::new(AtomicUsize::new(0));
    let began = Instant::now();
    let mut clients = JoinSet::new();
    for mut node in 0..CLIENTS {
        let cluster = cluster.clone();
        let peers = peers.clone();
        let attempts = attempts.clone();
        clients.spawn(async move {
            let mut latencies = Vec::new();
            while began.elapsed() < LOAD_DURATION {
                let number = attempts.fetch_add(1, Ordering::Relaxed);
                let sent = Instant::now();
                if cluster.write(&peers, node, number).await {
                    latencies.push(sent.elapsed());
                } else {
                    node += 1;
                    sleep(PAUSE_AFTER_FAILURE).await;
                }
            }
            latencies
        });
    }

    let mut latencies = clients.join_all().await.concat();
    let seconds = began.elapsed().as_secs_f64();
    assert!(!latencies.is_empty(), "no write was acknowledged");
    latencies.sort();
    Measurement {
        failures: attempts.load(Ordering::Relaxed) - latencies.len(),
        latencies,
        seconds,
    }
}

async fn measure_speed(start: Start, folder: &Path) {
    let ports = free_ports(NODES).expect("loopback has free ports");
    let addresses: Vec<String> = ports.iter().map(address).collect();
    let cluster = start(folder, &ports, &addresses);
    wait_until_ready(&cluster).await;

    let run = run_clients(cluster).await;
    let writes = run.latencies.len();
    let percentile = |percent: usize| run.latencies[writes * percent / 100];
    println!(
        "  {:.0} writes a second, median {:.1?}, 99th percentile {:.1?}, {} failed",
        writes as f64 / run.seconds,
        percentile(50),
        percentile(99),
        run.failures
    );
}

async fn measure_traffic(start: Start, folder: &Path) {
    let ports = free_ports(NODES).expect("loopback has free ports");
    let mut proxies = Vec::new();
    for port in &ports {
        proxies.push(Proxy::to(address(port)).await.expect("a port is free"));
    }
    let addresses: Vec<String> = proxies.iter().map(|it| it.address().to_string()).collect();
    let bytes_per_node = || proxies.iter().map(Proxy::bytes).sum::<u64>() as f64 / NODES as f64;
    let cluster = start(folder, &ports, &addresses);
    wait_until_ready(&cluster).await;

    let before_idle = bytes_per_node();
    sleep(IDLE_DURATION).await;
    let before_load = bytes_per_node();
    let run = run_clients(cluster).await;
    let under_load = bytes_per_node() - before_load;
    println!(
        "  traffic per node: {:.1} kB/s idle, {:.0} kB/s under load, {:.0} bytes a write",
        (before_load - before_idle) / 1000.0 / IDLE_DURATION.as_secs_f64(),
        under_load / 1000.0 / run.seconds,
        under_load / run.latencies.len() as f64
    );
}

#[tokio::main]
async fn main() {
    let version = Command::new("etcd").arg("--version").output().await;
    let version = version.expect("etcd is on the PATH").stdout;
    let version = String::from_utf8_lossy(&version);
    let servers: [(&str, Start); 2] = [
        ("raft_node", Cluster::raft_node),
        (version.lines().next().unwrap_or("etcd"), Cluster::etcd),
    ];

    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    for (name, start) in servers {
        println!("{name}");
        measure_speed(start, &folder.path().join("speed")).await;
        measure_traffic(start, &folder.path().join("traffic")).await;
    }
}

/// `tests/servers` includes this file, and runs this test.
#[tokio::test]
async fn only_an_acknowledged_write_counts() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let cluster = Cluster {
        _nodes: Vec::new(),
        addresses: vec![listener.local_addr().unwrap().to_string()],
        path: "/",
        body: |number| number.to_string(),
    };
    let echo_status = async |body: String| body.parse::<http::StatusCode>().unwrap();
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(echo_status)).into_future());

    let peers = HttpPeers::new();
    assert!(crate::wait::eventually(async || cluster.write(&peers, 0, 201).await).await);
    for status in [307, 404, 503, 504] {
        assert!(!cluster.write(&peers, 0, status).await, "{status} counted");
    }
}
