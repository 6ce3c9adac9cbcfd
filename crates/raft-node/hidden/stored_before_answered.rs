//! Criterion "stored before answered": a node sends nothing that a crash could undo.

use std::sync::Arc;

use node_kit::{MemoryStore, Network, Store, StoreError};
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::cluster::{LIMIT, Leaders, TestCluster, check_kept, names_in};
use super::probe::FailingReads;
use super::storm::storm;
use crate::{RaftConfig, RaftMetrics, RaftNode};

#[tokio::test(start_paused = true)]
async fn nothing_is_created_while_two_of_three_disks_are_full() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    for &node in &others {
        cluster.machines.machine(node).store().fill_up(true);
    }
    for n in 0..3 {
        let answer = cluster.create(leader, &format!("lost {n}")).await;
        let done = "POST /api/products while the disks of both followers are full";
        check(
            answer.0 != 201,
            done,
            &answer,
            "any status but 201, since only one of three nodes can store the event",
        );
    }
    for &node in &others {
        cluster.machines.machine(node).store().fill_up(false);
    }
    let leader = cluster.leader().await;
    cluster.agreement().await;
    cluster.probe.fail_reads(true);
    for node in cluster.others(leader) {
        cluster.machines.machine(node).store().fill_up(true);
    }
    let answer = cluster.create(leader, "on broken disks").await;
    let done =
        "POST /api/products while the disks of both followers can neither be written nor read";
    let expected = "any status but 201, since a follower must not confirm an entry that it has failed to store (1.3)";
    check(answer.0 != 201, done, &answer, expected);
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_disk_is_full_acknowledges_nothing() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.machines.machine(leader).store().fill_up(true);
    let answer = cluster.create(leader, "on a full disk").await;
    if answer.0 == 201 {
        // That is fine if another node has become the leader and created the product.
        let names = cluster.names(cluster.leader().await).await;
        let done = "POST /api/products at a leader whose disk is full";
        let expected = "any status but 201, unless another node has created the product";
        check(!names.is_empty(), done, &answer, expected);
    }
    cluster
        .until(
            "another node leads and creates a product when the leader's disk is full",
            async |cluster| {
                let leaders = cluster.leaders();
                leaders
                    .into_iter()
                    .max()
                    .is_some_and(|(_, node)| node != leader)
                    && cluster
                        .create(cluster.others(leader)[0], "elsewhere")
                        .await
                        .0
                        == 201
            },
        )
        .await;
    cluster.machines.machine(leader).store().fill_up(false);
    cluster.agreement().await;
}

