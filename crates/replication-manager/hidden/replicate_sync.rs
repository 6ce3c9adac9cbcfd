//! Criterion "replicate_sync": a write succeeds only when enough replicas hold its record (1.5).

use tokio::task::JoinHandle;
use tokio::time::Duration;
use tokio::time::error::Elapsed;

use super::calls::Topic;
use super::driver::{self, Rule};
use super::leading::{self, Scope};
use super::messages::agree;
use super::nodes::{ASYNCHRONOUS, SEMI_SYNC, SYNCHRONOUS};
use super::{
    Cluster, ELECTION, EMPTY_LOG, FIVE_VOTERS, HEARTBEAT, LATE, LATENCY, Link, Must, Run as _,
    SYNC, THREE_VOTERS, append, check, check_setup, heartbeat_from, in_time, log_entry, record,
    waiting_writes,
};
use crate::{Lsn, NodeRole, ReplicationError, ReplicationMode};

#[tokio::test(start_paused = true)]
async fn a_replica_counts_once_however_often_it_acknowledges() {
    let cluster = Cluster::three(ReplicationMode::Synchronous).await;
    cluster.board.part(&[3], &[1, 2], Link::Cut);

    // Node 2's answers are lost for a while, so it gets the first record several times.
    cluster.board.set(1, 2, Link::LosesAnswers);
    let primary = cluster.node(1);
    let first = tokio::spawn(async move { primary.replicate(record(1, "a")).await });
    tokio::time::sleep(ELECTION / 2).await;
    cluster.board.heal();
    cluster.board.part(&[3], &[1, 2], Link::Cut);
    tokio::time::sleep(ELECTION / 2).await;

    // Node 2 acknowledges LSN 1, and then LSN 2: two answers that cover LSN 1.
    let primary = cluster.node(1);
    let second = tokio::spawn(async move { primary.replicate(record(2, "b")).await });
    for (lsn, write) in [(1, first), (2, second)] {
        let action = format!("replicate(LSN {lsn}) while node 3 is cut off");
        let outcome = in_time(&action, write).await.unwrap();
        let rule = "an error: node 2 acknowledged twice, but is only one of two replicas";
        check(outcome.is_err(), &action, &outcome, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_does_not_succeed_in_a_later_lead() {
    waiting_writes::every_loss_of_the_lead_fails_waiting_writes().await;
}

#[tokio::test(start_paused = true)]
async fn an_acknowledgement_counts_only_in_the_lead_in_which_it_was_given() {
    an_old_acknowledgement_is_discarded(2, Arrival::BeforeElection).await;
    an_old_acknowledgement_is_discarded(2, Arrival::AfterElection).await;
    an_old_acknowledgement_is_discarded(3, Arrival::BeforeElection).await;
    waiting_writes::a_diverged_log_acknowledges_nothing().await;
}

/// When an acknowledgement reaches a primary that is elected a second time.
#[derive(PartialEq)]
enum Arrival {
    BeforeElection,
    AfterElection,
}

/// Node `stale` acknowledges a record, and then replaces it with another primary's.
async fn an_old_acknowledgement_is_discarded(stale: u64, arrival: Arrival) {
    let third = if stale == 2 { 3 } else { 2 };
    let is_late = arrival == Arrival::AfterElection;
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    let primary = cluster.node(1);
    let replica = cluster.node(stale);
    tokio::time::sleep(HEARTBEAT).await;

    if is_late {
        cluster.board.part(&[1], &[third], Link::Cut);
        cluster.board.set(1, stale, Link::AnswersLate);
        cluster.begin_write(1, "a").await;
        // The replica has the record, and its answer is in flight.
        tokio::time::sleep(LATENCY * 5).await;
        cluster.board.heal();
    } else {
        cluster.begin_write(1, "a").await;
        let outcome = primary.wait_for_sync(Lsn(1)).await;
        outcome.must("wait_for_sync(LSN 1) on node 1");
    }

    // The replica follows another primary for a moment, and node 1 is elected again.
    cluster.board.part(&[stale], &[1, third], Link::Cut);
    let epoch = primary.epoch().await.0 + 1;
    let other = append(
        (third, epoch),
        EMPTY_LOG,
        vec![log_entry(epoch, 1, "other")],
    );
    let reply = replica.on_append(other).await;
    let action = "on_append() of a newer epoch on a replica";
    check_setup(
        reply.accepted,
        action,
        &reply,
        "accepted = true: the sender leads a newer epoch",
    );

    let news = heartbeat_from(stale, NodeRole::Replica, epoch);
    primary.on_heartbeat(news).await;
    cluster.hand_over_to(1).await;
    let outcome = tokio::time::timeout(LATE * 4, primary.wait_for_sync(Lsn(1))).await;
    let when = if is_late {
        ", and then got a late answer"
    } else {
        ""
    };
    let action = format!("wait_for_sync(LSN 1) after node 1 was elected again{when}");

    let rule = format!(
        "an error or no result. Node {stale} acknowledged LSN 1 before node 1 was elected again, \
         and now has a different record there. A new primary must discard all earlier \
         acknowledgements. (1.5)"
    );
    if let Ok(outcome) = outcome {
        check(outcome.is_err(), &action, &outcome, &rule);
    }
}

#[test]
fn an_acknowledgement_covers_every_record_before_it() {
    testbed::paused_runtime!().run(two_overlapping_writes_succeed());
    driver::check(Rule::WritesSucceed, 0..9);
    driver::check(Rule::RecordsArrive, 0..9);
}

async fn two_overlapping_writes_succeed() {
    let cluster = Cluster::three(ReplicationMode::SemiSync).await;
    let primary = cluster.node(1);
    let both = tokio::join!(
        primary.replicate_sync(record(1, "a")),
        primary.replicate_sync(record(2, "b")),
    );
    let action = "replicate_sync() of LSN 1 and LSN 2 at the same time";
    let rule = "(Ok(()), Ok(())): an acknowledgement covers all records before it";
    check(matches!(both, (Ok(()), Ok(()))), action, &both, rule);
}

#[tokio::test(start_paused = true)]
async fn an_acknowledgement_covers_no_more_than_what_was_sent() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    let replica = cluster.node(2);
    let old = ["a", "b", "never acknowledged"];
    let old = (1..).zip(old).map(|(lsn, text)| log_entry(1, lsn, text));
    let old = append((1, 1), EMPTY_LOG, old.collect());
    replica.on_append(old).await;

    // The appends come first from the primary that wrote the log, and then from its successor.
    for (primary, epoch, sent) in [(1, 1, 1), (1, 1, 2), (3, 2, 1), (3, 2, 2)] {
        let entries = (2..=sent).map(|lsn| log_entry(1, lsn, "b")).collect();
        let reply = replica
            .on_append(append((primary, epoch), (1, 1), entries))
            .await;
        let action = format!("the answer to an append of epoch {epoch} that ends at LSN {sent}");
        let rule = format!(
            "no acknowledgement beyond LSN {sent}. The replica's later entries may differ from the \
             primary's. (1.5)"
        );
        let is_beyond_end = reply.accepted && reply.lsn > Lsn(sent);
        check(!is_beyond_end, &action, &reply, &rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_primary_that_nobody_elected_acknowledges_nothing() {
    let cluster = Cluster::of(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[1, 2], &[3, 4, 5], Link::Cut);
    cluster.node(1).start().await.must("start() on node 1");
    cluster.node(2).start().await.must("start() on node 2");
    let action = "replicate_sync(LSN 1) on the first primary, which reaches one of four others";
    let outcome = in_time(action, cluster.node(1).replicate_sync(record(1, "a"))).await;
    let rule = "an error: no majority has elected it, and the others may elect another primary";
    check(outcome.is_err(), action, &outcome, rule);

    cluster.board.heal();
    cluster.node(3).start().await.must("start() on node 3");
    let primary = cluster.confirmed(&[1, 2, 3]).await;
    cluster.write(primary, "b").await;
}

#[test]
fn answers_to_appends_agree_with_the_reference() {
    agree("answers to appends", Topic::Answers);
    testbed::paused_runtime!().run(a_conflict_is_answered_with_a_lower_lsn());
}

async fn a_conflict_is_answered_with_a_lower_lsn() {
    let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.give_log(2, 1, &[1, 1, 1]).await;
    let probe = append((1, 2), (2, 2), Vec::new());
    let reply = cluster.node(2).on_append(probe).await;
    let action = "a probe for LSN 2 of epoch 2, at a replica with three entries of epoch 1";
    let rule = "a refusal with an `lsn` below 2, as the next `prev_lsn` to try (1.3)";
    check(reply.lsn < Lsn(2), action, &reply, rule);
}

#[test]
fn writes_agree_with_the_reference() {
    let modes = [SYNCHRONOUS, SEMI_SYNC, ASYNCHRONOUS];
    leading::agree("writes", leading::Topic::Writes, &modes, Scope::Everything);
}

#[test]
fn a_write_succeeds_only_if_enough_replicas_hold_it() {
    let modes = [SYNCHRONOUS, SEMI_SYNC, ASYNCHRONOUS];
    leading::agree(
        "acknowledged writes",
        leading::Topic::Writes,
        &modes,
        Scope::Bounds,
    );

    testbed::paused_runtime!().run(many_writes_wait_and_fail());
    testbed::paused_runtime!().run(waiting_writes::each_call_waits_for_its_replicas());
    testbed::paused_runtime!().run(waiting_writes::replicas_of_any_id_and_priority_acknowledge());
    driver::check(Rule::WritesWait, 0..12);
}

/// More writes than fit into a table or a channel of 32 waiters.
const MANY_WRITES: usize = 35;

/// The result of a write, or `Elapsed` if its caller has cancelled it.
type TimedWrite = Result<Result<(), ReplicationError>, Elapsed>;

/// Begins overlapping writes on node 1, and cancels each after `limit`.
async fn begin_many_writes(cluster: &Cluster, limit: Duration) -> Vec<JoinHandle<TimedWrite>> {
    let mut writes = Vec::new();
    for _ in 0..MANY_WRITES {
        let node = cluster.node(1);
        let lsn = node.current_lsn().await.0 + 1;
        writes.push(tokio::spawn(async move {
            tokio::time::timeout(limit, node.replicate(record(lsn, ""))).await
        }));
        tokio::time::sleep(LATENCY).await;
    }
    writes
}

/// Dozens of writes are cancelled and dozens time out, which must not keep later ones from
/// succeeding.
async fn many_writes_wait_and_fail() {
    let cluster = Cluster::three(ReplicationMode::Synchronous).await;
    let node = cluster.node(1);
    let epoch = node.epoch().await;
    // Whether the primary keeps its lead through this is another rule.
    let has_lost_lead = async || !node.is_confirmed().await || node.epoch().await != epoch;

    cluster.board.part(&[3], &[1, 2], Link::Cut);
    for limit in [LATE, SYNC * 2] {
        let writes = begin_many_writes(&cluster, limit).await;
        let mut long_log = heartbeat_from(3, NodeRole::Replica, node.epoch().await.0);
        long_log.applied_lsn = node.current_lsn().await;
        node.on_heartbeat(long_log).await;

        for write in writes {
            let outcome = write.await.expect("replicate() must not panic");
            if has_lost_lead().await {
                return;
            }
            let action = "one of many synchronous writes while node 3 gets no append, but reports \
                          a long log of epoch 0";
            let rule = "an error or no result, because node 3 has not acknowledged the record. A \
                        heartbeat that reports a long log is not an acknowledgement. (1.5)";
            check(!matches!(outcome, Ok(Ok(()))), action, &outcome, rule);
        }
    }

    // Let node 3 catch up first, which takes long if appends are small or retries are late.
    cluster.board.heal();
    for _ in 0..MANY_WRITES {
        if node.wait_for_sync(node.current_lsn().await).await.is_ok() {
            break;
        }
    }
    for write in begin_many_writes(&cluster, SYNC * 2).await {
        let outcome = write.await.expect("replicate() must not panic");
        if has_lost_lead().await {
            return;
        }
        let action =
            "one of many synchronous writes after dozens of others have failed or were cancelled";
        let rule = "Ok, because all replicas answer again (1.5)";
        check(matches!(outcome, Ok(Ok(()))), action, &outcome, rule);
    }
}
