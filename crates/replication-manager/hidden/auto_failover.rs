//! Criterion "auto_failover": the best replica replaces a failed primary (1.8).

use std::sync::Arc;

use tokio::time::{Duration, Instant, sleep};

use super::calls::Topic;
use super::fake_voters::FakeVoters;
use super::messages::agree;
use super::{
    Cluster, ELECTION, EMPTY_LOG, FIVE_VOTERS, HEARTBEAT, Link, Must, THREE_VOTERS, Watch, append,
    check, durability, heartbeat_from, in_time, log_entry, lone_node, record, takeovers, texts,
};
use crate::{Lsn, NodeId, NodeRole, ReplicationMode};

#[tokio::test(start_paused = true)]
async fn a_dead_primary_is_replaced_without_anybody_asking() {
    two_primaries_crash_in_a_row().await;
    a_newer_log_takes_over_from_a_longer_one().await;
    takeovers::any_bare_majority_takes_over().await;
    takeovers::a_primary_that_never_starts_is_replaced().await;
    takeovers::lost_elections_are_repeated().await;
    takeovers::a_demoted_primary_returns_if_no_other_node_can_win().await;
    takeovers::a_failover_ends_without_answers().await;
}

async fn two_primaries_crash_in_a_row() {
    let cluster = Cluster::running(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    let mut primary = 1;
    let mut alive = cluster.ids();
    for ordinal in ["first", "second"] {
        cluster.crash(primary).await;
        alive.retain(|&id| id != primary);
        let start = Instant::now();
        primary = cluster.confirmed(&alive).await;
        let took = start.elapsed();
        let action =
            format!("time until the nodes {alive:?} have a primary, after the {ordinal} crash");
        let rule = "at most 5 s. If a majority of the voters is alive, it must elect a primary \
                    within ten election timeouts. (1.8)";
        check(took <= ELECTION * 10, &action, &took, rule);

        cluster.write(primary, ordinal).await;
    }
}

/// The longer log ends in the older epoch, so only the other node can win.
async fn a_newer_log_takes_over_from_a_longer_one() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.crash(1).await;
    let longer = (1..=3).map(|lsn| log_entry(1, lsn, "a")).collect();
    let longer = append((1, 1), EMPTY_LOG, longer);
    cluster.node(2).on_append(longer).await;
    let newer = append((1, 2), EMPTY_LOG, vec![log_entry(2, 1, "a")]);
    cluster.node(3).on_append(newer).await;

    cluster.start().await;
    cluster.confirmed(&[2, 3]).await;
}

#[tokio::test(start_paused = true)]
async fn the_replica_with_the_acknowledged_records_takes_over() {
    for (behind, ahead) in [(2, 3), (3, 2)] {
        let cluster = Cluster::three(ReplicationMode::SemiSync).await;
        cluster.write(1, "a").await;
        let outcome = cluster.node(1).wait_for_sync(Lsn(1)).await;
        outcome.must("wait_for_sync(LSN 1) on node 1");
        cluster.board.part(&[behind], &[1, ahead], Link::Cut);
        cluster.write(1, "b").await;
        cluster.crash(1).await;
        cluster.board.heal();
        let winner = cluster.confirmed(&[2, 3]).await;
        let action =
            format!("new primary after LSN 2 reached only node {ahead}, and node 1 crashed");
        let rule = "the node that has LSN 2. That record was acknowledged, so only a node that \
                    holds it may be elected. (1.7, 1.8)";
        check(winner == ahead, &action, &winner, rule);

        cluster.write(winner, "c").await;
        cluster.logs_read(&[2, 3], &["a", "b", "c"]).await;
    }

    durability::no_call_elects_a_node_that_is_behind().await;
}

#[tokio::test(start_paused = true)]
async fn failovers_in_a_row_lose_nothing_that_was_acknowledged() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    let mut expected: Vec<String> = Vec::new();
    let mut primary = 1;
    let mut watch = Watch::default();
    for round in 0..6 {
        let others: Vec<u64> = (1..=3).filter(|&id| id != primary).collect();
        // One replica misses the write, and the other one in the next round.
        cluster
            .board
            .part(&[others[round % 2]], &[1, 2, 3], Link::Cut);
        let text = format!("round {round}");
        cluster.write(primary, &text).await;
        expected.push(text);
        cluster.board.heal();

        cluster.board.part(&[primary], &others, Link::Cut);

        // The old primary writes at the LSN that its successor will use next.
        let node = cluster.node(primary);
        let next = node.current_lsn().await.0 + 1;
        let action = format!("replicate_sync(LSN {next}) on node {primary}, cut off");
        let outcome = in_time(&action, node.replicate_sync(record(next, "lost"))).await;
        check(
            outcome.is_err(),
            &action,
            &outcome,
            "an error: no replica has the record",
        );

        cluster.confirmed(&others).await;
        watch.over(&cluster, Duration::from_millis(50)).await;
        cluster.board.heal();
        // The old primary may cause another election when it returns.
        watch.over(&cluster, ELECTION * 4).await;
        primary = cluster.confirmed(&[1, 2, 3]).await;
        cluster.write(primary, "kept").await;
        expected.push("kept".to_owned());

        // The failed write survives if the old primary has been elected again.
        let log = texts(&cluster.node(primary)).await;
        let log: Vec<&str> = log.iter().map(String::as_str).collect();
        let kept = log.iter().filter(|&&text| text != "lost");
        let action = format!(
            "the log of the primary, node {primary}, after {} failovers",
            round + 1
        );
        let rule = format!("the acknowledged records {expected:?}, in this order (1.5)");
        check(kept.eq(&expected), &action, &log, &rule);
        cluster.logs_read(&[1, 2, 3], &log).await;
    }

    durability::a_restarted_primary_loses_no_record().await;
}

