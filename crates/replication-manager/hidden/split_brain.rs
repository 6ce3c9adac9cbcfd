//! Criterion "split_brain": of two nodes that could both lead, one must give way (1.4).

use std::sync::Arc;

use tokio::time::sleep;

use super::calls::Topic;
use super::cluster::ElectionCall;
use super::fake_voters::FakeVoters;
use super::messages::agree;
use super::{
    Cluster, ELECTION, EMPTY_LOG, FIVE_VOTERS, HEARTBEAT, LATE, LATENCY, Link, Must, THREE_VOTERS,
    Watch, append, check, durability, heartbeat_from, in_time, log_entry, lone_node, majorities,
    record, response, try_call, voter, wait_briefly_for,
};
use crate::{Epoch, MockReplicationClient, NodeId, NodeRole, ReplicationManager, ReplicationMode};

#[tokio::test(start_paused = true)]
async fn neither_half_of_an_even_cluster_takes_writes() {
    for priorities in [&[100, 90, 80, 70][..], &[100, 90, 80, 70, 60, 50]] {
        let cluster = Cluster::running(priorities, ReplicationMode::SemiSync).await;
        let ids = cluster.ids();
        let (left, right) = ids.split_at(ids.len() / 2);
        cluster.board.part(left, right, Link::Cut);
        let mut watch = Watch::default();
        watch.over(&cluster, ELECTION * 10).await;

        for &id in &ids {
            let action =
                format!("replicate_sync(LSN 1) on node {id}, {left:?} cut off from {right:?}");
            let outcome =
                in_time(&action, cluster.node(id).replicate_sync(record(1, "mine"))).await;
            let rule = "an error, because half of the voters are not a majority. If both halves \
                        accepted writes, one of the two logs would be lost. (1.9)";
            check(outcome.is_err(), &action, &outcome, rule);
        }

        cluster.board.heal();
        cluster.confirmed(&ids).await;
    }

    majorities::a_minority_stops_acknowledging_every_time().await;
}

#[tokio::test(start_paused = true)]
async fn an_older_epoch_is_refused() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    let replica = cluster.node(2);
    // Node 3 replaces node 1 in epoch 5, and node 1 takes the lead back in epoch 9.
    for (old, new, epoch) in [(1, 3, 5), (3, 1, 9)] {
        let heartbeat = heartbeat_from(new, NodeRole::Primary, epoch);
        replica.on_heartbeat(heartbeat).await;
        let log = vec![log_entry(epoch - 1, 1, "z")];
        let reply = replica
            .on_append(append((old, epoch - 1), EMPTY_LOG, log))
            .await;
        let actual = (reply.accepted, reply.epoch.0);
        let action = format!("(accepted, epoch) of an append of epoch {}", epoch - 1);
        let rule =
            format!("(false, {epoch}): the replica is in epoch {epoch}, and refuses older ones");
        check(actual == (false, epoch), &action, &actual, &rule);

        let heartbeat = heartbeat_from(old, NodeRole::Primary, epoch - 1);
        let reply = replica.on_heartbeat(heartbeat).await;
        let action =
            format!("primary that node 2 reports after node {old}'s heartbeat of an older epoch");
        let rule = "any but the sender: a heartbeat of an older epoch makes no node the primary";
        let follows_old = reply.primary == Some(NodeId(old));
        check(!follows_old, &action, &reply.primary, rule);
    }

    voter::a_vote_fences_off_the_old_primary().await;
}

#[tokio::test(start_paused = true)]
async fn a_primary_that_meets_another_one_steps_down() {
    let mock = Arc::new(MockReplicationClient::new());
    mock.set_response(NodeId(2), response(2, NodeRole::Replica, 0));
    let node = lone_node(1, &THREE_VOTERS, Arc::clone(&mock) as _).await;
    let outcome = node.start_election().await;
    outcome.must("start_election() on node 1, for which node 2 votes");

    mock.set_response(NodeId(3), response(3, NodeRole::Primary, 0));
    let _ = node.send_heartbeat().await;
    let role = node.role().await;
    let action = "role of an elected primary after node 3 answered as Primary";
    let rule = "Replica. The node has met another primary through a `ReplicationClient` that \
                sends no epochs. It cannot tell which primary is newer, so it must step down. \
                (1.4)";
    check(role == NodeRole::Replica, action, &role, rule);
}

