//! Lets a follower follow only a leader whose history continues its own.
//!
//! The handout demands that a follower takes over the data of any leader. So the server withholds
//! the responses of a leader that lacks one of this node's changes.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use axum::body::{Body, to_bytes};
use axum::extract::State;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::{Json, Router};
use bytes::Bytes;
use change_feed::{PrkDb, ReplicationConfig, ReplicationManager};
use http::{HeaderValue, Request};
use node_kit::real::{FileDisk, FileStore, HttpPeers};
use node_kit::{Disk, MemoryDisk, PeerError, Peers, Reply, Store};
use serde_json::{Map, Value};

use super::history::{self, History, Position};
use super::leader::{BRANCH_HEADER, HISTORY_PATH, parameter};
use super::order::Order;
use super::snapshot::{Result, SNAPSHOT_PATH, Snapshot};
use crate::storage;

const LACKS_CHANGES: &str = "that leader lacks some of this node's writes or deletes";
const NO_LEADER: &str = "that node is not a leader, or runs an earlier release; check --leader, \
                         and to upgrade, stop all nodes first";

const PROMOTE_OR_FOLLOW: &str = "\
Check the leader's --data-dir. If that is right, and clients have written to the leader, keep it:
move this node's folder aside, and start it with an empty one, which gives up what the leader lacks.
If the leader has nothing new, promote this node instead, as \"Recover a damaged node\" in
crates/nodes/README.md describes. That gives up any write that only the leader has.";

/// A follower's connection to its leader.
#[derive(Clone)]
pub(super) struct CheckedLeader {
    pub(super) peers: HttpPeers,
    pub(super) config: ReplicationConfig,
    pub(super) folder: PathBuf,
    pub(super) store: Arc<dyn Store>,
    /// The file that holds `store`.
    pub(super) disk: Arc<FileDisk>,
    pub(super) verdict: Arc<Mutex<Option<Verdict>>>,
}

/// The decision about the leader, which holds until that restarts.
#[derive(Clone)]
pub(super) struct Verdict {
    branch: Option<HeaderValue>,
    objection: Option<&'static str>,
}

impl Peers for CheckedLeader {
    fn call(&self, to: &str, mut request: Request<Bytes>) -> Reply {
        let this = self.clone();
        let to = to.to_owned();
        let position = parameter(request.uri(), "after").and_then(|it| Position::parse(&it));
        let empty = HeaderValue::from_static("");
        request.headers_mut().insert(BRANCH_HEADER, empty);
        Box::pin(async move {
            let response = this.peers.call(&to, request).await?;
            if response.status().is_server_error() {
                return Ok(response);
            }
            let branch = response.headers().get(BRANCH_HEADER);
            let why = match this.objection(&to, branch, position).await {
                Ok(None) => return Ok(response),
                Ok(Some(objection)) => format!("it is not followed, because {objection}"),
                Err(error) => format!("its history cannot be checked: {error}"),
            };
            Err(PeerError::Unknown { to, why })
        })
    }
}

impl CheckedLeader {
    fn verdict(&self) -> MutexGuard<'_, Option<Verdict>> {
        self.verdict.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the reason why this node must not follow a leader on `branch`, if there is one.
    async fn objection(
        &self,
        leader: &str,
        branch: Option<&HeaderValue>,
        position: Option<Position>,
    ) -> Result<Option<&'static str>> {
        if let Some(verdict) = &*self.verdict()
            && verdict.branch.as_ref() == branch
        {
            return Ok(verdict.objection);
        }

