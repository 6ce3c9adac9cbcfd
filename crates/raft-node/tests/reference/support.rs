//! A cluster, a client, and stores that are filled in advance.

use std::sync::Arc;

use http::Method;
use node_kit::{Cluster, MemoryStore, Network, Program, Store, Writes};
use raft_node::{RaftConfig, RaftNode};
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

pub(crate) const KEY: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0001";

/// Starts three nodes that take a snapshot every 20 entries. At each start, `store` may fill or
/// wrap a node's store.
pub(crate) fn cluster(
    store: impl Fn(MemoryStore) -> Arc<dyn Store> + Send + Sync + 'static,
) -> Cluster<RaftNode> {
    let addresses: Vec<_> = (8080..8083)
        .map(|port| format!("127.0.0.1:{port}"))
        .collect();
    let all = addresses.clone();
    Cluster::new(&Network::new(1), &addresses, move |node, machine| {
        let config = RaftConfig {
            node_id: u32::try_from(node).expect("a small cluster") + 1,
            cluster_nodes: all.clone(),
            snapshot_threshold: 20,
            // A call that times out between two attempts, which are 50 ms apart, can get 503.
            request_timeout_ms: 2_025,
            ..RaftConfig::default()
        };
        let node = RaftNode::open(config, store(machine.store().clone()), machine.peers());
        let node = node.expect("the store can be read");
        let running = node.clone();
        Program {
            router: node.router(),
            node,
            run: Box::pin(async move { running.run().await }),
        }
    })
}

/// Returns the status and the JSON of the answer. The status is 0 if there is no answer.
pub(crate) async fn ask(
    cluster: &Cluster<RaftNode>,
    node: usize,
    method: Method,
    path: &str,
    key: Option<&str>,
    body: Value,
) -> (u16, Value) {
    let header = key.map(|key| ("idempotency-key", key));
    let answer = cluster
        .ask(node, method, path, header.as_slice(), body.to_string())
        .await;
    answer.map_or((0, Value::Null), |answer| {
        let body = serde_json::from_slice(answer.body()).unwrap_or_default();
        (answer.status().as_u16(), body)
    })
}

pub(crate) async fn get(cluster: &Cluster<RaftNode>, node: usize, path: &str) -> (u16, Value) {
    ask(cluster, node, Method::GET, path, None, Value::Null).await
}

/// Creates a product, however long it takes to elect a leader.
pub(crate) async fn create(
    cluster: &Cluster<RaftNode>,
    node: usize,
    key: Option<&str>,
    name: &str,
) -> Value {
    let start = Instant::now();
    loop {
        let body = json!({ "name": name, "price": 1 });
        let (status, answer) = ask(cluster, node, Method::POST, "/api/products", key, body).await;
        if status == 201 {
            return answer;
        }
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "{status} {answer}"
        );
        sleep(Duration::from_millis(20)).await;
    }
}

/// Stores a snapshot with `count` products.
pub(crate) fn store_products(store: &MemoryStore, count: u64) {
    let product = |n: u64| {
        let id = Uuid::from_u128(n.into());
        json!([n, { "id": id, "name": "tea", "price": 1.5, "stock": 3 }])
    };
    let products: Vec<_> = (1..=count).map(product).collect();
    let state = json!({ "applied": count, "products": products, "outcomes": [] });
    store_snapshot(store, &state);
}

/// Stores a snapshot in one piece, as version 0.1.0 did. It ends with the last entry that is
/// applied.
pub(crate) fn store_snapshot(store: &MemoryStore, state: &Value) {
    let snapshot =
        json!({ "index": state["applied"], "term": 1, "command": { "Snapshot": state } });
    let mut writes = Writes::new();
    writes.put("state", "term and vote", json!([1, null]).to_string());
    writes.put("snapshot", "latest", snapshot.to_string());
    store.commit(writes).expect("the disk works");
}
