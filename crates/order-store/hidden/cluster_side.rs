// Included once for the submission and once for the reference. `api` names the crate under test.

use std::sync::Arc;

use node_kit::{Cluster, Machine, Network, Program};
use tokio::time::Duration;

use super::{NODES, REGIONS, address};
use api::{Member, OrderConfig, ResilientOrderSystem};

/// Starts five nodes with this `sync_interval` and `heartbeat_timeout`.
pub(crate) fn start(
    network: &Network,
    interval: Duration,
    timeout: Duration,
) -> Cluster<ResilientOrderSystem> {
    let nodes: Vec<_> = (0..NODES)
        .map(|node| Member {
            region: REGIONS[node].to_owned(),
            address: address(node),
        })
        .collect();
    let addresses: Vec<_> = nodes.iter().map(|node| node.address.clone()).collect();
    let boot = move |node_id: usize, machine: &Machine| {
        let config = OrderConfig {
            node_id,
            nodes: nodes.clone(),
            sync_interval: interval,
            heartbeat_timeout: timeout,
        };
        let disk = Arc::new(machine.disk().clone());
        let opened = ResilientOrderSystem::open(config, disk, machine.peers());
        let system = opened.unwrap_or_else(|error| {
            panic!(
                "opening a node on its own disk: got the error {error}, \
                 expected it to continue with its data"
            )
        });
        let running = system.clone();
        Program {
            router: system.router(),
            node: system,
            run: Box::pin(async move { running.run().await }),
        }
    };
    Cluster::new(network, &addresses, boot)
}