#[tokio::test(start_paused = true)]
async fn what_was_acknowledged_survives_a_power_cut_at_all_nodes() {
    for round in 0..2 {
        let mut cluster = TestCluster::new(3).await;
        let mut created = Vec::new();
        for n in 0..5 + round {
            let name = format!("product {n}");
            let answer = cluster.create(n % 3, &name).await;
            check(
                answer.0 == 201,
                "POST /api/products",
                &answer,
                "201, since all nodes are running",
            );
            created.push(name);
        }
        for node in 0..3 {
            cluster.machines.kill(node, round as u64);
        }
        for node in 0..3 {
            cluster.machines.start(node);
        }
        cluster.leader().await;
        let (_, names) = cluster.agreement().await;
        let done = "the products after all nodes were killed and started again";
        check(
            names == created,
            done,
            &names,
            &format!("all acknowledged products in order, {created:?}"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_dies_at_any_write_costs_nothing_that_was_acknowledged() {
    for write in 1..=4 {
        for victim in [true, false] {
            let mut cluster = TestCluster::new(3).await;
            let leader = cluster.leader().await;
            let others = cluster.others(leader);
            // Only the leader and one follower can acknowledge, and the disk of one of them fails.
            cluster.machines.part(&others[1..], &[leader, others[0]]);
            let (node, partner) = if victim {
                (leader, others[0])
            } else {
                (others[0], leader)
            };
            cluster.machines.machine(node).store().fail_at(write);
            let mut created = Vec::new();
            for n in 0..6 {
                let name = format!("product {n}");
                if cluster.create(partner, &name).await.0 != 201 {
                    break;
                }
                created.push(name);
            }
            // Elect a leader without the partner, so that the products survive only if the failed
            // disk has them.
            cluster.machines.network().heal();
            cluster.machines.kill(partner, write);
            cluster.machines.kill(node, write);
            cluster.machines.start(node);
            cluster.leader().await;
            cluster.machines.start(partner);
            let (_, names) = cluster.agreement().await;
            check_kept(&created, &names, &format!("a disk failed at write {write}"));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_vote_is_remembered_over_a_crash() {
    // Node 1 starts an election first, node 3 much later, and node 2 only votes.
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.election_timeout_ms = [300, 20_000, 1_000][node];
    });
    // The new leader's first messages are still in flight when it is cut off.
    let slow = Duration::from_millis(20);
    cluster.machines.network().delay(slow..slow);
    cluster.machines.part(&[0], &[2]);
    cluster
        .until("a node leads", async |cluster| {
            !cluster.leaders().is_empty()
        })
        .await;
    let first = cluster.leaders();
    cluster.machines.part(&[0], &[1, 2]);
    cluster.machines.kill(1, 1);
    cluster.machines.start(1);
    let start = Instant::now();
    while start.elapsed() < Duration::from_secs(5) {
        let leaders = cluster.leaders();
        let twice = leaders.iter().any(|later| {
            first
                .iter()
                .any(|earlier| earlier.0 == later.0 && earlier.1 != later.1)
        });
        let done = format!(
            "the leaders after the voter that elected {:?} was restarted",
            Leaders(&first)
        );
        check(
            !twice,
            &done,
            &Leaders(&leaders),
            "no second leader in the same term, since a node votes only once per term, even across a restart (1.3)",
        );
        sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn who_cannot_store_a_vote_gives_none() {
    let cluster = TestCluster::with(3, 1, |_, _| {});
    for node in [1, 2] {
        cluster.machines.machine(node).store().fill_up(true);
    }
    let start = Instant::now();
    while start.elapsed() < Duration::from_secs(3) {
        let leaders = cluster.leaders();
        let done = "the leaders while the disks of two of three nodes are full";
        check(
            leaders.is_empty(),
            done,
            &Leaders(&leaders),
            "none, since only one node can store its vote",
        );
        sleep(Duration::from_millis(5)).await;
    }
    for node in [1, 2] {
        cluster.machines.machine(node).store().fill_up(false);
    }
    cluster.leader().await;
}

#[tokio::test(start_paused = true)]
async fn no_storm_takes_back_what_was_acknowledged() {
    for round in 0..2 {
        let after = storm("stored", round, 3 + round, |node, config| {
            config.snapshot_threshold = [20, 10_000, 30, 45][node];
            config.max_payload_entries = 7;
        })
        .await;
        let names = after.cluster.acknowledged().await;
        check_kept(
            &after.created,
            &names,
            &format!("random faults, round {round}"),
        );
        let twice: Vec<_> = after
            .leaders
            .iter()
            .filter(|(_, leaders)| leaders.len() > 1)
            .collect();
        let done =
            format!("terms with two leaders, and their ids, during random faults, round {round}");
        check(
            twice.is_empty(),
            &done,
            &twice,
            "none, since a node votes only once per term, even across a restart (1.3)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_fails_around_a_snapshot_loses_nothing() {
    for write in 1..=7 {
        let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
        let leader = cluster.leader().await;
        let (node, third) = ((leader + 1) % 3, (leader + 2) % 3);
        cluster.machines.kill(node, 1);
        let mut created = cluster.create_many(leader, 0..11).await;
        // The node needs the leader's snapshot, and later takes its own. With the third node down,
        // nothing can be committed without it.
        cluster.machines.kill(third, 1);
        cluster.machines.start(node);
        let store = cluster.machines.machine(node).store().clone();
        store.fail_at(write);
        let repair = tokio::spawn(async move {
            while !store.has_failed() {
                sleep(Duration::from_millis(5)).await;
            }
            store.mend();
        });
        created.extend(cluster.create_many(leader, 11..12).await);
        if write > 1 {
            created.extend(cluster.create_many(leader, 12..18).await);
        }
        created.extend(cluster.create_many(leader, 18..19).await);
        repair.abort();
        cluster.machines.kill(leader, 1);
        cluster.restart(node);
        cluster.machines.start(third);
        let after = format!(
            "a follower got a snapshot, its commit {write} failed, and it was restarted without the leader"
        );
        check_kept(&created, &cluster.acknowledged().await, &after);
    }
    for write in 1..=4 {
        let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
        let leader = cluster.leader().await;
        let node = (leader + 1) % 3;
        cluster.machines.kill(node, 1);
        let mut created = cluster.create_many(leader, 0..11).await;
        sleep(Duration::from_millis(250)).await;
        cluster.machines.start(node);
        cluster.probe.fail_after_storing(node, write);
        sleep(LIMIT).await;
        created.extend(cluster.create_many(leader, 11..12).await);
        let after = format!(
            "a follower got a snapshot, and its commit {write} returned an error although it took effect"
        );
        // The handout sets no limit for the recovery from a failed commit.
        sleep(Duration::from_secs(10)).await;
        let list = cluster.get(node, "/api/products").await;
        check_kept(&created, &names_in(&list), &after);
    }
}

#[tokio::test(start_paused = true)]
async fn a_store_that_cannot_be_read_is_not_taken_for_an_empty_one() {
    let cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
    let leader = cluster.leader().await;
    for n in 0..7 {
        cluster.create_many(leader, n..n + 1).await;
    }
    sleep(Duration::from_millis(250)).await;
    let open = async |fails: Box<dyn Fn() -> bool + Send + Sync>| {
        let store = cluster.machines.machine(0).store().clone();
        let found = metrics_after_open(&cluster, FailingReads { store, fails }).await;
        found.ok().map(|it| (it.current_term, it.log_size_entries))
    };
    let whole = open(Box::new(|| false)).await;
    for step in testbed::failing_steps(20) {
        let done = format!(
            "the term and the size of the log after RaftNode::open, if {step} of its reads fails"
        );
        let found = open(Box::new(move || step.fails())).await;
        let expected = format!(
            "an error, or {whole:?}. A node must continue from what its store holds, and must not \
                     mistake a failed read for an empty store. (1.3, 1.6)"
        );
        check(found.is_none() || found == whole, &done, &found, &expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_can_restart_after_each_of_its_commits() {
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.election_timeout_ms = [1_000, 300, 1_000][node];
        config.snapshot_threshold = 4;
    });
    // Node 1 takes snapshots, and gets one from the leader in the last round.
    for round in 0..4 {
        let leader = cluster.leader().await;
        if round == 3 {
            cluster.isolate(0);
        }
        cluster.create_many(leader, round * 4..round * 4 + 4).await;
        cluster.machines.network().heal();
        cluster.agreement().await;
        cluster.restart(0);
        cluster.agreement().await;
    }
    let mut commits = cluster.probe.commits();
    commits.retain(|(node, _)| *node == 0);
    let mut had_entries = false;
    for count in 1..=commits.len().min(200) {
        let store = MemoryStore::new();
        for (_, writes) in &commits[..count] {
            store.commit(writes.clone()).expect("the disk works");
        }
        let done = format!(
            "RaftNode::open after the first {count} commits of a node, with `snapshot_threshold` 4"
        );
        let expected = "a node that still has its entries, or a snapshot of them. A node may crash after any commit, so \
             each commit must leave the store complete. (1.1, 1.6)";
        let found = metrics_after_open(&cluster, store).await;
        let has_entries = found
            .as_ref()
            .is_ok_and(|it| it.log_size_entries + it.commit_index > 0);
        check(
            found.is_ok() && (has_entries || !had_entries),
            &done,
            &found,
            expected,
        );
        had_entries = has_entries;
    }
}

/// Opens a copy of node 1 on `store`, runs it briefly on an isolated network, and returns its
/// metrics.
async fn metrics_after_open(
    cluster: &TestCluster,
    store: impl Store + 'static,
) -> Result<RaftMetrics, StoreError> {
    let address = |node| cluster.machines.machine(node).address().to_owned();
    let config = RaftConfig {
        cluster_nodes: cluster.nodes().map(address).collect(),
        ..RaftConfig::default()
    };
    let node = RaftNode::open(config, Arc::new(store), Network::new(1).peers(&address(0)))?;
    let _ = tokio::time::timeout(Duration::from_millis(10), node.run()).await;
    Ok(node.metrics())
}
