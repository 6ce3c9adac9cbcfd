//! Keeps a follower from losing orders to its leader's snapshot.
//!
//! The handout demands that a snapshot replaces all data, whichever node it comes from. So the
//! server withholds the snapshot of an unrelated leader, and holds any other back until the orders
//! that it lacks are in a file.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use change_feed::{PrkDb, ReplicationConfig, ReplicationManager};
use http::Request;
use node_kit::real::{FileDisk, FileStore, HttpPeers};
use node_kit::{PeerError, Peers, Reply, Store};

use super::order::Order;
use super::snapshot::{Result, SNAPSHOT_PATH, Snapshot};
use super::{ancestry, position};
use crate::storage;

const KEEP_OR_FOLLOW: &str = "\
Check the leader's --data-dir. If its data is lost, promote a follower, as \"Recover a damaged node\"
in crates/nodes/README.md describes. To follow this leader anyway, and give up this node's orders,
move this node's folder aside, and start it with an empty one.";

/// A follower's connection to its leader.
#[derive(Clone)]
pub(super) struct RescuingPeers {
    pub(super) peers: HttpPeers,
    pub(super) config: ReplicationConfig,
    pub(super) folder: PathBuf,
    pub(super) store: Arc<dyn Store>,
    /// The file that holds `store`.
    pub(super) disk: Arc<FileDisk>,
    /// The follower keeps asking, but each reason for a refusal is printed only once.
    pub(super) last_warning: Arc<Mutex<String>>,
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
            {
                let ancestors = ancestry::from_headers(response.headers());
                let (why, advice) = match this.prepare_for(&snapshot, ancestors).await {
                    Ok(None) => return Ok(response),
                    Ok(Some(objection)) => (objection.to_owned(), KEEP_OR_FOLLOW),
                    Err(error) => (
                        format!("the orders that its snapshot replaces cannot be saved: {error}"),
                        "The node will try again.",
                    ),
                };
                this.warn(format!(
                    "this node keeps its data, and does not follow {to}, because {why}\n{advice}"
                ));
                let why = format!("it is not followed, because {why}");
                return Err(PeerError::Unknown { to, why });
            }
            Ok(response)
        })
    }
}

impl RescuingPeers {
    fn warn(&self, warning: String) {
        let last = self.last_warning.lock();
        let mut last = last.unwrap_or_else(PoisonError::into_inner);
        if *last != warning {
            eprintln!("warning: {warning}");
            *last = warning;
        }
    }

    /// Gets ready to install the `snapshot` of a leader with these `ancestors`, or returns the
    /// reason why it must not be installed. Leaders of release 0.6.0 and earlier name no ancestors.
    async fn prepare_for(
        &self,
        snapshot: &Snapshot,
        ancestors: Option<BTreeSet<String>>,
    ) -> Result<Option<&'static str>> {
        // The follower rejects an incomplete snapshot by itself.
        let Some(position) = &snapshot.position else {
            return Ok(None);
        };
        let own = self.own_snapshot().await?;
        let mut lines = Vec::new();
        for (id, order) in &own.orders {
            if snapshot.orders.get(id) != Some(order) {
                lines.push(serde_json::to_string(order)? + "\n");
            }
        }

        let feed = position::feed(position);
        let mut own_feeds = ancestry::read(&*self.store)?;
        own_feeds.extend(
            own.position
                .as_deref()
                .map(|it| position::feed(it).to_owned()),
        );
        let is_harmless = own.orders.is_empty() || (ancestors.is_none() && lines.is_empty());
        let mut feeds = ancestors.unwrap_or_default();
        feeds.insert(feed.to_owned());
        let is_related = !feeds.is_disjoint(&own_feeds);
        if !is_related && !is_harmless {
            return Ok(Some("that leader's data does not descend from this node's"));
        }
        // The numbers are padded with zeros, so the positions of one feed sort like text.
        if own
            .position
            .is_some_and(|own| position::feed(&own) == feed && own > *position)
        {
            return Ok(Some(
                "that leader has gone back to an older copy of its data",
            ));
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
        if !is_related {
            ancestry::forget(&*self.store)?;
        }
        ancestry::record(&*self.store, feeds.iter().map(String::as_str))?;
        position::record_join(&*self.store, position)?;
        Ok(None)
    }

    /// Returns the follower's orders and position. The store's layout is up to the student, and
    /// only a leader lists its records, so this promotes a copy in memory. The follower is waiting
    /// for our response, and commits nothing while the file is copied.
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
        let position = leader.get_state().await.last_change_id;
        leader.clone().start().await?;
        let snapshot = Snapshot::fetch(leader.router()).await;
        leader.stop().await;
        Ok(Snapshot {
            position,
            ..snapshot?
        })
    }
}