#[tokio::test(start_paused = true)]
async fn a_node_takes_over_as_often_as_it_has_to() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.crash(1).await;
    let node = cluster.node(2);

    for time in 1..=3 {
        let outcome = node.auto_failover().await;
        let actual = (outcome, node.stats().await.failovers);
        let action =
            format!("(auto_failover(), stats().failovers) of node 2, failover number {time}");
        let rule = format!(
            "(Ok(NodeId(2)), {time}), because there is no primary, and node 3 votes for node 2 \
             (1.8)"
        );
        let expected = matches!(actual, (Ok(NodeId(2)), count) if count == time);
        check(expected, &action, &actual, &rule);

        let news = heartbeat_from(3, NodeRole::Replica, node.epoch().await.0 + 1);
        let primary = node.on_heartbeat(news).await.primary;
        let action = "`primary` in node 2's answer to a replica's heartbeat of a newer epoch";
        let rule = "None, because the node is no longer the primary and has not heard from \
                    another primary (1.4)";
        check(primary.is_none(), action, &primary, rule);

        sleep(ELECTION * 2).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_primary_stays_while_a_majority_answers() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    for situation in ["the start", "the crash of the first primary"] {
        sleep(ELECTION * 10).await;
        let primary = cluster.confirmed(&cluster.ids()).await;
        let epoch = cluster.led_epoch(primary).await;
        sleep(ELECTION * 20).await;

        let action = format!(
            "the epoch that node {primary} leads after {situation} and 10 s without faults"
        );
        let rule = "A primary keeps its lead while a majority of the voters, counting itself, \
                    answers it. (1.9, 1.14)";
        testbed::check_eq(&action, cluster.led_epoch(primary).await, epoch, rule);
        cluster.crash(primary).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_demoted_primary_makes_room() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    sleep(ELECTION * 4).await;
    let node = cluster.node(1);
    let led = node.epoch().await.0;
    node.demote().await.must("demote() on node 1");
    sleep(ELECTION - HEARTBEAT).await;
    let votes = cluster.board.votes();
    let has_stood = votes
        .iter()
        .any(|vote| vote.candidate == 1 && vote.epoch > led);
    let actual = (node.role().await, has_stood);
    let action = "(role, whether it got a new vote) of node 1, 400 ms after its demote()";
    let rule = "(Replica, false). A demoted primary must wait for an election timeout before it \
                stands for election again. (1.4)";
    check(actual == (NodeRole::Replica, false), action, &actual, rule);
}

#[tokio::test(start_paused = true)]
async fn a_low_priority_waits_longer_and_an_observer_never_takes_over() {
    an_observer_never_takes_over().await;
    the_lowest_priority_waits_longest().await;
}

async fn an_observer_never_takes_over() {
    let cluster = Cluster::of(&[100, 90, 80, 0], ReplicationMode::SemiSync).await;
    cluster.give_log(4, 1, &[1]).await;
    sleep(ELECTION * 2).await;

    let observer = cluster.node(4);
    let _ = observer.auto_failover().await;
    let action = "role() of an observer with the longest log, after auto_failover()";
    testbed::check_eq(
        action,
        observer.role().await,
        NodeRole::Observer,
        "An observer must never become the primary, even if it has the longest log. (1.13)",
    );
}

async fn the_lowest_priority_waits_longest() {
    let cluster = Cluster::of(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.give_log(5, 1, &[1]).await;
    cluster.crash(3).await;
    let last = cluster.node(5);
    last.start().await.must("start()");

    sleep(ELECTION + HEARTBEAT * 3).await;
    let epoch = last.epoch().await.0;
    check(
        epoch == 1,
        "epoch() of the last of five voters, 800 ms after it heard the primary of epoch 1",
        &epoch,
        "1. A voter waits for the election timeout before it starts a failover. It waits one more \
         heartbeat interval for each voter that has a higher priority. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_behind_asks_the_better_one_to_stand() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[1], &[2, 3], Link::Cut);
    cluster.follow_once(2).await;
    let entries = vec![log_entry(1, 1, "a")];
    cluster
        .node(3)
        .on_append(append((1, 1), EMPTY_LOG, entries))
        .await;
    sleep(ELECTION + HEARTBEAT).await;

    let winner = cluster.node(2).auto_failover().await;
    let actual = (winner, cluster.node(3).is_confirmed().await);
    let action =
        "auto_failover() on node 2, which lacks a record of node 3, and is_confirmed() on node 3";
    let rule = "(Ok(NodeId(3)), true). A node whose log is behind must nominate the voter with \
                the best log, which then stands for election. (1.8)";
    check(
        matches!(actual, (Ok(NodeId(3)), true)),
        action,
        &actual,
        rule,
    );

    let node = lone_node(2, &THREE_VOTERS, Arc::new(FakeVoters::Silent)).await;
    let action = "auto_failover() while the other nodes answer only heartbeats";
    let outcome = in_time(action, node.auto_failover()).await;
    let rule = "an error, because there is no new primary to return (1.8)";
    check(outcome.is_err(), action, &outcome, rule);
}

#[test]
fn failovers_agree_with_the_reference() {
    agree("failovers", Topic::Failover);
}
