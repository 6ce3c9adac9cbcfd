use std::sync::{Arc, Mutex};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Duration, Instant};

use super::calls::Topic;
use super::messages::agree;
use super::{
    Cluster, ELECTION, HEARTBEAT, Link, Must, append, check, config, log_entry, own_address,
    record, response, texts,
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
    let cluster = Cluster::of(&[100, 90, 80], ReplicationMode::SemiSync).await;
    for id in [2, 3] {
        let outcome = cluster.node(id).apply(record(1, "a")).await;
        outcome.must(&format!("apply(LSN 1) on node {id}"));
    }
    tokio::time::sleep(ELECTION - HEARTBEAT).await;
    let _ = cluster.node(1).send_heartbeat().await;
    let now = Instant::now().into_std();
    for id in [2, 3] {
        let seen = state_of(&cluster.node(1), id).await;
        let came = (seen.role, seen.applied_lsn, seen.health);
        let done = format!("(role, applied_lsn, health) of node {id}, as node 1 knows it");
        let rule = "(Replica, Lsn(1), Healthy), because a node records the role and LSN from the answer to its \
                    heartbeat, and marks the node that answered as `Healthy` (1.12)";
        let expected = (NodeRole::Replica, Lsn(1), NodeHealth::Healthy);
        check(came == expected, &done, &came, rule);
        let seen = state_of(&cluster.node(id), 1).await;
        let silence = now.saturating_duration_since(seen.last_heartbeat);
        let done =
            format!("time since last_heartbeat of node 1, on node {id}, which just received one");
        let rule = "less than 100 ms: receiving a heartbeat updates the state of its sender";
        check(silence < HEARTBEAT, &done, &silence, rule);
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
        let done =
            format!("health of node {away} after a heartbeat that failed, and failure_detection()");
        let rule = "any health but Healthy: the last call to the node failed";
        check(health != NodeHealth::Healthy, &done, &health, rule);
        cluster.board.heal();
        tokio::time::sleep(HEARTBEAT * 3).await;
        let health = state_of(&cluster.node(1), away).await.health;
        let done = format!("health of node {away} 300 ms after it is reachable again");
        let rule = "Healthy: every node gets a heartbeat once per interval";
        check(health == NodeHealth::Healthy, &done, &health, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn the_mock_answers_as_it_was_told() {
    let mock = MockReplicationClient::new();
    mock.set_response(NodeId(2), response(2, NodeRole::Replica, 7));
    for (lsn, expected) in [(7, true), (6, false)] {
        let vote = mock.request_vote(NodeId(2), NodeId(1), Lsn(lsn)).await;
        let vote = vote.must("request_vote() of a node with a response");
        let done = format!("request_vote() for a candidate whose log ends at LSN {lsn}");
        let rule =
            format!("{expected}: the node has applied LSN 7, and votes only for LSN 7 or later");
        check(vote == expected, &done, &vote, &rule);
    }
    mock.set_response(NodeId(3), response(3, NodeRole::Primary, 0));
    let vote = mock.request_vote(NodeId(3), NodeId(1), Lsn(7)).await;
    check(
        matches!(vote, Ok(false)),
        "the mock's request_vote() for a node whose role is Primary",
        &vote,
        "Ok(false), because a primary gives no vote (1.12)",
    );
    let nominated = mock.nominate(NodeId(2)).await;
    check(
        matches!(nominated, Ok(None)),
        "the default nominate()",
        &nominated,
        "Ok(None) (1.12)",
    );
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
        "an error or a refusal, because the default `append` must not acknowledge a record that it could not send (1.12)",
    );
    let outcome = mock.send_record(NodeId(2), &record(8, "h")).await;
    let done = "send_record() after set_unreachable()";
    check(
        outcome.is_err(),
        done,
        &outcome,
        "an error: every call to the node fails",
    );
}

/// A client that implements only the three required methods. Its nodes accept every record.
#[derive(Default)]
struct Plain {
    taken: Mutex<Vec<u64>>,
}

#[async_trait::async_trait]
impl ReplicationClient for Plain {
    async fn send_record(&self, _: NodeId, record: &WalRecord) -> Result<(), ReplicationError> {
        self.taken.lock().unwrap().push(record.lsn.0);
        Ok(())
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let applied = self.taken.lock().unwrap().last().copied().unwrap_or(0);
        Ok(response(node.0, NodeRole::Replica, applied))
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Result<bool, ReplicationError> {
        Ok(true)
    }
}

#[tokio::test(start_paused = true)]
async fn without_epochs_a_node_acknowledges_only_what_it_holds() {
    let entries = Vec::from_iter((1..=3).map(|lsn| log_entry(1, lsn, "a")));
    for (prev, entries) in [((0, 0), entries), ((1, 3), Vec::new())] {
        let (client, count) = (Plain::default(), entries.len());
        let reply = client
            .append(NodeId(2), append((1, 1), prev, entries))
            .await;
        let taken = client.taken.lock().unwrap().clone();
        let done = format!(
            "the default append() of {count} entries after LSN {}, to an empty node that then holds {taken:?}",
            prev.1
        );
        let is_accepted = matches!(&reply, Ok(reply) if reply.accepted);
        let rule = "an error or a refusal, unless the node really holds LSNs 1 to 3 (1.12)";
        check(
            !is_accepted || (1..=3).all(|lsn| taken.contains(&lsn)),
            &done,
            &reply,
            rule,
        );
    }
    let cluster = Cluster::of(&[100, 90, 80], ReplicationMode::SemiSync).await;
    let outcome = cluster.node(2).apply(record(2, "b")).await;
    let rule = "an error, because LSN 1 is missing, and accepting LSN 2 would acknowledge LSN 1 too (1.5, 1.6)";
    check(
        outcome.is_err(),
        "apply(LSN 2) on an empty replica",
        &outcome,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_client_of_three_methods_is_enough() {
    let client = Arc::new(Plain::default());
    let config = config(1, &[100, 90], ReplicationMode::SemiSync);
    let manager = ReplicationManager::with_client(config, Arc::clone(&client) as _).await;
    let manager = manager.must("with_client()");
    manager.start().await.must("start()");
    for (lsn, text) in [(1, "a"), (2, "b")] {
        let outcome = manager.replicate_sync(record(lsn, text)).await;
        let done = format!(
            "replicate_sync(LSN {lsn}) with a client that has only the three required methods"
        );
        let rule = "Ok: node 2 votes in request_vote() and accepts the record in send_record()";
        check(outcome.is_ok(), &done, &outcome, rule);
    }
    let entries = vec![log_entry(1, 3, "c"), log_entry(1, 4, "d")];
    let reply = client
        .append(NodeId(2), append((1, 1), (1, 2), entries))
        .await;
    let reply = reply.must("default append() of LSN 3 and 4");
    let taken = client.taken.lock().unwrap().clone();
    let came = (reply.accepted, reply.lsn.0, taken.ends_with(&[3, 4]));
    let done =
        "(accepted, lsn, whether both records were sent) of the default append() of LSN 3 and 4";
    let rule = "(true, 4, true). The default `append` calls `send_record` for each entry, and acknowledges the \
                LSN of the last one. (1.12)";
    check(came == (true, 4, true), done, &came, rule);
}

#[tokio::test(start_paused = true)]
async fn the_default_append_without_entries_asks_how_far_the_node_is() {
    let client = Plain::default();
    client.taken.lock().unwrap().push(4);
    let mut came = Vec::new();
    for prev_lsn in [3, 4, 5] {
        let reply = client.append(NodeId(2), append((1, 1), (1, prev_lsn), Vec::new()));
        let reply = reply.await.must("default append() without entries");
        let done =
            format!("default append() without entries after LSN {prev_lsn}, to a node at LSN 4");
        let rule = "an acceptance, or a refusal whose `lsn` is a lower `prev_lsn` for the primary to try (1.3)";
        check(
            reply.accepted || reply.lsn.0 < prev_lsn,
            &done,
            &reply,
            rule,
        );
        came.push(reply.accepted);
    }
    let done = "`accepted` of the default append() without entries after LSN 3, 4 and 5, to a node at LSN 4";
    let rule = "[true, true, false]. Without entries, the default `append` accepts only if the node's \
                `applied_lsn` is at least `prev_lsn`. (1.12)";
    check(came == [true, true, false], done, &came, rule);
}

#[tokio::test]
async fn bad_input_closes_one_connection_and_harms_nobody() {
    let of = |id: u64| {
        let mut config = config(id, &[100, 90], ReplicationMode::Synchronous);
        config.nodes[0].address = own_address(5301);
        config.nodes[1].address = own_address(5302);
        // Real time passes here: no node may count as failed on a busy machine.
        config.election_timeout = Duration::from_secs(60);
        config.sync_timeout = Duration::from_secs(8);
        config
    };
    let primary = ReplicationManager::new(of(1)).await.must("new() of node 1");
    let replica = ReplicationManager::new(of(2)).await.must("new() of node 2");
    replica.start().await.must("start() on node 2");
    let no_json = [&[0, 0, 0, 8][..], b"{\"never\""].concat();
    let cut_off = [&[0, 0, 0, 8][..], b"{"].concat();
    for (what, bytes, ends) in [
        ("a frame of 4 GiB", vec![0xff; 64], false),
        ("a frame of 16 MiB and one byte", vec![1, 0, 0, 1], false),
        ("an empty frame", vec![0; 4], false),
        ("a frame that is not JSON", no_json, false),
        ("a frame that ends early", cut_off, true),
    ]
    .into_iter()
    .cycle()
    .take(300)
    {
        let mut stream = TcpStream::connect(own_address(5302)).await.unwrap_or_else(|error| {
            panic!(
                "connecting to node 2 to send {what}: got {error}, expected a connection: start() binds the \
                 address, and invalid input closes only its own connection (1.12, 1.13)"
            )
        });
        // The node may have closed the connection already.
        let _ = stream.write_all(&bytes).await;
        if ends {
            let _ = stream.shutdown().await;
        }
        let mut rest = Vec::new();
        // The end of the stream or a reset: either way the other side closed it.
        let closed = stream.read_to_end(&mut rest).await;
        let done = format!("(bytes received, end of the stream) after {what}");
        let rule = "0 bytes: the node closes the connection without an answer";
        check(rest.is_empty(), &done, &(rest.len(), closed), rule);
    }
    // A connection that stalls in a frame holds up no other.
    let mut stalled = TcpStream::connect(own_address(5302)).await;
    if let Ok(stream) = &mut stalled {
        let _ = stream.write_all(&[0, 0]).await;
    }
    primary.start().await.must("start() on node 1");
    let outcome = primary.replicate(record(1, "over TCP")).await;
    outcome.must("replicate(LSN 1) on node 1");
    let log = texts(&replica).await;
    let done = "log of node 2 after a write on node 1";
    let rule = "[\"over TCP\"]: the node still serves its other connections";
    check(log == ["over TCP"], done, &log, rule);
    primary.shutdown().await.must("shutdown() on node 1");
    replica.shutdown().await.must("shutdown() on node 2");
}

#[test]
fn heartbeats_agree_with_the_reference() {
    agree("heartbeats", Topic::Heartbeats);
}
