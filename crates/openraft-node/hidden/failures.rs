//! Criterion "failures": the majority serves requests again, and all nodes reach the same state.

use openraft::SnapshotPolicy;
use testbed::{Random, check, check_eq};

use super::cluster::{Cluster, delete, info, set};
use crate::{Config, MemStorage, NetworkImpl, RaftError, RaftNode, Response};

const WRITES_SURVIVE: &str = "Every acknowledged write must survive a power failure. The storage \
    may report a change as stored only after the change is on its disk. (1.3)";

/// Makes nodes take frequent snapshots, and purge all the entries that they cover.
fn snapshot_every(entries: u64) -> Config {
    Config {
        snapshot_policy: SnapshotPolicy::LogsSinceLast(entries),
        max_in_snapshot_log_to_keep: 0,
        ..Config::default()
    }
}

#[tokio::test(start_paused = true)]
async fn a_single_node_continues_from_its_disk() {
    let mut cluster = Cluster::new(1).await;
    cluster.write("key", "value").await;
    let before = cluster.node(1).metrics().current_term;

    cluster.kill(1).await;
    cluster.start(1).await;
    let read = cluster.read("key").await;
    check_eq(
        "a read after a restart",
        read.as_deref(),
        Some("value"),
        "A node that is restarted on its old disk must continue with all the data that it had. \
         (1.7)",
    );

    let after = cluster.node(1).metrics().current_term;
    let action = format!("the term after a restart in term {before}");
    check(
        after >= before,
        &action,
        &after,
        "the same term or a later one, because a restarted node keeps its term (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_killed_leader_is_replaced_and_follows() {
    let mut cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    cluster.kill(leader).await;
    cluster.write("key", "new").await;

    cluster.start(leader).await;
    cluster.agreement().await;
    let read = cluster.read_at(leader, "key").await;
    let action = "the value at the old leader after its return";
    check_eq(
        action,
        read.as_deref(),
        Some("new"),
        "When a failed leader returns, it must follow the new leader and catch up on the writes \
         that it missed. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_was_away_for_long_gets_the_contents() {
    let mut cluster = Cluster::with(3, snapshot_every(10)).await;
    cluster.write("deleted", "value").await;
    cluster.agreement().await;

    // While one follower is down, the others write enough to purge their logs.
    let leader = cluster.leader().await;
    let away = cluster.others(leader)[0];
    cluster.kill(away).await;
    let node = cluster.node(leader);
    let deleted = node.client_write(delete("deleted")).await;
    check(
        deleted.is_ok(),
        "a deletion",
        &deleted,
        "`Ok`, because two of the three nodes are running, which is a majority (1.6)",
    );

    for n in 0..30 {
        let written = node.client_write(set(&format!("key {n}"), "value")).await;
        check_eq(
            "a write",
            written,
            Ok(Response::Ok),
            "A write must succeed while a majority is running, and two of three nodes are a \
             majority. (1.6)",
        );
    }

    cluster.start(away).await;
    cluster.agreement().await;
    let first = cluster.read_at(away, "key 0").await;
    let action = "the first of 30 values that were written while a node was down, read at that \
                  node after the leader has purged them from its log";
    check_eq(
        action,
        first.as_deref(),
        Some("value"),
        "A node that needs entries which the leader has purged gets a snapshot instead, and must \
         load the keys and values from it. (1.4, 1.7)",
    );

    let deleted = cluster.read_at(away, "deleted").await;
    let action = "a value that was deleted while the node was away";
    check_eq(
        action,
        deleted,
        None,
        "Installing a snapshot replaces the whole state, so a key that the snapshot lacks must be \
         gone afterwards. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn no_power_failure_takes_back_an_acknowledged_write() {
    const ROUNDS: u32 = 8;
    let mut random = Random::of("no_power_failure");
    let mut cluster = Cluster::with(3, snapshot_every(5)).await;
    for round in 0..ROUNDS {
        let value = round.to_string();
        cluster.write("key", &value).await;
        cluster.write(&format!("key {round}"), "value").await;

        let mut failing = cluster.running();
        failing.truncate(1 + random.below(3));
        for &id in &failing {
            cluster.kill(id).await;
        }
        for &id in &failing {
            cluster.start(id).await;
        }
        let read = cluster.read("key").await;
        let action = format!("a read after a power failure at the nodes {failing:?}");
        check_eq(&action, read, Some(value), WRITES_SURVIVE);
    }

    for round in 0..ROUNDS {
        let read = cluster.read(&format!("key {round}")).await;
        check_eq(
            "an older value after several power failures",
            read.as_deref(),
            Some("value"),
            WRITES_SURVIVE,
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_cluster_is_formed_once() {
    a_second_initialize_is_refused().await;
    an_invalid_config_is_refused().await;
}

async fn a_second_initialize_is_refused() {
    let cluster = Cluster::new(1).await;
    let again = cluster.node(1).initialize(vec![info(1)]).await;
    check_refused("`initialize` at a node that is not empty", again);
}

async fn an_invalid_config_is_refused() {
    let config = Config {
        election_timeout_min: 300,
        election_timeout_max: 200,
        ..Config::default()
    };
    let opened = RaftNode::open(1, config.clone(), MemStorage::new(), NetworkImpl::new()).await;
    check_refused("`open` with an invalid `Config`", opened.map(drop));
    let created = RaftNode::new(1, config).await;
    check_refused("`new` with an invalid `Config`", created.map(drop));
}

#[track_caller]
fn check_refused(action: &str, result: Result<(), RaftError>) {
    let is_refused = matches!(result, Err(RaftError::Refused(_)));
    check(is_refused, action, &result, "`Refused` (1.7)");
}
