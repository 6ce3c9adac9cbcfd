//! Services, and their registrations.

use std::collections::HashMap;
use std::time::Duration;

use tokio::sync::watch::Receiver;

use crate::LeaseId;

/// How the health of a service is checked.
#[derive(Debug, Clone)]
pub enum HealthCheckDef {
    /// An HTTP request.
    Http {
        /// Such as `http://10.0.0.1:8080/health`.
        url: String,
        /// Such as `GET`.
        method: String,
        /// The status of a healthy service.
        expected_status: u16,
        /// How long a request may take.
        timeout: Duration,
    },
    /// A TCP connection.
    Tcp {
        /// Host and port.
        address: String,
        /// How long it may take.
        timeout: Duration,
    },
    /// A call of gRPC's health service.
    Grpc {
        /// Host and port.
        address: String,
        /// The service to ask about; `None` for the whole server.
        service: Option<String>,
        /// How long the call may take.
        timeout: Duration,
    },
    /// Heartbeats of the service: `lease_keepalive` with the lease of the registration.
    Ttl {
        /// The longest time that may pass between two heartbeats.
        timeout: Duration,
    },
}

/// The health of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServiceStatus {
    /// All checks pass.
    Passing,
    /// A check has failed once.
    Warning,
    /// A check has failed twice or more in a row.
    Critical,
    /// A check has no result yet.
    Unknown,
}

/// An instance of a service, as it registers.
#[derive(Debug, Clone)]
pub struct ServiceRegistration {
    /// The instance's id, which is unique in its namespace.
    pub id: String,
    /// The name by which clients discover the service.
    pub name: String,
    /// The namespace, which keeps the services of different tenants apart.
    pub namespace: String,
    /// The host.
    pub address: String,
    /// The port.
    pub port: u16,
    /// Labels to filter by.
    pub tags: Vec<String>,
    /// Any other facts.
    pub metadata: HashMap<String, String>,
    /// The health checks. The instance has the worst status among them.
    pub health_checks: Vec<HealthCheckDef>,
    /// The share of requests that it should get.
    pub weight: u32,
}

/// An instance of a service, as clients find it.
#[derive(Debug, Clone)]
pub struct ServiceInstance {
    /// The instance's id, which is unique in its namespace.
    pub id: String,
    /// The name by which clients discover the service.
    pub name: String,
    /// The namespace, which keeps the services of different tenants apart.
    pub namespace: String,
    /// The host.
    pub address: String,
    /// The port.
    pub port: u16,
    /// Labels to filter by.
    pub tags: Vec<String>,
    /// Any other facts.
    pub metadata: HashMap<String, String>,
    /// The instance's current health.
    pub status: ServiceStatus,
    /// The share of requests that it should get.
    pub weight: u32,
}

/// A registered service.
pub(crate) struct Service {
    pub(crate) registration: ServiceRegistration,
    pub(crate) lease: LeaseId,
    /// The latest result of each check that makes requests.
    pub(crate) results: Vec<Receiver<ServiceStatus>>,
}
