//! Leaders whose disk fails, or that restart, beyond what the handout asks of a submission.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../hidden/nodes.rs"]
mod nodes;
#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../hidden/stores.rs"]
mod stores;

use std::sync::Arc;

use bytes::Bytes;
// The modules from `hidden/` import these from the crate's root.
use change_feed::*;
use http::Request;
use node_kit::real::FileStore;
use node_kit::{Machine, MemoryDisk, Store, Writes};
use serde_json::Value;
use testbed::check;
use tokio::time::{Duration, sleep};

use nodes::{LEADER, Node, Order, address, config, split_id};
use stores::Write::{Delete, Put};
use stores::{LONG_OUTBOX, boot, never_fails, two_machines};

/// Starts or restarts a node with the machine's store. It follows `leader`, if there is one.
async fn start(machine: &mut Machine, leader: Option<usize>) -> Node {
    boot(machine, leader, LONG_OUTBOX, &never_fails()).await
}

/// Starts a leader whose database is a file on `disk`.
async fn start_on_disk(machine: &mut Machine, disk: MemoryDisk) -> Node {
    let db = PrkDb::builder()
        .with_storage(FileStore::on(Arc::new(disk)).expect("the disk works"))
        .with_outbox_limit(LONG_OUTBOX)
        .register_collection::<Order>()
        .build();
    let db = Arc::new(db.expect("the store can be read"));
    let manager = ReplicationManager::new(db.clone(), config(LEADER, None));
    let manager = Arc::new(manager.with_peers(machine.peers()));
    machine.start(manager.router(), std::future::pending());
    manager.clone().start().await.expect("the store works");
    Node { db, manager }
}

/// Asks the leader from the machine `client`.
async fn get(client: &Machine, path: &str) -> Bytes {
    let request = Request::get(path).body(Bytes::new());
    let request = request.expect("the path is valid");
    let answer = client.peers().call(&address(LEADER), request).await;
    answer.expect("the leader runs").into_body()
}

/// The ids of the orders in the changes that a leader sends; `None` for a delete.
async fn changes(client: &Machine) -> Vec<Option<u64>> {
    let answer = get(client, "/replication/changes").await;
    let answer: Value = serde_json::from_slice(&answer).expect("it is JSON");
    let changes = answer["changes"].as_array().expect("a list of changes");
    let ids = changes.iter().map(|change| change["value"]["id"].as_u64());
    ids.collect()
}

/// The ids of the orders in a leader's snapshot.
async fn snapshot(client: &Machine) -> Vec<u64> {
    let answer = get(client, "/replication/copy").await;
    let lines = serde_json::Deserializer::from_slice(&answer).into_iter::<Value>();
    let ids = lines.filter_map(|line| line.expect("it is JSON")["value"]["id"].as_u64());
    ids.collect()
}

