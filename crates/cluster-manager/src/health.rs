//! The requests by which a program asks a node for its health probes.

use std::time::Duration;

use crate::{HealthProbes, NodeInfo};

/// How often a program asks a node for its probes, and where. The program sends the requests, and
/// passes the answers to [`ClusterManager::on_probes`](crate::ClusterManager::on_probes).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HealthChecker {
    /// The time between two requests.
    pub interval: Duration,
    /// The path of the liveness probe.
    pub liveness_endpoint: String,
    /// The path of the readiness probe.
    pub readiness_endpoint: String,
}

impl HealthChecker {
    /// Asks at `/livez` and `/readyz`, as Kubernetes does.
    pub fn new(interval: Duration) -> Self {
        Self {
            interval,
            liveness_endpoint: "/livez".to_owned(),
            readiness_endpoint: "/readyz".to_owned(),
        }
    }

    /// Asks for the liveness probe at another path.
    pub fn with_liveness(self, endpoint: &str) -> Self {
        Self {
            liveness_endpoint: endpoint.to_owned(),
            ..self
        }
    }

    /// Asks for the readiness probe at another path.
    pub fn with_readiness(self, endpoint: &str) -> Self {
        Self {
            readiness_endpoint: endpoint.to_owned(),
            ..self
        }
    }

    /// The probes that a member has reported last.
    pub async fn check(&self, node: &NodeInfo) -> HealthProbes {
        node.probes
    }
}
