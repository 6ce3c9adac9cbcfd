//! The health of services: tasks that make requests, and heartbeats.

use std::sync::Arc;

use tokio::sync::watch::{Receiver, Sender, channel};
use tokio::time::{Duration, sleep, timeout};

use crate::service::Service;
use crate::{HealthCheckDef, Prober, ServiceStatus};

/// Spawns a task that runs `check` periodically, and returns a receiver for its latest status.
/// Returns `None` for a `Ttl` check, which makes no requests.
pub(crate) fn start_probing(
    check: &HealthCheckDef,
    prober: &Arc<dyn Prober>,
    interval: Duration,
) -> Option<Receiver<ServiceStatus>> {
    let limit = match check {
        HealthCheckDef::Http { timeout, .. }
        | HealthCheckDef::Tcp { timeout, .. }
        | HealthCheckDef::Grpc { timeout, .. } => *timeout,
        HealthCheckDef::Ttl { .. } => return None,
    };

    let (sender, receiver) = channel(ServiceStatus::Unknown);
    let task = repeat(Arc::clone(prober), check.clone(), limit, interval, sender);
    tokio::spawn(task);
    Some(receiver)
}

/// Repeats a check until its service ends, which drops the receiver of `result`.
async fn repeat(
    prober: Arc<dyn Prober>,
    check: HealthCheckDef,
    limit: Duration,
    interval: Duration,
    result: Sender<ServiceStatus>,
) {
    let mut failures = 0_u32;
    while !result.is_closed() {
        let passes = timeout(limit, prober.probe(&check)).await.unwrap_or(false);
        failures = if passes {
            0
        } else {
            failures.saturating_add(1)
        };
        // Fails if the service has ended meanwhile.
        let _ = result.send(status_after(failures));
        sleep(interval).await;
    }
}

fn status_after(failures: u32) -> ServiceStatus {
    match failures {
        0 => ServiceStatus::Passing,
        1 => ServiceStatus::Warning,
        _ => ServiceStatus::Critical,
    }
}

/// Returns the worst status among a service's checks, `silence` after its last heartbeat.
pub(crate) fn status(service: &Service, silence: Duration) -> ServiceStatus {
    let checks = service.registration.health_checks.iter();
    let heartbeats = checks.filter_map(|check| match check {
        HealthCheckDef::Ttl { timeout } => {
            // Two missed heartbeats are already critical, so later ones need not be counted.
            let deadlines = [*timeout, timeout.saturating_mul(2)];
            let missed = deadlines.into_iter().filter(|due| silence >= *due).count();
            Some(status_after(missed as u32))
        }
        _ => None,
    });
    let results = service.results.iter().map(|result| *result.borrow());
    let all: Vec<ServiceStatus> = heartbeats.chain(results).collect();

    let worst_first = [
        ServiceStatus::Critical,
        ServiceStatus::Warning,
        ServiceStatus::Unknown,
    ];
    let worst = worst_first.into_iter().find(|status| all.contains(status));
    worst.unwrap_or(ServiceStatus::Passing)
}
