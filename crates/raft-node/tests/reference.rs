//! What the reference does beyond the handout.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::ThreadId;

use http::Method;
use node_kit::{Bounds, Cluster, MemoryStore, Network, Pairs, Program, Store, StoreError, Writes};
use raft_node::{RaftConfig, RaftNode};
use serde_json::{Value, json};
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

const KEY: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0001";

/// Three nodes that take a snapshot after each 20 events.
fn cluster(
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

async fn ask(
    cluster: &Cluster<RaftNode>,
    node: usize,
    method: Method,
    path: &str,
    key: &str,
    body: Value,
) -> (u16, Value) {
    let headers = [("idempotency-key", key)];
    let headers = if key.is_empty() {
        &[][..]
    } else {
        &headers[..]
    };
    let answer = cluster
        .ask(node, method, path, headers, body.to_string())
        .await;
    answer.map_or((0, Value::Null), |answer| {
        let body = serde_json::from_slice(answer.body()).unwrap_or_default();
        (answer.status().as_u16(), body)
    })
}

/// Creates a product, however long it takes to elect a leader.
async fn create(cluster: &Cluster<RaftNode>, node: usize, key: &str, name: &str) -> Value {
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

#[tokio::test(start_paused = true)]
async fn a_503_covers_only_its_own_call() {
    let mut cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, "", "milk").await;
    let metrics = cluster.node(0).expect("it runs").metrics();
    let leader = metrics.current_leader.expect("it has created a product") as usize - 1;
    let followers = [(leader + 1) % 3, (leader + 2) % 3];
    followers.iter().for_each(|&node| cluster.kill(node, 0));
    let (path, tea) = ("/api/products", json!({ "name": "tea", "price": 1 }));
    let first = ask(&cluster, leader, Method::POST, path, KEY, tea.clone()).await;
    assert_eq!(first.0, 504, "the leader has appended the event");

    cluster.part(&[leader], &followers);
    cluster.start(followers[0]);
    let second = ask(&cluster, followers[0], Method::POST, path, KEY, tea).await;
    assert_eq!(second.0, 503, "this follower knows no leader");
    let error = second.1["error"].as_str().unwrap_or_default();
    assert!(
        error.contains("this call has changed nothing"),
        "{error:?} must say nothing about the first call"
    );

    cluster.network().heal();
    create(&cluster, leader, "", "rice").await;
    let (_, list) = ask(&cluster, leader, Method::GET, path, "", Value::Null).await;
    let names = [0, 1, 2].map(|place| list[place]["name"].clone());
    assert_eq!(names, ["milk", "tea", "rice"], "the first call took effect");
}

#[tokio::test(start_paused = true)]
async fn a_key_may_be_quoted_and_belongs_to_one_request() {
    let cluster = cluster(|store| Arc::new(store));
    let tea = create(&cluster, 0, KEY, "tea").await;
    let path = "/api/products";
    let price = format!("{path}/{}/price", tea["id"].as_str().expect("an id"));
    // Before a snapshot, and after it.
    for _ in 0..2 {
        for node in 0..3 {
            let quoted = format!("\"{KEY}\"");
            let body = json!({ "price": 1, "name": "tea" });
            let again = ask(&cluster, node, Method::POST, path, &quoted, body).await;
            assert_eq!(
                again,
                (201, tea.clone()),
                "the same request, its key in quotation marks"
            );
            let others = [
                (Method::POST, path, json!({ "name": "coffee", "price": 1 })),
                (Method::POST, path, json!({ "name": "tea", "price": 2 })),
                (Method::PUT, &price, json!({ "price": 1 })),
            ];
            for (method, path, body) in others {
                let reused = ask(&cluster, node, method.clone(), path, KEY, body.clone()).await;
                assert_eq!(
                    reused.0, 422,
                    "{method} {path} {body} with the key of another request"
                );
            }
        }
        for n in 0..30 {
            create(&cluster, 0, "", &format!("product {n}")).await;
        }
    }
    let (_, list) = ask(&cluster, 0, Method::GET, "/api/products", "", Value::Null).await;
    assert_eq!(
        list.as_array().map(Vec::len),
        Some(61),
        "one tea, and 60 products without a key"
    );
}

/// A store in which commits of other threads than the test's wait until the gate opens.
#[derive(Debug)]
struct SlowBesideLoop {
    store: MemoryStore,
    owner: ThreadId,
    gate: Arc<Gate>,
}

#[derive(Debug, Default)]
struct Gate {
    is_open: Mutex<bool>,
    opened: Condvar,
    was_reached: AtomicBool,
}

impl Store for SlowBesideLoop {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        if std::thread::current().id() != self.owner {
            self.gate.was_reached.store(true, Ordering::Relaxed);
            let is_open = self
                .gate
                .is_open
                .lock()
                .unwrap_or_else(PoisonError::into_inner);
            let wait = self.gate.opened.wait_while(is_open, |is_open| !*is_open);
            drop(wait.unwrap_or_else(PoisonError::into_inner));
        }
        self.store.commit(writes)
    }
}

