//! A node on a simulated machine, with paused time. Use it for your own tests, too.

use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use http::{Method, Request};
use node_kit::{Machine, Network};
use tokio::time::{Duration, sleep, timeout};

use super::replication::{Order, config};
use crate::{PrkDb, ReplicationManager};

pub const A: &str = "127.0.0.1:8080";
pub const B: &str = "127.0.0.1:8081";
pub const C: &str = "127.0.0.1:8082";

const DEFAULT_OUTBOX_LIMIT: u64 = 100_000;
/// Decides which of the writes that were not yet durable survive a power cut.
const CRASH_SEED: u64 = 0;

/// Lets the nodes run on the paused clock.
pub async fn wait(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}

pub struct TestNode {
    pub machine: Machine,
    pub db: Arc<PrkDb>,
    pub manager: Arc<ReplicationManager>,
}

impl TestNode {
    /// Starts a node with an empty store. It follows `leader`, or leads if that is `None`.
    pub async fn new(network: &Network, address: &str, leader: Option<&str>) -> Self {
        Self::start(Machine::new(network, address), leader, DEFAULT_OUTBOX_LIMIT).await
    }

    /// Starts a node with what the machine has stored.
    pub async fn start(mut machine: Machine, leader: Option<&str>, outbox_limit: u64) -> Self {
        let builder = PrkDb::builder()
            .with_storage(machine.store().clone())
            .with_outbox_limit(outbox_limit)
            .register_collection::<Order>();
        let db = Arc::new(
            builder
                .build()
                .expect("`build` should succeed with the node's own store"),
        );

        let id = machine.address().replace("127.0.0.1:", "node-");
        let manager = ReplicationManager::new(db.clone(), config(&id, machine.address(), leader));
        let manager = Arc::new(manager.with_peers(machine.peers()));
        timeout(Duration::from_secs(10), manager.clone().start())
            .await
            .expect("`start` should return, and follow in the background")
            .expect("`start` should succeed on a node that has its peers");
        machine.start(manager.router(), std::future::pending());
        Self {
            machine,
            db,
            manager,
        }
    }

    /// Cuts the power, and starts the node again, perhaps in another role.
    pub async fn restart(mut self, leader: Option<&str>) -> Self {
        self.machine.kill(CRASH_SEED);
        Self::start(self.machine, leader, DEFAULT_OUTBOX_LIMIT).await
    }

    pub async fn put(&self, ids: RangeInclusive<u64>) {
        for id in ids {
            let put = self.db.collection().put(Order { id, amount: 1.0 }).await;
            assert_eq!(put, Ok(()), "the leader should accept order {id}");
        }
    }

    pub async fn delete(&self, id: u64) {
        let deleted = self.db.collection::<Order>().delete(&id.to_string()).await;
        assert_eq!(deleted, Ok(()), "the leader should delete order {id}");
    }

    /// Which of the orders 1 to 9 this node has.
    pub async fn orders(&self) -> Vec<u64> {
        let mut ids = Vec::new();
        for id in 1..=9 {
            let found = self.db.collection::<Order>().get(&id.to_string()).await;
            ids.extend(
                found
                    .expect("the call should succeed, because the store works")
                    .map(|order| order.id),
            );
        }
        ids
    }
}

/// Sends a client's request, and returns the status and the text of the answer.
pub async fn ask(
    network: &Network,
    address: &str,
    method: Method,
    path: &str,
    body: &str,
) -> (u16, String) {
    let request = Request::builder()
        .method(method)
        .uri(path)
        .header("content-type", "application/json")
        .body(Bytes::from(body.to_owned()))
        .expect("the request is valid");
    let client = network.peers("client");
    let answer = timeout(Duration::from_secs(10), client.call(address, request))
        .await
        .expect("the node should answer, but was silent for 10 s")
        .expect("the node runs");
    let text = String::from_utf8_lossy(answer.body()).into_owned();
    (answer.status().as_u16(), text)
}
