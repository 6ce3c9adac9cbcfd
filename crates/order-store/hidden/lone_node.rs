//! Runs a node without peers, so that it can show only what is on its own disk.

use std::sync::Arc;

use futures_util::future::join_all;
use node_kit::{Disk, Network};
use tokio::time::{Duration, timeout};

use super::cluster::{NODES, address};
use crate::{Member, OrderConfig, OrderStatus, ResilientOrderSystem};

/// Opens node 0, whose peers all refuse connections.
pub(super) fn open_alone(disk: Arc<dyn Disk>) -> std::io::Result<ResilientOrderSystem> {
    let member = |node| Member {
        region: "eu".to_owned(),
        address: address(node),
    };
    let config = OrderConfig {
        nodes: (0..NODES).map(member).collect(),
        ..OrderConfig::default()
    };
    ResilientOrderSystem::open(config, disk, Network::new(1).peers(&address(0)))
}

/// Whether a node on this disk shows the order as `Cancelled` or `Filled`.
pub(super) async fn has_status(disk: Arc<dyn Disk>, id: u64) -> Result<bool, String> {
    let node = open_alone(disk).map_err(|error| error.to_string())?;
    let Some(Ok(Some(order))) = while_running(&node, node.get_order(id)).await else {
        return Ok(false);
    };
    Ok(matches!(
        order.status,
        OrderStatus::Cancelled | OrderStatus::Filled
    ))
}

/// How many of these orders a node on this disk shows.
pub(super) async fn count_orders(disk: Arc<dyn Disk>, ids: &[u64]) -> Result<usize, String> {
    let node = open_alone(disk).map_err(|error| error.to_string())?;
    let reads = join_all(ids.iter().map(|&id| node.get_order(id)));
    let orders = while_running(&node, reads).await.unwrap_or_default();
    Ok(orders.into_iter().flatten().flatten().count())
}

/// Opens a node on this disk, calls `inject_fault`, and lets the node try to set the order to
/// `Filled`.
pub(super) async fn fill_order(disk: Arc<dyn Disk>, id: u64, inject_fault: impl FnOnce()) {
    let Ok(node) = open_alone(disk) else {
        return;
    };
    inject_fault();

    let requests = async {
        // No peer will confirm the change, so only the local write is worth waiting for.
        let filling = node.update_order_status(id, OrderStatus::Filled);
        let _ = timeout(Duration::from_millis(5), filling).await;
        let _ = node.get_order(id).await;
    };
    while_running(&node, requests).await;
}

/// Runs the node until `work` is done. Returns `None` if the node stops first.
async fn while_running<T>(node: &ResilientOrderSystem, work: impl Future<Output = T>) -> Option<T> {
    tokio::select! {
        biased;
        result = work => Some(result),
        () = node.run() => None,
    }
}
