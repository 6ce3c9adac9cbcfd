//! Saves the orders that a follower is about to lose to its leader's snapshot.
//!
//! The handout demands that a snapshot replaces all data, even if the operator has promoted the
//! wrong node. So the server holds each snapshot back until those orders are in a file.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;

use axum::body::{Body, to_bytes};
use bytes::Bytes;
use change_feed::{PrkDb, ReplicationConfig, ReplicationManager};
use http::Request;
use node_kit::real::{FileDisk, FileStore, HttpPeers};
use node_kit::{PeerError, Peers, Reply, Store};
use serde::Deserialize;
use tower::ServiceExt;

use super::order::Order;
use super::position;
use crate::storage;

const SNAPSHOT_PATH: &str = "/replication/copy";

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

struct Snapshot {
    orders: BTreeMap<u64, Order>,
    position: Option<String>,
}

impl Snapshot {
    fn parse(bytes: &[u8]) -> Result<Self> {
        #[derive(Deserialize)]
        struct Line {
            value: Option<Order>,
            position: Option<String>,
        }

        let mut orders = BTreeMap::new();
        let mut position = None;
        for line in serde_json::Deserializer::from_slice(bytes).into_iter() {
            let line: Line = line?;
            orders.extend(line.value.map(|order| (order.id, order)));
            position = line.position;
        }
        Ok(Self { orders, position })
    }
}

/// A follower's connection to its leader.
#[derive(Clone)]
pub(super) struct RescuingPeers {
    pub(super) peers: HttpPeers,
    pub(super) config: ReplicationConfig,
    pub(super) folder: PathBuf,
    pub(super) store: Arc<dyn Store>,
    /// The file that holds `store`.
    pub(super) disk: Arc<FileDisk>,
}

impl Peers for RescuingPeers {
    fn call(&self, to: &str, request: Request<Bytes>) -> Reply {
        if request.uri().path() != SNAPSHOT_PATH {
            return self.peers.call(to, request);
        }
        let this = self.clone();
        let to = to.to_owned();
        Box::pin(async move {
            let response = this.peers.call(&to, request).await?;
            // The follower itself rejects anything but a snapshot.
            if response.status().is_success()
                && let Ok(snapshot) = Snapshot::parse(response.body())
                && let Err(error) = this.prepare_for(&snapshot).await
            {
                let why = format!("cannot save the orders that its snapshot replaces: {error}");
                eprintln!("warning: this node does not follow {to} yet, because it {why}");
                return Err(PeerError::Unknown { to, why });
            }
            Ok(response)
        })
    }
}

impl RescuingPeers {
    async fn prepare_for(&self, snapshot: &Snapshot) -> Result<()> {
        let mut lines = Vec::new();
        for (id, order) in self.own_snapshot().await?.orders {
            if snapshot.orders.get(&id) != Some(&order) {
                lines.push(serde_json::to_string(&order)? + "\n");
            }
        }

        if !lines.is_empty() {
            // The name comes from the contents, so a repeated attempt adds no second file.
            let bytes = lines.concat().into_bytes();
            let name = format!("discarded-{:08x}.jsonl", crc32fast::hash(&bytes));
            let path = self.folder.join(name);
            storage::write_atomically(&path, &bytes)?;
            eprintln!(
                "warning: the leader lacks {} of this node's orders, or has another version of \
                 them; they are discarded, and saved in {}\nUnless a client has changed or deleted \
                 them since, POST each line to /collections/orders at the leader.",
                lines.len(),
                path.display()
            );
        }
        if let Some(position) = &snapshot.position {
            position::record_join(&*self.store, position)?;
        }
        Ok(())
    }

    /// Lists the follower's orders. The store's layout is up to the student, and only a leader
    /// lists its records, so this promotes a copy in memory. The follower is waiting for our
    /// response, and commits nothing while the file is copied.
    async fn own_snapshot(&self) -> Result<Snapshot> {
        let copy = FileStore::on(Arc::new(storage::copy_to_memory(&*self.disk)?))?;
        let db = PrkDb::builder()
            .with_storage(copy)
            .register_collection::<Order>()
            .build()?;
        let config = ReplicationConfig {
            leader_address: None,
            ..self.config.clone()
        };
        let leader = Arc::new(ReplicationManager::new(Arc::new(db), config));
        leader.clone().start().await?;
        let request = Request::get(SNAPSHOT_PATH).body(Body::empty())?;
        let response = leader.router().oneshot(request).await?;
        let status = response.status();
        let body = to_bytes(response.into_body(), usize::MAX).await;
        leader.stop().await;
        if !status.is_success() {
            return Err(format!("listing them failed with {status}").into());
        }
        Snapshot::parse(&body?)
    }
}
