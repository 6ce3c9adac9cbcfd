//! Criterion "reads and writes": a write succeeds when it is committed and applied, and a read
//! shows all such writes.

use std::time::Duration;

use openraft::SnapshotPolicy;
use openraft::storage::RaftLogStorage;
use testbed::{check, check_eq, ms};
use tokio::time::{Instant, sleep, timeout};

use super::cluster::{Cluster, acknowledges, delete, set, settle, text, try_read};
use crate::{Config, MAX_REQUEST_BYTES, REQUEST_TIMEOUT, RaftError, RaftNode, Response};

/// `REQUEST_TIMEOUT` with some tolerance.
const MAX_CALL_TIME: Duration = REQUEST_TIMEOUT.saturating_add(ms(100));

const READS_LAST_WRITE: &str = "A read at the leader must return the value of the last write that \
    returned before the read began. (1.6)";

#[tokio::test(start_paused = true)]
async fn a_leader_answers_with_the_state_machine() {
    let cluster = Cluster::new(1).await;
    let node = cluster.node(1);
    let rule = "At the leader, `client_write` returns the state machine's response. A `Set` gives \
                `Ok`. A `Delete` gives `Value` with the removed value. (1.4, 1.6)";
    let written = node.client_write(set("key", "value")).await;
    check_eq("a set", written, Ok(Response::Ok), rule);

    settle().await;
    let metrics = node.metrics();
    check_eq(
        "last_applied after a write",
        metrics.last_applied,
        metrics.last_log_index,
        "`client_write` may return only after the write has been applied on this node. (1.6)",
    );

    let read = node.client_read("key").await;
    check_eq(
        "a read",
        read,
        Ok(Some(b"value".to_vec())),
        READS_LAST_WRITE,
    );

    let written = node.client_write(set("", "value")).await;
    let is_error = matches!(written, Ok(Response::Error(_)));
    check(
        is_error,
        "a set with an empty key",
        &written,
        "`Ok(Error)`, because the state machine answers an empty key with `Response::Error` (1.4, \
         1.6)",
    );

    let deleted = node.client_write(delete("key")).await;
    check_eq(
        "a deletion",
        deleted,
        Ok(Response::Value(Some(b"value".to_vec()))),
        rule,
    );

    let read = node.client_read("key").await;
    check_eq(
        "a read after the deletion",
        read,
        Ok(None),
        "A read of a key that has been deleted must return `None`. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_names_the_leader() {
    let cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    let rule = "Only the leader serves reads and writes. A follower returns `NotLeader` with the \
                id of the leader. (1.6)";
    for id in cluster.others(leader) {
        let knows_leader = || cluster.node(id).current_leader() == Some(leader);
        cluster
            .until_true("a follower knows the leader", knows_leader)
            .await;

        let written = cluster.node(id).client_write(set("key", "value")).await;
        check_eq(
            "a write at a follower",
            written,
            Err(RaftError::NotLeader(Some(leader))),
            rule,
        );

        let read = cluster.node(id).client_read("key").await;
        check_eq(
            "a read at a follower",
            read,
            Err(RaftError::NotLeader(Some(leader))),
            rule,
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_cut_off_confirms_no_write() {
    let cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.write("key", "before").await;
    cluster.cut(&[leader]);

    // The first two would not change this node's state, but need a majority all the same.
    for request in [set("key", "before"), delete("absent"), set("key", "lost")] {
        let action = format!("whether a leader that was cut off acknowledges {request:?}");
        let is_acknowledged = acknowledges(cluster.node(leader), request).await;
        let rule = "A write needs a majority, and one of three nodes is not a majority. (1.6)";
        check_eq(&action, is_acknowledged, false, rule);
    }

    cluster.write("key", "after").await;
    cluster.links.heal();
    sleep(REQUEST_TIMEOUT).await;
    let read = cluster.read("key").await;
    let rule = "After a partition heals, a read must return the last value that a majority has \
                stored. The writes of the isolated leader are discarded. (1.6)";
    check_eq(
        "a read after the partition",
        read.as_deref(),
        Some("after"),
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_cut_off_shows_no_old_value() {
    let cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.write("key", "old").await;
    let read = cluster.read("key").await;
    check_eq(
        "a read at the leader",
        read.as_deref(),
        Some("old"),
        READS_LAST_WRITE,
    );

    // The old leader is asked only for reads, since a failed write might warn it.
    cluster.cut(&[leader]);
    for key in ["key", "new key"] {
        let write = async |cluster: &Cluster| {
            for id in cluster.others(leader) {
                if acknowledges(cluster.node(id), set(key, "new")).await {
                    return Some(());
                }
            }
            None
        };
        cluster
            .until("the other nodes accept a write (1.7)", write)
            .await;
    }

    // The first read is repeated, since a failed confirmation must not count for a later read.
    for key in ["key", "new key", "key"] {
        let read = try_read(cluster.node(leader), key).await;
        let action = format!(
            "a read of {key:?} at a leader that was cut off, after another one has written it"
        );
        check(
            read.is_none(),
            &action,
            &read,
            "an error, because a leader must confirm with a majority that it still leads before it \
             serves a read (1.6)",
        );
    }

    // An empty value is a write like any other, and must not read as a missing key.
    cluster.write("key", "").await;
    let read = cluster.read("key").await;
    check_eq(
        "a read of an empty value",
        read.as_deref(),
        Some(""),
        READS_LAST_WRITE,
    );
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_shows_what_the_old_one_acknowledged() {
    let mut cluster = Cluster::new(3).await;
    for round in 0..4 {
        let leader = cluster.leader().await;
        let value = round.to_string();
        cluster.write("key", &value).await;

        cluster.kill(leader).await;
        let read = cluster.read("key").await;
        let action = "the first read at a new leader, after the old one acknowledged a write and \
                      failed";
        check_eq(
            action,
            read,
            Some(value),
            "A read must see every write that was acknowledged before the read began. This \
             includes writes that an earlier leader acknowledged. (1.6)",
        );

        cluster.start(leader).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_waits_until_it_has_applied_what_was_acknowledged() {
    let mut cluster = Cluster::new(3).await;
    cluster.write("key", "old").await;
    let leader = cluster.leader().await;
    sleep(ms(100)).await;

    // When the write returns, the followers have the entry but do not know that it is committed.
    cluster.links.delay(ms(5));
    cluster.write("key", "new").await;

    // Reads are tried so often that one reaches the new leader before its first round trip ends.
    cluster.kill(leader).await;
    let read = cluster.read("key").await;
    check_eq(
        "the first read at a new leader, after the old one acknowledged \"new\"",
        read.as_deref(),
        Some("new"),
        "A new leader must apply everything that was acknowledged before it serves a read. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_restarted_leader_shows_what_it_acknowledged() {
    read_after_restart(Restart::Leader, SnapshotPolicy::Never).await;
    read_after_restart(Restart::AllNodes, SnapshotPolicy::Never).await;
    read_after_restart(Restart::Leader, SnapshotPolicy::LogsSinceLast(40)).await;
}

enum Restart {
    Leader,
    AllNodes,
}

async fn read_after_restart(restart: Restart, snapshot_policy: SnapshotPolicy) {
    const WRITES: u32 = 60;
    // With such small batches, the restarted leader needs several round trips to learn what its
    // followers have, just as it would with a long log and the default of 300 entries.
    let config = Config {
        max_payload_entries: 2,
        snapshot_policy,
        ..Config::default()
    };
    let mut cluster = Cluster::with(3, config).await;
    let leader = cluster.leader().await;
    for n in 1..=WRITES {
        cluster.write("key", &n.to_string()).await;
    }

    let restarted = match restart {
        Restart::Leader => vec![leader],
        Restart::AllNodes => cluster.running(),
    };
    for &id in &restarted {
        cluster.kill(id).await;
    }
    cluster.links.delay(ms(5));
    for &id in &restarted {
        cluster.start(id).await;
    }

    // A node may refuse reads until it has caught up.
    let read = match try_read(cluster.node(leader), "key").await {
        Some(value) => value,
        None => cluster.read("key").await,
    };
    let action = format!(
        "the first read after leader {leader} acknowledged the values 1 to {WRITES}, and the nodes \
         {restarted:?} restarted"
    );
    let rule = "A read must see every acknowledged write, even at a leader that has just \
                restarted. (1.6)";
    check_eq(&action, read, Some(WRITES.to_string()), rule);
}

#[tokio::test(start_paused = true)]
async fn without_a_majority_each_call_ends_in_time() {
    let (cluster, leader) = isolate_leader(ms(50)).await;
    a_write_times_out(&leader).await;
    a_read_times_out(&leader).await;
    timed_out_writes_block_no_later_one(&cluster, &leader).await;
}

#[tokio::test(start_paused = true)]
async fn no_client_waits_forever_for_a_majority() {
    // Keeping to `REQUEST_TIMEOUT` is not essential.
    const PATIENCE: Duration = Duration::from_secs(120);
    let (cluster, leader) = isolate_leader(ms(1_000)).await;
    let expected = "the call to return. Without a majority, it must end with an error instead of \
                    waiting forever. (1.6)";

    let written = timeout(PATIENCE, leader.client_write(set("key", "value"))).await;
    let action = format!("`client_write` at a leader that has been cut off for {PATIENCE:?}");
    check(written.is_ok(), &action, &written, expected);

    let read = timeout(PATIENCE, leader.client_read("key")).await;
    let action = format!("`client_read` at a leader that has been cut off for {PATIENCE:?}");
    check(read.is_ok(), &action, &read, expected);

    cluster.links.heal();
    cluster.write("key", "later").await;
    check_eq(
        &testbed::in_setup("a read after the leader was reconnected, and a write has succeeded"),
        cluster.read("key").await.as_deref(),
        Some("later"),
        READS_LAST_WRITE,
    );
}

/// Starts three nodes and cuts off their leader. No election takes place for a minute.
async fn isolate_leader(heartbeat_interval: Duration) -> (Cluster, RaftNode) {
    let config = Config {
        heartbeat_interval: heartbeat_interval.as_millis() as u64,
        election_timeout_min: 60_000,
        election_timeout_max: 70_000,
        ..Config::default()
    };
    let cluster = Cluster::with(3, config).await;
    let id = cluster.leader().await;
    cluster.cut(&[id]);
    let leader = cluster.node(id).clone();
    (cluster, leader)
}

async fn a_write_times_out(leader: &RaftNode) {
    let start = Instant::now();
    let written = timeout(MAX_CALL_TIME * 2, leader.client_write(set("key", "value"))).await;
    check(
        matches!(written, Ok(Err(RaftError::Network(_)))),
        "a write without a majority",
        &written,
        "`Network` (1.6)",
    );
    check(
        (REQUEST_TIMEOUT * 9 / 10..=MAX_CALL_TIME).contains(&start.elapsed()),
        "the time until a write without a majority returns",
        &start.elapsed(),
        "2 s, which is `REQUEST_TIMEOUT` (1.6)",
    );
}

async fn a_read_times_out(leader: &RaftNode) {
    let start = Instant::now();
    let read = leader.client_read("key").await;
    check(
        matches!(read, Err(RaftError::Network(_))),
        "a read without a majority",
        &read,
        "`Network` (1.6)",
    );
    check(
        start.elapsed() <= MAX_CALL_TIME,
        "the time until a read without a majority returns",
        &start.elapsed(),
        "at most 2 s (1.6)",
    );
}

async fn timed_out_writes_block_no_later_one(cluster: &Cluster, leader: &RaftNode) {
    // This many writes exhaust a node that leaks a slot at each timeout.
    for _ in 0..300 {
        let leader = leader.clone();
        tokio::spawn(async move { leader.client_write(set("key", "late")).await });
    }
    sleep(MAX_CALL_TIME).await;

    cluster.links.heal();
    cluster
        .write("key", "after 300 writes that have timed out")
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_request_that_is_too_large_is_refused() {
    let cluster = Cluster::new(1).await;
    let node = cluster.node(1);
    let set_of_size = |bytes: usize| set("key", &"x".repeat(bytes - "key".len()));
    let written = node.client_write(set_of_size(MAX_REQUEST_BYTES)).await;
    check_eq(
        "a write of 1 MiB",
        written,
        Ok(Response::Ok),
        "A request whose key and value together have at most `MAX_REQUEST_BYTES`, which is 1 MiB, \
         must be accepted. (1.6)",
    );

    settle().await;
    let before = node.metrics().last_log_index;
    // This key is too long in bytes, but not in characters.
    let long_key = "é".repeat(MAX_REQUEST_BYTES / 2 + 1);
    for (request, action) in [
        (
            set_of_size(MAX_REQUEST_BYTES + 1),
            "a write of 1 MiB and a byte",
        ),
        (delete(&long_key), "a deletion of a key of over 1 MiB"),
        (set(&long_key, ""), "a write of a key of over 1 MiB"),
    ] {
        let written = node.client_write(request).await;
        check(
            matches!(written, Err(RaftError::Refused(_))),
            action,
            &written,
            "`Refused` (1.6)",
        );
    }

    settle().await;
    let after = node.metrics().last_log_index;
    check_eq(
        "the last index after a refused write",
        after,
        before,
        "A request of more than 1 MiB must be refused without adding anything to the log. (1.6)",
    );

    let read = node.client_read("key").await.map(|value| value.map(text));
    let length = read.map(|value| value.map(|value| value.len()));
    check_eq(
        "the length of the stored value after the larger writes were refused",
        length,
        Ok(Some(MAX_REQUEST_BYTES - "key".len())),
        "A refused write changes nothing, so the key keeps the value of the last write that was \
         accepted. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn no_request_blocks_later_ones() {
    let cluster = Cluster::new(1).await;
    let node = cluster.node(1);
    let last_entry = async || {
        settle().await;
        let state = cluster
            .disk(1)
            .after_crash()
            .open_storage()
            .get_log_state()
            .await;
        state.expect("the disk works").last_log_id
    };

    // This fits in no message. Enforcing the exact limit of 1 MiB is not essential.
    let huge = "x".repeat(5 << 20);
    for (request, action) in [
        (set("key", &huge), "a write of a value of 5 MiB"),
        (set(&huge, ""), "a write of a key of 5 MiB"),
        (delete(&huge), "a deletion of a key of 5 MiB"),
    ] {
        let before = last_entry().await;
        let _ = node.client_write(request).await;
        check_eq(
            &format!("the last entry of the log after {action}"),
            last_entry().await,
            before,
            "An oversized request must not be added to the log, because an entry that fits in no \
             message would block all later ones. (1.6)",
        );
        check_next_write_succeeds(node, action).await;
    }

    // These may enter the log, but applying them must not stop the node.
    for (request, action) in [
        (set("", "value"), "a write of an empty key"),
        (delete(""), "a deletion of an empty key"),
        (delete("absent"), "a deletion of a missing key"),
    ] {
        let _ = node.client_write(request).await;
        settle().await;
        check_next_write_succeeds(node, action).await;
    }
}

async fn check_next_write_succeeds(node: &RaftNode, after: &str) {
    let written = node.client_write(set("key", "value")).await;
    check(
        written.is_ok(),
        &format!("a write after {after}"),
        &written,
        "`Ok`, because an earlier request must never block later requests (1.4, 1.6)",
    );
}
