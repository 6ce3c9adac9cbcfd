//! Gets a node's orders back after it has rejoined, or if its log had no seal to vouch for it.
//!
//! The library refills a new disk by itself, but does not say when it has finished. So the server
//! asks for a refill through the handout's routes. Until then, the node does not count as intact,
//! and accepts no order, since it may have forgotten its latest ids.

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use bytes::Bytes;
use futures_util::future::join_all;
use http::Method;
use node_kit::Peers;
use node_kit::real::HttpPeers;
use order_store::{NodeStatus, OrderConfig, ReplicaStatus, ResilientOrderSystem};
use tokio::time::{Duration, sleep, timeout};

use crate::membership::Membership;
use crate::program;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_millis(50);
const REASON: &str = "this node is being refilled, and accepts no order until all other nodes are \
                      running and have sent their copies";

/// Makes a node's routes refuse new orders during a refill.
pub(super) fn guard(router: Router, membership: Membership) -> Router {
    router.layer(from_fn_with_state(membership, refuse_orders))
}

async fn refuse_orders(State(node): State<Membership>, request: Request, next: Next) -> Response {
    if request.method() == Method::POST && request.uri().path() == "/orders" && node.is_refilling()
    {
        return program::unavailable(REASON);
    }
    next.run(request).await
}

/// Returns once the node counts as intact.
pub(super) async fn run(system: ResilientOrderSystem, config: OrderConfig, membership: Membership) {
    if !membership.is_refilling() {
        return;
    }
    eprintln!("note: {REASON}");
    // The lost data may have held the second copy of an order whose homes are other nodes, so each
    // peer sends to every node.
    let nodes = 0..config.nodes.len();
    let refill_from = async |peer| {
        for target in nodes.clone().filter(|&target| target != peer) {
            while resend(&system, &config, peer, target).await.is_none() {
                sleep(RETRY_DELAY).await;
            }
        }
    };
    let peers = nodes.clone().filter(|&peer| peer != config.node_id);
    join_all(peers.map(refill_from)).await;
    membership.complete().await;
}

/// Has `peer` send `target` everything that it should have. Returns `None` if that has failed.
async fn resend(
    system: &ResilientOrderSystem,
    config: &OrderConfig,
    peer: usize,
    target: usize,
) -> Option<()> {
    let address = &config.nodes[peer].address;
    let report = call(address, Method::GET, "/replication").await?;
    let report: Vec<ReplicaStatus> = serde_json::from_slice(&report).ok()?;

    // A node is not a home of all its own orders, and learns those ids from its peers' reports.
    // The count of a peer's orders shows that such a report has arrived.
    let has_orders =
        |nodes: &[ReplicaStatus]| nodes.iter().any(|it| it.node == peer && it.orders > 0);
    if has_orders(&report) && !has_orders(&system.get_replication_status()) {
        return None;
    }

    // A failed node is the home of no order, so it would be sent nothing. One that has only just
    // returned may still be missing from the peer's ring.
    let is_healthy = |it: &ReplicaStatus| it.node == target && it.status == NodeStatus::Healthy;
    if !report.iter().any(is_healthy) {
        return None;
    }
    sleep(config.sync_interval * 2).await;
    let path = format!("/replication/{target}");
    call(address, Method::POST, &path).await.map(drop)
}

async fn call(address: &str, method: Method, path: &str) -> Option<Bytes> {
    let request = Request::builder().method(method).uri(path);
    let reply = HttpPeers::new().call(address, request.body(Bytes::new()).ok()?);
    let response = timeout(REQUEST_TIMEOUT, reply).await.ok()?.ok()?;
    response.status().is_success().then(|| response.into_body())
}
