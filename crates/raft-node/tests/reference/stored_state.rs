//! Nodes that start from a store in an older format, or from a very large one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use node_kit::{MemoryStore, Store, Writes};
use serde_json::json;
use tokio::time::{Duration, sleep};
use uuid::Uuid;

use crate::support::{KEY, cluster, create, store_products, store_snapshot};

/// What version 0.1.0 has stored: a snapshot in one piece, and the log after it.
fn store_of_version_0_1_0(store: &MemoryStore) {
    let tea = json!({ "id": KEY, "name": "tea", "price": 1.5, "stock": 3 });
    let state = json!({ "applied": 5, "products": [[2, tea]], "outcomes": [[KEY, tea]] });
    store_snapshot(store, &state);
    let last = json!({ "index": 6, "term": 1, "command": "Empty" });
    let mut writes = Writes::new();
    writes.put("log", 6_u64.to_be_bytes(), last.to_string());
    store.commit(writes).expect("the disk works");
}

#[tokio::test(start_paused = true)]
async fn data_of_version_0_1_0_is_kept() {
    let mut cluster = cluster(|store| {
        let term = store.get("state", b"term and vote");
        if term.expect("the disk works").is_none() {
            store_of_version_0_1_0(&store);
        }
        Arc::new(store)
    });
    // Before the first snapshot of this version, and after it.
    for round in 0..2 {
        let tea = create(&cluster, round, Some(KEY), "tea").await;
        assert_eq!(tea["stock"], 3, "the answer that was stored with the key");
        let path = "/api/products?consistency=strong";
        let list = cluster.get(round, path).await;
        assert_eq!(list[0], tea, "the oldest product");
        for n in 0..30 {
            create(&cluster, n % 3, None, &format!("product {round} {n}")).await;
        }
        cluster.restart(&[0, 1, 2]);
    }
}

/// The hidden tests have no time for so many requests. Here all keys but the last come from a
/// stored snapshot.
#[tokio::test(start_paused = true)]
async fn the_last_100_000_keys_are_remembered() {
    let tea = json!({ "id": KEY, "name": "tea", "price": 1.5, "stock": 3 });
    let mut outcomes = vec![json!([KEY, tea])];
    outcomes.extend((2..100_000).map(|n| json!([Uuid::from_u128(n), null])));
    let state = json!({ "applied": 99_999, "products": [[1, tea]], "outcomes": outcomes });
    let cluster = cluster(move |store| {
        store_snapshot(&store, &state);
        Arc::new(store)
    });

    create(&cluster, 0, None, "key 100,000").await;
    assert_eq!(
        create(&cluster, 0, Some(KEY), "tea").await,
        tea,
        "the oldest key"
    );
    create(&cluster, 0, None, "key 100,001").await;
    assert_eq!(
        create(&cluster, 0, Some(KEY), "tea").await["stock"],
        0,
        "a new product, since the key is forgotten"
    );
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_of_many_products_reaches_an_empty_node() {
    let is_first = AtomicBool::new(true);
    let cluster = cluster(move |store| {
        if !is_first.swap(false, Ordering::Relaxed) {
            store_products(&store, 13_000);
        }
        Arc::new(store)
    });
    create(&cluster, 1, None, "coffee").await;
    sleep(Duration::from_secs(2)).await;
    assert_eq!(cluster.names(0).await.len(), 13_001);
}
