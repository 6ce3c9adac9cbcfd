//! Criterion "replicate_async": the log reaches every node, whole and in order (1.6).

use tokio::time::{Duration, Instant};

use super::board::Message;
use super::calls::Topic;
use super::leading::{self, Scope};
use super::messages::agree;
use super::nodes::ASYNCHRONOUS;
use super::{
    Cluster, EMPTY_LOG, HEARTBEAT, Link, Must, PATIENCE, Run as _, THREE_VOTERS, append, check,
    heartbeat_from, log_entry, record, started_tcp_node, tcp_config, tcp_node, texts,
    wait_over_tcp,
};
use crate::{Epoch, Lsn, NodeRole, ReplicationManager, ReplicationMode, WalRecord};

/// More records than a batch or a bounded channel is likely to hold.
const LONG_LOG: u64 = 4200;
const MAX_FRAME_BYTES: usize = 16 << 20;
const MAX_RECORD_BYTES: usize = 2 << 20;
const FIRST_PORT: u16 = 5201;

#[tokio::test(start_paused = true)]
async fn apply_takes_records_in_order_and_once() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::Asynchronous).await;
    let replica = cluster.node(2);

    replica.apply(record(1, "a")).await.must("apply(LSN 1)");
    let outcome = replica.apply(record(3, "c")).await;
    let rule = "an error: LSN 2 is missing";
    check(outcome.is_err(), "apply(LSN 3) after LSN 1", &outcome, rule);

    let outcome = replica.apply(record(1, "a")).await;
    let rule = "Ok: a duplicate is no error";
    check(outcome.is_ok(), "apply(LSN 1) again", &outcome, rule);

    replica.apply(record(2, "b")).await.must("apply(LSN 2)");
    let log = texts(&replica).await;
    let action = "log after apply() of LSN 1, 3, 1 and 2";
    let rule = "[\"a\", \"b\"]: each record once, in order";
    check(log == ["a", "b"], action, &log, rule);

    let outcome = cluster.node(1).apply(record(1, "z")).await;
    let rule = "an error: a primary accepts records from writers, not from another primary";
    check(
        outcome.is_err(),
        "apply(LSN 1) on a primary",
        &outcome,
        rule,
    );

    apply_uses_the_current_epoch(&replica).await;
}

/// Continues with a replica that holds LSNs 1 and 2.
async fn apply_uses_the_current_epoch(replica: &ReplicationManager) {
    replica
        .on_append(append((1, 7), EMPTY_LOG, Vec::new()))
        .await;
    for lsn in [3, 4, 3] {
        replica
            .apply(record(lsn, ""))
            .await
            .must("apply() of an empty record");
    }
    let reply = replica
        .on_heartbeat(heartbeat_from(3, NodeRole::Replica, 7))
        .await;
    let actual = (reply.last_epoch.0, reply.response.applied_lsn.0);
    check(
        actual == (7, 4),
        "(last_epoch, applied_lsn) after apply() of LSN 3, 4 and 3 in epoch 7",
        &actual,
        "(7, 4). `apply` appends a record in the node's own epoch, and a duplicate changes \
         nothing. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_was_away_gets_what_it_lacks() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for lsn in 1..=20 {
        cluster.write(1, &lsn.to_string()).await;
    }
    catch_up(&cluster, 20).await;

    for round in ["first", "second"] {
        cluster.board.part(&[3], &[1, 2], Link::Cut);
        cluster.write(1, round).await;
        tokio::time::sleep(Duration::from_millis(300)).await;
        cluster.board.forget_traffic();
        cluster.board.heal();
        let log = texts(&cluster.node(1)).await;
        let log: Vec<&str> = log.iter().map(String::as_str).collect();
        cluster.logs_read(&[3], &log).await;

        let carried = cluster.board.carried(1, 3);
        let action = format!("LSNs sent to node 3 after its {round} outage");
        let rule = "a list without LSN 1. The node already has LSNs 1 to 20, so the primary \
                    should send only the records that it lacks. (1.6)";
        check(!carried.contains(&1), &action, &carried, rule);
    }

    cluster.board.set_for(Message::Probe, &[2, 3], Link::Cut);
    cluster.crash(1).await;
    cluster.hand_over_to(2).await;
    tokio::time::sleep(HEARTBEAT * 3).await;
    let carried = [cluster.board.carried(2, 3), cluster.board.carried(3, 2)].concat();
    let action = "LSNs that a new primary sends to an up-to-date replica, while all probes fail";
    let rule = "a list without LSN 1. A new primary first probes each replica, with an append \
                that has no entries. (1.6)";
    check(!carried.contains(&1), action, &carried, rule);
}

