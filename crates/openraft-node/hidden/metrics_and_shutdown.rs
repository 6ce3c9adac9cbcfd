//! Criterion "metrics and shutdown": the metrics show what the node knows, and a stopped node leaves no task behind.

use std::time::Duration;

use testbed::{check, check_eq};
use tokio::io::duplex;
use tokio::runtime::Handle;
use tokio::time::{sleep, timeout};

use super::cluster::{Cluster, info, set, settle};
use crate::{Config, RaftError, RaftNode, RaftState, Response};

const SOON: Duration = Duration::from_secs(5);

#[tokio::test(start_paused = true)]
async fn the_metrics_show_role_leader_and_log() {
    let mut cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.agreement().await;
    let all = cluster.node(leader).metrics();
    for id in cluster.running() {
        let (node, metrics) = (cluster.node(id), cluster.node(id).metrics());
        let role = if id == leader {
            RaftState::Leader
        } else {
            RaftState::Follower
        };
        let rule = "`metrics`, `is_leader` and `current_leader` report what the node knows. In a stable cluster, \
                    all nodes agree on the term, the leader, the voters and the log. (1.9)";
        check_eq("id", metrics.id, id, rule);
        check_eq("state", metrics.state, role, rule);
        check_eq("current_term", metrics.current_term, all.current_term, rule);
        check_eq("current_leader", metrics.current_leader, Some(leader), rule);
        check_eq("membership", metrics.membership, vec![1, 2, 3], rule);
        let last = (metrics.last_log_index, metrics.last_applied);
        check_eq(
            "last_log_index and last_applied",
            last,
            (all.last_log_index, all.last_log_index),
            rule,
        );
        check_eq("is_leader()", node.is_leader(), id == leader, rule);
        check_eq(
            "current_leader()",
            node.current_leader(),
            Some(leader),
            rule,
        );
    }
    let rule = "A node that starts with an empty storage is a follower and knows no leader. Its term and its \
                indexes are 0. (1.2, 1.9)";
    cluster.start(4).await;
    settle().await;
    let new = cluster.node(4).metrics();
    let found = (
        new.state,
        new.current_term,
        new.current_leader,
        new.last_log_index,
        new.last_applied,
    );
    check_eq(
        "(state, term, leader, last index, last applied) of an empty node",
        found,
        (RaftState::Follower, 0, None, 0, 0),
        rule,
    );
    cluster.cut(&[1, 2, 3]);
    let _ = cluster.node(leader).client_write(set("key", "value")).await;
    let (old, other) = (
        cluster.node(leader).metrics(),
        cluster.node(leader % 3 + 1).metrics(),
    );
    check_eq(
        "(last_log_index, last_applied) after a write without a majority",
        (old.last_log_index, old.last_applied),
        (all.last_log_index + 1, all.last_applied),
        "An entry that no majority has stored counts in the leader's `last_log_index`, but not in `last_applied`. (1.9)",
    );
    let rule = "A node's metrics report that node's own role, term and leader, even when the node is cut off \
                from the others. (1.9)";
    let found = (
        other.state,
        other.current_term > all.current_term,
        cluster.node(other.id).current_leader(),
    );
    check_eq(
        "(state, whether the term has grown, leader) of a follower that is cut off",
        found,
        (RaftState::Candidate, true, None),
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_stopped_node_leaves_no_task_and_answers_no_client() {
    let tasks = || Handle::current().metrics().num_alive_tasks();
    let before = tasks();
    let node = RaftNode::new(42, Config::default())
        .await
        .expect("the default is valid");
    while !node.is_leader() {
        sleep(Duration::from_millis(1)).await;
    }
    let written = node.client_write(set("key", "value")).await;
    check_eq(
        "a write",
        written,
        Ok(Response::Ok),
        "A cluster of one node is its own majority, so a write must succeed while that node is running. (1.6)",
    );
    let (_near, far) = duplex(1 << 10);
    let answering = node.clone();
    let answering = tokio::spawn(async move { answering.answer(far).await });
    sleep(Duration::from_millis(1)).await;
    check(
        !answering.is_finished(),
        "`answer` while the node runs",
        &"it returned",
        "the call to keep waiting for requests until either the connection ends or the node stops (1.9)",
    );

    let stopped = timeout(SOON, async {
        node.shutdown().await;
        node.clone().shutdown().await
    })
    .await;
    check(
        stopped.is_ok(),
        "shutdown, called twice",
        &stopped,
        "the call to return, because the node has stopped (1.9)",
    );
    check_stopped(&node, "shutdown").await;
    let ended = timeout(SOON, node.stopped()).await;
    check(
        ended.is_ok(),
        "`stopped` after shutdown",
        &ended,
        "the call to return, because the node has stopped (1.9)",
    );
    let ended = timeout(SOON, answering).await;
    check(
        ended.is_ok(),
        "`answer` after shutdown",
        &ended,
        "the call to return because the node has stopped, even though the connection is still open (1.9)",
    );
    sleep(SOON).await;
    check_eq(
        "the number of tasks that are alive after shutdown",
        tasks(),
        before,
        "Soon after `shutdown`, none of the tasks that the node has started may still be running. (1.9)",
    );
}

async fn check_stopped(node: &RaftNode, after: &str) {
    let id = node.metrics().id;
    let results = [
        (
            "a write",
            node.client_write(set("key", "value")).await.map(drop),
        ),
        ("a read", node.client_read("key").await.map(drop)),
        ("add_learner", node.add_learner(info(7)).await),
        ("change_membership", node.change_membership(vec![id]).await),
    ];
    for (call, result) in results {
        check(
            is_storage(&result),
            &format!("{call} after {after}"),
            &result,
            "`Storage`, which is how a stopped node answers every call of a client (1.9)",
        );
    }
    check_eq(
        &format!("is_leader() and the state after {after}"),
        (node.is_leader(), node.metrics().state),
        (false, RaftState::Follower),
        "A node that has stopped is not the leader, and reports the state `Follower`. (1.2, 1.9)",
    );
    let (_near, far) = duplex(1 << 10);
    let ended = timeout(SOON, node.answer(far)).await;
    check(
        ended.is_ok(),
        &format!("a new call of `answer` after {after}"),
        &ended,
        "the call to return, because the node has stopped (1.9)",
    );
}

fn is_storage<T>(result: &Result<T, RaftError>) -> bool {
    matches!(result, Err(RaftError::Storage(_)))
}

#[tokio::test(start_paused = true)]
async fn a_full_disk_stops_the_node() {
    let cluster = Cluster::new(1).await;
    let node = cluster.node(1);
    let ended = timeout(SOON, node.stopped()).await;
    check(
        ended.is_err(),
        "`stopped` at a node that runs",
        &ended,
        "the call to keep waiting until the node stops (1.9)",
    );
    cluster.disk(1).fill();
    let written = node.client_write(set("key", "value")).await;
    check(
        is_storage(&written),
        "a write on a full disk",
        &written,
        "`Storage` (1.6)",
    );
    let ended = timeout(SOON, node.stopped()).await;
    check(
        ended.is_ok(),
        "`stopped` after the disk has failed",
        &ended,
        "the call to return, because the node has stopped (1.9)",
    );
    settle().await;
    check_stopped(node, "the disk has failed").await;
}