/// On real time: paused time would stand still while a snapshot is written.
#[tokio::test]
async fn products_are_created_while_a_snapshot_is_written() {
    let gate = Arc::<Gate>::default();
    let (shared, owner) = (gate.clone(), std::thread::current().id());
    let cluster = cluster(move |store| {
        let gate = shared.clone();
        Arc::new(SlowBesideLoop { store, owner, gate })
    });
    for n in 0..100 {
        create(&cluster, n % 3, "", &format!("product {n}")).await;
    }
    let size = |node: usize| {
        cluster
            .node(node)
            .map(|node| node.metrics().log_size_entries)
    };
    assert!(
        gate.was_reached.load(Ordering::Relaxed),
        "no snapshot was begun after 100 events"
    );
    assert!(
        size(0) > Some(100),
        "the log keeps its entries until the snapshot is stored"
    );
    *gate.is_open.lock().expect("no thread panics") = true;
    gate.opened.notify_all();
    let start = Instant::now();
    while (0..3).any(|node| size(node) > Some(40)) {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "{:?} entries",
            size(0)
        );
        create(&cluster, 0, "", "later").await;
    }
}

/// A store that takes 5 ms for each commit of another thread than the test's, and notes how long it is left alone after it.
#[derive(Debug)]
struct CountsPauses {
    store: MemoryStore,
    owner: ThreadId,
    last: Mutex<Option<std::time::Instant>>,
    pauses: Arc<Mutex<Vec<Duration>>>,
}

const COMMIT: Duration = Duration::from_millis(5);

impl Store for CountsPauses {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        if std::thread::current().id() == self.owner {
            return self.store.commit(writes);
        }
        let mut last = self.last.lock().expect("no thread panics");
        if let Some(last) = *last {
            let mut pauses = self.pauses.lock().expect("no thread panics");
            pauses.push(last.elapsed());
        }
        std::thread::sleep(COMMIT);
        let committed = self.store.commit(writes);
        *last = Some(std::time::Instant::now());
        committed
    }
}

#[tokio::test]
async fn the_parts_of_a_snapshot_leave_time_for_other_commits() {
    let pauses = Arc::<Mutex<Vec<Duration>>>::default();
    let (shared, owner) = (pauses.clone(), std::thread::current().id());
    let cluster = cluster(move |store| {
        Arc::new(CountsPauses {
            store,
            owner,
            last: Mutex::default(),
            pauses: shared.clone(),
        })
    });
    // JSON has 6 bytes for each of these characters: the snapshot has several parts of 256 KiB.
    let long = "\u{1}".repeat(10_000);
    let start = Instant::now();
    while pauses.lock().expect("no thread panics").len() < 5 {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "no large snapshot"
        );
        create(&cluster, 0, "", &long).await;
    }
    let pauses = pauses.lock().expect("no thread panics").clone();
    assert!(
        pauses.iter().all(|pause| *pause >= COMMIT),
        "pauses between the parts, each of which took 5 ms: {pauses:?}, expected at least 5 ms"
    );
}

