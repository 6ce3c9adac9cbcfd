//! `raft_node` beside etcd: three processes of each, on loopback, with their default settings.
//!
//! `cargo bench -p nodes` needs `etcd` on the `PATH`.
//!
//! Both answer a write once a majority has synced it, and both keep their data in the same temporary folder. The same 100
//! clients, spread over the three nodes, each send the next write when the last one is answered. A write is a few dozen bytes
//! of JSON over HTTP, so etcd's requests pass through its gateway to gRPC.

use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{Request, header};
use node_kit::Peers;
use node_kit::real::HttpPeers;
use nodes::chaos::free_ports;
use tokio::process::{Child, Command};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const NODES: usize = 3;
const CLIENTS: usize = 100;
const LENGTH: Duration = Duration::from_secs(10);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_millis(5);

struct Cluster {
    /// Killed when the cluster is dropped.
    _nodes: Vec<Child>,
    addresses: Vec<String>,
    path: &'static str,
    /// The write with this number.
    body: fn(usize) -> String,
}

impl Cluster {
    fn raft_node(folder: &Path) -> Self {
        let ports = free_ports(NODES).expect("loopback has free ports");
        let addresses: Vec<String> = ports.iter().map(address).collect();
        let node = |index: usize| {
            let mut others = addresses.clone();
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

    fn etcd(folder: &Path) -> Self {
        let ports = free_ports(2 * NODES).expect("loopback has free ports");
        let (clients, peers) = ports.split_at(NODES);
        let url = |port: &u16| format!("http://{}", address(port));
        let member = |index: usize| format!("n{index}={}", url(&peers[index]));
        let members: Vec<String> = (0..NODES).map(member).collect();
        let node = |index: usize| {
            let (client, peer) = (url(&clients[index]), url(&peers[index]));
            start(
                Command::new("etcd")
                    .arg(format!("--name=n{index}"))
                    .arg(format!("--listen-client-urls={client}"))
                    .arg(format!("--advertise-client-urls={client}"))
                    .arg(format!("--listen-peer-urls={peer}"))
                    .arg(format!("--initial-advertise-peer-urls={peer}"))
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
            // Keys and values are in base64, which any twelve digits are.
            body: |number| {
                format!(r#"{{"key": "{number:012}", "value": "cHJvZHVjdCBmb3IgMTkuOTkg"}}"#)
            },
        }
    }

    /// Whether the node has acknowledged the write.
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

async fn measure(name: &str, cluster: Cluster) {
    let (cluster, peers) = (Arc::new(cluster), Arc::new(HttpPeers::new()));
    let first_write = async {
        while !cluster.write(&peers, 0, 0).await {
            sleep(PAUSE_AFTER_FAILURE).await;
        }
    };
    let elected = timeout(3 * LENGTH, first_write).await;
    elected.unwrap_or_else(|_| panic!("{name} has accepted no write in {:?}", 3 * LENGTH));

    let (began, numbers) = (Instant::now(), Arc::new(AtomicUsize::new(1)));
    let mut clients = JoinSet::new();
    for mut node in 0..CLIENTS {
        let (cluster, peers, numbers) = (cluster.clone(), peers.clone(), numbers.clone());
        clients.spawn(async move {
            let mut latencies = Vec::new();
            while began.elapsed() < LENGTH {
                let (sent, number) = (Instant::now(), numbers.fetch_add(1, Ordering::Relaxed));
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
    let rate = latencies.len() as f64 / began.elapsed().as_secs_f64();
    latencies.sort();
    let percentile = |percent: usize| latencies[latencies.len() * percent / 100];
    println!(
        "{name}: {rate:.0} writes a second, median {:.1?}, 99th percentile {:.1?}",
        percentile(50),
        percentile(99)
    );
}

#[tokio::main]
async fn main() {
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    measure("raft_node", Cluster::raft_node(folder.path())).await;
    measure("etcd", Cluster::etcd(folder.path())).await;
}
