// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;

use node_kit::{Cluster, Machine, Network, Program};

use api::{RaftConfig, RaftNode};

use super::super::probe::{Probe, WatchedPeers, WatchedStore};

type Change = Box<dyn Fn(usize, &mut RaftConfig) + Send + Sync>;

/// Starts a cluster whose stores and connections report to `probe`. `change` adjusts each node's
/// configuration.
pub(crate) fn start(
    network: &Network,
    nodes: usize,
    probe: Arc<Probe>,
    change: Change,
) -> Cluster<RaftNode> {
    let address = |node: usize| format!("127.0.0.1:{}", 8080 + node);
    let addresses: Vec<_> = (0..nodes).map(address).collect();
    let all = addresses.clone();
    let boot = move |node: usize, machine: &Machine| {
        let mut config = RaftConfig {
            node_id: u32::try_from(node).expect("a small cluster") + 1,
            cluster_nodes: all.clone(),
            ..RaftConfig::default()
        };
        change(node, &mut config);
        let peers = WatchedPeers(machine.peers(), probe.clone());
        let store = WatchedStore {
            store: machine.store().clone(),
            node,
            probe: probe.clone(),
        };
        let opened = RaftNode::open(config, Arc::new(store), Arc::new(peers));
        let node = opened.unwrap_or_else(|error| {
            panic!("RaftNode::open with the node's own store: got \"{error}\", expected a restart")
        });
        let running = node.clone();
        Program {
            router: node.router(),
            node,
            run: Box::pin(async move { running.run().await }),
        }
    };
    Cluster::new(network, &addresses, boot)
}
