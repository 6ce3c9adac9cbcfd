//! Tells a promoted leader from one that has lost its data, although both start a new feed.
//!
//! Each node stores the feeds from which its data descends, and a leader names them in a header of
//! its snapshots. A promoted leader shares one with every other node of its cluster, and an emptied
//! one shares none.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use http::{HeaderMap, HeaderValue, StatusCode};
use node_kit::{Store, StoreError, Writes, bounds};
use tokio::sync::Notify;

use super::position::JOINED;
use super::snapshot::{SNAPSHOT_PATH, Snapshot};

const HEADER: &str = "splitbrain-feeds";

/// Returns the feeds from which the data in `store` descends.
pub(super) fn read(store: &dyn Store) -> Result<BTreeSet<String>, StoreError> {
    let entries = store.range(JOINED, bounds::<&[u8]>(..))?;
    let names = entries
        .iter()
        .map(|(feed, _)| String::from_utf8_lossy(feed));
    Ok(names.map(String::from).collect())
}

/// Adds `feeds` to those from which the data in `store` descends.
pub(super) fn record<'a>(
    store: &dyn Store,
    feeds: impl IntoIterator<Item = &'a str>,
) -> Result<(), StoreError> {
    let known = read(store)?;
    for feed in feeds.into_iter().filter(|feed| !known.contains(*feed)) {
        let mut writes = Writes::new();
        writes.put(JOINED, feed, 0_u64.to_be_bytes());
        store.commit(writes)?;
    }
    Ok(())
}

/// Forgets all feeds, before the node copies unrelated data.
pub(super) fn forget(store: &dyn Store) -> Result<(), StoreError> {
    let mut writes = Writes::new();
    writes.remove_range::<&[u8]>(JOINED, ..);
    store.commit(writes)
}

/// Returns the feeds that a leader has named beside its snapshot.
pub(super) fn from_headers(headers: &HeaderMap) -> Option<BTreeSet<String>> {
    serde_json::from_slice(headers.get(HEADER)?.as_bytes()).ok()
}

/// Makes a leader's `router` name its feeds. If the leader has never had an order, but a follower
/// asks for the changes after a position that it does not know, this notifies `emptied` instead.
pub(super) fn leader_router(
    router: Router,
    store: &dyn Store,
    emptied: Arc<Notify>,
) -> Result<Router, StoreError> {
    let feeds = read(store)?;
    let has_ancestors = !feeds.is_empty();
    let json = serde_json::to_vec(&feeds).expect("feeds are plain text");
    let header = HeaderValue::from_bytes(&json).expect("JSON escapes control characters");
    let leader = router.clone();
    Ok(router.layer(from_fn(move |request: Request, next: Next| {
        let header = header.clone();
        let leader = leader.clone();
        let emptied = emptied.clone();
        async move {
            let is_snapshot = request.uri().path() == SNAPSHOT_PATH;
            let mut query = request.uri().query().unwrap_or_default().split('&');
            let has_position = query.any(|pair| pair.starts_with("after="));
            let mut response = next.run(request).await;
            if is_snapshot {
                response.headers_mut().insert(HEADER, header);
            }
            let is_unknown = has_position && response.status() == StatusCode::GONE;
            if is_unknown && !has_ancestors && is_unused(leader).await {
                emptied.notify_one();
                return StatusCode::SERVICE_UNAVAILABLE.into_response();
            }
            response
        }
    })))
}

/// Whether the leader with these routes has no orders, and has made no change.
async fn is_unused(leader: Router) -> bool {
    Snapshot::fetch(leader).await.is_ok_and(|snapshot| {
        let position = snapshot.position.unwrap_or_default();
        let number = position.rsplit('-').next().unwrap_or_default();
        snapshot.orders.is_empty() && number.parse() == Ok(0_u64)
    })
}
