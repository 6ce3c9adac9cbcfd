//! Snapshots in place of old entries.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use node_kit::{Bounds, MemoryStore, Pairs, Store, StoreError, Writes};
use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;
use crate::RaftConfig;

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_short_log_still_holds_the_whole_catalogue() {
    let mut cluster = TestCluster::start(3, |_, config| config.snapshot_threshold = 7);
    let leader = cluster.wait_for_leader().await;
    let away = cluster.others(leader)[0];
    cluster.machines.kill(away, 1);
    let names = cluster.add_many(leader, 30).await;
    sleep(Duration::from_millis(200)).await;
    let entries = cluster.metrics(leader).log_size_entries;
    assert!(
        entries <= 21,
        "the log has {entries} entries; expected not much more than twice the threshold of 7"
    );

    cluster.restart(&cluster.others(away));
    cluster.machines.start(away);
    sleep(Duration::from_secs(4)).await;
    for node in 0..3 {
        assert_eq!(
            cluster.names(node).await,
            names,
            "node {} should get all 30 products from a snapshot and the later entries",
            node + 1
        );
    }
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_follower_that_is_far_behind_catches_up_in_time() {
    type Configure = fn(usize, &mut RaftConfig);
    let cases: [(Configure, usize, &str); 2] = [
        (
            |_, config| config.snapshot_threshold = 5,
            12,
            "a snapshot was lost in the partition",
        ),
        (
            |_, config| config.max_payload_entries = 2,
            100,
            "it needs 50 requests, more than there are heartbeats",
        ),
    ];
    for (configure, products, difficulty) in cases {
        let cluster = TestCluster::start(3, configure);
        let leader = cluster.wait_for_leader().await;
        let away = cluster.others(leader)[0];
        cluster.isolate(away);
        cluster.add_many(leader, products).await;
        sleep(Duration::from_millis(2_550)).await;

        cluster.machines.network().heal();
        sleep(Duration::from_secs(2)).await;
        assert_eq!(
            cluster.names(away).await.len(),
            products,
            "a follower should have all products 2 s after the partition heals, although \
             {difficulty}"
        );
    }
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_large_snapshot_arrives_and_is_stored() {
    // Node 1 leads, and is the only one that takes a snapshot.
    let mut cluster = TestCluster::start(3, |node, config| {
        config.election_timeout_ms = [300, 1_000, 1_000][node];
        config.snapshot_threshold = [35, 1_000, 1_000][node];
        config.max_payload_entries = 1;
    });
    let leader = cluster.wait_for_leader().await;
    cluster.machines.kill(1, 1);
    // JSON has 6 bytes for each of these characters, and each remembered answer has the name too
    // (1.7).
    let name = format!("tea {}", "\u{1}".repeat(10_000));
    for _ in 0..4 {
        let tea = cluster.add(leader, &name).await;
        for price in 2..10 {
            cluster.set_price(leader, &tea, price).await;
        }
    }

    cluster.machines.kill(2, 1);
    cluster.machines.start(1);
    sleep(Duration::from_secs(4)).await;
    assert_eq!(
        cluster.create(leader, "coffee").await.0,
        201,
        "nodes 1 and 2 should be a majority again: node 2 gets a snapshot, which may have more \
         than 2 MB"
    );

    cluster.machines.kill(leader, 1);
    cluster.restart(&[1]);
    cluster.machines.start(2);
    sleep(Duration::from_secs(10)).await;
    assert_eq!(
        cluster.names(1).await.len(),
        5,
        "node 2 should have stored the leader's snapshot, and list all products after a restart"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_crash_during_a_snapshot_keeps_it_or_its_entries() {
    for commit in 1..=8 {
        let mut cluster = TestCluster::start(3, |_, config| config.snapshot_threshold = 4);
        let leader = cluster.wait_for_leader().await;
        let node = cluster.others(leader)[0];
        cluster.add(leader, "coffee").await;
        sleep(Duration::from_millis(200)).await;
        cluster.machines.machine(node).store().fail_at(commit);
        for _ in 0..6 {
            cluster.add(leader, "tea").await;
            sleep(Duration::from_millis(200)).await;
            if cluster.machines.machine(node).store().has_failed() {
                break;
            }
        }

        cluster.isolate(node);
        // With an even seed, the commit that has failed is not on the disk.
        cluster.machines.kill(node, 0);
        cluster.machines.start(node);
        sleep(Duration::from_millis(10)).await;
        let metrics = cluster.metrics(node);
        assert!(
            metrics.log_size_entries + metrics.commit_index > 0,
            "a follower that had stored coffee, and crashed {commit} commits later, should restart \
             with its entries or their snapshot; got {metrics:?}"
        );
    }
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn a_received_snapshot_brings_the_keys() {
    // Node 1 leads first, and node 3 later, since node 2 has a long election timeout.
    let mut cluster = TestCluster::start(3, |node, config| {
        config.snapshot_threshold = 5;
        config.election_timeout_ms = [300, 5_000, 300][node];
    });
    let leader = cluster.wait_for_leader().await;
    let away = if leader == 0 { 2 } else { 0 };
    cluster.add(leader, "coffee").await;
    sleep(Duration::from_millis(200)).await;

    cluster.isolate(away);
    let first = cluster.create_with_key(leader, "cocoa", 7).await;
    cluster.add_many(leader, 12).await;
    cluster.machines.network().heal();
    sleep(Duration::from_secs(3)).await;

    cluster.stop_leader().await;
    sleep(Duration::from_secs(11)).await;
    assert_eq!(
        cluster.create_with_key(away, "cocoa", 7).await,
        first,
        "a repeated request should get the first answer, even from a node that learned its key \
         from a snapshot"
    );
}

/// A store whose commits count down. The one that reaches 0 takes effect, but returns an error.
#[derive(Debug)]
struct FailingSync {
    store: MemoryStore,
    countdown: Arc<AtomicI64>,
}

impl Store for FailingSync {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        let has_writes = !writes.is_empty();
        self.store.commit(writes)?;
        if has_writes && self.countdown.fetch_sub(1, Ordering::SeqCst) == 1 {
            return Err(StoreError::Disk(std::io::Error::other("the sync failed")));
        }
        Ok(())
    }
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn a_snapshot_that_a_failed_commit_has_stored_is_applied() {
    for failing in 1..=3 {
        let countdowns = [(); 3].map(|()| Arc::new(AtomicI64::new(0)));
        let of_nodes = countdowns.clone();
        let mut cluster = TestCluster::start_with_stores(
            3,
            |_, config| config.snapshot_threshold = 5,
            move |node, store| {
                let countdown = of_nodes[node].clone();
                Arc::new(FailingSync { store, countdown })
            },
        );
        let leader = cluster.wait_for_leader().await;
        let away = cluster.others(leader)[0];
        cluster.machines.kill(away, 1);
        let names = cluster.add_many(leader, 12).await;
        sleep(Duration::from_millis(250)).await;

        cluster.machines.start(away);
        countdowns[away].store(failing, Ordering::SeqCst);
        sleep(Duration::from_secs(10)).await;
        assert_eq!(
            cluster.names(away).await,
            names,
            "a follower should have all products, although its commit {failing} returned an error \
             after it took effect"
        );
    }
}
