//! A write succeeds if, and only if, enough replicas have acknowledged its record.

use std::sync::Arc;
use std::time::Duration;

use test_kit::Run;

use super::basics::{answer, record};
use super::cluster::{Cluster, Observers, Voters, Writes};
use super::logs::append;
use super::model::heartbeat;
use super::network::{Fate, Kind, config};
use super::seeded::{for_seeds, wait};
use crate::ReplicationMode::{Asynchronous, SemiSync, Synchronous};
use crate::{MockReplicationClient, NodeId, NodeRole, ReplicationManager};

/// Section 1.5, hint 1.
#[test_kit::test]
fn overlapping_writes_wait_for_the_required_replicas() {
    for_seeds(20, async |run| {
        let mode = run.pick(&[Synchronous, SemiSync, Asynchronous]);
        let cluster = Cluster::new(
            run,
            Voters(run.draw(1..=5)),
            Observers(run.draw(0..=1)),
            mode,
        )
        .await;
        cluster.start_up_to(1).await;
        write_without(run, &cluster, Vec::new()).await;
        let missing = (2..=cluster.voters).filter(|_| run.chance(50)).collect();
        write_without(run, &cluster, missing).await;
    });
}

/// Writes to node 1, while the `missing` voters answer its heartbeats but get no appends.
async fn write_without(run: &Run, cluster: &Cluster, missing: Vec<u64>) {
    let reachable = cluster.voters as usize - 1 - missing.len();
    let is_complete = missing.is_empty();
    let failure = run.pick(&[Fate::Error, Fate::Lost]);
    let slow = Fate::AnswerAfter(Duration::from_millis(run.draw(0..=30)));
    run.step(format!(
        "appends to the nodes {missing:?}: {failure:?}; to the others: {slow:?}"
    ));
    cluster.network.set_fates(move |kind, to| match kind {
        Kind::Append if missing.contains(&to) => failure,
        Kind::Append => slow,
        _ => Fate::Prompt,
    });

    let epoch = cluster.led_epoch(1).await;
    let mut writes = Writes::new();
    cluster.begin_writes(1, run.draw(1..=4), &mut writes).await;
    let lsn = cluster.node(1).current_lsn().await;
    let synced = cluster.node(1).wait_for_sync(lsn).await;
    let outcomes = writes.join_all().await;

    // Writes may fail if node 1 has lost the lead. Other tests check whether it should have.
    if epoch.is_none() || cluster.led_epoch(1).await != epoch {
        return;
    }
    assert!(
        reachable < cluster.required_replicas() || outcomes.iter().all(Result::is_ok),
        "all writes should succeed, since enough replicas answer; got {outcomes:?} (1.5){run}"
    );
    assert_eq!(
        synced.is_ok(),
        is_complete,
        "wait_for_sync({lsn:?}) should succeed exactly if all voters get appends (1.5){run}"
    );
}

/// Section 1.5, hint 3.
#[test_kit::test]
fn overlapping_writes_wait_for_replicas_of_any_id_and_priority() {
    for_seeds(8, async |run| {
        let mut config = config(1, &[100, 90, run.pick(&[90, 1])], Synchronous);
        config.nodes[2].id = NodeId(run.pick(&[0, u64::MAX]));
        run.step(format!("{:?}", config.nodes));
        let mock = Arc::new(MockReplicationClient::new());
        for node in &config.nodes[1..] {
            answer(&mock, node.id.0, NodeRole::Replica, 0);
        }
        let primary = ReplicationManager::with_client(config, mock).await;
        let primary = primary.expect("the configuration is valid");
        let elected = primary.start_election().await;
        elected.expect("node 1 should be elected, since all nodes vote for it");
        primary.start().await.expect("`start` should succeed");

        let second = async {
            wait(run, 1).await;
            primary.replicate(record(2)).await
        };
        let outcomes = tokio::join!(primary.replicate(record(1)), second);
        assert!(
            matches!(outcomes, (Ok(()), Ok(()))),
            "both writes should succeed, since all replicas answer; got {outcomes:?} (1.5){run}"
        );
    });
}

/// Section 1.5, hint 2. `Cluster` checks each write that succeeds.
#[test_kit::test]
fn a_primary_that_is_elected_again_starts_counting_from_scratch() {
    for_seeds(12, async |run| {
        let cluster = Cluster::new(
            run,
            Voters(5),
            Observers(0),
            run.pick(&[SemiSync, Asynchronous]),
        )
        .await;
        cluster.start_up_to(1).await;
        let mut writes = Writes::new();

        let late = Fate::AnswerAfter(Duration::from_millis(run.draw(100..=200)));
        let fate = run.pick(&[Fate::Prompt, late, Fate::Error]);
        run.step(format!("appends to node 2: {fate:?}; to the others: Error"));
        cluster.network.set_fates(move |kind, to| match (kind, to) {
            (Kind::Append, 2) => fate,
            (Kind::Append, _) => Fate::Error,
            _ => Fate::Prompt,
        });
        cluster.begin_writes(1, 3, &mut writes).await;
        wait(run, run.draw(100..=250)).await;

        run.step("all further appends fail, and so do all calls to node 2");
        cluster.network.set_fates(|kind, to| match (kind, to) {
            (Kind::Append, _) | (_, 2) => Fate::Error,
            _ => Fate::Prompt,
        });
        interrupt_lead(run, &cluster).await;
        cluster.begin_writes(1, 2, &mut writes).await;
        wait(run, 250).await;

        run.step("all calls arrive again");
        cluster.network.set_fates(|_, _| Fate::Prompt);
        writes.join_all().await;
    });
}

/// Replaces node 1's records in the name of node 3, and lets node 1 stand for election again.
async fn interrupt_lead(run: &Run, cluster: &Cluster) {
    let epoch = cluster.node(1).epoch().await.0 + 1;
    run.step(format!(
        "node 3 leads epoch {epoch}, replaces LSN 1 on nodes 1, 4 and 5, and resigns"
    ));
    for id in [1, 4, 5] {
        let node = cluster.node(id);
        node.on_append(append(epoch, (0, 0), "x")).await;
        node.on_heartbeat(heartbeat(3, NodeRole::Replica, epoch))
            .await;
    }
    cluster
        .node(3)
        .on_heartbeat(heartbeat(1, NodeRole::Replica, epoch))
        .await;
    let outcome = cluster.node(1).start_election().await;
    run.step(format!("start_election() on node 1 returns {outcome:?}"));

    // A node that has just stepped down may wait before it stands again.
    for _ in 0..10 {
        if cluster.node(1).is_confirmed().await {
            break;
        }
        wait(run, 200).await;
    }
}
