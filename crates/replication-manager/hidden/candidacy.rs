//! Criterion "election": what a node does while it stands, and after it has won or lost.

use std::sync::Arc;

use tokio::time::sleep;

use super::cluster::ElectionCall;
use super::fake_voters::FakeVoters;
use super::{
    Cluster, EMPTY_LOG, LATENCY, Link, THREE_VOTERS, append, ballot, check, durability,
    heartbeat_from, log_entry, lone_node, record, texts, voter, wait_briefly_for,
};
use crate::{Epoch, NodeRole, ReplicationMode};

#[tokio::test(start_paused = true)]
async fn a_node_is_a_candidate_while_it_waits_for_votes() {
    let voters = Arc::new(FakeVoters::Refusing { epochs_ahead: 0 });
    let node = lone_node(2, &THREE_VOTERS, voters).await;
    let meanwhile = async {
        wait_briefly_for(async || node.role().await != NodeRole::Replica).await;
        node.role().await
    };
    let (_, role) = tokio::join!(node.start_election(), meanwhile);
    let roles = (role, node.role().await);
    let action = "role() of a node while it waits for votes, and after they were refused";
    let rule = "(Candidate, Replica): a node is a candidate only while it stands (1.7)";
    check(
        roles == (NodeRole::Candidate, NodeRole::Replica),
        action,
        &roles,
        rule,
    );

    no_ballot_is_sent_for_an_adopted_epoch().await;
}

async fn no_ballot_is_sent_for_an_adopted_epoch() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[2], &[1, 3], Link::AnswersLate);
    let node = cluster.node(2);
    let meanwhile = async {
        sleep(LATENCY * 10).await;
        node.on_heartbeat(heartbeat_from(3, NodeRole::Replica, 7))
            .await
    };
    let _ = tokio::join!(node.start_election(), meanwhile);

    let votes = cluster.board.votes();
    let action = "the votes for a node that learned of epoch 7 while start_election() was waiting \
                  for its heartbeats";
    let rule =
        "none in epoch 7: a node stands in the epoch after the highest that it has seen (1.7)";
    check(
        votes.iter().all(|vote| vote.epoch != 7),
        action,
        &votes,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_has_stood_gives_no_vote_in_that_epoch() {
    let voters = Arc::new(FakeVoters::Refusing { epochs_ahead: 0 });
    let node = lone_node(2, &THREE_VOTERS, voters).await;
    let _ = node.start_election().await;
    let epoch = node.epoch().await.0;
    let reply = node.on_ballot(ballot(3, epoch, EMPTY_LOG)).await;
    let action =
        format!("on_ballot() of node 3 for epoch {epoch}, after start_election() has lost");
    let rule = "a refusal. A node that has stood for election in an epoch has already voted for \
                itself in that epoch. (1.7)";
    // A node that is still in epoch 0 has not stood, which other tests report.
    check(epoch == 0 || !reply.granted, &action, &reply, rule);
}

#[tokio::test(start_paused = true)]
async fn a_candidate_adopts_the_newer_epoch_of_a_refusal() {
    let voters = Arc::new(FakeVoters::Refusing { epochs_ahead: 8 });
    let node = lone_node(2, &THREE_VOTERS, voters).await;
    let _ = node.start_election().await;
    let epoch = node.epoch().await;
    let action = "epoch() after its ballots for epoch 1 were refused in epoch 9";
    let rule = "Epoch(9): a node adopts a newer epoch from any answer (1.4)";
    check(epoch == Epoch(9), action, &epoch, rule);
}

#[tokio::test(start_paused = true)]
async fn records_from_before_the_election_belong_to_the_new_epoch() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::Asynchronous).await;
    cluster.board.part(&[1], &[2, 3], Link::Cut);
    let node = cluster.node(1);
    for text in ["a", "b"] {
        cluster.begin_write(1, text).await;
    }

    cluster.board.heal();
    cluster.start().await;
    cluster.confirmed(&[1]).await;
    let reply = node
        .on_heartbeat(heartbeat_from(2, NodeRole::Replica, 0))
        .await;
    let action = "the first primary's answer to a heartbeat, after it has accepted two writes and \
                  then been elected";
    let rule = "`last_epoch` equal to `epoch`. Records that a primary accepted before its \
                election belong to the epoch in which it is elected. (1.4)";
    // Refusing the two writes breaks no essential rule.
    let is_empty = texts(&node).await.is_empty();
    check(
        is_empty || reply.last_epoch == reply.epoch,
        action,
        &reply,
        rule,
    );

    durability::inherited_records_keep_their_epoch().await;
}

#[tokio::test(start_paused = true)]
async fn a_node_that_votes_during_its_pre_vote_does_not_lead_that_epoch() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[2], &[1, 3], Link::AnswersLate);
    let node = cluster.node(2);
    let meanwhile = async {
        sleep(LATENCY * 10).await;
        node.on_ballot(ballot(3, 1, EMPTY_LOG)).await.granted
    };
    let (_, granted) = tokio::join!(node.start_election(), meanwhile);

    let actual = (granted, node.is_confirmed().await, node.epoch().await.0);
    let action = "(granted, is_confirmed(), epoch()) after a ballot for epoch 1 arrived while \
                  start_election() was waiting for the answers to its heartbeats";
    let rule = "anything but (true, true, 1). A node that has voted for another candidate in an \
                epoch cannot also vote for itself in that epoch. (1.7)";
    check(actual != (true, true, 1), action, &actual, rule);
}

#[tokio::test(start_paused = true)]
async fn an_unelected_primary_yields_to_the_primary_of_its_own_epoch() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::Asynchronous).await;
    cluster.board.part(&[2], &[1, 3], Link::Cut);
    let node = cluster.node(2);
    node.on_heartbeat(heartbeat_from(3, NodeRole::Replica, 4))
        .await;
    ElectionCall::Promote.make(&node).await;
    let epoch = node.epoch().await.0;

    for (prev_epoch, lsn) in [(0, 1), (epoch, 2)] {
        let _ = node.replicate(record(lsn, "own")).await;
        let entries = vec![log_entry(epoch, lsn, "sent")];
        node.on_append(append((1, epoch), (prev_epoch, lsn - 1), entries))
            .await;
    }

    let log = texts(&node).await;
    let action = "log of a node that was promoted without a majority. For LSN 1 and then LSN 2, a \
                  client wrote \"own\" to it, and another primary of its epoch appended \"sent\"";
    let rule = "[\"sent\", \"sent\"]. A primary that was never elected becomes a replica when \
                another node leads. It then drops the records that it had accepted as primary. \
                (1.4)";
    check(log == ["sent", "sent"], action, &log, rule);

    voter::only_unelected_writes_are_dropped().await;
}
