//! A store that calls the test before each read and commit, and a leader and a follower on such
//! stores.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use node_kit::{Bounds, Machine, MemoryStore, Network, Pairs, Store, StoreError, Writes};

use super::nodes::{CRASH_SEED, Node, Order, address, config};
use crate::{PrkDb, ReplicationManager};

/// An outbox limit that the tests on these stores never reach.
pub(super) const LONG_OUTBOX: u64 = 100;

/// Runs before each operation of a store, and returns whether that operation fails.
pub(crate) type Hook = Arc<dyn Fn() -> bool + Send + Sync>;

pub(super) fn never_fails() -> Hook {
    Arc::new(|| false)
}

struct Hooked {
    store: MemoryStore,
    hook: Hook,
}

impl Hooked {
    fn enter(&self) -> Result<&MemoryStore, StoreError> {
        if (self.hook)() {
            return Err(StoreError::Disk(std::io::Error::other(
                "the disk fails once",
            )));
        }
        Ok(&self.store)
    }
}

impl Debug for Hooked {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.store.fmt(f)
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

/// Kills what runs on the machine, and starts a node. After an error it tries once more, as a
/// supervisor would.
pub(crate) async fn boot(
    machine: &mut Machine,
    leader: Option<usize>,
    outbox_limit: u64,
    hook: &Hook,
) -> Node {
    let node = if machine.address() == address(0) {
        0
    } else {
        1
    };
    for _ in 0..2 {
        machine.kill(CRASH_SEED);
        let store = Hooked {
            store: machine.store().clone(),
            hook: hook.clone(),
        };
        let builder = PrkDb::builder()
            .register_collection::<Order>()
            .with_outbox_limit(outbox_limit)
            .with_storage(store);
        let Ok(db) = builder.build().map(Arc::new) else {
            continue;
        };

        let config = config(node, leader);
        let manager =
            Arc::new(ReplicationManager::new(db.clone(), config).with_peers(machine.peers()));
        if manager.clone().start().await.is_ok() {
            machine.start(manager.router(), std::future::pending());
            return Node { db, manager };
        }
    }
    panic!(
        "build() and start(): got an error twice, expected Ok, because the store has failed at \
         most once (1.2)"
    );
}

/// A write to the order with this id.
#[derive(Clone, Copy)]
pub(super) enum Write {
    Put(u64),
    Delete(u64),
}

impl Node {
    /// Makes a write, and returns whether it was confirmed.
    pub(super) async fn perform(&self, write: Write) -> bool {
        match write {
            Write::Put(id) => self.write(id, true).await,
            Write::Delete(id) => self.write(id, false).await,
        }
    }

    /// Puts an order if it `exists` afterwards, and otherwise deletes it.
    pub(crate) async fn write(&self, id: u64, exists: bool) -> bool {
        let orders = self.db.collection::<Order>();
        if exists {
            let item = "tea".to_owned();
            orders.put(Order { id, item }).await.is_ok()
        } else {
            orders.delete(&id.to_string()).await.is_ok()
        }
    }

    /// The ids below `end` of the orders that this node has.
    pub(crate) async fn ids(&self, end: u64) -> Vec<u64> {
        let orders = self.db.collection::<Order>();
        let mut ids = Vec::new();
        for id in 0..end {
            if let Ok(Some(_)) = orders.get(&id.to_string()).await {
                ids.push(id);
            }
        }
        ids
    }
}
