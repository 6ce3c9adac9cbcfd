//! Leaders whose disk fails, or that restart, beyond what the handout asks of a submission.

use std::sync::Arc;

use bytes::Bytes;
use change_feed::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming,
};
use http::Request;
use node_kit::real::FileStore;
use node_kit::{Machine, MemoryDisk, MemoryStore, Network, Store, Writes};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::time::{Duration, sleep};

const LEADER: &str = "127.0.0.1:8080";
const FOLLOWER: &str = "127.0.0.1:8081";

#[derive(Debug, Serialize, Deserialize)]
struct Order {
    id: u64,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

struct Node {
    db: Arc<PrkDb>,
    manager: Arc<ReplicationManager>,
}

/// Starts a leader, or a follower of it, with the data of `store`.
async fn start(machine: &mut Machine, store: impl Store + 'static, outbox_limit: u64) -> Node {
    let db = PrkDb::builder()
        .with_storage(store)
        .with_outbox_limit(outbox_limit)
        .register_collection::<Order>()
        .build();
    let db = Arc::new(db.expect("the store can be read"));
    let address = machine.address().to_owned();
    let config = ReplicationConfig {
        leader_address: (address != LEADER).then(|| LEADER.to_owned()),
        self_node: ReplicaNode {
            id: address.clone(),
            address,
        },
        followers: Vec::new(),
        timing: ReplicationTiming::default(),
    };
    let manager = ReplicationManager::new(db.clone(), config).with_peers(machine.peers());
    let manager = Arc::new(manager);
    machine.start(manager.router(), std::future::pending());
    manager.clone().start().await.expect("the store works");
    Node { db, manager }
}

impl Node {
    async fn put(&self, id: u64) -> bool {
        self.db.collection().put(Order { id }).await.is_ok()
    }

    async fn delete(&self, id: u64) -> bool {
        let orders = self.db.collection::<Order>();
        orders.delete(&id.to_string()).await.is_ok()
    }