        let refusal = format!("warning: this node keeps its data, and does not follow {leader}");
        let objection = match branch {
            Some(branch) if self.adopt_history(leader, branch, position).await? => None,
            Some(_) => {
                let saved = self.save_difference(leader).await?;
                eprintln!("{refusal}, because {LACKS_CHANGES}\n{PROMOTE_OR_FOLLOW}{saved}");
                Some(LACKS_CHANGES)
            }
            None => {
                eprintln!("{refusal}, because {NO_LEADER}");
                Some(NO_LEADER)
            }
        };
        let branch = branch.cloned();
        *self.verdict() = Some(Verdict { branch, objection });
        Ok(objection)
    }

    /// Stores the leader's history if it continues this node's, and returns whether it does.
    async fn adopt_history(
        &self,
        leader: &str,
        branch: &HeaderValue,
        position: Option<Position>,
    ) -> Result<bool> {
        let theirs: History = serde_json::from_slice(&self.get(leader, HISTORY_PATH).await?)?;
        if theirs.head() != branch.to_str().ok() {
            return Err("the leader has restarted".into());
        }
        let position = match position {
            Some(position) => Some(position),
            None => self.own_data().await?.1,
        };
        let continues = theirs.continues(&History::read(&*self.store, position.as_ref())?);
        if continues {
            theirs.save(&*self.store)?;
        }
        Ok(continues)
    }

    /// Saves the orders that the leader lacks, and returns the advice on them, if there are any.
    async fn save_difference(&self, leader: &str) -> Result<String> {
        let theirs = Snapshot::parse(&self.get(leader, SNAPSHOT_PATH).await?)?;
        let mut lines = Vec::new();
        for (id, order) in &self.own_data().await?.0.orders {
            if theirs.orders.get(id) != Some(order) {
                lines.push(serde_json::to_string(order)? + "\n");
            }
        }
        if lines.is_empty() {
            return Ok(String::new());
        }

        // The name comes from the contents, so a repeated attempt adds no second file.
        let bytes = lines.concat().into_bytes();
        let name = format!("discarded-{:08x}.jsonl", crc32fast::hash(&bytes));
        let path = self.folder.join(name);
        storage::write_atomically(&path, &bytes)?;
        Ok(format!(
            "\nThe leader lacks {} of this node's orders, or has another version of them. Unless a \
             client has\nchanged or deleted one since, restore it with a POST of its line in {} \
             to\n/collections/orders at the leader.",
            lines.len(),
            path.display()
        ))
    }

    async fn get(&self, leader: &str, path: &str) -> Result<Bytes> {
        let request = Request::get(path).body(Bytes::new())?;
        Ok(self.peers.call(leader, request).await?.into_body())
    }

    /// Returns the follower's orders, and its position if it has ever had any. The store's layout
    /// is up to the student, and only a leader lists its records, so this promotes a copy in
    /// memory. The follower is waiting for our response, and commits nothing meanwhile.
    async fn own_data(&self) -> Result<(Snapshot, Option<Position>)> {
        let mut bytes = vec![0; self.disk.len()?.try_into()?];
        self.disk.read(0, &mut bytes)?;
        let copy = FileStore::on(Arc::new(MemoryDisk::with(bytes)))?;
        let db = PrkDb::builder()
            .with_storage(copy)
            .register_collection::<Order>()
            .build()?;
        let config = ReplicationConfig {
            leader_address: None,
            ..self.config.clone()
        };
        let leader = Arc::new(ReplicationManager::new(Arc::new(db), config));
        let followed = leader.get_state().await.last_change_id;
        leader.clone().start().await?;
        let snapshot = Snapshot::fetch(leader.router()).await;
        leader.stop().await;

        let snapshot = snapshot?;
        let led = (!snapshot.is_unused()).then(|| snapshot.position.clone());
        let position = followed.as_deref().and_then(Position::parse).or(led);
        Ok((snapshot, position))
    }
}

/// Starts the follower, and returns its routes. They add the fields `position` and `joined_ms` to
/// `/health`, so that an operator can choose a new leader.
pub(super) async fn start(
    manager: Arc<ReplicationManager>,
    store: Arc<dyn Store>,
) -> Result<Router> {
    manager.clone().start().await?;
    let routes = manager.router();
    Ok(routes.layer(from_fn_with_state((manager, store), extend_health)))
}

async fn extend_health(
    State((manager, store)): State<(Arc<ReplicationManager>, Arc<dyn Store>)>,
    request: Request<Body>,
    next: Next,
) -> Response {
    if request.uri().path() != "/health" {
        return next.run(request).await;
    }
    let (head, body) = next.run(request).await.into_parts();
    let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
    let Ok(mut health) = serde_json::from_slice::<Map<String, Value>>(&body) else {
        return Response::from_parts(head, Body::from(body));
    };

    let position = manager.get_state().await.last_change_id;
    let parsed = position.as_deref().and_then(Position::parse);
    let joined = parsed.and_then(|it| history::joined_ms(&*store, &it.feed).ok());
    health.insert("position".to_owned(), position.into());
    health.insert("joined_ms".to_owned(), joined.into());
    (head.status, Json(health)).into_response()
}
