//! A cluster, a client, and stores that are filled in advance.

use std::sync::Arc;

use http::Method;
use node_kit::{MemoryStore, Store, Writes};
use raft_node::RaftConfig;
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

use crate::cluster::TestCluster;

pub(crate) const KEY: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0001";
pub(crate) const PRODUCTS: &str = "/api/products";

/// Starts three nodes that take a snapshot every 20 entries. At each start, `store` may fill or
/// wrap a node's store.
pub(crate) fn cluster(
    store: impl Fn(MemoryStore) -> Arc<dyn Store> + Send + Sync + 'static,
) -> TestCluster {
    let configure = |_, config: &mut RaftConfig| {
        config.snapshot_threshold = 20;
        // A call that times out between two attempts, which are 50 ms apart, can get 503.
        config.request_timeout_ms = 2_025;
    };
    TestCluster::start_with_stores(3, configure, move |_, own| store(own))
}

/// Creates a product, however long it takes to elect a leader.
pub(crate) async fn create(
    cluster: &TestCluster,
    node: usize,
    key: Option<&str>,
    name: &str,
) -> Value {
    let start = Instant::now();
    let header = key.map(|key| ("idempotency-key", key));
    let body = json!({ "name": name, "price": 1 }).to_string();
    loop {
        let asked = cluster.ask(node, Method::POST, PRODUCTS, header.as_slice(), &body);
        let (status, answer) = asked.await;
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
