//! Elections and failovers under random faults. `Cluster` checks each primary that appears.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use test_kit::Run;
use tokio::task::JoinSet;

use super::basics::record;
use super::cluster::{Cluster, Loss, Observers, Voters, Writes};
use super::model::heartbeat;
use super::network::{Fate, Kind};
use super::seeded::{for_seeds, wait};
use crate::ReplicationMode::{Asynchronous, SemiSync};
use crate::{Lsn, NodeRole};

/// Makes a random call that may change which node leads.
async fn disturb(run: Run, cluster: Cluster, id: u64) {
    let node = cluster.node(id);
    match run.draw(1..=8) {
        1..=3 => {
            run.step(format!("start_election() on node {id}"));
            let _ = node.start_election().await;
        }
        4 => {
            run.step(format!("auto_failover() on node {id}"));
            let _ = node.auto_failover().await;
        }
        5 => {
            run.step(format!("promote() on node {id}"));
            let _ = node.promote().await;
        }
        6 => {
            run.step(format!("demote() on node {id}"));
            let _ = node.demote().await;
        }
        _ => {
            let epoch = node.epoch().await.0 + 1;
            let sender = id % cluster.voters + 1;
            run.step(format!(
                "node {id} gets a replica's heartbeat of epoch {epoch}"
            ));
            node.on_heartbeat(heartbeat(sender, NodeRole::Replica, epoch))
                .await;
        }
    }
    cluster.check_primaries().await;
}

/// Section 1.7.
#[test_kit::test]
fn overlapping_elections_end_and_are_won_only_by_a_majority() {
    for_seeds(120, async |run| {
        let voters = run.pick(&[3, 3, 4, 5]);
        let cluster = Cluster::new(run, Voters(voters), Observers(run.draw(0..=1)), SemiSync).await;
        cluster.inject_faults(Loss {
            heartbeats: run.pick(&[0, 20]),
            others: run.pick(&[0, 60]),
        });

        // Most calls go to the same node as the previous one, so that they overlap there.
        let mut calls = JoinSet::new();
        let mut id = 1;
        for _ in 0..7 {
            if run.chance(40) {
                id = run.draw(1..=voters);
            }
            calls.spawn(disturb(run.clone(), cluster.clone(), id));
            tokio::task::yield_now().await;
            wait(run, run.draw(1..=200)).await;
            cluster.check_primaries().await;
        }
        calls.join_all().await;
    });
}

