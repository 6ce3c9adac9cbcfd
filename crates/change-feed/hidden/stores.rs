//! A store that calls the test before each read and commit, and a leader and a follower on such stores.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use node_kit::{Bounds, Machine, MemoryStore, Network, Pairs, Store, StoreError, Writes};

use super::nodes::{Node, Order, address, config};
use crate::{PrkDb, ReplicationManager};

/// Returns whether the operation fails.
pub(crate) type Hook = Arc<dyn Fn() -> bool + Send + Sync>;

struct Hooked(MemoryStore, Hook);

impl Hooked {
    fn enter(&self) -> Result<&MemoryStore, StoreError> {
        if (self.1)() {
            return Err(StoreError::Disk(std::io::Error::other(
                "the disk fails once",
            )));
        }
        Ok(&self.0)
    }
}

impl Debug for Hooked {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Store for Hooked {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        self.enter()?.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        self.enter()?.commit(writes)
    }
}

pub(crate) fn two_machines() -> [Machine; 2] {
    let network = Network::new(1);
    [0, 1].map(|node| Machine::new(&network, &address(node)))
}

/// Kills what runs on the machine, and starts a node. After an error it tries once more, as a supervisor would.
pub(crate) async fn boot(
    machine: &mut Machine,
    leader: Option<usize>,
    outbox_limit: u64,
    hook: &Hook,
) -> Node {
    for _ in 0..2 {
        machine.kill(0);
        let builder = PrkDb::builder()
            .register_collection::<Order>()
            .with_outbox_limit(outbox_limit);
        let Ok(db) = builder
            .with_storage(Hooked(machine.store().clone(), hook.clone()))
            .build()
            .map(Arc::new)
        else {
            continue;
        };
        let config = config(usize::from(machine.address() != address(0)), leader);
        let manager =
            Arc::new(ReplicationManager::new(db.clone(), config).with_peers(machine.peers()));
        if manager.clone().start().await.is_ok() {
            machine.start(manager.router(), std::future::pending());
            return Node { db, manager };
        }
    }
    panic!(
        "build() and start(): got an error twice, expected Ok, because the store has failed at most once (1.2)"
    );
}

impl Node {
    /// Puts or deletes an order, and returns whether that was confirmed.
    pub(crate) async fn write(&self, id: u64, exists: bool) -> bool {
        let orders = self.db.collection::<Order>();
        match exists {
            true => orders
                .put(Order {
                    id,
                    item: "tea".to_owned(),
                })
                .await
                .is_ok(),
            false => orders.delete(&id.to_string()).await.is_ok(),
        }
    }

    /// The ids below `end` that it has.
    pub(crate) async fn ids(&self, end: u64) -> Vec<u64> {
        let (orders, mut ids) = (self.db.collection::<Order>(), Vec::new());
        for id in 0..end {
            if let Ok(Some(_)) = orders.get(&id.to_string()).await {
                ids.push(id);
            }
        }
        ids
    }
}
