//! Adds a follower's stored position to `/health`, so that an operator can choose a new leader.
//!
//! Positions in different feeds cannot be compared, and a feed's name does not show its age. So the
//! follower also stores when it joined each feed.

use std::sync::Arc;
use std::time::UNIX_EPOCH;

use axum::body::{Body, to_bytes};
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::{Json, Router};
use change_feed::ReplicationManager;
use node_kit::{Store, StoreError, Writes};
use serde_json::{Map, Value};

/// The Unix time in milliseconds of the first snapshot from each feed, by the feed's name. It is 0
/// for a feed from which this node's data descends without such a snapshot.
pub(super) const JOINED: &str = "splitbrain/joined";

/// Records that the follower is about to install a snapshot with this position.
pub(super) fn record_join(store: &dyn Store, position: &str) -> Result<(), StoreError> {
    if joined_ms(store, position)? > 0 {
        return Ok(());
    }
    let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
    let mut writes = Writes::new();
    writes.put(JOINED, feed(position), now.to_be_bytes());
    store.commit(writes)
}

/// When the follower joined the feed of `position`. A cluster's first feed needs no snapshot, and
/// then has the time 0.
fn joined_ms(store: &dyn Store, position: &str) -> Result<u64, StoreError> {
    let bytes = store
        .get(JOINED, feed(position).as_bytes())?
        .unwrap_or_default();
    Ok(bytes.try_into().map_or(0, u64::from_be_bytes))
}

/// Returns the first part of a position of the form `FEED-NUMBER`.
pub(super) fn feed(position: &str) -> &str {
    position.rsplit_once('-').map_or(position, |(feed, _)| feed)
}

/// Returns the follower's routes, with the fields `position` and `joined_ms` added to `/health`.
pub(super) fn router(manager: Arc<ReplicationManager>, store: Arc<dyn Store>) -> Router {
    manager
        .router()
        .layer(from_fn_with_state((manager, store), extend_health))
}

async fn extend_health(
    State((manager, store)): State<(Arc<ReplicationManager>, Arc<dyn Store>)>,
    request: Request,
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
    let joined = position.as_ref().and_then(|it| joined_ms(&*store, it).ok());
    health.insert("position".to_owned(), position.into());
    health.insert("joined_ms".to_owned(), joined.into());
    (head.status, Json(health)).into_response()
}