/// Long work has one thread here, and that one is taken.
#[test]
fn a_long_list_is_not_written_by_the_thread_that_sends_heartbeats() {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .max_blocking_threads(1)
        .build();
    runtime.expect("a thread").block_on(async {
        let cluster = cluster(|store| {
            store_products(&store, 1_000);
            Arc::new(store)
        });
        let (free, is_free) = std::sync::mpsc::channel::<()>();
        tokio::task::spawn_blocking(move || is_free.recv());
        let list = cluster.ask(0, Method::GET, "/api/products", &[], String::new());
        let list = tokio::spawn(list);
        sleep(Duration::from_millis(50)).await;
        let (status, _) = ask(&cluster, 0, Method::GET, "/raft/metrics", "", Value::Null).await;
        assert_eq!(status, 200, "the node answers other requests meanwhile");
        assert!(
            !list.is_finished(),
            "the list was written before the thread for long work was free"
        );
        drop(free);
        let list = list.await.expect("a request does not panic");
        let list = list.expect("node 1 runs");
        let list: Vec<Value> = serde_json::from_slice(list.body()).expect("a list");
        assert_eq!(list.len(), 1_000);
    });
}

fn store_products(store: &MemoryStore, count: u64) {
    let product = |n: u64| {
        let id = Uuid::from_u128(n.into());
        json!([n, { "id": id, "name": "tea", "price": 1.5, "stock": 3 }])
    };
    let products: Vec<_> = (1..=count).map(product).collect();
    let state = json!({ "applied": count, "products": products, "outcomes": [] });
    store_snapshot(store, &state);
}

/// Stores a snapshot in one piece, as version 0.1.0 did. It ends with the last entry that is applied.
fn store_snapshot(store: &MemoryStore, state: &Value) {
    let snapshot =
        json!({ "index": state["applied"], "term": 1, "command": { "Snapshot": state } });
    let mut writes = Writes::new();
    writes.put("state", "term and vote", json!([1, null]).to_string());
    writes.put("snapshot", "latest", snapshot.to_string());
    store.commit(writes).expect("the disk works");
}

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
        let tea = create(&cluster, round, KEY, "tea").await;
        assert_eq!(tea["stock"], 3, "the answer that was stored with the key");
        let path = "/api/products?consistency=strong";
        let (_, list) = ask(&cluster, round, Method::GET, path, "", Value::Null).await;
        assert_eq!(list[0], tea, "the oldest product");
        for n in 0..30 {
            create(&cluster, n % 3, "", &format!("product {round} {n}")).await;
        }
        for node in 0..3 {
            cluster.kill(node, 1);
            cluster.start(node);
        }
    }
}

/// The hidden tests have no time for so many requests. Here all keys but the last come from a stored snapshot.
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
    create(&cluster, 0, "", "key 100,000").await;
    assert_eq!(create(&cluster, 0, KEY, "tea").await, tea, "the oldest key");
    create(&cluster, 0, "", "key 100,001").await;
    assert_eq!(
        create(&cluster, 0, KEY, "tea").await["stock"],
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
    create(&cluster, 1, "", "coffee").await;
    sleep(Duration::from_secs(2)).await;
    let (_, list) = ask(&cluster, 0, Method::GET, "/api/products", "", Value::Null).await;
    assert_eq!(list.as_array().map(Vec::len), Some(13_001));
}

/// The hidden tests check this rule only by comparing a solution with the reference.
#[tokio::test(start_paused = true)]
async fn the_lowest_price_is_one_cent() {
    let cluster = cluster(|store| Arc::new(store));
    create(&cluster, 0, "", "milk").await;
    for (price, expected) in [(0.01, 201), (0.009, 400)] {
        let body = json!({ "name": "tea", "price": price });
        let (status, _) = ask(&cluster, 0, Method::POST, "/api/products", "", body).await;
        assert_eq!(status, expected, "for the price {price}");
    }
}
