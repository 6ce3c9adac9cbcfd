//! Criterion "heartbeat": heartbeats, the client's default methods, the mock and TCP frames (1.12).

use std::sync::{Arc, Mutex};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Duration, Instant, timeout};

use super::calls::Topic;
use super::messages::agree;
use super::{
    Cluster, ELECTION, HEARTBEAT, Link, Must, THREE_VOTERS, append, check, config, log_entry,
    own_address, record, response, tcp_node, texts,
};
use crate::{
    HeartbeatResponse, Lsn, MockReplicationClient, NodeHealth, NodeId, NodeRole, ReplicaState,
    ReplicationClient, ReplicationError, ReplicationManager, ReplicationMode, WalRecord,
};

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
        cluster.node(1).failure_detection().await;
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
            append((1, 1), (0, 0), vec![log_entry(1, 1, "a")]),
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

/// A client that implements only the three required methods.
#[derive(Default)]
struct PlainClient {
    received: Mutex<Vec<u64>>,
    /// The LSN for which `send_record` fails.
    failing_lsn: Option<Lsn>,
}

#[async_trait::async_trait]
impl ReplicationClient for PlainClient {
    async fn send_record(&self, _: NodeId, record: &WalRecord) -> Result<(), ReplicationError> {
        if self.failing_lsn == Some(record.lsn) {
            return Err(ReplicationError::Network("the record is lost".into()));
        }
        self.received.lock().unwrap().push(record.lsn.0);
        Ok(())
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let applied = self.received.lock().unwrap().last().copied().unwrap_or(0);
        Ok(response(node.0, NodeRole::Replica, applied))
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Result<bool, ReplicationError> {
        Ok(true)
    }
}

#[tokio::test(start_paused = true)]
async fn without_epochs_a_node_acknowledges_only_what_it_holds() {
    the_default_append_sends_what_it_acknowledges().await;
    the_default_append_stops_at_a_failed_record().await;
    the_default_probe_acknowledges_no_later_record().await;
    apply_refuses_a_gap().await;
}

async fn the_default_append_sends_what_it_acknowledges() {
    let entries = (1..=3).map(|lsn| log_entry(1, lsn, "a")).collect();
    for (prev, entries) in [((0, 0), entries), ((1, 3), Vec::new())] {
        let client = PlainClient::default();
        let count = entries.len();
        let (_, prev_lsn) = prev;
        let reply = client
            .append(NodeId(2), append((1, 1), prev, entries))
            .await;
        let received = client.received.lock().unwrap().clone();
        let action = format!(
            "the default append() of {count} entries after LSN {prev_lsn}, to an empty node that \
             then holds {received:?}"
        );
        let is_accepted = matches!(&reply, Ok(reply) if reply.accepted);
        let rule = "an error or a refusal, unless the node really holds LSNs 1 to 3 (1.12)";
        check(
            !is_accepted || (1..=3).all(|lsn| received.contains(&lsn)),
            &action,
            &reply,
            rule,
        );
    }
}

async fn the_default_append_stops_at_a_failed_record() {
    for failing in 1..=3 {
        let client = PlainClient {
            failing_lsn: Some(Lsn(failing)),
            ..PlainClient::default()
        };
        let entries = (1..=3).map(|lsn| log_entry(1, lsn, "a")).collect();
        let request = append((1, 1), (0, 0), entries);
        let reply = client.append(NodeId(2), request).await;
        let is_acknowledged =
            matches!(&reply, Ok(reply) if reply.accepted && reply.lsn.0 >= failing);
        let action =
            format!("the default append() of LSN 1 to 3, if send_record() fails for LSN {failing}");
        let rule = "no acknowledgement of that record (1.5, 1.12)";
        check(!is_acknowledged, &action, &reply, rule);
    }
}

async fn the_default_probe_acknowledges_no_later_record() {
    let client = PlainClient::default();
    client.received.lock().unwrap().push(4);
    let probe = append((1, 1), (1, 2), Vec::new());
    let reply = client.append(NodeId(2), probe).await;
    let is_beyond_end = matches!(&reply, Ok(reply) if reply.accepted && reply.lsn > Lsn(2));
    let action = "the default append() without entries after LSN 2, to a node at LSN 4";
    let rule = "no acknowledgement beyond LSN 2, where the append ends (1.3, 1.5)";
    check(!is_beyond_end, action, &reply, rule);
}

async fn apply_refuses_a_gap() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    let outcome = cluster.node(2).apply(record(2, "b")).await;
    let rule = "an error, because LSN 1 is missing, and accepting LSN 2 would acknowledge LSN 1 \
                too (1.5, 1.6)";
    check(
        outcome.is_err(),
        "apply(LSN 2) on an empty replica",
        &outcome,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_client_of_three_methods_is_enough() {
    let client = Arc::new(PlainClient::default());
    let config = config(1, &[100, 90], ReplicationMode::SemiSync);
    let manager = ReplicationManager::with_client(config, Arc::clone(&client) as _).await;
    let manager = manager.must("with_client()");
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
    let received = client.received.lock().unwrap().clone();
    let actual = (reply.accepted, reply.lsn.0, received.ends_with(&[3, 4]));
    let action =
        "(accepted, lsn, whether both records were sent) of the default append() of LSN 3 and 4";
    let rule = "(true, 4, true). The default `append` calls `send_record` for each entry, and \
                acknowledges the LSN of the last one. (1.12)";
    check(actual == (true, 4, true), action, &actual, rule);
}

#[tokio::test(start_paused = true)]
async fn the_default_append_without_entries_asks_how_far_the_node_is() {
    let client = PlainClient::default();
    client.received.lock().unwrap().push(4);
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

struct BadFrame {
    description: &'static str,
    bytes: &'static [u8],
    /// Whether the sender closes its half of the connection afterwards.
    ends_stream: bool,
}

const BAD_FRAMES: [BadFrame; 5] = [
    BadFrame {
        description: "a frame of 4 GiB",
        bytes: &[0xff; 64],
        ends_stream: false,
    },
    BadFrame {
        description: "a frame of 16 MiB and one byte",
        bytes: &[1, 0, 0, 1],
        ends_stream: false,
    },
    BadFrame {
        description: "an empty frame",
        bytes: &[0; 4],
        ends_stream: false,
    },
    BadFrame {
        description: "a frame that is not JSON",
        bytes: b"\0\0\0\x08{\"never\"",
        ends_stream: false,
    },
    BadFrame {
        description: "a frame that ends early",
        bytes: b"\0\0\0\x08{",
        ends_stream: true,
    },
];

/// Enough connections to exhaust a server that leaks a slot for each.
const MANY_CONNECTIONS: usize = 300;
/// How long a node may take to close a connection, in real time.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(8);
const PRIMARY_PORT: u16 = 5301;
const REPLICA_PORT: u16 = PRIMARY_PORT + 1;

async fn check_connection_is_closed(frame: &BadFrame) {
    let what = frame.description;
    let stream = TcpStream::connect(own_address(REPLICA_PORT)).await;
    let mut stream = stream.unwrap_or_else(|error| {
        panic!(
            "connecting to node 2 to send {what}: got {error}, expected a connection: start() \
             binds the address, and invalid input closes only its own connection (1.12, 1.13)"
        )
    });
    // The node may have closed the connection already.
    let _ = stream.write_all(frame.bytes).await;
    if frame.ends_stream {
        let _ = stream.shutdown().await;
    }

    let mut rest = Vec::new();
    // The end of the stream or a reset: either way the other side closed it.
    let Ok(closed) = timeout(CLOSE_TIMEOUT, stream.read_to_end(&mut rest)).await else {
        let message = format!(
            "the connection {CLOSE_TIMEOUT:?} after {what}: got an open one, expected the node to \
             close it (1.12)"
        );
        panic!("{}", testbed::no_progress(message));
    };
    let action = format!("(bytes received, end of the stream) after {what}");
    let rule = "0 bytes: the node closes the connection without an answer";
    check(rest.is_empty(), &action, &(rest.len(), closed), rule);
}

#[tokio::test]
async fn bad_input_closes_one_connection_and_harms_nobody() {
    let primary = tcp_node(1, PRIMARY_PORT).await;
    let replica = tcp_node(2, PRIMARY_PORT).await;
    replica.start().await.must("start() on node 2");
    for frame in BAD_FRAMES.iter().cycle().take(MANY_CONNECTIONS) {
        check_connection_is_closed(frame).await;
    }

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

#[test]
fn heartbeats_agree_with_the_reference() {
    agree("heartbeats", Topic::Heartbeats);
}
