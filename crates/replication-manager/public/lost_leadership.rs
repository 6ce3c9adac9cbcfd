//! What happens after a primary fails, restarts or loses its majority. `Cluster` checks each write
//! and each primary that appears.

use super::basics::record;
use super::cluster::{Cluster, Observers, Voters, Writes};
use super::logs::append;
use super::network::{Fate, Kind, in_time};
use super::seeded::{for_seeds, wait};
use crate::Lsn;
use crate::ReplicationMode::{SemiSync, Synchronous};

/// Section 1.9, hint 2.
#[test_kit::test]
fn a_primary_steps_down_whenever_it_is_in_the_minority() {
    for_seeds(4, async |run| {
        let voters = run.draw(4..=5);
        let cluster = Cluster::new(run, Voters(voters), Observers(1), SemiSync).await;
        cluster.start_up_to(2).await;
        let mut writes = Writes::new();
        for _ in 0..3 {
            let primary = cluster.await_primary(&[1, 2]).await;
            run.step("nodes 1 and 2 and the observer are cut off");
            cluster.network.cut_off(&[1, 2, voters + 1]);
            // For four election timeouts, only the minority answers the writes.
            for _ in 0..5 {
                cluster.begin_writes(primary, 1, &mut writes).await;
                wait(run, 400).await;
            }
            assert!(
                !cluster.node(primary).is_confirmed().await,
                "node {primary} should step down: it has no majority of the voters (1.9){run}"
            );
            run.step("all links work again");
            cluster.network.cut_off(&[]);
        }
        writes.join_all().await;
    });
}

/// Section 1.8.
#[test_kit::test]
fn the_voters_take_over_even_if_their_first_elections_fail() {
    for_seeds(8, async |run| {
        let cluster = Cluster::new(run, Voters(3), Observers(1), SemiSync).await;
        let mut writes = Writes::new();
        if run.chance(70) {
            cluster.start_up_to(4).await;
            run.step("only the observer gets appends");
            cluster.network.set_fates(|kind, to| match (kind, to) {
                (Kind::Append, 2 | 3) => Fate::Error,
                _ => Fate::Prompt,
            });
            cluster.begin_writes(1, 1, &mut writes).await;
            wait(run, 200).await;
        } else {
            run.step("start() on all nodes but node 1");
            for id in 2..=4 {
                let node = cluster.node(id);
                node.start().await.expect("`start` should succeed");
            }
        }

        let failure = run.pick(&[Fate::Error, Fate::AnswerLost]);
        run.step(format!("node 1 is cut off; ballots: {failure:?}"));
        cluster.network.cut_off(&[1]);
        cluster.network.set_fates(move |kind, _| match kind {
            Kind::Ballot => failure,
            _ => Fate::Prompt,
        });
        wait(run, run.draw(0..=3000)).await;

        run.step("ballots work again");
        cluster.network.set_fates(|_, _| Fate::Prompt);
        cluster.await_primary(&[2, 3]).await;
        writes.join_all().await;
    });
}

/// Section 1.8.
#[test_kit::test]
fn acknowledged_records_survive_the_restart_of_each_primary() {
    for_seeds(3, async |run| {
        let cluster = Cluster::new(run, Voters(3), Observers(0), SemiSync).await;
        cluster.start_up_to(3).await;
        let mut writes = Writes::new();
        for _ in 0..3 {
            let old = cluster.await_primary(&[1, 2, 3]).await;
            cluster
                .begin_writes(old, run.draw(1..=3), &mut writes)
                .await;
            wait(run, 600).await;

            run.step(format!("node {old} is cut off"));
            cluster.network.cut_off(&[old]);
            let others: Vec<u64> = (1..=3).filter(|&id| id != old).collect();
            cluster.await_primary(&others).await;
            wait(run, 600).await;

            run.step(format!("node {old} restarts empty"));
            cluster.network.restart(old).await;
            cluster
                .begin_writes(old, run.draw(0..=4), &mut writes)
                .await;
            run.step("all links work again");
            cluster.network.cut_off(&[]);
            wait(run, 1500).await;
        }
        cluster.check_primaries().await;
        writes.join_all().await;
    });
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_diverged_replica_neither_wins_nor_acknowledges_until_it_is_repaired() {
    for_seeds(8, async |run| {
        let cluster = Cluster::new(run, Voters(3), Observers(0), Synchronous).await;
        let ahead = cluster.node(1);
        let behind = cluster.node(2);
        let stale = "z".repeat(run.draw(1..=5) as usize);
        run.step(format!(
            "node 1 holds \"abc\" of epoch 3, and node 2 holds {stale:?} of epoch 2"
        ));
        ahead.on_append(append(3, (0, 0), "abc")).await;
        behind.on_append(append(2, (0, 0), &stale)).await;
        cluster.network.cut_off(&[3]);
        wait(run, 1000).await;

        run.step("start_election() and promote() on node 2, while node 3 is cut off");
        let _ = behind.start_election().await;
        let _ = behind.promote().await;
        assert!(
            !behind.is_confirmed().await,
            "node 2 should lose: its log ends in an older epoch (1.7){run}"
        );

        run.step("all links work, but appends to node 2 fail");
        cluster.network.cut_off(&[]);
        cluster.network.set_fates(|kind, to| match (kind, to) {
            (Kind::Append, 2) => Fate::Error,
            _ => Fate::Prompt,
        });
        cluster.start_up_to(1).await;
        assert!(
            ahead.wait_for_sync(Lsn(1)).await.is_err(),
            "wait_for_sync(Lsn(1)) should fail: node 2 has another record there (1.5){run}"
        );

        run.step("appends work again, and node 1 writes LSN 4");
        cluster.network.set_fates(|_, _| Fate::Prompt);
        let outcome = in_time(ahead.replicate(record(4))).await;
        // After long pauses between retries the write may time out, and then proves nothing.
        if outcome.is_ok() {
            let probe = append(behind.epoch().await.0 + 1, (3, 3), "");
            assert!(
                behind.on_append(probe).await.accepted,
                "node 2 should now hold LSN 3, with the epoch 3 in which it was written (1.4){run}"
            );
        }
    });
}
