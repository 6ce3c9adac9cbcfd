//! Warns when the node at a peer's address is not the one that the command line describes.
//!
//! Students design the messages between their nodes, so this check has a route of its own. Older
//! servers lack that route, and are not checked.

use std::fmt;

use axum::routing::get;
use axum::{Json, Router};
use bytes::Bytes;
use futures_util::future::join_all;
use http::Request;
use node_kit::Peers;
use node_kit::real::HttpPeers;
use serde::{Deserialize, Serialize};
use tokio::time::{Duration, sleep, timeout};

const PATH: &str = "/splitbrain/identity";
/// A peer may start late or be replaced, so it is asked again at this interval.
const INTERVAL: Duration = Duration::from_secs(2);

/// A server's place in its cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "role", rename_all = "snake_case")]
pub(crate) enum Identity {
    Raft {
        id: u32,
        nodes: u32,
    },
    Orders {
        id: usize,
        nodes: usize,
        region: String,
    },
    FeedLeader,
    FeedFollower,
}

impl Identity {
    /// Adds the route at which other nodes ask for this identity.
    pub(crate) fn publish(self, router: Router) -> Router {
        router.route(PATH, get(move || async move { Json(self) }))
    }

    /// Watches `address` in the background, and warns whenever a different node appears there.
    pub(crate) fn expect_at(self, address: String) {
        tokio::spawn(async move {
            let peers = HttpPeers::new();
            let mut last_seen = self.clone();
            loop {
                if let Some(actual) = fetch(&peers, &address).await {
                    if actual != self && actual != last_seen {
                        let advice = self.advice();
                        eprintln!(
                            "warning: expected {self} at {address}, found {actual}; {advice}"
                        );
                    }
                    last_seen = actual;
                }
                sleep(INTERVAL).await;
            }
        });
    }

    /// Fails if a running peer counts another number of nodes. For data without a recorded owner,
    /// that is the only sign that the cluster has been resized.
    pub(crate) async fn confirm_size(&self, addresses: &[String]) -> Result<(), String> {
        let peers = HttpPeers::new();
        let found = join_all(addresses.iter().map(|address| fetch(&peers, address))).await;
        for (address, peer) in addresses.iter().zip(found) {
            if let Some(peer) = peer
                && peer.size() != self.size()
            {
                return Err(format!(
                    "this is {self}, but {address} is {peer}; start every node with its original \
                     --peers, since adding or removing nodes can lose acknowledged writes"
                ));
            }
        }
        Ok(())
    }

    fn size(&self) -> Option<usize> {
        match *self {
            Self::Raft { nodes, .. } => Some(nodes as usize),
            Self::Orders { nodes, .. } => Some(nodes),
            Self::FeedLeader | Self::FeedFollower => None,
        }
    }

    fn advice(&self) -> &'static str {
        match self {
            Self::Raft { .. } | Self::Orders { .. } => {
                "on every node, --peers must list all other nodes in the order of their ids"
            }
            Self::FeedLeader | Self::FeedFollower => {
                "--leader must name the node that was started without --leader"
            }
        }
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft { id, nodes } => write!(f, "raft_node {id} of {nodes}"),
            Self::Orders { id, nodes, region } => {
                write!(f, "order_node {id} of {nodes} in {region}")
            }
            Self::FeedLeader => f.write_str("a feed_node leader"),
            Self::FeedFollower => f.write_str("a feed_node follower"),
        }
    }
}

async fn fetch(peers: &HttpPeers, address: &str) -> Option<Identity> {
    let request = Request::get(PATH).body(Bytes::new()).ok()?;
    let response = timeout(INTERVAL, peers.call(address, request)).await;
    serde_json::from_slice(response.ok()?.ok()?.body()).ok()
}
