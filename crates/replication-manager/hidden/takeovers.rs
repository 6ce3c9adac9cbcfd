//! Scenarios for the essential rule that a connected majority gets a primary in time (1.8).

use std::sync::Arc;

use testbed::no_progress;
use tokio::time::{Duration, Instant, sleep};

use super::board::Message;
use super::cluster::{Observers, Voters, priorities};
use super::fake_voters::FakeVoters;
use super::{
    Cluster, ELECTION, HEARTBEAT, Link, Must, THREE_VOTERS, config, in_time, lone_node, try_call,
};
use crate::ReplicationConfig;
use crate::ReplicationMode::SemiSync;

/// Shifts the nodes' timers against each other. On paused time, voters of equal priority could
/// otherwise split the vote forever, which no real clock would let them do.
const SKEW: Duration = Duration::from_millis(130);

/// Checks that a node of `majority` is elected within ten election timeouts from now.
async fn check_takeover(
    cluster: &Cluster,
    majority: &[u64],
    election_timeout: Duration,
    situation: &str,
) {
    let limit = election_timeout * 10;
    let deadline = Instant::now() + limit;
    while Instant::now() < deadline {
        sleep(HEARTBEAT / 5).await;
        for &id in majority {
            if cluster.node(id).is_confirmed().await {
                return;
            }
        }
    }
    let message = format!(
        "is_confirmed() on the nodes {majority:?} for {limit:?} after {situation}: got false on \
         all of them, expected true on one. A connected majority must have a primary within ten \
         election timeouts. (1.8)"
    );
    panic!("{}", no_progress(message));
}

pub(super) async fn any_bare_majority_takes_over() {
    fail_all_voters_but(&[2, 3], &priorities(Voters(3), Observers(2)), ELECTION).await;
    fail_all_voters_but(&[2, 3], &[100, 50, 50], ELECTION).await;
    // The largest cluster and the shortest timeout for which the handout sets the limit.
    fail_all_voters_but(
        &[4, 5, 6, 7],
        &priorities(Voters(7), Observers(0)),
        HEARTBEAT * 2,
    )
    .await;
}

/// Silences the nodes whose ids are below those of the `survivors`. They, and any observers, have a
/// longer log than the survivors, and must still not be waited for.
async fn fail_all_voters_but(survivors: &[u64], priorities: &[u32], election_timeout: Duration) {
    let config_of = |id| ReplicationConfig {
        election_timeout,
        ..config(id, priorities, SemiSync)
    };
    let cluster = Cluster::with(priorities, config_of).await;
    for id in cluster.ids() {
        cluster.node(id).start().await.must("start() on a node");
        sleep(SKEW / 10).await;
    }
    cluster.confirmed(&cluster.ids()).await;

    cluster
        .board
        .set_for(Message::Records, survivors, Link::Cut);
    cluster.begin_write(1, "a").await;
    sleep(HEARTBEAT * 2).await;

    let failed: Vec<u64> = (1..survivors[0]).collect();
    for id in cluster.ids() {
        if !failed.contains(&id) {
            sleep(SKEW).await;
            cluster.board.part(&failed, &[id], Link::Silent);
        }
    }
    let situation = format!(
        "the nodes {failed:?} went silent, in a cluster with the priorities {priorities:?} whose \
         last record only they and any observers hold"
    );
    check_takeover(&cluster, survivors, election_timeout, &situation).await;
}

pub(super) async fn a_primary_that_never_starts_is_replaced() {
    let cluster = Cluster::of(&THREE_VOTERS, SemiSync).await;
    cluster.crash(1).await;
    cluster.start().await;
    check_takeover(&cluster, &[2, 3], ELECTION, "a start without node 1").await;
}

pub(super) async fn lost_elections_are_repeated() {
    for fault in [Link::Cut, Link::LosesAnswers] {
        let cluster = Cluster::three(SemiSync).await;
        cluster.board.set_for(Message::Ballot, &[2, 3], fault);
        cluster.crash(1).await;
        sleep(ELECTION * 6).await;
        cluster.board.heal();
        check_takeover(&cluster, &[2, 3], ELECTION, "3 s of failed ballots").await;
    }
}

pub(super) async fn a_demoted_primary_returns_if_no_other_node_can_win() {
    let cluster = Cluster::running(&priorities(Voters(2), Observers(0)), SemiSync).await;
    cluster.board.set_for(Message::Records, &[2], Link::Cut);
    cluster.begin_write(1, "a").await;
    sleep(HEARTBEAT * 2).await;
    try_call(cluster.node(1).demote()).await;
    let situation = "demote() on node 1, which has the longer log";
    check_takeover(&cluster, &[1, 2], ELECTION, situation).await;
}

pub(super) async fn a_failover_ends_without_answers() {
    let node = lone_node(2, &THREE_VOTERS, Arc::new(FakeVoters::Silent)).await;
    let action = "auto_failover() while the other nodes answer only heartbeats";
    let _ = in_time(action, node.auto_failover()).await;
}
