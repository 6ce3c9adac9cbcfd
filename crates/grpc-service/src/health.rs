//! The gRPC health service, which tells load balancers whether services can take calls.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::broadcast;
use tokio_stream::wrappers::BroadcastStream;
// solution
use tokio_stream::{self as stream, StreamExt};
// end solution
use tonic::{Request, Response, Status};
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_server::Health;
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

use crate::ResponseStream;

/// How many changes a slow watcher may fall behind before it skips some.
const CHANGES_KEPT: usize = 16;

/// Holds the health status of each service. Clones share the statuses.
// solution
#[derive(Debug, Clone, Default)]
pub struct HealthCheckService {
    services: Arc<Mutex<HashMap<String, Service>>>,
}
// starter: #[derive(Debug, Clone, Default)]
// starter: pub struct HealthCheckService {
// starter:     // Your private fields.
// starter: }
// end solution

#[derive(Debug)]
struct Service {
    status: HealthStatus,
    changes: broadcast::Sender<HealthStatus>,
}

/// Whether a service can take calls.
// given
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    /// No such service.
    Unknown,
    /// The service takes calls.
    Serving,
    /// The service takes no calls at the moment.
    NotServing,
}

impl HealthCheckService {
    /// Creates a health service that knows no services yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the status of a service. The empty name stands for the whole server.
    pub async fn set_status(&self, service: &str, status: HealthStatus) {
        self.set(service, status);
    }

    /// Returns the status of a service, which is `Unknown` if none was ever set.
    pub async fn get_status(&self, service: &str) -> HealthStatus {
        let services = self.services();
        services
            .get(service)
            .map_or(HealthStatus::Unknown, |known| known.status)
    }

    /// Receives the status of a service after each change.
    pub fn watch(&self, service: &str) -> broadcast::Receiver<HealthStatus> {
        self.subscribe(service).1
    }

    pub(crate) fn set(&self, service: &str, status: HealthStatus) {
        let mut services = self.services();
        services.entry(service.to_string()).or_default().set(status);
    }

    /// Reports all known services as not serving.
    pub(crate) fn stop(&self) {
        for known in self.services().values_mut() {
            if known.status == HealthStatus::Serving {
                known.set(HealthStatus::NotServing);
            }
        }
    }

    /// Returns the current status and a receiver for later ones. One lock covers both, so that no
    /// change falls between them.
    fn subscribe(&self, service: &str) -> (HealthStatus, broadcast::Receiver<HealthStatus>) {
        let mut services = self.services();
        // Clients can watch any name, so forget unknown services that no longer have a watcher.
        services.retain(|_, known| {
            known.status != HealthStatus::Unknown || known.changes.receiver_count() > 0
        });
        let known = services.entry(service.to_string()).or_default();
        (known.status, known.changes.subscribe())
    }

    fn services(&self) -> MutexGuard<'_, HashMap<String, Service>> {
        self.services.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Service {
    fn set(&mut self, status: HealthStatus) {
        if self.status != status {
            self.status = status;
            // Fails without watchers.
            let _ = self.changes.send(status);
        }
    }
}

impl Default for Service {
    fn default() -> Self {
        Self {
            status: HealthStatus::Unknown,
            changes: broadcast::Sender::new(CHANGES_KEPT),
        }
    }
}

#[tonic::async_trait]
impl Health for HealthCheckService {
    async fn check(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        match self.get_status(&request.get_ref().service).await {
            HealthStatus::Unknown => Err(Status::not_found("unknown service")),
            status => Ok(Response::new(response(status))),
        }
    }

    type WatchStream = ResponseStream<HealthCheckResponse>;

    async fn watch(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let (current, changes) = self.subscribe(&request.get_ref().service);
        // A watcher that has fallen behind goes on with the oldest change that is kept.
        let changes = BroadcastStream::new(changes).filter_map(Result::ok);
        let statuses = stream::once(current).chain(changes);
        Ok(Response::new(Box::pin(
            statuses.map(|status| Ok(response(status))),
        )))
    }
}

fn response(status: HealthStatus) -> HealthCheckResponse {
    let status = match status {
        HealthStatus::Unknown => ServingStatus::ServiceUnknown,
        HealthStatus::Serving => ServingStatus::Serving,
        HealthStatus::NotServing => ServingStatus::NotServing,
    };
    HealthCheckResponse {
        status: status.into(),
    }
}
