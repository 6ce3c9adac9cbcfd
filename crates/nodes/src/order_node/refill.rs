//! Gets a node's orders back after a cut of its log that may have removed confirmed records.
//!
//! This happens to a log that has no seal yet. Refusing it would be wrong, since a power failure
//! can tear the logs of all nodes at once. But the node may have forgotten its latest ids, so it
//! accepts no order until every other node has sent it its copies again.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::{Json, Router};
use bytes::Bytes;
use http::{Method, StatusCode};
use node_kit::Peers;
use node_kit::real::{FileDisk, HttpPeers};
use order_store::{OrderConfig, ReplicaStatus, ResilientOrderSystem};
use serde_json::json;
use tokio::time::{Duration, sleep, timeout};

use super::seal::SealedDisk;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_millis(200);
const REASON: &str = "the log may have lost confirmed records, so this node accepts no order \
                      until all other nodes are running and have sent it their copies";

type Log = Arc<SealedDisk<FileDisk>>;

/// Starts the refill, and returns the node's routes, which refuse new orders until it is complete.
pub(super) fn start(system: ResilientOrderSystem, config: OrderConfig, log: Log) -> Router {
    eprintln!("warning: {REASON}");
    let router = system
        .router()
        .layer(from_fn_with_state(log.clone(), refuse_orders));
    tokio::spawn(async move {
        for peer in (0..config.nodes.len()).filter(|&peer| peer != config.node_id) {
            while refill_from(&system, &config, peer).await.is_none() {
                sleep(RETRY_DELAY).await;
            }
        }
        match log.mark_refilled() {
            Ok(()) => println!("all other nodes have sent their copies"),
            Err(error) => eprintln!("warning: cannot update the log's seal: {error}"),
        }
    });
    router
}

async fn refuse_orders(State(log): State<Log>, request: Request, next: Next) -> Response {
    if request.method() == Method::POST && request.uri().path() == "/orders" && log.needs_refill() {
        return (
            StatusCode::SERVICE_UNAVAILABLE,
            Json(json!({ "error": REASON })),
        )
            .into_response();
    }
    next.run(request).await
}

/// Asks `peer` for everything that this node should have. Returns `None` if that must be repeated.
async fn refill_from(
    system: &ResilientOrderSystem,
    config: &OrderConfig,
    peer: usize,
) -> Option<()> {
    let address = &config.nodes[peer].address;

    // A node is not a home of all its own orders, and learns those ids from its peers' reports.
    // The count of a peer's orders shows that such a report has arrived.
    let has_orders =
        |nodes: Vec<ReplicaStatus>| nodes.iter().any(|it| it.node == peer && it.orders > 0);
    let actual = serde_json::from_slice(&call(address, Method::GET, "/replication").await?).ok()?;
    if has_orders(actual) && !has_orders(system.get_replication_status()) {
        return None;
    }

    let path = format!("/replication/{}", config.node_id);
    call(address, Method::POST, &path).await.map(drop)
}

async fn call(address: &str, method: Method, path: &str) -> Option<Bytes> {
    let request = Request::builder().method(method).uri(path);
    let reply = HttpPeers::new().call(address, request.body(Bytes::new()).ok()?);
    let response = timeout(REQUEST_TIMEOUT, reply).await.ok()?.ok()?;
    response.status().is_success().then(|| response.into_body())
}
