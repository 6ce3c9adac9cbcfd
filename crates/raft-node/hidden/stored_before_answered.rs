//! Criterion "stored before answered": a node sends nothing that a crash could undo.

use std::sync::Arc;

use node_kit::{MemoryStore, Network, Store, StoreError};
use testbed::ms;
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::checks::{check_kept, check_served};
use super::cluster::{LIMIT, Leaders, TestCluster};
use super::probe::FailingReads;
use super::random_faults::run_with_random_faults;
use crate::{RaftConfig, RaftMetrics, RaftNode};

/// Bounds the time that a test spends on a submission that commits very often.
const MAX_REPLAYED_COMMITS: usize = 200;

#[tokio::test(start_paused = true)]
async fn nothing_is_created_while_two_of_three_disks_are_full() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    cluster.fill_disks(&others);
    for n in 0..3 {
        let answer = cluster.create(leader, &format!("lost {n}")).await;
        let action = "POST /api/products while the disks of both followers are full";
        check(
            answer.status() != 201,
            action,
            &answer,
            "any status but 201, since only one of three nodes can store the event",
        );
    }

    cluster.free_disks();
    let leader = cluster.leader().await;
    cluster.agreement().await;

    cluster.probe.fail_reads(true);
    cluster.fill_disks(&cluster.others(leader));
    let answer = cluster.create(leader, "on broken disks").await;
    let action =
        "POST /api/products while the disks of both followers can neither be written nor read";
    let expected = "any status but 201, since a follower must not confirm an entry that it has \
        failed to store (1.3)";
    check(answer.status() != 201, action, &answer, expected);
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_disk_is_full_acknowledges_nothing() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.fill_disks(&[leader]);
    let answer = cluster.create(leader, "on a full disk").await;
    if answer.status() == 201 {
        // That is fine if another node has become the leader and created the product.
        let names = cluster.names(cluster.leader().await).await;
        let action = "POST /api/products at a leader whose disk is full";
        let expected = "any status but 201, unless another node has created the product";
        check(!names.is_empty(), action, &answer, expected);
    }

    cluster.leader_among(&cluster.others(leader)).await;
    cluster.free_disks();
    cluster.agreement().await;
}

