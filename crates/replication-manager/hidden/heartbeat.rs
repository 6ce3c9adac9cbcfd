//! Criterion "heartbeat": heartbeats, the client's default methods, the mock and TCP frames (1.12).

use std::sync::Arc;

use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::Instant;

use super::calls::Topic;
use super::messages::agree;
use super::plain_client::{self, PlainClient};
use super::{
    Cluster, ELECTION, EMPTY_LOG, HEARTBEAT, Link, Must, THREE_VOTERS, append, check, frames,
    heartbeat_from, log_entry, lone_node, own_address, record, relayed_nodes, response, tcp_node,
    texts, try_call,
};
use crate::{
    Lsn, MockReplicationClient, NodeHealth, NodeId, NodeRole, ReplicaState, ReplicationClient,
    ReplicationManager, ReplicationMode,
};

const PRIMARY_PORT: u16 = 5301;
const REPLICA_PORT: u16 = PRIMARY_PORT + 1;
const FIRST_RELAYED_PORT: u16 = 5501;

async fn state_of(manager: &ReplicationManager, node: u64) -> ReplicaState {
    let states = manager.replica_states().await;
    let state = states.into_iter().find(|state| state.node_id.0 == node);
    state.expect("replica_states() must list every other node")
}

#[tokio::test(start_paused = true)]
async fn a_heartbeat_updates_both_ends() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    for id in [2, 3] {
        let outcome = cluster.node(id).apply(record(1, "a")).await;
        outcome.must(&format!("apply(LSN 1) on node {id}"));
    }
    tokio::time::sleep(ELECTION - HEARTBEAT).await;
    let _ = cluster.node(1).send_heartbeat().await;

    let now = Instant::now().into_std();
    for id in [2, 3] {
        let seen = state_of(&cluster.node(1), id).await;
        let actual = (seen.role, seen.applied_lsn, seen.health);
        let action = format!("(role, applied_lsn, health) of node {id}, as node 1 knows it");
        let rule = "(Replica, Lsn(1), Healthy), because a node records the role and LSN from the \
                    answer to its heartbeat, and marks the node that answered as `Healthy` (1.12)";
        let expected = (NodeRole::Replica, Lsn(1), NodeHealth::Healthy);
        check(actual == expected, &action, &actual, rule);

        let seen = state_of(&cluster.node(id), 1).await;
        let silence = now.saturating_duration_since(seen.last_heartbeat);
        let action =
            format!("time since last_heartbeat of node 1, on node {id}, which just received one");
        let rule = "less than 100 ms: receiving a heartbeat updates the state of its sender";
        check(silence < HEARTBEAT, &action, &silence, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_cannot_be_reached_is_not_healthy() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for away in [2, 3] {
        cluster.board.part(&[away], &[1, 2, 3], Link::Cut);
        let _ = cluster.node(1).send_heartbeat().await;
        try_call(cluster.node(1).failure_detection()).await;
        let health = state_of(&cluster.node(1), away).await.health;
        let action =
            format!("health of node {away} after a heartbeat that failed, and failure_detection()");
        let rule = "any health but Healthy: the last call to the node failed";
        check(health != NodeHealth::Healthy, &action, &health, rule);

        cluster.board.heal();
        tokio::time::sleep(HEARTBEAT * 3).await;
        let health = state_of(&cluster.node(1), away).await.health;
        let action = format!("health of node {away} 300 ms after it is reachable again");
        let rule = "Healthy: every node gets a heartbeat once per interval";
        check(health == NodeHealth::Healthy, &action, &health, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn the_mock_answers_as_it_was_told() {
    the_mock_votes_by_lsn_and_role().await;
    the_default_nomination_elects_no_node().await;
    calls_to_an_unreachable_node_fail().await;
}

/// A mock that reaches node 2, a replica at LSN 7.
fn mock_with_replica() -> MockReplicationClient {
    let mock = MockReplicationClient::new();
    mock.set_response(NodeId(2), response(2, NodeRole::Replica, 7));
    mock
}

async fn the_mock_votes_by_lsn_and_role() {
    let mock = mock_with_replica();
    for (lsn, expected) in [(7, true), (6, false)] {
        let vote = mock.request_vote(NodeId(2), NodeId(1), Lsn(lsn)).await;
        let vote = vote.must("request_vote() of a node with a response");
        let action = format!("request_vote() for a candidate whose log ends at LSN {lsn}");
        let rule =
            format!("{expected}: the node has applied LSN 7, and votes only for LSN 7 or later");
        check(vote == expected, &action, &vote, &rule);
    }

    mock.set_response(NodeId(3), response(3, NodeRole::Primary, 0));
    let vote = mock.request_vote(NodeId(3), NodeId(1), Lsn(7)).await;
    check(
        matches!(vote, Ok(false)),
        "the mock's request_vote() for a node whose role is Primary",
        &vote,
        "Ok(false), because a primary gives no vote (1.12)",
    );
}

async fn the_default_nomination_elects_no_node() {
    let nominated = mock_with_replica().nominate(NodeId(2)).await;
    check(
        matches!(nominated, Ok(None)),
        "the default nominate()",
        &nominated,
        "Ok(None) (1.12)",
    );
}

async fn calls_to_an_unreachable_node_fail() {
    let mock = mock_with_replica();
    mock.set_unreachable(NodeId(2));
    let reply = mock
        .append(
            NodeId(2),
            append((1, 1), EMPTY_LOG, vec![log_entry(1, 1, "a")]),
        )
        .await;
    check(
        !matches!(&reply, Ok(reply) if reply.accepted),
        "the default append() if send_record() fails",
        &reply,
        "an error or a refusal, because the default `append` must not acknowledge a record that \
         it could not send (1.12)",
    );

    let outcome = mock.send_record(NodeId(2), &record(8, "h")).await;
    let action = "send_record() after set_unreachable()";
    check(
        outcome.is_err(),
        action,
        &outcome,
        "an error: every call to the node fails",
    );
}

#[tokio::test(start_paused = true)]
async fn without_epochs_a_node_acknowledges_only_what_it_holds() {
    plain_client::the_default_append_sends_what_it_acknowledges().await;
    plain_client::the_default_append_stops_at_a_failed_record().await;
    plain_client::the_default_probe_acknowledges_no_later_record().await;
    apply_refuses_a_gap().await;
}

async fn apply_refuses_a_gap() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    let outcome = try_call(cluster.node(2).apply(record(2, "b"))).await;
    let action = "apply(LSN 2) on an empty replica";
    let rule = "an error, because LSN 1 is missing, and accepting LSN 2 would acknowledge LSN 1 \
                too (1.5, 1.6)";
    check(!matches!(outcome, Some(Ok(()))), action, &outcome, rule);

    let heartbeat = heartbeat_from(1, NodeRole::Replica, 0);
    let response = cluster.node(2).on_heartbeat(heartbeat).await.response;
    let action = "applied_lsn in that replica's answer to a heartbeat";
    let rule =
        "Lsn(0), because the default `append` takes this LSN as an acknowledgement (1.5, 1.12)";
    check(response.applied_lsn == Lsn(0), action, &response, rule);
}

#[tokio::test(start_paused = true)]
async fn a_client_of_three_methods_is_enough() {
    let client = Arc::new(PlainClient::default());
    let manager = lone_node(1, &[100, 90], Arc::clone(&client) as _).await;
    manager.start().await.must("start()");
    for (lsn, text) in [(1, "a"), (2, "b")] {
        let outcome = manager.replicate_sync(record(lsn, text)).await;
        let action = format!(
            "replicate_sync(LSN {lsn}) with a client that has only the three required methods"
        );
        let rule = "Ok: node 2 votes in request_vote() and accepts the record in send_record()";
        check(outcome.is_ok(), &action, &outcome, rule);
    }

    let entries = vec![log_entry(1, 3, "c"), log_entry(1, 4, "d")];
    let reply = client
        .append(NodeId(2), append((1, 1), (1, 2), entries))
        .await;
    let reply = reply.must("default append() of LSN 3 and 4");
    let received = client.received();
    let actual = (reply.accepted, reply.lsn.0, received.ends_with(&[3, 4]));
    let action =
        "(accepted, lsn, whether both records were sent) of the default append() of LSN 3 and 4";
    let rule = "(true, 4, true). The default `append` calls `send_record` for each entry, and \
                acknowledges the LSN of the last one. (1.12)";
    check(actual == (true, 4, true), action, &actual, rule);
}

#[tokio::test(start_paused = true)]
async fn the_default_append_without_entries_asks_how_far_the_node_is() {
    let client = PlainClient::at_lsn(4);
    let mut actual = Vec::new();
    for prev_lsn in [3, 4, 5] {
        let reply = client.append(NodeId(2), append((1, 1), (1, prev_lsn), Vec::new()));
        let reply = reply.await.must("default append() without entries");
        let action =
            format!("default append() without entries after LSN {prev_lsn}, to a node at LSN 4");
        let rule = "an acceptance, or a refusal whose `lsn` is a lower `prev_lsn` for the primary \
                    to try (1.3)";
        check(
            reply.accepted || reply.lsn.0 < prev_lsn,
            &action,
            &reply,
            rule,
        );

        actual.push(reply.accepted);
    }

    let action = "`accepted` of the default append() without entries after LSN 3, 4 and 5, to a \
                  node at LSN 4";
    let rule = "[true, true, false]. Without entries, the default `append` accepts only if the \
                node's `applied_lsn` is at least `prev_lsn`. (1.12)";
    check(actual == [true, true, false], action, &actual, rule);
}

#[tokio::test]
async fn bad_input_closes_one_connection_and_harms_nobody() {
    let primary = tcp_node(1, PRIMARY_PORT).await;
    let replica = tcp_node(2, PRIMARY_PORT).await;
    replica.start().await.must("start() on node 2");
    frames::check_bad_frames(&own_address(REPLICA_PORT)).await;

    // A connection that stalls in a frame holds up no other.
    let mut stalled = TcpStream::connect(own_address(REPLICA_PORT)).await;
    if let Ok(stream) = &mut stalled {
        let _ = stream.write_all(&[0, 0]).await;
    }

    primary.start().await.must("start() on node 1");
    let outcome = primary.replicate(record(1, "over TCP")).await;
    outcome.must("replicate(LSN 1) on node 1");
    let log = texts(&replica).await;
    let action = "log of node 2 after a write on node 1";
    let rule = "[\"over TCP\"]: the node still serves its other connections";
    check(log == ["over TCP"], action, &log, rule);

    primary.shutdown().await.must("shutdown() on node 1");
    replica.shutdown().await.must("shutdown() on node 2");
}

#[tokio::test]
async fn heartbeats_over_tcp_recover_from_a_late_answer() {
    let nodes = relayed_nodes(FIRST_RELAYED_PORT).await;
    let has_recovered = nodes.recovers_from_a_late_heartbeat().await;
    nodes.shut_down().await;
    let action = "whether any of ten heartbeats over TCP tells node 2 the current LSN of node 3, \
                  after one answer has missed its deadline";
    let rule = "A node records the `applied_lsn` in the answer to its heartbeat. A late answer on \
                an open connection must not be taken for the answer to a later call. (1.12)";
    testbed::check_eq(action, has_recovered, true, rule);
}

#[test]
fn heartbeats_agree_with_the_reference() {
    agree("heartbeats", Topic::Heartbeats);
}
