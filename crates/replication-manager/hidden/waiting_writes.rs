//! Scenarios for the essential rule that a write succeeds exactly if enough replicas hold it (1.5).

use testbed::check_eq;
use tokio::time::{Duration, sleep, timeout};

use super::board::Message;
use super::cluster::{Observers, Voters, priorities};
use super::{
    Cluster, ELECTION, HEARTBEAT, LATENCY, Link, Must, THREE_VOTERS, check, config, heartbeat_from,
    in_time, record, try_call,
};
use crate::ReplicationMode::{self, Asynchronous, SemiSync, Synchronous};
use crate::{Lsn, NodeRole, ReplicationConfig};

/// Shorter than in other tests, because many calls here have to time out.
const SYNC_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy)]
enum WaitingCall {
    Replicate,
    ReplicateSync,
    WaitForSync,
}

impl WaitingCall {
    fn name(self) -> &'static str {
        match self {
            Self::Replicate => "replicate()",
            Self::ReplicateSync => "replicate_sync()",
            Self::WaitForSync => "wait_for_sync()",
        }
    }

    /// How many of the voting `replicas` must acknowledge this call.
    fn required(self, mode: ReplicationMode, replicas: u64) -> u64 {
        match (self, mode) {
            (Self::WaitForSync, _) | (_, Synchronous) => replicas,
            _ => 1,
        }
    }

    /// Makes the call on node 1, and checks that it returns in time. Returns whether it succeeded.
    async fn make(self, cluster: &Cluster) -> bool {
        let node = cluster.node(1);
        let last = node.current_lsn().await;
        let call = async {
            match self {
                Self::Replicate => node.replicate(record(last.0 + 1, "a")).await,
                Self::ReplicateSync => node.replicate_sync(record(last.0 + 1, "a")).await,
                Self::WaitForSync => node.wait_for_sync(last).await,
            }
        };
        let outcome = timeout(SYNC_TIMEOUT + HEARTBEAT * 2, call).await;
        let rule = "a result within `sync_timeout`, whatever the replicas do meanwhile (1.5)";
        check(outcome.is_ok(), self.name(), &outcome, rule);
        matches!(outcome, Ok(Ok(())))
    }
}

/// Tries each call in each mode, while fewer and fewer voters get records. An observer always does.
pub(super) async fn each_call_waits_for_its_replicas() {
    for voters in [2, 4] {
        for mode in [Synchronous, SemiSync, Asynchronous] {
            let priorities = priorities(Voters(voters), Observers(1));
            let config_of = |id| ReplicationConfig {
                sync_timeout: SYNC_TIMEOUT,
                ..config(id, &priorities, mode)
            };
            let cluster = Cluster::with(&priorities, config_of).await;
            cluster.node(1).start().await.must("start() on node 1");
            cluster.confirmed(&[1]).await;
            let replicas = voters - 1;
            let mut reachable = replicas;
            check_overlapping_calls(&cluster, mode, replicas, reachable).await;

            for id in (2..=voters).rev() {
                // Nodes 2 and 3 still answer heartbeats, so node 1 keeps its majority.
                match id {
                    2 => cluster.board.set_for(Message::Records, &[id], Link::Silent),
                    3 => cluster.board.set_for(Message::Records, &[id], Link::Cut),
                    _ => cluster.board.set(1, id, Link::Cut),
                }
                reachable -= 1;
                check_overlapping_calls(&cluster, mode, replicas, reachable).await;
            }
        }
    }
}

/// Makes three overlapping calls on node 1, whose records get to `reachable` of its `replicas`.
async fn check_overlapping_calls(
    cluster: &Cluster,
    mode: ReplicationMode,
    replicas: u64,
    reachable: u64,
) {
    let epoch = cluster.led_epoch(1).await;
    let check_call = async |call: WaitingCall, delay| {
        sleep(delay).await;
        let has_succeeded = call.make(cluster).await;
        // Whether the primary keeps its lead is another rule.
        if !has_succeeded && (epoch.is_none() || cluster.led_epoch(1).await != epoch) {
            return;
        }
        let required = call.required(mode, replicas);
        let action = format!(
            "whether {} succeeds in {mode:?} mode, while records reach an observer and \
             {reachable} of {replicas} voting replicas",
            call.name()
        );
        let rule = format!("This call needs {required} of the voting replicas. (1.5)");
        check_eq(&action, has_succeeded, reachable >= required, &rule);
    };

    let last_call = match mode {
        Asynchronous => WaitingCall::ReplicateSync,
        Synchronous | SemiSync => WaitingCall::Replicate,
    };
    tokio::join!(
        check_call(WaitingCall::ReplicateSync, LATENCY),
        check_call(WaitingCall::WaitForSync, LATENCY * 5),
        check_call(last_call, ELECTION),
    );
}

