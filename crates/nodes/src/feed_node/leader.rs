//! Starts a leader on a new branch of its history, and shows that history to its followers.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Query, Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use axum::routing::get;
use axum::{Json, Router};
use change_feed::ReplicationManager;
use http::{HeaderValue, StatusCode, Uri};
use node_kit::Store;
use tokio::sync::Notify;

use super::history::{History, Position};
use super::snapshot::{Result, Snapshot};
use crate::{program, space};

/// In a response, this header has the id of the leader's branch. A follower sends it empty, to
/// show that it checks the id.
pub(super) const BRANCH_HEADER: &str = "splitbrain-branch";
pub(super) const HISTORY_PATH: &str = "/splitbrain/history";

const EARLIER_FOLLOWER: &str = "this follower runs an earlier release; to upgrade, stop all nodes \
                                first, and to only read the changes, leave out `follower`";

struct Leader {
    routes: Router,
    branch: HeaderValue,
    /// `None` unless the leader has started without any data.
    emptied: Option<Arc<Notify>>,
}

/// Starts the leader, and returns its routes. If it has never had an order, but a follower has, it
/// notifies `emptied` instead of answering.
pub(super) async fn start(
    manager: Arc<ReplicationManager>,
    store: &dyn Store,
    emptied: Arc<Notify>,
) -> Result<Router> {
    let before = manager.get_state().await.last_change_id;
    let before = before.as_deref().and_then(Position::parse);
    if before.is_some() {
        let history = History::read(store, before.as_ref())?;
        space::retry(|| history.save_before_leading(store)).await;
    }

    manager.clone().start().await?;
    let routes = manager.router();
    let snapshot = Snapshot::fetch(routes.clone()).await?;
    let has_past = before.is_some() || !snapshot.is_unused();
    let mut history = History::read(store, has_past.then_some(&snapshot.position))?;
    let is_empty = history.head().is_none();
    history.branch(snapshot.position);
    space::retry(|| history.save(store)).await;

    let leader = Leader {
        routes: routes.clone(),
        branch: history.head().unwrap_or_default().parse()?,
        emptied: is_empty.then_some(emptied),
    };
    Ok(routes
        .route(HISTORY_PATH, get(move || async move { Json(history) }))
        .layer(from_fn_with_state(Arc::new(leader), name_branch)))
}

async fn name_branch(State(leader): State<Arc<Leader>>, request: Request, next: Next) -> Response {
    let uri = request.uri().clone();
    if !request.headers().contains_key(BRANCH_HEADER) {
        return match parameter(&uri, "follower") {
            Some(_) => program::unavailable(EARLIER_FOLLOWER),
            None => next.run(request).await,
        };
    }
    let mut response = next.run(request).await;
    if let Some(emptied) = &leader.emptied
        && response.status() == StatusCode::GONE
        && parameter(&uri, "after").is_some()
        && let Ok(snapshot) = Snapshot::fetch(leader.routes.clone()).await
        && snapshot.is_unused()
    {
        emptied.notify_one();
        return program::unavailable("this leader has no data, and stops");
    }
    let branch = leader.branch.clone();
    response.headers_mut().insert(BRANCH_HEADER, branch);
    response
}

/// Returns the value of a query parameter, unless it is missing or empty.
pub(super) fn parameter(uri: &Uri, name: &str) -> Option<String> {
    let Query(mut pairs) = Query::<BTreeMap<String, String>>::try_from_uri(uri).ok()?;
    pairs.remove(name).filter(|value| !value.is_empty())
}
