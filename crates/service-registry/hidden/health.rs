//! Criterion "health": checks that fail, hang and recover.

use std::collections::HashMap;
use std::future::{Future, pending, ready};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use testbed::strategy::{Strategy, any, option::of, prop_oneof, select, vec};
use tokio::net::TcpListener;
use tokio::time::sleep;

use super::instances::{Call, compare};
use super::{check, check_eq, registry, seconds};
use crate::{
    HealthCheckDef, Prober, RegistryConfig, ServiceRegistration, ServiceRegistry, ServiceStatus,
};

#[test]
fn health_agrees_with_the_reference() {
    compare("health", || {
        let target = || select(vec!["x", "y"]);
        let register = (
            select(vec!["1", "2", "3"]),
            of(select(vec![14, 17])),
            of(target()),
        );
        let register = register.prop_map(|(id, heartbeat, target)| Call::Register {
            id,
            name: "web",
            namespace: "a",
            tags: Vec::new(),
            heartbeat,
            target,
        });
        let statuses = vec![
            ServiceStatus::Passing,
            ServiceStatus::Warning,
            ServiceStatus::Critical,
        ];
        let find = of(select(statuses)).prop_map(|status| Call::Find {
            name: "web",
            namespace: "a",
            tags: Vec::new(),
            status,
        });
        let call = prop_oneof![
            4 => register,
            3 => (0..4_usize).prop_map(Call::Heartbeat),
            4 => (target(), any::<bool>()).prop_map(|(target, is_up)| Call::Reachable(target, is_up)),
            5 => (1..4_u64).prop_map(|tens| Call::PassSeconds(10 * tens)),
            2 => find,
        ];
        vec(call, 1..20)
    });
}

fn service(id: &str, health_checks: Vec<HealthCheckDef>) -> ServiceRegistration {
    ServiceRegistration {
        id: id.to_owned(),
        name: "web".to_owned(),
        namespace: "a".to_owned(),
        address: "10.0.0.1".to_owned(),
        port: 80,
        tags: Vec::new(),
        metadata: HashMap::new(),
        health_checks,
        weight: 1,
    }
}

fn tcp(address: &str) -> HealthCheckDef {
    HealthCheckDef::Tcp {
        address: address.to_owned(),
        timeout: seconds(2),
    }
}

async fn status(registry: &ServiceRegistry, id: &str) -> Option<ServiceStatus> {
    let found = registry.discover_with_filters("web", "a", &[], None).await;
    let found = found.ok()?.into_iter().find(|instance| instance.id == id);
    found.map(|instance| instance.status)
}

/// Never answers for `hangs`, and counts its requests.
#[derive(Default)]
struct Hanging(AtomicU64);

impl Prober for Hanging {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        self.0.fetch_add(1, Ordering::Relaxed);
        match check {
            HealthCheckDef::Tcp { address, .. } if address == "hangs" => Box::pin(pending()),
            _ => Box::pin(ready(true)),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_target_that_hangs_costs_its_timeout_and_delays_no_other() {
    let registry =
        ServiceRegistry::with_prober(RegistryConfig::default(), Arc::<Hanging>::default());
    let registered = [
        registry
            .register_service(service("hangs", vec![tcp("hangs")]))
            .await,
        registry
            .register_service(service("answers", vec![tcp("answers")]))
            .await,
    ];
    check(
        registered.iter().all(Result::is_ok),
        "two registrations",
        &registered,
        "`Ok`",
    );
    sleep(seconds(1)).await;
    let found = (
        status(&registry, "hangs").await,
        status(&registry, "answers").await,
    );
    let done = "the status of a service whose check hangs, and of another, after 1 s";
    let expected = (Some(ServiceStatus::Unknown), Some(ServiceStatus::Passing));
    check_eq(
        done,
        found,
        expected,
        "checks do not wait for each other (1.9)",
    );
    sleep(seconds(2)).await;
    let found = status(&registry, "hangs").await;
    let done = "the status of a service 3 s after its check began to hang, timeout 2 s";
    check_eq(
        done,
        found,
        Some(ServiceStatus::Warning),
        "a timeout is a failure (1.9)",
    );
}

/// Fails, passes, and fails from then on.
#[derive(Default)]
struct Unsteady(AtomicU64);

impl Prober for Unsteady {
    fn probe<'a>(
        &'a self,
        _: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        Box::pin(ready(self.0.fetch_add(1, Ordering::Relaxed) == 1))
    }
}

#[tokio::test(start_paused = true)]
async fn a_success_forgives_earlier_failures() {
    let registry =
        ServiceRegistry::with_prober(RegistryConfig::default(), Arc::<Unsteady>::default());
    let registered = registry
        .register_service(service("1", vec![tcp("x")]))
        .await;
    check(
        registered.is_ok(),
        "`register_service`",
        &registered,
        "`Ok`",
    );
    let mut found = Vec::new();
    for _ in 0..4 {
        sleep(seconds(5)).await;
        found.extend(status(&registry, "1").await);
        if let Ok(lease) = registered {
            let _ = registry.lease_keepalive(lease).await;
        }
        sleep(seconds(5)).await;
    }
    let expected = vec![
        ServiceStatus::Warning,
        ServiceStatus::Passing,
        ServiceStatus::Warning,
        ServiceStatus::Critical,
    ];
    let done = "the status each 10 s, after a failure, a success and two failures";
    check_eq(done, found, expected, "only failures in a row count (1.9)");
}

#[tokio::test(start_paused = true)]
async fn checks_end_with_their_service() {
    let prober = Arc::<Hanging>::default();
    let registry = ServiceRegistry::with_prober(RegistryConfig::default(), prober.clone());
    let registered = registry
        .register_service(service("1", vec![tcp("answers")]))
        .await;
    sleep(seconds(25)).await;
    let before = prober.0.load(Ordering::Relaxed);
    let done = "the requests of a check in 25 s, `health_check_interval_secs` 10";
    check(
        (2..=4).contains(&before),
        done,
        &before,
        "3: one at once, then one each 10 s (1.9)",
    );
    let gone = registry.deregister_service("1", "a").await;
    check(
        gone.is_ok(),
        "`deregister_service`",
        &(registered, &gone),
        "`Ok`",
    );
    sleep(seconds(100)).await;
    let after = prober.0.load(Ordering::Relaxed);
    let done = "the requests of a check after its service has gone";
    check(
        after <= before + 1,
        done,
        &(after - before),
        "0, or the next one (1.9)",
    );
}

#[tokio::test]
async fn new_registries_check_over_the_network() {
    let registry = registry();
    let open = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let closed = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = |listener: &TcpListener| listener.local_addr().expect("it is bound").to_string();
    let checks = [("open", address(&open)), ("closed", address(&closed))];
    drop(closed);
    let expected = [ServiceStatus::Passing, ServiceStatus::Warning];
    for ((id, address), expected) in checks.into_iter().zip(expected) {
        let registered = registry
            .register_service(service(id, vec![tcp(&address)]))
            .await;
        check(
            registered.is_ok(),
            "`register_service`",
            &registered,
            "`Ok`",
        );
        let mut found = None;
        for _ in 0..200 {
            found = status(&registry, id).await;
            if found == Some(expected) {
                break;
            }
            sleep(std::time::Duration::from_millis(10)).await;
        }
        let done = format!("the status of a service whose port is {id}");
        check_eq(
            &done,
            found,
            Some(expected),
            "`new` uses `NetworkProber` (1.9)",
        );
    }
}
