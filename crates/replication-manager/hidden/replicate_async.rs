use tokio::time::{Duration, Instant};

use super::calls::Topic;
use super::leading::{self, Scope};
use super::messages::agree;
use super::{
    Cluster, HEARTBEAT, Link, Must, PATIENCE, Run as _, append, check, config, heartbeat_from,
    log_entry, own_address, record, texts,
};
use crate::{Lsn, NodeRole, ReplicationManager, ReplicationMode, WalRecord};

#[tokio::test(start_paused = true)]
async fn apply_takes_records_in_order_and_once() {
    let cluster = Cluster::of(&[100, 90, 80], ReplicationMode::Asynchronous).await;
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
    let done = "log after apply() of LSN 1, 3, 1 and 2";
    let rule = "[\"a\", \"b\"]: each record once, in order";
    check(log == ["a", "b"], done, &log, rule);
    let outcome = cluster.node(1).apply(record(1, "z")).await;
    let rule = "an error: a primary accepts records from writers, not from another primary";
    check(
        outcome.is_err(),
        "apply(LSN 1) on a primary",
        &outcome,
        rule,
    );

    replica.on_append(append((1, 7), (0, 0), Vec::new())).await;
    for lsn in [3, 4, 3] {
        replica
            .apply(record(lsn, ""))
            .await
            .must("apply() of an empty record");
    }
    let reply = replica
        .on_heartbeat(heartbeat_from(3, NodeRole::Replica, 7))
        .await;
    let came = (reply.last_epoch.0, reply.response.applied_lsn.0);
    check(
        came == (7, 4),
        "(last_epoch, applied_lsn) after apply() of LSN 3, 4 and 3 in epoch 7",
        &came,
        "(7, 4). `apply` appends a record in the node's own epoch, and a duplicate changes nothing. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_was_away_gets_what_it_lacks() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for lsn in 1..=20 {
        cluster.write(1, &lsn.to_string()).await;
    }
    let outcome = cluster.node(1).wait_for_sync(Lsn(20)).await;
    outcome.must("wait_for_sync(LSN 20) on node 1");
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
        let done = format!("LSNs sent to node 3 after its {round} outage");
        let rule = "a list without LSN 1. The node already has LSNs 1 to 20, so the primary should send only the \
                    records that it lacks. (1.6)";
        check(!carried.contains(&1), &done, &carried, rule);
    }
}

/// Gives node 3 the time to reach `lsn`, even by one small append per interval. Returns how far it got.
async fn catch_up(cluster: &Cluster, lsn: u64) -> u64 {
    let (node, until) = (cluster.node(3), Instant::now() + PATIENCE * 3);
    while node.current_lsn().await < Lsn(lsn) && Instant::now() < until {
        tokio::time::sleep(HEARTBEAT).await;
    }
    node.current_lsn().await.0
}

#[tokio::test(start_paused = true)]
async fn a_long_log_arrives_whole_and_in_order() {
    let cluster = Cluster::three(ReplicationMode::Asynchronous).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    for lsn in 1..=4200 {
        cluster.write(1, &lsn.to_string()).await;
    }
    // Dozens of calls fail.
    tokio::time::sleep(HEARTBEAT * 40).await;
    cluster.board.heal();
    catch_up(&cluster, 4200).await;
    let log = texts(&cluster.node(3)).await;
    let wrong = log
        .iter()
        .zip(1u64..)
        .find(|(text, lsn)| **text != lsn.to_string());
    let came = (log.len(), wrong);
    let done = "(length, first wrong record) of the replica's log";
    check(
        came == (4200, None),
        done,
        &came,
        "(4200, None): all records arrive, in order",
    );

    let tail = cluster.node(3).records_from(Lsn(4200)).await;
    let came: Vec<_> = tail
        .iter()
        .map(|record| (record.lsn.0, record.timestamp))
        .collect();
    check(
        came == [(4200, 5200)],
        "(LSN, timestamp) in records_from(LSN 4200)",
        &came,
        "[(4200, 5200)], because a replica stores a record exactly as it was written (1.6)",
    );

    // More than a frame holds, in records of several sizes.
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    for length in [0, 1_100_000].into_iter().chain([200_000; 90]) {
        cluster.write(1, &"x".repeat(length)).await;
    }
    cluster.board.heal();
    let lsn = catch_up(&cluster, 92).await;
    check(
        lsn == 92,
        "current_lsn() of a node that had missed 19 MB",
        &lsn,
        "92, because a node that was unreachable must get all the records that it missed (1.6)",
    );
    let largest = cluster.board.largest_append();
    check(
        largest < 16 << 20,
        "the bytes of data in the largest append, after node 3 has missed 19 MB",
        &largest,
        "less than 16 MiB, the largest frame. The primary must split a long log into several appends. (1.6, 1.12)",
    );
}