/// A database in a file may have a commit whose last sync failed.
#[tokio::test(start_paused = true)]
#[ignore = "needs half a minute to fail a disk at every operation in turn"]
async fn writes_that_failed_are_undone_with_their_changes() {
    let mut failed = 0;
    // The next write undoes them, or the next snapshot.
    let cases = (1..40).flat_map(|operation| [(operation, false), (operation, true)]);
    for (operation, takes_snapshot) in cases {
        let [mut machine, client] = two_machines();
        let disk = MemoryDisk::new();
        let leader = start_on_disk(&mut machine, disk.clone()).await;
        assert!(leader.perform(Put(1)).await, "the disk works");

        disk.fail_at(operation);
        let case = format!("after the disk has failed at operation {operation} of a commit");
        let (put, deleted) = tokio::join!(leader.perform(Put(2)), leader.perform(Delete(1)));
        assert_eq!(put, deleted, "results of two writes in one commit, {case}");
        let mut orders = vec![1];
        let mut sent = vec![Some(1)];
        if put {
            orders = vec![2];
            sent.extend([Some(2), None]);
        } else {
            failed += 1;
        }

        disk.mend();
        let found = leader.ids(20).await;
        assert_eq!(found, orders, "orders before the undo, {case}");
        if takes_snapshot {
            let copied = snapshot(&client).await;
            assert_eq!(copied, orders, "orders in the snapshot, {case}");
        }

        assert!(leader.perform(Put(3)).await, "the disk works again");
        orders.push(3);
        sent.push(Some(3));
        let found = (leader.ids(20).await, changes(&client).await);
        let expected = (orders, sent);
        assert_eq!(found, expected, "(orders, changes) of the leader, {case}");

        let leader = start_on_disk(&mut machine, disk.crash(0)).await;
        let found = (leader.ids(20).await, changes(&client).await);
        assert_eq!(
            found, expected,
            "(orders, changes) of the leader after a restart, {case}"
        );
    }
    assert!(
        failed > 6,
        "expected the disk to fail during more than 6 commits, but it did in {failed}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_restarted_leader_still_counts_a_dead_follower() {
    let [mut machine, mut branch] = two_machines();
    let leader = start(&mut machine, None).await;
    let follower = start(&mut branch, Some(LEADER)).await;
    for id in 0..5 {
        assert!(leader.perform(Put(id)).await, "the store works");
    }
    sleep(Duration::from_secs(3)).await;
    assert_eq!(leader.manager.get_health().await.outbox_drift, 0);
    follower.manager.stop().await;

    let leader = start(&mut machine, None).await;
    assert_eq!(leader.manager.get_health().await.outbox_drift, 0);
    for id in 5..8 {
        assert!(leader.perform(Put(id)).await, "the store works");
    }
    let drift = leader.manager.get_health().await.outbox_drift;
    assert_eq!(drift, 3, "changes that the dead follower has not confirmed");
}

#[tokio::test(start_paused = true)]
async fn a_late_request_takes_no_confirmation_back() {
    let [mut machine, client] = two_machines();
    let leader = start(&mut machine, None).await;
    for id in 0..10 {
        assert!(leader.perform(Put(id)).await, "the store works");
    }
    let all = get(&client, "/replication/changes").await;
    let all: Value = serde_json::from_slice(&all).expect("it is JSON");
    let first = all["changes"][0]["id"].as_str().expect("an id");
    let (feed, _) = split_id(first).expect("an id has a number");
    // The leader never made change 11, so that position confirms nothing.
    for (after, expected) in [(11, 10), (8, 2), (3, 2), (10, 0), (3, 0)] {
        let path = format!("/replication/changes?follower=branch&after={feed}-{after:020}");
        get(&client, &path).await;
        let drift = leader.manager.get_health().await.outbox_drift;
        assert_eq!(
            drift, expected,
            "drift after a request for the changes after {after}"
        );
    }

    let leader = start(&mut machine, None).await;
    let drift = leader.manager.get_health().await.outbox_drift;
    assert_eq!(drift, 0, "drift after a restart");
}

/// Version 0.1.0 kept no change at all with a limit of 0, and counted from 1 again after a restart.
#[tokio::test(start_paused = true)]
async fn a_store_without_its_last_change_begins_another_feed() {
    let [mut machine, mut branch] = two_machines();
    let mut writes = Writes::new();
    writes.put("position", "feed", r#"{"id":"old","is_whole":true}"#);
    writes.put("records", "orders/1", r#"{"id":1,"item":"tea"}"#);
    machine.store().commit(writes).expect("the store works");
    let leader = start(&mut machine, None).await;
    assert!(leader.perform(Put(2)).await, "the store works");

    // This follower has the first change of the old feed.
    let mut writes = Writes::new();
    let position = r#"{"last_change_id":"old-00000000000000000001","changes_applied":1}"#;
    writes.put("position", "applied", position);
    branch.store().commit(writes).expect("the store works");
    let follower = start(&mut branch, Some(LEADER)).await;
    sleep(Duration::from_secs(3)).await;
    assert_eq!(follower.ids(20).await, [1, 2], "a snapshot has both");
}
