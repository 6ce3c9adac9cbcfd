//! Elections, with crashes and full disks.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use node_kit::{Bounds, MemoryStore, Network, Pairs, Store, StoreError, Writes};
use tokio::time::{Duration, sleep, timeout};

use super::cluster::TestCluster;
use crate::{RaftConfig, RaftNode};

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn a_restarted_voter_elects_no_second_leader() {
    // Node 1 starts an election first, node 3 later, and node 2 only votes.
    let mut cluster = TestCluster::start(3, |node, config| {
        config.election_timeout_ms = [300, 20_000, 1_000][node];
    });
    let delay = Duration::from_millis(20);
    cluster.machines.network().delay(delay..delay);
    cluster.machines.part(&[0], &[2]);
    let first = cluster.wait_for_leader().await;
    let term = cluster.metrics(first).current_term;

    // The leader is cut off before its first entry arrives anywhere.
    cluster.machines.part(&[0], &[1]);
    cluster.restart(&[1]);
    for _ in 0..400 {
        let rival = cluster.metrics(2);
        assert_ne!(
            (rival.current_leader, rival.current_term),
            (Some(3), term),
            "node 3 must not lead term {term}: node 2 voted for node 1 before it restarted"
        );
        sleep(Duration::from_millis(10)).await;
    }
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn a_vote_waits_for_the_disk() {
    let cluster = TestCluster::start(3, |_, _| {});
    cluster.fill_disks(&[1, 2], true);
    for _ in 0..200 {
        assert!(
            !cluster.has_leader().await,
            "no node should be elected: two of three cannot store a vote"
        );
        sleep(Duration::from_millis(10)).await;
    }

    cluster.fill_disks(&[1, 2], false);
    sleep(Duration::from_secs(5)).await;
    assert!(
        cluster.has_leader().await,
        "the nodes should elect a leader once their disks have room again"
    );
}

/// Section 1.4, hint 10.
#[test_kit::test(start_paused = true)]
async fn an_idle_cluster_keeps_its_leader() {
    let cluster = TestCluster::new(3).await;
    sleep(Duration::from_secs(10)).await;
    let term = cluster.metrics(0).current_term;
    assert!(
        term <= 4,
        "the first leader should stay in office while nothing fails, but after 10 s the term is \
         {term}"
    );
}

/// A store whose read number `failing` fails, counting from 1.
#[derive(Debug)]
struct FailingRead {
    store: MemoryStore,
    reads: AtomicU32,
    failing: Option<u32>,
}

impl Store for FailingRead {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        let read = self.reads.fetch_add(1, Relaxed) + 1;
        if self.failing == Some(read) {
            return Err(StoreError::Disk(std::io::Error::other("a read has failed")));
        }
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        self.store.commit(writes)
    }
}

/// Section 1.3, hint 6.
#[test_kit::test(start_paused = true)]
async fn a_failed_read_is_not_an_empty_store() {
    let cluster = TestCluster::new(3).await;
    sleep(Duration::from_millis(500)).await;
    let address = |node| cluster.machines.machine(node).address().to_owned();
    let open = async |failing| {
        let config = RaftConfig {
            cluster_nodes: (0..3).map(address).collect(),
            ..RaftConfig::default()
        };
        let store = FailingRead {
            store: cluster.machines.machine(0).store().clone(),
            reads: AtomicU32::new(0),
            failing,
        };
        let node =
            RaftNode::open(config, Arc::new(store), Network::new(1).peers(&address(0))).ok()?;
        let _ = timeout(Duration::from_millis(10), node.run()).await;
        Some((node.metrics().current_term, node.metrics().log_size_entries))
    };

    let stored = open(None).await;
    for failing in 1..=10 {
        let found = open(Some(failing)).await;
        assert!(
            found.is_none() || found == stored,
            "if read {failing} of the store fails, `open` should return the error, or a node with \
             the stored term and log size {stored:?}; got {found:?}"
        );
    }
}