#[tokio::test]
async fn a_replica_that_restarts_is_reached_over_tcp_again() {
    let of = |id: u64| {
        let mut config = config(id, &[100, 90], ReplicationMode::Synchronous);
        config.nodes[0].address = own_address(5201);
        config.nodes[1].address = own_address(5202);
        // Real time passes here: no node may count as failed on a busy machine.
        config.election_timeout = Duration::from_secs(60);
        config.sync_timeout = Duration::from_secs(8);
        config
    };
    let primary = ReplicationManager::new(of(1)).await.must("new() of node 1");
    let replica = ReplicationManager::new(of(2)).await.must("new() of node 2");
    replica.start().await.must("start() on node 2");
    primary.start().await.must("start() on node 1");
    let first = record(1, "\u{0}\u{1f}\u{7f} é");
    let outcome = primary.replicate(first.clone()).await;
    outcome.must("replicate(LSN 1) over TCP");
    replica.shutdown().await.must("shutdown() on node 2");
    let again = ReplicationManager::new(of(2))
        .await
        .must("new() of node 2 again");
    again.start().await.must("start() on node 2 again");
    // Longer than any buffer on the way: it arrives in many pieces.
    let long = WalRecord {
        data: (0..=255).cycle().take(100_000).collect(),
        ..record(2, "")
    };
    let outcome = primary.replicate(long.clone()).await;
    let rule = "Ok: the client reconnects to a node that restarted";
    let done = "replicate(LSN 2) after node 2 restarted";
    check(outcome.is_ok(), done, &outcome, rule);
    let held = again.records_from(Lsn(1)).await;
    let lengths: Vec<usize> = held.iter().map(|record| record.data.len()).collect();
    let same = held
        .iter()
        .map(|record| &record.data)
        .eq([&first.data, &long.data]);
    let done = "(same bytes, lengths) of the records on node 2";
    let rule = "(true, [6, 100000]): the records arrive unchanged";
    check(same, done, &(same, lengths), rule);
    primary.shutdown().await.must("shutdown() on node 1");
    again.shutdown().await.must("shutdown() on node 2");
}

#[test]
fn appends_leave_the_log_of_the_reference_and_truncate_a_long_log() {
    agree("appends", Topic::Log);
    testbed::paused_runtime!().run(truncate_a_long_log());
}

async fn truncate_a_long_log() {
    let cluster = Cluster::of(&[100, 90, 80], ReplicationMode::SemiSync).await;
    let node = cluster.node(2);
    for (epoch, count, expected) in [(1, 4200, 4200), (1, 1, 4200), (2, 1, 1)] {
        let entries = (1..=count).map(|lsn| log_entry(epoch, lsn, "")).collect();
        let reply = node.on_append(append((1, epoch), (0, 0), entries)).await;
        let came = (reply.accepted, node.current_lsn().await.0);
        let done = format!(
            "(accepted, current_lsn()) after LSN 1 to 4200 of epoch 1; the last append has LSN 1 to {count} of epoch {epoch}"
        );
        let rule = "A replica truncates its log only where a stored entry and a new entry have the same LSN but \
                    different epochs. It truncates at the first such LSN, however long the log is. (1.4)";
        testbed::check_eq(&done, came, (true, expected), rule);
    }
}

#[test]
fn logs_agree_with_the_reference() {
    leading::agree("logs", leading::Topic::Logs, &[Some(0)], Scope::Everything);
}
