//! A leader and a follower, in memory and on paused time.

use std::sync::Arc;

use node_kit::{Machine, Network};
use serde::{Deserialize, Serialize};
use tokio::time::{Duration, sleep};

use crate::{
    Collection, InMemoryAdapter, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager,
    ReplicationTiming,
};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Order {
    pub id: u64,
    pub amount: f64,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

fn database() -> Arc<PrkDb> {
    let builder = PrkDb::builder()
        .with_storage(InMemoryAdapter::new())
        .register_collection::<Order>();
    Arc::new(
        builder
            .build()
            .expect("build() with an empty store should succeed"),
    )
}

pub fn config(id: &str, address: &str, leader: Option<&str>) -> ReplicationConfig {
    ReplicationConfig {
        self_node: ReplicaNode {
            id: id.to_owned(),
            address: address.to_owned(),
        },
        leader_address: leader.map(str::to_owned),
        followers: Vec::new(),
        timing: ReplicationTiming::default(),
    }
}

/// Section 1.3.
#[test_kit::test]
async fn a_record_that_was_put_can_be_read() {
    let db = database();
    let order = Order { id: 1, amount: 9.5 };
    db.collection()
        .put(order.clone())
        .await
        .expect("put() should succeed, because the store works");
    let found = db.collection::<Order>().get("1").await;
    assert_eq!(
        found,
        Ok(Some(order)),
        "`get` should return the order that `put` has committed"
    );
    db.collection::<Order>()
        .delete("1")
        .await
        .expect("delete() should succeed, because the store works");
    assert_eq!(
        db.collection::<Order>().get("1").await,
        Ok(None),
        "`get` should find nothing once `delete` has committed"
    );
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_follower_has_the_orders_of_its_leader() {
    let network = Network::new(1);
    let leader_db = database();
    let leader = ReplicationManager::new(
        leader_db.clone(),
        config("leader-1", "localhost:8080", None),
    );
    let leader = Arc::new(leader);
    leader
        .clone()
        .start()
        .await
        .expect("start() of a leader should succeed");
    let mut machine = Machine::new(&network, "localhost:8080");
    machine.start(leader.router(), std::future::pending());

    let follower_db = database();
    let follows = config("follower-1", "localhost:8081", Some("localhost:8080"));
    let follower = ReplicationManager::new(follower_db.clone(), follows);
    let follower = Arc::new(follower.with_peers(network.peers("localhost:8081")));
    follower
        .clone()
        .start()
        .await
        .expect("start() of a follower with peers should succeed");

    for id in 0..10 {
        let order = Order { id, amount: 1.0 };
        leader_db
            .collection()
            .put(order)
            .await
            .expect("put() should succeed, because the store works");
    }
    sleep(Duration::from_secs(2)).await;
    let found = follower_db.collection::<Order>().get("9").await;
    assert_eq!(
        found,
        Ok(Some(Order { id: 9, amount: 1.0 })),
        "the follower should have order 9 within 2 s: it polls the leader for new changes"
    );
    assert_eq!(
        follower.get_state().await.changes_applied,
        10,
        "the follower should have applied each of the leader's 10 changes exactly once"
    );
}

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn only_a_committed_order_is_confirmed() {
    let open = |store: InMemoryAdapter| {
        let builder = PrkDb::builder()
            .with_storage(store)
            .register_collection::<Order>();
        builder
            .build()
            .expect("the call should succeed, because the store works")
    };
    let order = |id| Order { id, amount: 1.0 };
    let store = InMemoryAdapter::new();
    let db = open(store.clone());
    let put = db.collection().put(order(1)).await;
    assert_eq!(put, Ok(()), "`put` should succeed: the store works");
    store.fail_at(1);
    let put = db.collection().put(order(2)).await;
    assert!(put.is_err(), "`put` should report that its commit failed");

    let db = open(store.crash(0));
    assert_eq!(
        db.collection::<Order>().get("1").await,
        Ok(Some(order(1))),
        "the confirmed order should survive the crash"
    );
}
