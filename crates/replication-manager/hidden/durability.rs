//! Scenarios for the essential rule that no failover loses an acknowledged record (1.4, 1.5).

use testbed::check_eq;
use tokio::time::sleep;

use super::cluster::{ElectionCall, Observers, Voters, priorities};
use super::{
    Cluster, ELECTION, HEARTBEAT, Link, Must, THREE_VOTERS, append, check, heartbeat_from, texts,
};
use crate::NodeRole;
use crate::ReplicationMode::SemiSync;

/// Creates three idle voters, whose primary of epoch 2, node 3, has crashed. The logs of nodes 1
/// and 2 are given as the epochs of their entries.
async fn after_crash(first_log: &[u64], second_log: &[u64]) -> Cluster {
    let cluster = Cluster::of(&THREE_VOTERS, SemiSync).await;
    cluster.give_log(1, 2, first_log).await;
    cluster.give_log(2, 2, second_log).await;
    cluster.crash(3).await;
    sleep(ELECTION * 2).await;
    cluster
}

/// Promotes node 1 while it is cut off, and gives it `count` writes.
async fn write_without_election(cluster: &Cluster, count: usize) {
    cluster.board.part(&[1], &[2], Link::Cut);
    for _ in 0..count {
        // A repeated promotion must not turn the earlier writes into ordinary records.
        ElectionCall::Promote.make(&cluster.node(1)).await;
        cluster.begin_write(1, "never elected").await;
    }
    cluster.board.heal();
}

/// Node 1 lacks a record that node 2 has acknowledged, and tries twice to be elected.
pub(super) async fn no_call_elects_a_node_that_is_behind() {
    let shorter_and_older: &[u64] = &[1];
    let shorter = &[1, 2];
    let longer_but_older = &[1, 1, 1, 1];
    for log in [shorter_and_older, shorter, longer_but_older] {
        for early_writes in [0, 3] {
            for call in ElectionCall::ALL {
                let cluster = after_crash(log, &[1, 2, 2]).await;
                write_without_election(&cluster, early_writes).await;
                let node = cluster.node(1);
                call.make(&node).await;
                call.make(&node).await;

                let action = format!(
                    "is_confirmed() after two calls of {call} on a node with entries of the \
                     epochs {log:?} and {early_writes} writes from before an election, when the \
                     only other living voter has [1, 2, 2]"
                );
                let rule = "A candidate whose log is behind must lose. Its ballots name its last \
                            entry, not counting records that wait for the election. (1.4, 1.7)";
                check_eq(&action, node.is_confirmed().await, false, rule);
            }
        }
    }
}

/// If a new primary changed the epochs of old records, replicas would truncate them as conflicts.
pub(super) async fn inherited_records_keep_their_epoch() {
    for early_writes in [0, 1] {
        let cluster = after_crash(&[1, 2], &[1]).await;
        write_without_election(&cluster, early_writes).await;
        cluster.node(1).start().await.must("start() on node 1");
        cluster.hand_over_to(1).await;
        cluster.write(1, "new").await;

        let epoch = cluster.node(1).epoch().await.0;
        let probe = append((1, epoch), (2, 2), Vec::new());
        let reply = cluster.node(2).on_append(probe).await;
        let action = format!(
            "a probe for LSN 2 of epoch 2, at a replica that got this record from the primary of \
             epoch {epoch}"
        );
        let rule =
            "accepted = true: an entry keeps the epoch of the primary that wrote it (1.3, 1.4)";
        check(reply.accepted, &action, &reply, rule);
    }
}

/// The first primary returns empty, with the role `Primary`, and is needed for the next failover.
pub(super) async fn a_restarted_primary_loses_no_record() {
    let cluster = Cluster::three(SemiSync).await;
    cluster.write(1, "a").await;
    sleep(HEARTBEAT * 2).await;
    cluster.crash(1).await;
    let successor = cluster.confirmed(&[2, 3]).await;
    cluster.write(successor, "b").await;

    cluster.board.part(&[1], &[2, 3], Link::Cut);
    cluster.restart(1).await;
    for _ in 0..3 {
        cluster.begin_write(1, "never elected").await;
    }
    cluster.board.heal();
    sleep(ELECTION * 4).await;
    let primary = cluster.confirmed(&[1, 2, 3]).await;
    cluster.write(primary, "c").await;
    cluster.logs_read(&[1, 2, 3], &["a", "b", "c"]).await;

    cluster.crash(primary).await;
    let primary = cluster.confirmed(&cluster.ids()).await;
    cluster.logs_read(&[primary], &["a", "b", "c"]).await;
}

/// A message that tells a primary of a newer epoch.
#[derive(Debug, Clone, Copy)]
enum News {
    HeartbeatFrom(NodeRole),
    MatchingAppend,
    MismatchedAppend,
    HeartbeatReply { from: u64 },
}

const OBSERVER: u64 = 4;

impl News {
    async fn deliver(self, cluster: &Cluster, epoch: u64) {
        let primary = cluster.node(1);
        match self {
            Self::HeartbeatFrom(role) => {
                let sender = match role {
                    NodeRole::Observer => OBSERVER,
                    _ => 3,
                };
                primary
                    .on_heartbeat(heartbeat_from(sender, role, epoch))
                    .await;
            }
            Self::MatchingAppend => cluster.give_log(1, epoch, &[]).await,
            Self::MismatchedAppend => {
                let probe = append((3, epoch), (epoch, 9), Vec::new());
                primary.on_append(probe).await;
            }
            Self::HeartbeatReply { from } => {
                let heartbeat = heartbeat_from(2, NodeRole::Replica, epoch);
                cluster.node(from).on_heartbeat(heartbeat).await;
                sleep(ELECTION * 2).await;
            }
        }
    }
}

pub(super) async fn any_message_deposes_a_running_primary() {
    for news in [
        News::HeartbeatFrom(NodeRole::Primary),
        News::HeartbeatFrom(NodeRole::Candidate),
        News::HeartbeatFrom(NodeRole::Observer),
        News::MatchingAppend,
        News::MismatchedAppend,
        News::HeartbeatReply { from: 3 },
        News::HeartbeatReply { from: OBSERVER },
    ] {
        let cluster = Cluster::of(&priorities(Voters(3), Observers(1)), SemiSync).await;
        let primary = cluster.node(1);
        primary.start().await.must("start() on node 1");
        cluster.confirmed(&[1]).await;
        cluster.write(1, "a").await;
        sleep(HEARTBEAT * 2).await;
        let newer = primary.epoch().await.0 + 1;
        news.deliver(&cluster, newer).await;

        let led = cluster.led_epoch(1).await;
        let action = format!("the epoch that node 1 leads after a {news:?} of epoch {newer}");
        let rule =
            "None or a later epoch, because a primary that sees a newer epoch stops leading (1.4)";
        check(led.is_none_or(|epoch| epoch > newer), &action, &led, rule);

        let log = texts(&primary).await;
        let action = format!("the log of a primary that a {news:?} has deposed");
        let rule = "a log that still starts with the acknowledged record \"a\" (1.4, 1.5)";
        check(
            log.first().is_some_and(|text| text == "a"),
            &action,
            &log,
            rule,
        );
    }
}
