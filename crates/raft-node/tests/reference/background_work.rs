//! Snapshots and long lists are written on other threads, so that the event loop keeps running.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::ThreadId;

use http::Method;
use node_kit::{Bounds, MemoryStore, Pairs, Store, StoreError, Writes};
use tokio::time::{Duration, Instant, sleep};

use crate::cluster::TestCluster;
use crate::support::{PRODUCTS, cluster, create, store_products};

const COMMIT_TIME: Duration = Duration::from_millis(5);

/// A store in which each commit of a background thread waits for the gate to open, and then takes
/// `COMMIT_TIME`.
#[derive(Debug)]
struct SlowStore {
    store: MemoryStore,
    test_thread: ThreadId,
    last: Mutex<Option<std::time::Instant>>,
    gate: Arc<Gate>,
}

/// What the stores of a cluster share with the test.
#[derive(Debug, Default)]
struct Gate {
    opened: OnceLock<()>,
    was_reached: AtomicBool,
    /// The pauses between the slow commits of each store.
    pauses: Mutex<Vec<Duration>>,
}

impl Store for SlowStore {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        if std::thread::current().id() == self.test_thread {
            return self.store.commit(writes);
        }
        self.gate.was_reached.store(true, Ordering::Relaxed);
        self.gate.opened.wait();

        let mut last = self.last.lock().expect("no thread panics");
        if let Some(last) = *last {
            let mut pauses = self.gate.pauses.lock().expect("no thread panics");
            pauses.push(last.elapsed());
        }
        std::thread::sleep(COMMIT_TIME);
        let committed = self.store.commit(writes);
        *last = Some(std::time::Instant::now());
        committed
    }
}

/// Starts a cluster with slow stores, whose gate is closed.
fn slow_cluster() -> (TestCluster, Arc<Gate>) {
    let gate = Arc::<Gate>::default();
    let shared = gate.clone();
    let test_thread = std::thread::current().id();
    let cluster = cluster(move |store| {
        Arc::new(SlowStore {
            store,
            test_thread,
            last: Mutex::default(),
            gate: shared.clone(),
        })
    });
    (cluster, gate)
}

/// This test runs in real time, because paused time would stand still while a snapshot is written.
#[tokio::test]
async fn products_are_created_while_a_snapshot_is_written() {
    let (cluster, gate) = slow_cluster();
    for n in 0..100 {
        create(&cluster, n % 3, None, &format!("product {n}")).await;
    }

    let size = |node| cluster.metrics(node).log_size_entries;
    assert!(
        gate.was_reached.load(Ordering::Relaxed),
        "no snapshot was begun after 100 events"
    );
    assert!(
        size(0) > 100,
        "the log keeps its entries until the snapshot is stored"
    );

    gate.opened.set(()).expect("the gate was closed");
    let start = Instant::now();
    while (0..3).any(|node| size(node) > 40) {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "{:?} entries",
            size(0)
        );
        create(&cluster, 0, None, "later").await;
    }
}

#[tokio::test]
async fn the_parts_of_a_snapshot_leave_time_for_other_commits() {
    let (cluster, gate) = slow_cluster();
    gate.opened.set(()).expect("the gate was closed");

    // JSON has 6 bytes for each of these characters: the snapshot has several parts of 256 KiB.
    let long = "\u{1}".repeat(10_000);
    let start = Instant::now();
    while gate.pauses.lock().expect("no thread panics").len() < 5 {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "no large snapshot"
        );
        create(&cluster, 0, None, &long).await;
    }

    let pauses = gate.pauses.lock().expect("no thread panics").clone();
    assert!(
        pauses.iter().all(|pause| *pause >= COMMIT_TIME),
        "pauses between the parts, each of which took 5 ms: {pauses:?}, expected at least 5 ms"
    );
}

/// The test occupies the runtime's only blocking thread, so work that is moved there has to wait.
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

        let list = tokio::spawn(cluster.ask(0, Method::GET, PRODUCTS, &[], ""));
        sleep(Duration::from_millis(50)).await;
        let (status, _) = cluster.ask(0, Method::GET, "/raft/metrics", &[], "").await;
        assert_eq!(status, 200, "the node answers other requests meanwhile");
        assert!(
            !list.is_finished(),
            "the list was written before the blocking thread was free"
        );

        drop(free);
        let (_, list) = list.await.expect("a request does not panic");
        assert_eq!(list.as_array().map(Vec::len), Some(1_000));
    });
}
