// Implements `Replica` for one implementation, `api`.

use std::sync::Arc;

use axum::Router;
use node_kit::Machine;
use serde::{Deserialize, Serialize};

use super::{Progress, Replica, Settings};
use api::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming,
};

#[derive(Serialize, Deserialize)]
struct Order {
    id: u64,
    item: String,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

#[derive(Serialize, Deserialize)]
struct Customer {
    name: String,
}

impl Collection for Customer {
    const NAME: &'static str = "customers";

    fn id(&self) -> String {
        self.name.clone()
    }
}

#[derive(Clone)]
pub(crate) struct Node {
    db: Arc<PrkDb>,
    manager: Arc<ReplicationManager>,
}

impl Replica for Node {
    fn open(machine: &Machine, settings: &Settings) -> Result<Self, String> {
        let mut builder = PrkDb::builder()
            .with_storage(machine.store().clone())
            .with_outbox_limit(settings.outbox_limit)
            .register_collection::<Order>();
        if settings.customers {
            builder = builder.register_collection::<Customer>();
        }
        let db = Arc::new(builder.build().map_err(|error| error.to_string())?);

        let node = |id: &str, address: &str| ReplicaNode {
            id: id.to_owned(),
            address: address.to_owned(),
        };
        let followers = settings.followers.iter().map(|id| node(id, "127.0.0.1:9"));
        let config = ReplicationConfig {
            self_node: node("this-node", machine.address()),
            leader_address: settings.leader.clone(),
            followers: followers.collect(),
            timing: ReplicationTiming::default(),
        };
        let manager = ReplicationManager::new(db.clone(), config).with_peers(machine.peers());
        let manager = Arc::new(manager);
        Ok(Self { db, manager })
    }

    fn router(&self) -> Router {
        self.manager.router()
    }

    async fn start(&self) -> Result<(), String> {
        let started = self.manager.clone().start().await;
        started.map_err(|error| error.to_string())
    }

    async fn stop(&self) {
        self.manager.stop().await;
    }

    async fn put_order(&self, id: u64, item: &str) -> Result<(), String> {
        let item = item.to_owned();
        let put = self.db.collection().put(Order { id, item }).await;
        put.map_err(|error| error.to_string())
    }

    async fn delete_order(&self, id: u64) -> Result<(), String> {
        let orders = self.db.collection::<Order>();
        let deleted = orders.delete(&id.to_string()).await;
        deleted.map_err(|error| error.to_string())
    }

    async fn put_customer(&self, name: &str) -> Result<(), String> {
        let name = name.to_owned();
        let put = self.db.collection().put(Customer { name }).await;
        put.map_err(|error| error.to_string())
    }

    async fn order(&self, id: u64) -> Result<Option<String>, String> {
        let found = self.db.collection::<Order>().get(&id.to_string()).await;
        let found = found.map(|order| order.map(|order| order.item));
        found.map_err(|error| error.to_string())
    }

    async fn has_customer(&self, name: &str) -> Result<bool, String> {
        let found = self.db.collection::<Customer>().get(name).await;
        found
            .map(|found| found.is_some())
            .map_err(|error| error.to_string())
    }

    async fn state(&self) -> Progress {
        let state = self.manager.get_state().await;
        Progress {
            last_change_id: state.last_change_id,
            changes_applied: state.changes_applied,
            connected: state.connected,
            error_count: state.error_count,
            last_error: state.last_error,
            ..Progress::default()
        }
    }

    async fn progress(&self) -> Progress {
        let health = self.manager.get_health().await;
        Progress {
            last_sync: health.last_sync,
            is_healthy: health.healthy,
            lag_seconds: health.lag_seconds,
            error: health.error,
            drift: health.outbox_drift,
            ..self.state().await
        }
    }
}