/// Section 1.9. `for_seeds` fails a run in which a call does not return.
#[test_kit::test]
fn a_failover_returns_whichever_call_is_never_answered() {
    for_seeds(1, async |run| {
        for lost in [Kind::Heartbeat, Kind::Ballot, Kind::Nomination] {
            let cluster = Cluster::new(run, Voters(3), Observers(0), SemiSync).await;
            run.step(format!("node 1 is cut off, and {lost:?} calls never end"));
            cluster.network.cut_off(&[1]);
            cluster.network.set_fates(move |kind, _| {
                if kind == lost {
                    Fate::Lost
                } else {
                    Fate::Prompt
                }
            });

            run.step("auto_failover() on node 3, which should nominate node 2");
            let _ = cluster.node(3).auto_failover().await;
            run.step("auto_failover() on node 2");
            let _ = cluster.node(2).auto_failover().await;
        }
    });
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn no_call_elects_an_isolated_observer() {
    for_seeds(16, async |run| {
        let cluster = Cluster::new(run, Voters(1), Observers(1), SemiSync).await;
        cluster.network.cut_off(&[2]);
        disturb(run.clone(), cluster.clone(), 2).await;
        assert!(
            !cluster.node(2).is_confirmed().await,
            "node 2 should not lead: the only voter has not voted for it (1.9){run}"
        );
    });
}

/// Section 1.8.
#[test_kit::test]
fn each_majority_finds_a_primary_with_the_acknowledged_records() {
    const ROUNDS: u64 = 3;
    for_seeds(16, async |run| {
        let voters = run.pick(&[3, 3, 3, 3, 3, 5]);
        let observers = u64::from(run.chance(20));
        let mode = run.pick(&[SemiSync, Asynchronous]);
        let cluster = Cluster::new(run, Voters(voters), Observers(observers), mode).await;
        cluster.start_up_to(voters + observers).await;
        let mut writes = Writes::new();
        let mut primary = 1;
        for round in 0..ROUNDS {
            if run.chance(25) {
                cluster.inject_faults(Loss {
                    heartbeats: 30,
                    others: 30,
                });
                cluster.begin_writes(primary, 2, &mut writes).await;
                wait(run, run.draw(100..=800)).await;
            }

            // Cut off one voter. In the middle round it is always the primary.
            let is_failover = round == ROUNDS / 2 || run.chance(40);
            let isolated = if is_failover {
                primary
            } else {
                run.draw(1..=voters)
            };
            run.step(format!(
                "node {isolated} is cut off, and all other links work"
            ));
            cluster.network.cut_off(&[isolated]);
            cluster.network.set_fates(|_, _| Fate::Prompt);
            cluster
                .begin_writes(primary, run.draw(1..=3), &mut writes)
                .await;

            let majority: Vec<u64> = (1..=voters).filter(|&id| id != isolated).collect();
            primary = cluster.await_primary(&majority).await;
            cluster.begin_writes(primary, 1, &mut writes).await;
            wait(run, 600).await;

            // Give the isolated node a long log of its own, which must not win the next round.
            if round + 1 < ROUNDS && run.chance(60) {
                run.step(format!("promote() on node {isolated}"));
                let _ = cluster.node(isolated).promote().await;
                cluster
                    .begin_writes(isolated, run.draw(2..=5), &mut writes)
                    .await;
            }
            cluster.check_primaries().await;
        }
        writes.join_all().await;
    });
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn a_newer_epoch_in_an_answer_deposes_the_primary() {
    for_seeds(8, async |run| {
        let cluster = Cluster::new(run, Voters(4), Observers(1), Asynchronous).await;
        cluster.start_up_to(1).await;

        let channel = run.pick(&[Kind::Append, Kind::Heartbeat]);
        // Node 5 is an observer.
        let witness = match channel {
            Kind::Heartbeat => run.draw(4..=5),
            _ => run.draw(3..=4),
        };
        let newer = cluster.node(1).epoch().await.0 + run.draw(1..=2);
        run.step(format!(
            "node {witness} is in epoch {newer}, and answers only {channel:?} calls"
        ));
        let has_answered = Arc::new(AtomicBool::new(false));
        let answered = Arc::clone(&has_answered);
        cluster.network.set_fates(move |kind, to| {
            if to != witness {
                return Fate::Prompt;
            }
            if kind != channel {
                return Fate::Lost;
            }
            answered.store(true, Ordering::Relaxed);
            Fate::Prompt
        });
        let news = heartbeat(2, NodeRole::Replica, newer);
        cluster.node(witness).on_heartbeat(news).await;

        run.step("replicate(Lsn(1)) on node 1");
        let _ = cluster.node(1).replicate(record(1)).await;
        wait(run, 1000).await;
        // A primary may hold back its other calls to a node while one kind of call fails.
        if !has_answered.load(Ordering::Relaxed) {
            return;
        }
        let led = cluster.led_epoch(1).await;
        assert!(
            led.is_none_or(|epoch| epoch.0 > newer),
            "node 1 should step down when it sees epoch {newer}, but it leads {led:?} (1.4){run}"
        );
    });
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn early_writes_wait_for_the_election_and_join_its_epoch() {
    for_seeds(4, async |run| {
        let cluster = Cluster::new(run, Voters(run.draw(4..=5)), Observers(0), SemiSync).await;
        let node = cluster.node(1);
        run.step("start() on node 1, which reaches only node 2");
        cluster.network.cut_off(&[1, 2]);
        node.start().await.expect("`start` should succeed");
        let count = run.draw(1..=3);
        let mut writes = Writes::new();
        cluster.begin_writes(1, count, &mut writes).await;
        wait(run, run.draw(50..=400)).await;
        cluster.check_primaries().await;

        run.step("all links work again");
        cluster.network.cut_off(&[]);
        cluster.await_primary(&[1]).await;
        let reply = node.on_heartbeat(heartbeat(2, NodeRole::Replica, 0)).await;
        assert_eq!(
            (reply.last_epoch, reply.response.applied_lsn),
            (reply.epoch, Lsn(count)),
            "node 1's log should end with its early records, in the epoch that it won (1.4){run}"
        );
        writes.join_all().await;
    });
}