pub(super) async fn replicas_of_any_id_and_priority_acknowledge() {
    let cluster = Cluster::with_ids(&[(1, 100), (0, 50), (u64::MAX, 50)], Synchronous).await;
    cluster.start().await;
    let primary = cluster.confirmed(&cluster.ids()).await;

    let action = "a Synchronous write among the voters 1, 0 and u64::MAX, of which two have the \
                  same priority";
    let outcome = in_time(action, cluster.node(primary).replicate(record(1, "a"))).await;
    let rule = "Ok, because all replicas answer (1.5, 1.13)";
    check(outcome.is_ok(), action, &outcome, rule);
}

/// Node 2 reports LSNs in heartbeats and refusals, but its records are not the primary's.
pub(super) async fn a_diverged_log_acknowledges_nothing() {
    // Its log is shorter than the primary's, as long, or longer.
    for length in [2, 3, 9] {
        let cluster = Cluster::of(&THREE_VOTERS, Synchronous).await;
        cluster.give_log(1, 2, &[2, 2, 2]).await;
        cluster.give_log(2, 1, &vec![1; length]).await;
        sleep(ELECTION * 2).await;
        cluster.board.set_for(Message::Records, &[2], Link::Cut);
        cluster
            .board
            .set_for(Message::Probe, &[2], Link::AnswersLate);
        let primary = cluster.node(1);
        primary.start().await.must("start() on node 1");
        cluster.hand_over_to(1).await;

        let rule =
            "an error or no result, because only an accepted append acknowledges a record (1.5)";
        for lsn in [1, 3] {
            let outcome = timeout(ELECTION, primary.wait_for_sync(Lsn(lsn))).await;
            let action = format!(
                "wait_for_sync(LSN {lsn}) on a new primary with 3 records, while node 2 has \
                 {length} different ones and gets only heartbeats and probes"
            );
            check(!matches!(outcome, Ok(Ok(()))), &action, &outcome, rule);
        }
    }
}

/// What ends the lead of a primary.
#[derive(Debug, Clone, Copy)]
enum Cause {
    Demotion,
    NewerHeartbeat,
    NewerAppend,
    LostMajority,
}

/// A write waits while its record is replaced, and its node then leads again.
pub(super) async fn every_loss_of_the_lead_fails_waiting_writes() {
    for cause in [
        Cause::Demotion,
        Cause::NewerHeartbeat,
        Cause::NewerAppend,
        Cause::LostMajority,
    ] {
        // Without heartbeats, node 1 is not even elected when the write begins.
        for blocked in [Message::Probe, Message::Heartbeat] {
            replace_a_waiting_write(cause, blocked).await;
        }
    }
}

async fn replace_a_waiting_write(cause: Cause, blocked: Message) {
    let cluster = Cluster::of(&THREE_VOTERS, SemiSync).await;
    let node = cluster.node(1);
    cluster.board.set_for(blocked, &[2, 3], Link::Cut);
    cluster.board.set_for(Message::Records, &[2, 3], Link::Cut);
    node.start().await.must("start() on node 1");
    sleep(HEARTBEAT * 2).await;
    let write = cluster.begin_write(1, "lost").await;

    // Node 1 steps down, at the latest when the append of a newer primary replaces its record.
    let epoch = node.epoch().await.0 + 1;
    let news = heartbeat_from(2, NodeRole::Replica, epoch);
    match cause {
        Cause::Demotion => drop(try_call(node.demote()).await),
        Cause::NewerHeartbeat => {
            node.on_heartbeat(news.clone()).await;
        }
        Cause::NewerAppend => {}
        Cause::LostMajority => {
            cluster.board.part(&[1], &[2, 3], Link::Cut);
            sleep(ELECTION * 2).await;
        }
    }
    cluster.give_log(1, epoch, &[epoch]).await;
    cluster.give_log(2, epoch, &[]).await;
    cluster.node(3).on_heartbeat(news).await;

    // Node 1 leads again, and replicates the other record.
    cluster.board.heal();
    cluster.hand_over_to(1).await;
    cluster.begin_write(1, "later").await;
    let outcome = timeout(ELECTION, write).await;
    let action = format!(
        "whether replicate_sync(LSN 1) succeeds after its node has stepped down ({cause:?}), \
         stored another record at LSN 1, and won an election"
    );
    let rule = "When a primary loses the lead, its waiting writes fail, even if it is elected \
                again. (1.5)";
    check_eq(&action, matches!(outcome, Ok(Ok(Ok(())))), false, rule);
}