/// Waits for node 3 to reach `lsn`, and returns its last LSN. The time is enough for a primary that
/// sends only one small append per interval.
async fn catch_up(cluster: &Cluster, lsn: u64) -> u64 {
    let node = cluster.node(3);
    let deadline = Instant::now() + PATIENCE * 3;
    while node.current_lsn().await < Lsn(lsn) && Instant::now() < deadline {
        tokio::time::sleep(HEARTBEAT).await;
    }
    node.current_lsn().await.0
}

#[tokio::test(start_paused = true)]
async fn a_long_log_arrives_whole_and_in_order() {
    many_records_arrive_in_order().await;
    a_log_larger_than_a_frame_is_split().await;
}

async fn many_records_arrive_in_order() {
    let cluster = Cluster::three(ReplicationMode::Asynchronous).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    for lsn in 1..=LONG_LOG {
        cluster.write(1, &lsn.to_string()).await;
    }
    // Dozens of calls fail.
    tokio::time::sleep(HEARTBEAT * 40).await;
    cluster.board.heal();
    catch_up(&cluster, LONG_LOG).await;

    let log = texts(&cluster.node(3)).await;
    let wrong = log
        .iter()
        .zip(1u64..)
        .find(|(text, lsn)| **text != lsn.to_string());
    let actual = (log.len() as u64, wrong);
    let action = "(length, first wrong record) of the replica's log";
    check(
        actual == (LONG_LOG, None),
        action,
        &actual,
        "(4200, None): all records arrive, in order",
    );

    let tail = cluster.node(3).records_from(Lsn(LONG_LOG)).await;
    let actual: Vec<_> = tail
        .iter()
        .map(|record| (record.lsn.0, record.timestamp))
        .collect();
    check(
        actual == [(LONG_LOG, record(LONG_LOG, "").timestamp)],
        "(LSN, timestamp) in records_from(LSN 4200)",
        &actual,
        "[(4200, 5200)], because a replica stores a record exactly as it was written (1.6)",
    );
}

async fn a_log_larger_than_a_frame_is_split() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    // An empty record, one that exceeds a likely batch size, and then more than a frame holds.
    let lengths = [vec![0, 1_100_000], vec![200_000; 90]].concat();
    let last_lsn = lengths.len() as u64;
    for length in lengths {
        cluster.write(1, &"x".repeat(length)).await;
    }
    cluster.board.heal();
    let lsn = catch_up(&cluster, last_lsn).await;
    let action = "current_lsn() of a node that had missed 19 MB";
    let rule = "A node that was unreachable must get all the records that it missed. (1.6)";
    testbed::check_eq(action, lsn, last_lsn, rule);

    let largest = cluster.board.largest_append();
    check(
        largest < MAX_FRAME_BYTES,
        "the bytes of data in the largest append, after node 3 has missed 19 MB",
        &largest,
        "few enough to fit into a frame of 16 MiB once they are encoded. The primary must split a \
         long log into several appends. (1.6, 1.12)",
    );
}

