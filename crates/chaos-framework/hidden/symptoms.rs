//! The cluster on which the tests of faults make every call.

use std::sync::Arc;

use super::lab::Lab;
pub(super) use super::model::symptoms::Cluster;

/// One name is a prefix of another, in case a submission matches them loosely.
pub(super) const NODES: [&str; 3] = ["n1", "n10", "n2"];

impl Cluster {
    pub(super) async fn new(lab: &Lab) -> Arc<Self> {
        Arc::new(Self {
            names: NODES,
            nodes: lab.nodes(&NODES).await,
            network: lab.network.clone(),
            clock: lab.clock.clone(),
        })
    }
}