#[tokio::test(start_paused = true)]
async fn a_newer_epoch_ends_the_lead() {
    a_heartbeat_deposes_the_primary().await;
    a_heartbeat_reply_deposes_the_primary().await;
    an_append_reply_deposes_the_primary().await;
    durability::any_message_deposes_a_running_primary().await;
}

/// Starts only node 1, and waits until it is elected. The other nodes just answer it.
async fn cluster_with_primary() -> Cluster {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.node(1).start().await.must("start() on node 1");
    cluster.confirmed(&[1]).await;
    cluster
}

async fn check_is_deposed(primary: &ReplicationManager, message: &str) {
    let role = primary.role().await;
    let action = format!("role() of a primary after {message} of epoch 9");
    let rule = "any role but Primary: a primary that sees a newer epoch stops leading (1.4)";
    check(role != NodeRole::Primary, &action, &role, rule);
}

async fn a_heartbeat_deposes_the_primary() {
    let primary = cluster_with_primary().await.node(1);
    let heartbeat = heartbeat_from(2, NodeRole::Replica, 9);
    primary.on_heartbeat(heartbeat).await;
    check_is_deposed(&primary, "a heartbeat").await;
}

async fn a_heartbeat_reply_deposes_the_primary() {
    let cluster = cluster_with_primary().await;
    let heartbeat = heartbeat_from(2, NodeRole::Replica, 9);
    cluster.node(3).on_heartbeat(heartbeat).await;
    if try_call(cluster.node(1).send_heartbeat()).await.is_some() {
        sleep(LATENCY * 5).await;
        check_is_deposed(&cluster.node(1), "the answer to a heartbeat").await;
    }
}

async fn an_append_reply_deposes_the_primary() {
    let node = lone_node(1, &THREE_VOTERS, Arc::new(FakeVoters::Deposing)).await;
    node.start().await.must("start() on the first primary");

    // Give the primary a reason to send an append.
    sleep(HEARTBEAT * 2).await;
    let write = node.replicate(record(1, "a"));
    let _ = tokio::time::timeout(LATENCY, write).await;
    wait_briefly_for(async || node.epoch().await >= Epoch(9)).await;
    check_is_deposed(&node, "the answer to an append").await;
}