async fn the_largest_record_and_a_backlog_cross_tcp() {
    let config = |id| {
        let mut config = tcp_config(
            id,
            &[100, 90],
            ReplicationMode::Asynchronous,
            FIRST_PORT + 2,
        );
        // A large frame needs many turns of the paused clock.
        config.election_timeout = Duration::from_secs(60);
        config
    };
    let primary = started_tcp_node(config(1)).await;
    // In hexadecimal or as a JSON array, this backlog exceeds a frame.
    let lengths = [vec![MAX_RECORD_BYTES], vec![200_000; 33]].concat();
    for (lsn, &length) in (1..).zip(&lengths) {
        let data = vec![u8::MAX; length];
        let outcome = primary
            .replicate(WalRecord {
                data,
                ..record(lsn, "")
            })
            .await;
        outcome.must(&format!("replicate() of {length} bytes"));
    }

    let replica = started_tcp_node(config(2)).await;
    let last = Lsn(lengths.len() as u64);
    wait_over_tcp(PATIENCE, async || replica.current_lsn().await == last).await;
    let action = "current_lsn() of a node that had missed 8.7 MB over TCP, with a record of 2 MiB";
    let rule = "Records of up to 2 MiB must arrive, and each append must fit into a frame once it \
                is encoded. (1.6, 1.12)";
    testbed::check_eq(action, replica.current_lsn().await, last, rule);
}

#[tokio::test]
async fn a_replica_that_restarts_is_reached_over_tcp_again() {
    records_arrive_after_a_restart().await;
    tokio::time::pause();
    the_largest_record_and_a_backlog_cross_tcp().await;
}

async fn records_arrive_after_a_restart() {
    let primary = tcp_node(1, FIRST_PORT).await;
    let replica = tcp_node(2, FIRST_PORT).await;
    replica.start().await.must("start() on node 2");
    primary.start().await.must("start() on node 1");
    let first = record(1, "\u{0}\u{1f}\u{7f} é");
    let outcome = primary.replicate(first.clone()).await;
    outcome.must("replicate(LSN 1) over TCP");

    replica.shutdown().await.must("shutdown() on node 2");
    let restarted = tcp_node(2, FIRST_PORT).await;
    restarted.start().await.must("start() on node 2 again");

    // This record exceeds the usual buffers, so it arrives in several reads.
    let long = WalRecord {
        data: (0..=255).cycle().take(100_000).collect(),
        ..record(2, "")
    };
    let outcome = primary.replicate(long.clone()).await;
    let rule = "Ok: the client reconnects to a node that restarted";
    let action = "replicate(LSN 2) after node 2 restarted";
    check(outcome.is_ok(), action, &outcome, rule);

    let held = restarted.records_from(Lsn(1)).await;
    let lengths: Vec<usize> = held.iter().map(|record| record.data.len()).collect();
    let same = held
        .iter()
        .map(|record| &record.data)
        .eq([&first.data, &long.data]);
    let action = "(same bytes, lengths) of the records on node 2";
    let rule = "(true, [6, 100000]): the records arrive unchanged";
    check(same, action, &(same, lengths), rule);

    primary.shutdown().await.must("shutdown() on node 1");
    restarted.shutdown().await.must("shutdown() on node 2");
}

#[test]
fn appends_leave_the_log_of_the_reference_and_truncate_a_long_log() {
    agree("appends", Topic::Log);
    testbed::paused_runtime!().run(truncate_a_long_log());
}

async fn truncate_a_long_log() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    let node = cluster.node(2);
    let check_append = async |Epoch(epoch), count, Lsn(expected)| {
        let entries = (1..=count).map(|lsn| log_entry(epoch, lsn, "")).collect();
        let reply = node.on_append(append((1, epoch), EMPTY_LOG, entries)).await;
        let actual = (reply.accepted, node.current_lsn().await.0);
        let action = format!(
            "(accepted, current_lsn()) after LSN 1 to 4200 of epoch 1; the last append has LSN 1 \
             to {count} of epoch {epoch}"
        );
        let rule = "A replica truncates its log only where a stored entry and a new entry have \
                    the same LSN but different epochs. It truncates at the first such LSN, however \
                    long the log is. (1.4)";
        testbed::check_eq(&action, actual, (true, expected), rule);
    };

    check_append(Epoch(1), LONG_LOG, Lsn(LONG_LOG)).await;
    // A duplicate of the first entry changes nothing, but a conflicting one replaces the whole log.
    check_append(Epoch(1), 1, Lsn(LONG_LOG)).await;
    check_append(Epoch(2), 1, Lsn(1)).await;
}

#[test]
fn logs_agree_with_the_reference() {
    leading::agree(
        "logs",
        leading::Topic::Logs,
        &[ASYNCHRONOUS],
        Scope::Everything,
    );
}