#[tokio::test(start_paused = true)]
async fn what_was_acknowledged_survives_a_power_cut_at_all_nodes() {
    for (round, nodes) in [3, 4].into_iter().enumerate() {
        let mut cluster = TestCluster::new(nodes).await;
        let leader = cluster.leader().await;
        let mut created = Vec::new();
        for n in 0..5 + round {
            let name = format!("product {n}");
            let answer = cluster.create(leader, &name).await;
            check_served("POST /api/products", &answer, 201);
            created.push(name);
        }

        for node in cluster.nodes() {
            cluster.machines.kill(node, round as u64);
        }
        for node in cluster.nodes() {
            cluster.machines.start(node);
        }

        cluster.leader().await;
        let (_, names) = cluster.agreement().await;
        let action = "the products after all nodes were killed and started again";
        check(
            names == created,
            action,
            &names,
            &format!("all acknowledged products, {created:?}"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_dies_at_any_write_costs_nothing_that_was_acknowledged() {
    for write in 1..=4 {
        for fails_at_leader in [true, false] {
            let mut cluster = TestCluster::new(3).await;
            let leader = cluster.leader().await;
            let others = cluster.others(leader);
            // Only the leader and one follower can acknowledge, and the disk of one of them fails.
            cluster.machines.part(&others[1..], &[leader, others[0]]);
            let (node, partner) = if fails_at_leader {
                (leader, others[0])
            } else {
                (others[0], leader)
            };
            cluster.store(node).fail_at(write);

            let mut created = Vec::new();
            for n in 0..6 {
                let name = format!("product {n}");
                if cluster.create(partner, &name).await.status() != 201 {
                    break;
                }
                created.push(name);
            }

            // Elect a leader without the partner, so that the products survive only if the failed
            // disk has them.
            cluster.heal();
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
    let mut cluster = TestCluster::configured(3, |node, config| {
        config.election_timeout_ms = [300, 20_000, 1_000][node];
    });
    // The new leader's first messages are still in flight when it is cut off.
    cluster.set_delay(ms(20));
    cluster.machines.part(&[0], &[2]);
    cluster
        .until("a node leads", async |cluster| {
            !cluster.leaders().is_empty()
        })
        .await;
    let first = cluster.leaders();

    cluster.machines.part(&[0], &[1, 2]);
    cluster.restart(1);
    let start = Instant::now();
    while start.elapsed() < Duration::from_secs(5) {
        let leaders = cluster.leaders();
        let has_rival = leaders.iter().any(|&(term, node)| {
            first
                .iter()
                .any(|&(first_term, first_node)| term == first_term && node != first_node)
        });
        let action = format!(
            "the leaders after the voter that elected {:?} was restarted",
            Leaders(&first)
        );
        check(
            !has_rival,
            &action,
            &Leaders(&leaders),
            "no second leader in the same term, since a node votes only once per term, even across \
             a restart (1.3)",
        );
        sleep(ms(5)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn who_cannot_store_a_vote_gives_none() {
    let cluster = TestCluster::configured(3, |_, _| {});
    cluster.fill_disks(&[1, 2]);
    let start = Instant::now();
    while start.elapsed() < Duration::from_secs(3) {
        let leaders = cluster.leaders();
        let action = "the leaders while the disks of two of three nodes are full";
        check(
            leaders.is_empty(),
            action,
            &Leaders(&leaders),
            "none, since only one node can store its vote",
        );
        sleep(ms(5)).await;
    }

    cluster.free_disks();
    cluster.leader().await;
}

#[tokio::test(start_paused = true)]
async fn no_storm_takes_back_what_was_acknowledged() {
    for (round, nodes) in [3, 4].into_iter().enumerate() {
        let run = run_with_random_faults("stored", round, nodes, |node, config| {
            config.snapshot_threshold = [20, 10_000, 30, 45][node];
            config.max_payload_entries = 7;
        })
        .await;
        let names = run.cluster.acknowledged().await;
        check_kept(
            &run.created,
            &names,
            &format!("random faults, round {round}"),
        );

        let twice: Vec<_> = run
            .leaders
            .iter()
            .filter(|(_, leaders)| leaders.len() > 1)
            .collect();
        let action =
            format!("terms with two leaders, and their ids, during random faults, round {round}");
        check(
            twice.is_empty(),
            &action,
            &twice,
            "none, since a node votes only once per term, even across a restart (1.3)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_fails_around_a_snapshot_loses_nothing() {
    for write in 1..=7 {
        follower_restarts_after_a_failed_commit(write).await;
    }
    for write in 1..=4 {
        failed_commit_takes_effect(write).await;
    }
}

/// A follower needs a snapshot, and its commit number `write` fails, counting from 1.
async fn follower_restarts_after_a_failed_commit(write: u64) {
    let mut cluster = TestCluster::with_snapshot_threshold(5);
    let leader = cluster.leader().await;
    let node = (leader + 1) % 3;
    let third = (leader + 2) % 3;
    cluster.crash(node);
    let mut created = cluster.create_many(leader, 0..11).await;

    // The node needs the leader's snapshot, and later takes its own. With the third node down,
    // nothing can be committed without it.
    cluster.crash(third);
    cluster.machines.start(node);
    let store = cluster.store(node).clone();
    store.fail_at(write);
    let repair = tokio::spawn(async move {
        while !store.has_failed() {
            sleep(ms(5)).await;
        }
        store.mend();
    });

    created.extend(cluster.create_many(leader, 11..12).await);
    // The first case stops short of the node's own snapshot, which would replace the leader's.
    if write > 1 {
        created.extend(cluster.create_many(leader, 12..18).await);
    }
    created.extend(cluster.create_many(leader, 18..19).await);
    repair.abort();

    cluster.crash(leader);
    cluster.restart(node);
    cluster.machines.start(third);
    let after = format!(
        "a follower got a snapshot, its commit {write} failed, and it was restarted without the \
         leader"
    );
    check_kept(&created, &cluster.acknowledged().await, &after);
}

/// A follower needs a snapshot, and its commit number `write` is stored but returns an error.
async fn failed_commit_takes_effect(write: u32) {
    let mut cluster = TestCluster::with_snapshot_threshold(5);
    let leader = cluster.leader().await;
    let node = (leader + 1) % 3;
    cluster.crash(node);
    let mut created = cluster.create_many(leader, 0..11).await;
    sleep(ms(250)).await;

    cluster.machines.start(node);
    cluster.probe.fail_after_storing(node, write);
    sleep(LIMIT).await;
    created.extend(cluster.create_many(leader, 11..12).await);
    let after = format!(
        "a follower got a snapshot, and its commit {write} returned an error although it took \
         effect"
    );

    // The handout sets no limit for the recovery from a failed commit.
    sleep(Duration::from_secs(10)).await;
    // A follower that is only behind has lost nothing, so first wait for the last product.
    let goal = format!("the follower lists the last product after {after}");
    cluster
        .until(&goal, async |cluster| {
            let names = cluster.names(node).await;
            created.last().is_none_or(|last| names.contains(last))
        })
        .await;
    check_kept(&created, &cluster.names(node).await, &after);
}

#[tokio::test(start_paused = true)]
async fn a_store_that_cannot_be_read_is_not_taken_for_an_empty_one() {
    let cluster = TestCluster::with_snapshot_threshold(5);
    let leader = cluster.leader().await;
    for n in 0..7 {
        cluster.create_many(leader, n..n + 1).await;
    }
    sleep(ms(250)).await;

    let open = async |fails: Box<dyn Fn() -> bool + Send + Sync>| {
        let store = cluster.store(0).clone();
        let found = metrics_after_open(&cluster, FailingReads { store, fails }).await;
        found.ok().map(|it| (it.current_term, it.log_size_entries))
    };
    let stored = open(Box::new(|| false)).await;
    for step in testbed::failing_steps(20) {
        let action = format!(
            "the term and the size of the log after RaftNode::open, if {step} of its reads fails"
        );
        let found = open(Box::new(move || step.fails())).await;
        let expected = format!(
            "an error, or {stored:?}. A node must continue from what its store holds, and must not \
             mistake a failed read for an empty store. (1.3, 1.6)"
        );
        check(
            found.is_none() || found == stored,
            &action,
            &found,
            &expected,
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_can_restart_after_each_of_its_commits() {
    let mut cluster = TestCluster::configured(3, |node, config| {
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
        cluster.heal();
        cluster.agreement().await;
        cluster.restart(0);
        cluster.agreement().await;
    }

    // Replay each prefix of its commits into an empty store, and open a node on that.
    let mut commits = cluster.probe.commits();
    commits.retain(|(node, _)| *node == 0);
    let mut had_entries = false;
    for count in 1..=commits.len().min(MAX_REPLAYED_COMMITS) {
        let store = MemoryStore::new();
        for (_, writes) in &commits[..count] {
            store.commit(writes.clone()).expect("the disk works");
        }
        let action = format!(
            "RaftNode::open after the first {count} commits of a node, with `snapshot_threshold` 4"
        );
        let expected = "a node that still has its entries, or a snapshot of them. A node may crash \
            after any commit, so each commit must leave the store complete. (1.1, 1.6)";

        let found = metrics_after_open(&cluster, store).await;
        let has_entries = found
            .as_ref()
            .is_ok_and(|it| it.log_size_entries + it.commit_index + it.last_applied_index > 0);
        check(
            found.is_ok() && (has_entries || !had_entries),
            &action,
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
    let address = |node| cluster.address(node).to_owned();
    let config = RaftConfig {
        cluster_nodes: cluster.nodes().map(address).collect(),
        ..RaftConfig::default()
    };
    let node = RaftNode::open(config, Arc::new(store), Network::new(1).peers(&address(0)))?;
    let _ = tokio::time::timeout(ms(10), node.run()).await;
    Ok(node.metrics())
}