#[tokio::test(start_paused = true)]
async fn a_primary_that_restarts_does_not_lead_its_old_epoch_again() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for text in ["a", "b"] {
        let primary = cluster.confirmed(&[1, 2, 3]).await;
        let epoch = cluster.node(primary).epoch().await;
        cluster.write(primary, text).await;
        let last = cluster.node(primary).current_lsn().await;
        let outcome = cluster.node(primary).wait_for_sync(last).await;
        outcome.must("wait_for_sync() on the primary");

        cluster.crash(primary).await;
        cluster.restart(primary).await;
        let next = cluster.confirmed(&[1, 2, 3]).await;
        let later = cluster.node(next).epoch().await;
        let action = format!("(old epoch, next epoch) after node {primary} restarted");
        let rule = "a higher epoch. The restarted node has forgotten that it led the old epoch, \
                    so it must not be elected in that epoch again. (1.7)";
        check(later > epoch, &action, &(epoch, later), rule);
    }
    cluster.logs_read(&[1, 2, 3], &["a", "b"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_demotion_is_known_at_once() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for (old, new) in [(1, 3), (3, 2)] {
        // The wait after the last vote ends.
        sleep(ELECTION).await;
        let outcome = cluster.node(old).demote().await;
        outcome.must(&format!("demote() on node {old}"));
        // Its heartbeats arrive.
        sleep(LATENCY * 10).await;
        let outcome = cluster.node(new).promote().await;
        let actual = (outcome, cluster.node(new).is_confirmed().await);
        let action =
            format!("(promote(), is_confirmed()) of node {new} 10 ms after node {old}'s demote()");
        let rule = "(Ok(()), true): demote() tells the other nodes, which may vote at once";
        check(matches!(actual, (Ok(()), true)), &action, &actual, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn what_a_primary_wrote_before_its_election_wins_no_vote() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    cluster.write(1, "acknowledged").await;
    sleep(ELECTION * 2).await;

    let isolated = cluster.node(3);
    ElectionCall::Promote.make(&isolated).await;
    for lsn in [1, 2] {
        let write = isolated.replicate_sync(record(lsn, "never elected"));
        let outcome = tokio::time::timeout(HEARTBEAT, write).await;
        let action = format!("replicate_sync(LSN {lsn}) on node 3, cut off");
        let succeeded = matches!(outcome, Ok(Ok(())));
        let rule = "no success: no majority has elected node 3";
        check(!succeeded, &action, &outcome, rule);
    }

    cluster.crash(1).await;
    sleep(ELECTION).await;
    cluster.board.heal();
    let winner = cluster.confirmed(&[2, 3]).await;
    let action = "new primary after node 1 crashed";
    let rule = "node 2, which has the acknowledged record. Node 3 wrote its records without being \
                elected, so they must not count when logs are compared. (1.4)";
    check(winner == 2, action, &winner, rule);

    cluster.write(2, "later").await;
    cluster.logs_read(&[2, 3], &["acknowledged", "later"]).await;
}

#[tokio::test(start_paused = true)]
async fn what_it_wrote_by_itself_makes_no_log_longer() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    cluster.write(1, "all have it").await;
    sleep(ELECTION).await;

    // Node 2 misses the second record, and writes one of its own in its place.
    cluster.board.part(&[2], &[1, 3], Link::Cut);
    cluster.write(1, "acknowledged").await;
    sleep(ELECTION * 2).await;
    let isolated = cluster.node(2);
    ElectionCall::Promote.make(&isolated).await;
    let _ = in_time(
        "replicate() on node 2",
        isolated.replicate(record(2, "never elected")),
    )
    .await;

    cluster.crash(1).await;
    sleep(ELECTION).await;
    cluster.board.heal();
    let winner = cluster.confirmed(&[2, 3]).await;
    let action = "new primary after node 1 crashed";
    let rule = "node 3. Both logs have two records, but node 2 wrote its second one without being \
                elected, so that record does not count. (1.4)";
    check(winner == 3, action, &winner, rule);

    cluster.write(3, "later").await;
    let log = ["all have it", "acknowledged", "later"];
    cluster.logs_read(&[2, 3], &log).await;
}

#[tokio::test(start_paused = true)]
async fn votes_that_come_after_a_demotion_do_not_count() {
    let cluster = Cluster::of(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.crash(1).await;
    for voter in [3, 4, 5] {
        cluster.board.set(2, voter, Link::AnswersLate);
    }
    let node = cluster.node(2);
    let promoted = Arc::clone(&node);
    let promotion = tokio::spawn(async move { promoted.promote().await });
    wait_briefly_for(async || node.role().await != NodeRole::Replica).await;

    // The ballots are in flight, and the votes arrive late.
    sleep(LATENCY * 10).await;
    let meanwhile = async {
        sleep(LATENCY).await;
        node.role().await
    };
    let (_, role) = tokio::join!(node.demote(), meanwhile);
    let _ = promotion.await;
    sleep(LATE * 2).await;

    let actual = (role, node.role().await);
    let action =
        "role() of a candidate right after demote(), and again after its votes have arrived";
    let rule = "anything but (Replica, Primary). A vote counts only while the node is still a \
                candidate. (1.7)";
    // The handout does not say whether `demote` ends a candidacy.
    let is_right = actual != (NodeRole::Replica, NodeRole::Primary);
    check(is_right, action, &actual, rule);
}

#[test]
fn primaries_agree_with_the_reference() {
    agree("primaries", Topic::Primaries);
}