    async fn orders(&self) -> Vec<u64> {
        let mut found = Vec::new();
        for id in 0..20 {
            let order = self.db.collection::<Order>().get(&id.to_string()).await;
            found.extend(order.expect("the store works").map(|order| order.id));
        }
        found
    }
}

async fn get(network: &Network, path: &str) -> Bytes {
    let request = Request::get(path).body(Bytes::new());
    let request = request.expect("the path is valid");
    let answer = network.peers("client").call(LEADER, request).await;
    answer.expect("the leader runs").into_body()
}

/// The ids of the orders in the changes that a leader sends; `None` for a delete.
async fn changes(network: &Network) -> Vec<Option<u64>> {
    let answer = get(network, "/replication/changes").await;
    let answer: Value = serde_json::from_slice(&answer).expect("it is JSON");
    let changes = answer["changes"].as_array().expect("a list of changes");
    let ids = changes.iter().map(|change| change["value"]["id"].as_u64());
    ids.collect()
}

/// The ids of the orders in a leader's snapshot.
async fn snapshot(network: &Network) -> Vec<u64> {
    let answer = get(network, "/replication/copy").await;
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
        let network = Network::new(1);
        let mut machine = Machine::new(&network, LEADER);
        let disk = MemoryDisk::new();
        let store = FileStore::on(Arc::new(disk.clone())).expect("the disk works");
        let leader = start(&mut machine, store, 100).await;
        assert!(leader.put(1).await, "the disk works");

        disk.fail_at(operation);
        let case = format!("after the disk has failed at operation {operation} of a commit");
        let (put, deleted) = tokio::join!(leader.put(2), leader.delete(1));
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
        let found = leader.orders().await;
        assert_eq!(found, orders, "orders before the undo, {case}");
        if takes_snapshot {
            let copied = snapshot(&network).await;
            assert_eq!(copied, orders, "orders in the snapshot, {case}");
        }

        assert!(leader.put(3).await, "the disk works again");
        orders.push(3);
        sent.push(Some(3));
        let found = (leader.orders().await, changes(&network).await);
        let expected = (orders, sent);
        assert_eq!(found, expected, "(orders, changes) of the leader, {case}");

        let store = FileStore::on(Arc::new(disk.crash(0))).expect("the disk works");
        let leader = start(&mut machine, store, 100).await;
        let found = (leader.orders().await, changes(&network).await);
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
    let network = Network::new(1);
    let mut machine = Machine::new(&network, LEADER);
    let mut branch = Machine::new(&network, FOLLOWER);
    let store = MemoryStore::new();
    let leader = start(&mut machine, store.clone(), 100).await;
    let branch_store = branch.store().clone();
    let follower = start(&mut branch, branch_store, 100).await;
    for id in 0..5 {
        assert!(leader.put(id).await, "the store works");
    }
    sleep(Duration::from_secs(3)).await;
    assert_eq!(leader.manager.get_health().await.outbox_drift, 0);
    follower.manager.stop().await;

    machine.kill(0);
    let leader = start(&mut machine, store, 100).await;
    assert_eq!(leader.manager.get_health().await.outbox_drift, 0);
    for id in 5..8 {
        assert!(leader.put(id).await, "the store works");
    }
    let drift = leader.manager.get_health().await.outbox_drift;
    assert_eq!(drift, 3, "changes that the dead follower has not confirmed");
}

#[tokio::test(start_paused = true)]
async fn a_late_request_takes_no_confirmation_back() {
    let network = Network::new(1);
    let mut machine = Machine::new(&network, LEADER);
    let store = MemoryStore::new();
    let leader = start(&mut machine, store.clone(), 100).await;
    for id in 0..10 {
        assert!(leader.put(id).await, "the store works");
    }
    let all = get(&network, "/replication/changes").await;
    let all: Value = serde_json::from_slice(&all).expect("it is JSON");
    let first = all["changes"][0]["id"].as_str().expect("an id");
    let (feed, _) = first.rsplit_once('-').expect("an id has a number");
    // The leader never made change 11, so that position confirms nothing.
    for (after, expected) in [(11, 10), (8, 2), (3, 2), (10, 0), (3, 0)] {
        let path = format!("/replication/changes?follower=branch&after={feed}-{after:020}");
        get(&network, &path).await;
        let drift = leader.manager.get_health().await.outbox_drift;
        assert_eq!(
            drift, expected,
            "drift after a request for the changes after {after}"
        );
    }

    machine.kill(0);
    let leader = start(&mut machine, store, 100).await;
    let drift = leader.manager.get_health().await.outbox_drift;
    assert_eq!(drift, 0, "drift after a restart");
}

/// Version 0.1.0 kept no change at all with a limit of 0, and counted from 1 again after a restart.
#[tokio::test(start_paused = true)]
async fn a_store_without_its_last_change_begins_another_feed() {
    let store = MemoryStore::new();
    let mut writes = Writes::new();
    writes.put("position", "feed", r#"{"id":"old","is_whole":true}"#);
    writes.put("records", "orders/1", r#"{"id":1}"#);
    store.commit(writes).expect("the store works");

    let network = Network::new(1);
    let mut machine = Machine::new(&network, LEADER);
    let leader = start(&mut machine, store, 100).await;
    assert!(leader.put(2).await, "the store works");
    let mut branch = Machine::new(&network, FOLLOWER);
    let branch_store = branch.store().clone();
    // This follower has the first change of the old feed.
    let mut writes = Writes::new();
    let position = r#"{"last_change_id":"old-00000000000000000001","changes_applied":1}"#;
    writes.put("position", "applied", position);
    branch_store.commit(writes).expect("the store works");
    let follower = start(&mut branch, branch_store, 100).await;
    sleep(Duration::from_secs(3)).await;
    assert_eq!(follower.orders().await, [1, 2], "a snapshot has both");
}
